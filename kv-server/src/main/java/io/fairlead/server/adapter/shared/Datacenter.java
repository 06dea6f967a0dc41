package io.fairlead.server.adapter.shared;

import io.fairlead.server.common.option.Option;
import io.fairlead.server.common.option.OptionValues;
import io.fairlead.server.common.option.ValueType;
import java.util.List;
import java.util.Locale;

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
        if (!name(values).matches("[a-z0-9_-]{1,63}")) {
            problems.add("--" + OPTION.label() + " is '" + values.text(OPTION)
                    + "', must be 1 to 63 letters, digits, hyphens or underscores");
        }
    }
}
