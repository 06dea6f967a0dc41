package io.fairlead.server.settings;

import io.fairlead.server.common.Spelling;
import io.fairlead.server.common.option.Option;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Looks up settings by their current names, former names, and names in sections of configuration files. */
final class SettingNames {
    private static final Map<String, Option> BY_LABEL =
            OptionTable.ALL.stream().collect(Collectors.toMap(Option::label, Function.identity()));

    /** Irregular names in etcd's files. All other names in a section get the section's prefix. */
    private static final Map<String, Option> IN_SECTIONS = Map.of(
            "client-transport-security.allowed-cn", Setting.CLIENT_CERT_ALLOWED_CN,
            "client-transport-security.allowed-hostname", Setting.CLIENT_CERT_ALLOWED_HOSTNAME,
            "peer-transport-security.allowed-cn", Setting.PEER_CERT_ALLOWED_CN,
            "peer-transport-security.allowed-hostname", Setting.PEER_CERT_ALLOWED_HOSTNAME);

    private static final Map<String, String> PREFIXES = Map.of(
            "client-transport-security", "",
            "peer-transport-security", "peer-",
            "socket-options", "socket-",
            "discovery-config", "discovery-");

    private static final Map<String, Option> GATES = Map.of(
            "InitialCorruptCheck", Setting.INITIAL_CORRUPT_CHECK,
            "CompactHashCheck", Setting.COMPACT_HASH_CHECK_ENABLED,
            "StopGRPCServiceOnDefrag", Setting.STOP_GRPC_SERVICE_ON_DEFRAG,
            "TxnModeWriteWithSharedBuffer", Setting.TXN_MODE_WRITE_WITH_SHARED_BUFFER,
            "LeaseCheckpoint", Setting.ENABLE_LEASE_CHECKPOINT,
            "LeaseCheckpointPersist", Setting.ENABLE_LEASE_CHECKPOINT_PERSIST,
            "FastLeaseKeepAlive", Setting.FAST_LEASE_KEEP_ALIVE,
            "PriorityRequest", Setting.PRIORITY_REQUEST,
            "SetMemberLocalAddr", Setting.SET_MEMBER_LOCAL_ADDR);

    /** Longer names are not typos, and their edit distance is expensive to compute. */
    private static final int MAX_LABEL = 100;

    private SettingNames() {}

    /** The setting of that name, which may have underscores, {@code experimental-} in front, or a section and a dot. */
    static Optional<Option> find(String name) {
        String label = normalize(name);
        int dot = label.indexOf('.');
        if (dot > 0 && isSection(label.substring(0, dot))) {
            Option special = IN_SECTIONS.get(label);
            return special != null
                    ? Optional.of(special)
                    : find(PREFIXES.get(label.substring(0, dot)) + label.substring(dot + 1));
        }
        return Optional.ofNullable(BY_LABEL.get(label));
    }

    private static String normalize(String name) {
        return name.toLowerCase(Locale.ROOT).replace('_', '-').replaceFirst("^experimental-", "");
    }

    /** Whether an entry of etcd's files is a section with nested settings. */
    static boolean isSection(String label) {
        return PREFIXES.containsKey(label);
    }

    /** The setting that a feature gate stands for. */
    static Optional<Option> forFeatureGate(String name) {
        return Optional.ofNullable(GATES.get(name));
    }

    /** The message for an option that does not exist. */
    static String describeUnknown(String name) {
        return "unknown option --" + name
                + nearest(name)
                        .map(setting -> "; did you mean --" + setting.label() + "?")
                        .orElse("; see --help");
    }

    /** The setting with the most similar name; empty if none is close. */
    static Optional<Option> nearest(String name) {
        String label = normalize(name.substring(name.lastIndexOf('.') + 1));
        if (label.length() > MAX_LABEL) {
            return Optional.empty();
        }
        Comparator<Option> byDistance =
                Comparator.comparingInt(setting -> Spelling.editDistance(label, setting.label()));
        return OptionTable.ALL.stream()
                .min(byDistance)
                .filter(setting -> Spelling.editDistance(label, setting.label()) <= Math.max(2, label.length() / 3));
    }
}
