package io.fairlead.server.adapter.nacos;

import io.fairlead.server.adapter.spi.AdapterContext;
import io.fairlead.server.adapter.spi.AdapterModule;
import io.fairlead.server.common.option.Option;
import io.fairlead.server.common.option.OptionValues;
import io.fairlead.server.common.option.ValueType;
import io.fairlead.server.limits.LimitGroup;
import io.fairlead.server.nacos.NacosRules;
import io.fairlead.server.replica.Protocol;
import java.util.List;

/** Nacos' naming and configuration APIs, over gRPC and HTTP. */
public final class NacosModule implements AdapterModule {
    private static final Option PORT = Option.of(
            "nacos-port",
            ValueType.NUMBER,
            "0",
            "Port for Nacos clients, which use 8848 by default. This port plus 1000 is also opened,"
                    + " for their gRPC connections. 0 opens neither port.");

    @Override
    public List<Option> options() {
        return List.of(PORT);
    }

    @Override
    public List<LimitGroup> limits() {
        return List.of(NacosLimits.GROUP);
    }

    @Override
    public void validate(OptionValues values, List<String> problems) {
        values.number(PORT, 0, OptionValues.MAX_PORT - NacosRules.GRPC_OFFSET, problems);
    }

    /** Reads the options for {@code ClientRules}. */
    public static NacosRules rules(OptionValues values) {
        return new NacosRules((int) values.number(PORT));
    }

    @Override
    public List<Integer> clientPorts(OptionValues values) {
        int port = rules(values).port();
        return port == 0 ? List.of() : List.of(port, port + NacosRules.GRPC_OFFSET);
    }

    @Override
    public Protocol protocol() {
        return Protocol.NACOS;
    }

    @Override
    public void start(AdapterContext context) {
        NacosAdapter adapter =
                new NacosAdapter(context.replica(), context.registry(), context.configCenter(), context.worker());
        adapter.addTo(
                context.keyFile(),
                context.rpcs(),
                context.routes(),
                context.authenticator(),
                context.config().auth().tokenTtl());
        adapter.addClusterRoutes(context, context.config().clients().nacos().port());
        context.host().beforeShutdown(adapter::prepareShutdown);
    }
}
