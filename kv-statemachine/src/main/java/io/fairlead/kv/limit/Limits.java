package io.fairlead.kv.limit;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvResult.ExceededLimit;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.limit.Limit.Kind;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * All rate limits and quotas. Each is stored as an ordinary key, {@code @sys/limits/prefix/PREFIX} or
 * {@code @sys/limits/user/NAME}, so any client library can set and watch it, and backups include it. A
 * stored limit can also override a {@link DefaultLimit}.
 *
 * <p><b>Threads:</b> only the applier thread modifies it. Any thread may read.
 */
public final class Limits {
    /** The prefix of the server's own keys. Only they have default limits. */
    public static final ByteString SYSTEM_PREFIX = ByteString.copyFromUtf8(SystemKeys.ROOT);

    /** How much a status update may add to an item that is at its size limit. */
    public static final int STATUS_BYTES = 64 << 10;

    /** The key of a namespace's quota is this prefix and the name. */
    public static final String QUOTA_PREFIX = SystemKeys.NAMESPACE_LIMITS;

    private static final byte[] NAMESPACE = toUtf8(QUOTA_PREFIX);
    private static final byte[] ALL = toUtf8(SystemKeys.LIMITS_ROOT);
    private static final ByteString ALL_BYTES = ByteString.copyFrom(ALL);
    private static final byte[] PREFIX = toUtf8(SystemKeys.PREFIX_LIMITS);
    private static final byte[] USER = toUtf8(SystemKeys.USER_LIMITS);
    private static final byte[] AUTH = toUtf8(SystemKeys.AUTH_LIMIT);
    private static final byte[] CLUSTER = toUtf8(SystemKeys.CLUSTER_LIMIT);

    private final ConcurrentNavigableMap<byte[], Limit> limits = new ConcurrentSkipListMap<>(Arrays::compareUnsigned);
    /** The lengths of the limited prefixes. Finding the limits of a key takes one lookup per length. */
    private volatile int[] lengths = {};

    private final Map<Integer, Integer> prefixesByLength = new TreeMap<>();
    private int memberLimits;
    private volatile boolean hasMemberLimits;
    private final Map<DefaultLimit, Limit> overridden = new ConcurrentHashMap<>();
    private final Map<DefaultLimit, Usage> usage = new ConcurrentHashMap<>();

    private final Map<String, Limit> quotas = new ConcurrentHashMap<>();
    private final Map<String, Long> leasesByOwner = new ConcurrentHashMap<>();

    private static byte[] toUtf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the range of the keys that store limits. */
    public static KeyRange keys() {
        return KeyRange.ofPrefix(ALL);
    }

    /** Returns whether a key is in the range that stores limits. */
    public static boolean isLimit(byte[] key) {
        return startsWith(key, ALL);
    }

    /** Returns whether a key is in the range that stores limits. */
    public static boolean isLimit(ByteString key) {
        return key.startsWith(ALL_BYTES);
    }

    /**
     * Returns whether a key stores the quota of a namespace.
     *
     * @deprecated Not for applications: the store enforces limits itself.
     */
    @Deprecated
    public static boolean isQuota(byte[] key) {
        return startsWith(key, NAMESPACE) && ByteString.copyFrom(key).isValidUtf8();
    }

    private static String namespaceOf(byte[] quotaKey) {
        return new String(quotaKey, StandardCharsets.UTF_8).substring(QUOTA_PREFIX.length());
    }

    private static boolean startsWith(byte[] key, byte[] prefix) {
        return key.length >= prefix.length && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
    }

    /**
     * Parses a limit from its key and value.
     *
     * @throws IllegalArgumentException if the key or value is invalid; the message gives the reason
     */
    public static Limit parse(byte[] key, byte[] value) {
        String text = new String(value, StandardCharsets.UTF_8);
        if (startsWith(key, PREFIX)) {
            byte[] prefix = Arrays.copyOfRange(key, PREFIX.length, key.length);
            return Limit.ofPrefix(new String(prefix, StandardCharsets.UTF_8), KeyRange.ofPrefix(prefix), text);
        }
        if (startsWith(key, USER)) {
            return Limit.ofUser(new String(key, USER.length, key.length - USER.length, StandardCharsets.UTF_8), text);
        }
        if (isQuota(key)) {
            return Limit.ofNamespace(namespaceOf(key), text);
        }
        if (Arrays.equals(key, AUTH)) {
            return Limit.ofAuth(text);
        }
        if (Arrays.equals(key, CLUSTER)) {
            return Limit.ofCluster(text);
        }
        throw new IllegalArgumentException(
                "the key must be " + SystemKeys.PREFIX_LIMITS + "PREFIX, " + SystemKeys.USER_LIMITS + "NAME, "
                        + QUOTA_PREFIX + "NAME, " + DefaultLimit.AUTH.key() + " or " + DefaultLimit.CLUSTER.key());
    }

    /**
     * Sets a limit. Returns the previous limit, or null if there was none.
     *
     * @deprecated Not for applications: only a command in the log may change this state.
     */
    @Deprecated
    public @Nullable Limit put(byte[] key, Limit limit) {
        Limit before = limits.put(key, limit);
        onLimitChanged(key, before, limit);
        return before;
    }

    /**
     * Removes a limit. Returns the removed limit, or null if there was none.
     *
     * @deprecated Not for applications: only a command in the log may change this state.
     */
    @Deprecated
    public @Nullable Limit remove(byte[] key) {
        Limit before = limits.remove(key);
        onLimitChanged(key, before, null);
        return before;
    }

    private void onLimitChanged(byte[] key, @Nullable Limit before, @Nullable Limit after) {
        memberLimits += (isEnforcedPerMember(after) ? 1 : 0) - (isEnforcedPerMember(before) ? 1 : 0);
        hasMemberLimits = memberLimits > 0;
        if (isQuota(key)) {
            quotas.compute(namespaceOf(key), (any, old) -> after);
        }
        if (startsWith(key, PREFIX) && (before == null) != (after == null)) {
            prefixesByLength.merge(
                    key.length - PREFIX.length, after == null ? -1 : 1, (a, b) -> a + b == 0 ? null : a + b);
            if (prefixesByLength.size() != lengths.length) {
                lengths = prefixesByLength.keySet().stream()
                        .mapToInt(Integer::intValue)
                        .toArray();
            }
        }
        DefaultLimit limit = DefaultLimit.overriddenBy(key);
        if (limit != null) {
            overridden.compute(
                    limit, (any, old) -> after == null ? null : limit.builtIn().overriddenBy(after));
        }
    }

    private static boolean isEnforcedPerMember(@Nullable Limit limit) {
        return limit != null && (limit.isLimited(Kind.REQUESTS) || limit.isLimited(Kind.WATCHES));
    }

    /** Returns whether requests or watches are limited anywhere. Each member enforces these limits by itself. */
    public boolean hasMemberLimits() {
        return hasMemberLimits;
    }

    /** Returns the current values of a default limit: the stored ones, and the built-in ones for the other fields. */
    public Limit effective(DefaultLimit limit) {
        return overridden.getOrDefault(limit, limit.builtIn());
    }

    /** Returns whether a stored limit is the one that overrides a default limit. */
    public boolean overrides(Limit stored, DefaultLimit limit) {
        return stored.scope().equals(limit.builtIn().scope());
    }

    /**
     * Returns the number and size of the keys under a default limit's prefix, in constant time and at every feature
     * level. The result can be slightly ahead of what reads see. For {@link DefaultLimit#CLUSTER}, the key count is the
     * number of leases. The usage of {@link DefaultLimit#AUTH} is always 0.
     */
    public Usage usage(DefaultLimit limit) {
        return usage.getOrDefault(limit, Usage.NONE);
    }

    /**
     * Sets the usage of a default limit.
     *
     * @deprecated Not for applications: only a command in the log may change this state.
     */
    @Deprecated
    public void setUsage(DefaultLimit limit, Usage now) {
        usage.put(limit, now);
    }

    /** Returns the error for granting another lease if the cluster has reached its lease limit, or else empty. */
    public Optional<KvResult> leaseRefusal() {
        return usage(DefaultLimit.CLUSTER).keys()
                        >= effective(DefaultLimit.CLUSTER).max(Kind.LEASES)
                ? Optional.of(exceeded(DefaultLimit.CLUSTER, Kind.LEASES))
                : Optional.empty();
    }

    /** Returns the quotas by namespace. */
    public Map<String, Limit> quotas() {
        return Collections.unmodifiableMap(quotas);
    }

    /** Returns the quota of a namespace if it limits the bytes, and otherwise null. */
    public @Nullable Limit quotaOfBytes(String namespace) {
        Limit quota = quotas.get(namespace);
        return quota != null && quota.isLimited(Kind.BYTES) ? quota : null;
    }

    /**
     * Returns the number of a user's leases; 0 until a grant to any user has made this member count them.
     *
     * @deprecated Not for applications: the store enforces limits itself.
     */
    @Deprecated
    public long leasesOf(String user) {
        return leasesByOwner.getOrDefault(user, 0L);
    }

    /**
     * Counts a user's lease that was granted (1) or has ended (-1).
     *
     * @deprecated Not for applications: only a command in the log may change this state.
     */
    @Deprecated
    public void countLease(String user, long change) {
        leasesByOwner.merge(user, change, (a, b) -> a + b == 0 ? null : a + b);
    }

    /**
     * Returns the error for another lease if a user without a lease limit holds 75% of {@code maxLeases}.
     *
     * @deprecated Not for applications: the store enforces limits itself.
     */
    @Deprecated
    public Optional<KvResult> leaseShareRefusal(String user, long maxLeases) {
        long share = maxLeases - maxLeases / 4;
        Limit own = ofUser(user);
        return user.isEmpty() || leasesOf(user) < share || (own != null && own.isLimited(Kind.LEASES))
                ? Optional.empty()
                : Optional.of(capacityExceeded(
                        "user_lease_share",
                        share + " leases of user " + user
                                + ", which is 75% of all; to allow more, set 'leases=NUMBER' in the key "
                                + SystemKeys.USER_LIMITS
                                + user));
    }

    /**
     * Returns the error for a lease that serves no registration, if only 10% of the cluster's leases are left.
     *
     * @deprecated Not for applications: the store enforces limits itself.
     */
    @Deprecated
    public Optional<KvResult> leaseReserveRefusal() {
        long max = effective(DefaultLimit.CLUSTER).max(Kind.LEASES);
        return usage(DefaultLimit.CLUSTER).keys() < max - max / 10
                ? Optional.empty()
                : Optional.of(capacityExceeded(
                        DefaultLimit.CLUSTER.nameOf(Kind.LEASES),
                        max
                                + " leases in the cluster (cluster_leases), of which the last 10% are reserved for registrations;"
                                + " to raise the limit, set 'leases=NUMBER' in the key " + DefaultLimit.CLUSTER.key()));
    }

    /** Returns the error for a total that is reached. {@code name} identifies the limit in metrics. */
    public static KvResult capacityExceeded(String name, String details) {
        return failure(KvError.CAPACITY_EXCEEDED, name, details);
    }

    private static KvResult failure(KvError error, String name, String details) {
        KvResult failed = KvResult.failed(error, details);
        return failed.withExceededLimits(List.of(new ExceededLimit(name, error, failed.errorMessage())));
    }

    /** Returns the error for a request that exceeds a default limit. It names the limit and says how to raise it. */
    public KvResult exceeded(DefaultLimit limit, Kind kind) {
        String details = effective(limit).exceeded(kind) + " (" + limit.nameOf(kind) + "); to raise the limit, set '"
                + kind.fieldName() + "=NUMBER' in the key " + limit.key();
        return failure(
                kind == Kind.ITEM ? KvError.ITEM_TOO_LARGE : KvError.CAPACITY_EXCEEDED, limit.nameOf(kind), details);
    }

    /** Returns whether no limits are stored. */
    public boolean isEmpty() {
        return limits.isEmpty();
    }

    /** Returns the limit of a user, or null if there is none. */
    public @Nullable Limit ofUser(String name) {
        return name.isEmpty() ? null : limits.get(concat(USER, toUtf8(name)));
    }

    /**
     * Returns the limits of all prefixes that contain the whole range. The keys that store limits are exempt, so that a
     * limit can always be raised.
     */
    public List<Limit> covering(KeyRange range) {
        int[] possible = lengths;
        if (possible.length == 0 || isLimit(range.from())) {
            return List.of();
        }
        List<Limit> found = new ArrayList<>();
        for (int length : possible) {
            if (length <= range.from().length) {
                Limit limit = limits.get(concat(PREFIX, Arrays.copyOf(range.from(), length)));
                if (limit != null && containsRange(limit.range(), range)) {
                    found.add(limit);
                }
            }
        }
        return found;
    }

    /** @deprecated Use {@link #covering(KeyRange)}. */
    @Deprecated
    public List<Limit> around(KeyRange range) {
        return covering(range);
    }

    private static boolean containsRange(KeyRange prefix, KeyRange range) {
        return prefix.to() == null || (range.to() != null && Arrays.compareUnsigned(range.to(), prefix.to()) <= 0);
    }

    private static byte[] concat(byte[] first, byte[] second) {
        byte[] joined = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, joined, first.length, second.length);
        return joined;
    }

    /** Returns whether a write to the range can change a limit. */
    public boolean canBeChangedBy(KeyRange range) {
        byte[] next = limits.ceilingKey(range.from());
        return isLimit(range.from()) || (next != null && range.contains(next));
    }

    /** @deprecated Use {@link #canBeChangedBy(KeyRange)}. */
    @Deprecated
    public boolean areIn(KeyRange range) {
        return canBeChangedBy(range);
    }
}
