package io.fairlead.server.adapter.consul;

import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.server.adapter.shared.Datacenter;
import io.fairlead.server.adapter.shared.UnreachedCallers;
import io.fairlead.server.adapter.spi.AdapterContext;
import io.fairlead.server.adapter.spi.AdapterModule;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.common.option.Option;
import io.fairlead.server.common.option.OptionValues;
import io.fairlead.server.common.option.ValueType;
import io.fairlead.server.consul.ConsulRules;
import io.fairlead.server.limits.LimitGroup;
import io.fairlead.server.replica.Protocol;
import java.util.List;

/** Consul's HTTP API. */
public final class ConsulModule implements AdapterModule {
    private static final Option PORT = Option.of(
            "consul-port",
            ValueType.NUMBER,
            "0",
            "Additional port that serves only the Consul API. Consul clients use 8500 by default. 0"
                    + " opens no additional port. The client URLs always serve this API.");
    private static final Option KEY_PREFIX = Option.of(
            "consul-key-prefix",
            ValueType.TEXT,
            "",
            "Prefix under which the keys of the Consul KV API are stored. If not set, Consul"
                    + " clients and etcd clients use the same key names.");

    @Override
    public List<Option> options() {
        return List.of(PORT, KEY_PREFIX, Datacenter.OPTION);
    }

    @Override
    public void validate(OptionValues values, List<String> problems) {
        values.number(PORT, 0, OptionValues.MAX_PORT, problems);
        Datacenter.validate(values, problems);
    }

    @Override
    public List<LimitGroup> limits() {
        return List.of(ConsulLimits.GROUP);
    }

    /** Reads the options for {@code ClientRules}. */
    public static ConsulRules rules(OptionValues values) {
        return new ConsulRules((int) values.number(PORT), values.text(KEY_PREFIX));
    }

    @Override
    public Protocol protocol() {
        return Protocol.CONSUL;
    }

    @Override
    public void start(AdapterContext context) {
        ConsulRules rules = context.config().clients().consul();
        context.routes().claimWithErrors(ConsulRoutes.ROOT, WebResponse::text);
        ConsulRouter routes = new ConsulRouter(
                context.routes(),
                context.replica(),
                Datacenter.name(context.options()),
                context.config().adapterOptions().containsKey(Datacenter.OPTION.label()));
        ConsulRoutes consul = new ConsulRoutes(
                context.registry(), context.replica(), context.worker(), rules, UnreachedCallers.in(context));
        consul.addTo(routes);
        consul.startJobs(context.jobs(), context.clock());
        new AutopilotRoutes(context.replica(), context.peers()).addTo(routes);
        context.replica().admission().checkDirectWrites(SystemKeys.CONSUL_ROOT, new ConsulWriteCheck());
        context.host().serveOnly(rules.port(), ConsulRoutes.BASE);
    }
}
