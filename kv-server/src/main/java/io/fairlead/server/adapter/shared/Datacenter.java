package io.fairlead.server.adapter.shared;

import io.fairlead.server.common.option.Option;
import io.fairlead.server.common.option.OptionValues;
import io.fairlead.server.common.option.ValueType;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The name by which Consul clients know the cluster, in the HTTP API and in DNS. */
public final class Datacenter {
    /** The name if the option is not set. */
    public static final String DEFAULT = "dc1";

    /** The option that sets the name. */
    public static final Option OPTION = Option.of(
            "consul-datacenter",
            ValueType.TEXT,
            DEFAULT,
            "Name of the datacenter in the Consul API and in .consul DNS names. If it is set, requests for another"
                    + " datacenter fail. Set the same name on all members.");

    private Datacenter() {}

    /** The configured name, in lower case as in Consul. */
    public static String name(OptionValues values) {
        return values.text(OPTION).toLowerCase(Locale.ROOT);
    }

    /** Adds a problem if the name cannot be a DNS label. */
    public static void validate(OptionValues values, List<String> problems) {
        problemOf(values.text(OPTION)).ifPresent(problems::add);
    }

    /** Returns why a name cannot be used; empty if it can. */
    public static Optional<String> problemOf(String name) {
        return name.matches("[\\w-]{1,63}")
                ? Optional.empty()
                : Optional.of("--" + OPTION.label() + " is '" + name
                        + "', must be 1 to 63 letters, digits, hyphens or underscores");
    }
}
