package io.fairlead.kv.limit;

import io.fairlead.kv.KeyRange;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The rate limits and quotas of one user, namespace or key prefix. The text form is, for example, {@code keys=1000
 * bytes=10MiB}. The equivalent JSON object is also accepted. Immutable.
 */
public final class Limit {
    /** The resources that can be limited. */
    public enum Kind {
        /** The number of existing keys. */
        KEYS("keys"),
        /** The total size of keys and values in bytes. */
        BYTES("bytes"),
        /** Requests per second, counted separately on each member. */
        REQUESTS("requests per second"),
        /** The number of watchers, counted separately on each member. */
        WATCHES("watches"),
        /** The number of leases granted to a user, or in the cluster. */
        LEASES("leases"),
        /** The size in bytes of one key and its value, or of one user or role. */
        ITEM("bytes per item"),
        /** The number of users. */
        USERS("users"),
        /** The number of roles. */
        ROLES("roles"),
        /** The number of permissions that are granted to roles, plus the number of roles that are granted to users. */
        PERMISSIONS("permissions"),
        /** The number of service instances in a namespace. */
        INSTANCES("instances"),
        /** The number of config documents in a namespace. */
        DOCUMENTS("documents");

        private final String title;

        Kind(String title) {
            this.title = title;
        }

        /** Returns the name of this field in the text form of a limit. */
        public String fieldName() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** @deprecated Use {@link #fieldName()}. */
        @Deprecated
        public String word() {
            return fieldName();
        }
    }

    /** The fields of a namespace's quota. */
    public static final List<Kind> OF_NAMESPACE = List.of(Kind.INSTANCES, Kind.DOCUMENTS, Kind.BYTES);

    private static final List<Kind> OF_PREFIX = List.of(Kind.KEYS, Kind.BYTES, Kind.REQUESTS, Kind.WATCHES, Kind.ITEM);
    private static final List<Kind> OF_AUTH = List.of(Kind.USERS, Kind.ROLES, Kind.PERMISSIONS, Kind.BYTES, Kind.ITEM);
    private static final KeyRange NO_KEYS = KeyRange.between(new byte[0], new byte[0]);
    private static final String AUTH = "of users and roles";
    private static final String CLUSTER = "in the cluster";
    private static final List<Kind> OF_USER = List.of(Kind.REQUESTS, Kind.WATCHES, Kind.LEASES);
    /** Longer descriptions are truncated: a prefix can have 1 million bytes, which does not fit in a header. */
    private static final int MAX_DESCRIPTION_CHARS = 200;

    private static final String UNITS = " KMG";
    private static final Pattern PART =
            Pattern.compile("\\G[\\s,{]*\"?([A-Za-z]+)\"?\\s*[=:]\\s*\"?(\\d{1,9})([KMG])?(?:i?B)?\"?(?=[\\s,}]|$)");
    /** Also takes a long number without a unit, which earlier releases reject in the limits that they know. */
    private static final Pattern LONG_PART =
            Pattern.compile(PART.pattern().replace("\\d{1,9}", "\\d{1,9}|\\d{10,18}(?![KMG])"));

    private static final Pattern REST = Pattern.compile("[\\s,}]*");

    private final String subject;
    private final KeyRange range;
    private final Map<Kind, Long> maximums;

    private Limit(String subject, KeyRange range, Map<Kind, Long> maximums) {
        this.subject = subject;
        this.range = range;
        this.maximums = maximums;
    }

    /** Parses the limit of a key prefix. */
    static Limit ofPrefix(String prefix, KeyRange range, String text) {
        return new Limit(prefix.isEmpty() ? "in total" : "below " + prefix, range, parse(text, OF_PREFIX));
    }

    /** Parses the limit of a user. Its key range is empty. */
    static Limit ofUser(String name, String text) {
        return new Limit("of user " + name, NO_KEYS, parse(text, OF_USER));
    }

    /** Parses the quota of a namespace. Its key range is empty. */
    static Limit ofNamespace(String name, String text) {
        if (name.isBlank() || name.endsWith("*")) {
            throw new IllegalArgumentException("a quota needs the name of one namespace, without a wildcard");
        }
        return new Limit("in namespace " + name, NO_KEYS, parse(text, OF_NAMESPACE));
    }

    /** Parses the limit of all users and roles. */
    static Limit ofAuth(String text) {
        return new Limit(AUTH, NO_KEYS, parse(text, OF_AUTH));
    }

    /** Parses the limit of the cluster. */
    static Limit ofCluster(String text) {
        return new Limit(CLUSTER, NO_KEYS, parse(text, List.of(Kind.LEASES)));
    }

    /** Returns a copy of this limit in which the fields that are set in {@code override} take precedence. */
    Limit overriddenBy(Limit override) {
        Map<Kind, Long> merged = new EnumMap<>(maximums);
        merged.putAll(override.maximums);
        return new Limit(subject, range, merged);
    }

    /** Returns whether releases without {@linkplain DefaultLimit default limits} reject this limit as malformed. */
    public boolean needsDefaultLimits() {
        return isLimited(Kind.ITEM) || subject.equals(AUTH) || subject.equals(CLUSTER);
    }

    private static Map<Kind, Long> parse(String text, List<Kind> allowed) {
        Map<Kind, Long> maximums = new EnumMap<>(Kind.class);
        Matcher part = (allowed.equals(OF_NAMESPACE) ? LONG_PART : PART).matcher(text);
        int end = 0;
        while (part.find()) {
            end = part.end();
            int unit = part.group(3) == null ? 0 : UNITS.indexOf(part.group(3));
            maximums.put(parseKind(part.group(1), allowed), Long.parseLong(part.group(2)) << (10 * unit));
        }
        if (maximums.isEmpty() || !REST.matcher(text).region(end, text.length()).matches()) {
            throw new IllegalArgumentException(
                    "expected a value such as '" + joinFieldNames(allowed, "=1000 ") + "=1000'");
        }
        return maximums;
    }

    private static Kind parseKind(String word, List<Kind> allowed) {
        for (Kind kind : allowed) {
            if (kind.fieldName().equalsIgnoreCase(word)) {
                return kind;
            }
        }
        String shown = word.substring(0, Math.min(word.length(), MAX_DESCRIPTION_CHARS));
        throw new IllegalArgumentException(
                "'" + shown + "' is not a valid limit for this key; use one of: " + joinFieldNames(allowed, ", "));
    }

    private static String joinFieldNames(List<Kind> kinds, String separator) {
        return String.join(separator, kinds.stream().map(Kind::fieldName).toList());
    }

    /** Returns the maximum for a resource, or {@link Long#MAX_VALUE} if the resource is not limited. */
    public long max(Kind kind) {
        return maximums.getOrDefault(kind, Long.MAX_VALUE);
    }

    /** @deprecated Use {@link #max(Kind)}. */
    @Deprecated
    public long most(Kind kind) {
        return max(kind);
    }

    /** Returns whether the resource is limited. */
    public boolean isLimited(Kind kind) {
        return maximums.containsKey(kind);
    }

    /** @deprecated Use {@link #isLimited(Kind)}. */
    @Deprecated
    public boolean isOf(Kind kind) {
        return isLimited(kind);
    }

    /**
     * Returns a description of the user or prefix that this limit applies to. It is unique among the current limits.
     */
    public String scope() {
        return subject;
    }

    /** @deprecated Use {@link #scope()}. */
    @Deprecated
    public String whose() {
        return scope();
    }

    /** Returns the keys that this limit applies to. The range is empty for the limit of a user. */
    public KeyRange range() {
        return range;
    }

    /** Returns the details for the error message of a request that exceeds the limit. */
    public String exceeded(Kind kind) {
        String shown = subject.length() <= MAX_DESCRIPTION_CHARS
                ? subject
                : subject.substring(0, MAX_DESCRIPTION_CHARS) + "...";
        return max(kind) + " " + kind.title + " " + shown;
    }
}
