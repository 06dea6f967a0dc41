package io.fairlead.server.settings;

import io.fairlead.server.ClientRules;
import io.fairlead.server.common.option.Option;
import java.util.List;
import java.util.Locale;

/** The name under which the server was started. It determines defaults and environment variable prefixes. */
public enum Program {
    /** Fairlead's own name. {@code FAIRLEAD_*} variables take precedence over {@code ETCD_*} variables. */
    KV_SERVER,
    /** etcd's name, with etcd's defaults. */
    ETCD;

    /** Its name on the command line. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The prefixes of its environment variables, in order of precedence. */
    List<String> prefixes() {
        return this == ETCD ? List.of("ETCD_") : List.of("FAIRLEAD_", "ETCD_");
    }

    /** The variable that stands for a setting. */
    String variable(Option setting) {
        return prefixes().get(0) + variableSuffix(setting);
    }

    /** The name of a setting's environment variable after the prefix. */
    static String variableSuffix(Option setting) {
        return setting.label().toUpperCase(Locale.ROOT).replace('-', '_');
    }

    /** The default value; empty if there is none. */
    String defaultOf(Option setting) {
        if (this == ETCD) {
            return setting.defaultValue();
        }
        if (!(setting instanceof Setting own)) {
            return setting.defaultValue();
        }
        return switch (own) {
            case DATA_DIR -> "NAME.fairlead";
            case HEARTBEAT_INTERVAL -> "50";
            case ELECTION_TIMEOUT -> "150";
            case AUTO_COMPACTION_RETENTION -> "auto";
            case RECONFIG_HEALTH_INTERVAL -> "0s";
            case CORS -> ClientRules.OWN_ORIGIN;
            case HOST_WHITELIST -> ClientRules.AUTOMATIC_HOSTS;
            case LOG_FORMAT -> "console";
            case DISTRIBUTED_TRACING_SERVICE_NAME -> "fairlead";
            default -> setting.defaultValue();
        };
    }
}
