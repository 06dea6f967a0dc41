package io.fairlead.server.adapter.shared;

import io.fairlead.server.common.option.Option;
import io.fairlead.server.common.option.OptionValues;
import io.fairlead.server.common.option.ValueType;
import io.fairlead.server.transport.TrustedProxies;
import java.util.List;

/** The option that lists the {@link TrustedProxies}, for all protocols. */
public final class TrustedProxiesOption {
    /** The option. */
    public static final Option OPTION = Option.of(
            "trusted-proxies",
            ValueType.LIST,
            "",
            "Addresses or CIDR ranges of the proxies, load balancers and NAT gateways in front of the members. A request"
                    + " from there has the client address in X-Forwarded-For or X-Real-IP. These headers are ignored"
                    + " from all others. Set the same ranges on all members.");

    private TrustedProxiesOption() {}

    /** The configured proxies. */
    public static TrustedProxies read(OptionValues values) {
        return new TrustedProxies(values.list(OPTION));
    }

    /** Adds a problem for each invalid range. */
    public static void validate(OptionValues values, List<String> problems) {
        for (String network : values.list(OPTION)) {
            try {
                var unused = new TrustedProxies(List.of(network));
            } catch (IllegalArgumentException e) {
                problems.add("--" + OPTION.label() + " has '" + network + "', must be CIDR ranges such as 10.0.0.0/24");
            }
        }
    }
}
