package io.fairlead.server.adapter.eureka;

import io.fairlead.server.adapter.spi.AdapterContext;
import io.fairlead.server.adapter.spi.AdapterModule;
import io.fairlead.server.common.option.Option;
import io.fairlead.server.common.option.OptionValues;
import io.fairlead.server.common.option.ValueType;
import io.fairlead.server.eureka.EurekaRules;
import io.fairlead.server.limits.LimitGroup;
import io.fairlead.server.replica.Protocol;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Optional;

/** Eureka's API, and replication to Eureka servers. */
public final class EurekaModule implements AdapterModule {
    private static final Option PORT = Option.of(
            "eureka-port",
            ValueType.NUMBER,
            "0",
            "Additional port that serves only the Eureka API. Eureka clients use 8761 by default. 0"
                    + " opens no additional port. The client URLs always serve this API.");
    private static final Option LEASE_EXISTS_RULE = Option.of(
            "eureka-lease-exists-rule",
            ValueType.SWITCH,
            "false",
            "If true, ignore a change between UP and OUT_OF_SERVICE when a Eureka instance registers again. Eureka"
                    + " servers also ignore it. For example, an UP instance that registers again as OUT_OF_SERVICE"
                    + " stays UP. If false, it becomes OUT_OF_SERVICE.");
    private static final Option PEERS = Option.of(
            "eureka-peers",
            ValueType.LIST,
            "",
            "Eureka servers to which this member replicates the changes that Eureka clients make,"
                    + " for a migration. Each URL has the form http://HOST:8761/eureka.");

    @Override
    public List<Option> options() {
        return List.of(PORT, LEASE_EXISTS_RULE, PEERS);
    }

    @Override
    public List<LimitGroup> limits() {
        return List.of(EurekaLimits.GROUP);
    }

    @Override
    public void validate(OptionValues values, List<String> problems) {
        for (String peer : values.list(PEERS)) {
            if (peerUrl(peer).isEmpty()) {
                problems.add(
                        "--eureka-peers: '" + peer + "' is not a valid URL; use the form http://10.0.0.1:8761/eureka");
            }
        }
        values.number(PORT, 0, OptionValues.MAX_PORT, problems);
    }

    /** Reads the options for {@code ClientRules}. */
    public static EurekaRules rules(OptionValues values) {
        return new EurekaRules(
                (int) values.number(PORT),
                values.isOn(LEASE_EXISTS_RULE),
                values.list(PEERS).stream()
                        .flatMap(text -> peerUrl(text).stream())
                        .toList());
    }

    private static Optional<URI> peerUrl(String text) {
        try {
            return Optional.of(new URI(text))
                    .filter(url -> url.getHost() != null
                            && String.valueOf(url.getScheme()).matches("https?"));
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }

    @Override
    public Protocol protocol() {
        return Protocol.EUREKA;
    }

    @Override
    public void start(AdapterContext context) {
        EurekaRules rules = context.config().clients().eureka();
        new EurekaRoutes(context.replica(), context.registry(), context.clock(), rules).addTo(context.routes());
        context.host().serveOnly(rules.port(), EurekaRoutes.ROOT);
    }
}
