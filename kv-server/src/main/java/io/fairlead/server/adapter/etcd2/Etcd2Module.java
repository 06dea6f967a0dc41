package io.fairlead.server.adapter.etcd2;

import io.fairlead.server.adapter.spi.AdapterContext;
import io.fairlead.server.adapter.spi.AdapterModule;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.common.Json;
import io.fairlead.server.common.option.Option;
import io.fairlead.server.common.option.OptionValues;
import io.fairlead.server.common.option.ValueType;
import io.fairlead.server.limits.LimitGroup;
import io.fairlead.server.replica.Protocol;
import java.util.List;

/** The keys API of etcd 2, if it is enabled. */
public final class Etcd2Module implements AdapterModule {
    private static final Option ENABLED = Option.of(
            "enable-v2",
            ValueType.SWITCH,
            "false",
            "Serve the etcd v2 API at /v2/keys. It gives access to the keys that start with a slash.");

    @Override
    public List<Option> options() {
        return List.of(ENABLED);
    }

    @Override
    public List<LimitGroup> limits() {
        return List.of(Etcd2Limits.GROUP);
    }

    /** Reads the options for {@code ClientRules}. */
    public static boolean isEnabled(OptionValues values) {
        return values.isOn(ENABLED);
    }

    @Override
    public Protocol protocol() {
        return Protocol.ETCD_V2;
    }

    @Override
    public void start(AdapterContext context) {
        boolean isEnabled = context.config().clients().hasV2();
        context.routes()
                .claimWithErrors(
                        "/v2",
                        (status, message) -> error(
                                status,
                                isEnabled
                                        ? message
                                        : "the etcd v2 API is disabled; start the members with --enable-v2"));
        if (isEnabled) {
            new KeysRoutes(context.replica(), context.metrics()).addTo(context.routes());
            context.replica().admission().checkDirectWrites(NodeTree.DIRECTORY_MARKERS, new MarkerWriteCheck());
        }
    }

    /** The form that etcd has for errors outside {@code /v2/keys}. */
    private static WebResponse error(int status, String message) {
        return WebResponse.json(status, Json.MAPPER.createObjectNode().put("message", message) + "\n");
    }
}
