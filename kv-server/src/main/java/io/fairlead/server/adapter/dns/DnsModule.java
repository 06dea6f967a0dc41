package io.fairlead.server.adapter.dns;

import io.fairlead.server.ServerConfig.HostPortUrl;
import io.fairlead.server.adapter.shared.Datacenter;
import io.fairlead.server.adapter.spi.AdapterContext;
import io.fairlead.server.adapter.spi.AdapterModule;
import io.fairlead.server.common.option.Option;
import io.fairlead.server.common.option.OptionValues;
import io.fairlead.server.common.option.ValueType;
import io.fairlead.server.dns.DnsRules;
import io.fairlead.server.limits.LimitGroup;
import io.fairlead.server.transport.SocketServer;
import java.util.List;

/** DNS over UDP and TCP, if a port is set. */
public final class DnsModule implements AdapterModule {
    private static final Option PORT = Option.of(
            "dns-port",
            ValueType.NUMBER,
            "0",
            "UDP and TCP port for DNS queries for SERVICE.NAMESPACE.fairlead and SERVICE.service.consul. 0 disables DNS.");
    private static final Option USER = Option.of(
            "dns-user",
            ValueType.TEXT,
            "",
            "User whose permissions apply to DNS queries, which carry no credentials. Used only when authentication"
                    + " is enabled. Without this option, the anonymous role of dns applies. If there is"
                    + " none, all DNS queries are refused.");
    private static final Option TRUNCATE = Option.of(
            "dns-consul-truncate",
            ValueType.SWITCH,
            "false",
            "If true, a UDP response for a .consul name that lacks records is marked as truncated, so that the client"
                    + " retries over TCP. This is Consul's enable_truncate. Responses for .fairlead names are always marked.");

    @Override
    public List<Option> options() {
        return List.of(PORT, USER, TRUNCATE);
    }

    @Override
    public void validate(OptionValues values, List<String> problems) {
        values.number(PORT, 0, OptionValues.MAX_PORT, problems);
    }

    /** Reads the options for {@code ClientRules}. */
    public static DnsRules rules(OptionValues values) {
        return new DnsRules((int) values.number(PORT), values.text(USER));
    }

    @Override
    public List<LimitGroup> limits() {
        return List.of(DnsLimits.GROUP);
    }

    @Override
    public void start(AdapterContext context) {
        DnsRules rules = context.config().clients().dns();
        if (rules.port() == 0) {
            return;
        }
        SocketServer server = context.host().socketServer("dns", false);
        DnsAdapter adapter = new DnsAdapter(
                context.registry(),
                rules,
                Datacenter.name(context.options()),
                context.options().isOn(TRUNCATE),
                context.replica().memory());
        for (HostPortUrl address : context.config().onClientHosts(rules.port())) {
            server.listen(address, adapter::serveTcp);
            server.listenUdp(address, adapter.udpHandler());
        }
    }
}
