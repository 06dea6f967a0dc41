package io.fairlead.kv.table;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.fairlead.kv.Feature;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.limit.DefaultLimit;
import io.fairlead.kv.limit.DocumentShares;
import io.fairlead.kv.limit.Limit;
import io.fairlead.kv.limit.Limit.Kind;
import io.fairlead.kv.limit.Limits;
import io.fairlead.kv.limit.NamespaceGrowth;
import io.fairlead.kv.limit.NamespaceUsage;
import io.fairlead.kv.limit.Usage;
import io.fairlead.kv.mvcc.KeySpace;
import io.fairlead.kv.mvcc.KeyUsageTracker;
import io.fairlead.kv.mvcc.StoredVersion;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.rocks.BatchBuffer;
import io.fairlead.kv.rocks.KvDatabase;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks writes against the default and the stored limits. The usage of a default limit is always known. That of
 * another prefix is counted when a command first needs it, and kept up to date in memory from then on.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
@SuppressWarnings("deprecation") // Deprecated only for applications.
public final class LimitTable implements KeyUsageTracker {
    private final Limits limits = new Limits();
    private final FeatureLevelTable featureLevel;
    private final UsageTable defaultUsage;
    private final NamespaceUsageTable namespaceUsage;
    private final Map<Limit, Usage> storedUsage = new HashMap<>();
    /** The usage that the puts checked since {@link #beginWrite} would add to each limit. */
    private final Map<Limit, Usage> growth = new HashMap<>();

    private Exemption exemption = Exemption.NONE;
    private KvResult rejection = KvResult.failed(KvError.LIMIT_EXCEEDED);

    /** The extent to which a write is exempt from limits. */
    public enum Exemption {
        /** All default limits apply. */
        NONE,
        /**
         * For status updates by the server: only the item size is checked, with an extra allowance of
         * {@link Limits#STATUS_BYTES}.
         */
        STATUS,
        /** For writes that remove an item or do not enlarge it: no default limit applies. */
        ALL,
        /** For changes of health: neither default nor stored limits apply. */
        HEALTH
    }

    /** Creates an empty table, which must be {@linkplain #load loaded}; changes go to {@code batch}. */
    public LimitTable(KvDatabase db, BatchBuffer batch, FeatureLevelTable featureLevel) {
        this.featureLevel = featureLevel;
        defaultUsage = new UsageTable(db, batch, limits);
        namespaceUsage = new NamespaceUsageTable(db, batch);
    }

    /** Reads the stored limits and the usage of the default limits. */
    public void load(KeySpace keys, LongSupplier countLeases) {
        keys.scan(Limits.keys(), 0, true, version -> {
            activateLimit(version.key(), version.value());
            return true;
        });
        defaultUsage.load(limit -> limit == DefaultLimit.CLUSTER
                ? new Usage(countLeases.getAsLong(), 0)
                : countUsage(keys, limit.builtIn(), true));
        startCountingNamespaces(keys);
    }

    /** Starts to count the usage of namespaces, if the feature level allows it. */
    public void startCountingNamespaces(KeySpace keys) {
        if (enforcesQuotas()) {
            namespaceUsage.start(keys);
        }
        if (countsStores()) {
            namespaceUsage.startStores(keys);
        }
    }

    private boolean countsStores() {
        return featureLevel.supports(Feature.NAMESPACE_STORES);
    }

    /** Returns whether the feature level enables the quotas of namespaces and the shares of leases. */
    public boolean enforcesQuotas() {
        return featureLevel.supports(Feature.NAMESPACE_QUOTAS);
    }

    /**
     * Returns the error if a put or transaction would exceed the quota of a namespace.
     *
     * @param holds evaluates the comparisons of a transaction
     */
    public Optional<KvResult> quotaRefusal(KeySpace keys, MessageLite write, Predicate<TxnRequest> holds) {
        Map<String, Limit> quotas = limits.quotas();
        if (quotas.isEmpty()
                || !enforcesQuotas()
                || NamespaceGrowth.atMost(write).keySet().stream().noneMatch(quotas::containsKey)) {
            return Optional.empty();
        }
        for (var added : NamespaceGrowth.of(write, holds, key -> storedSize(keys, key.toByteArray()), countsStores())
                .entrySet()) {
            Limit quota = quotas.get(added.getKey());
            if (quota != null) {
                NamespaceUsage used = namespaceUsage.current(added.getKey());
                for (Kind kind : Limit.OF_NAMESPACE) {
                    Optional<KvResult> refusal = used.refusal(quota, kind, added.getValue());
                    if (refusal.isPresent()) {
                        return refusal;
                    }
                }
            }
        }
        return Optional.empty();
    }

    /** Like {@link #quotaRefusal}, for the shares of the store that documents may take. */
    public Optional<KvResult> shareRefusal(KeySpace keys, AtomicWriteRequest write, Predicate<TxnRequest> holds) {
        if (write.getStoreQuotaBytes() <= 0 || !enforcesQuotas()) {
            return Optional.empty();
        }
        DocumentShares shares = new DocumentShares(write.getStoreQuotaBytes());
        long total = 0;
        for (var added : NamespaceGrowth.of(write, holds, key -> storedSize(keys, key.toByteArray()))
                .entrySet()) {
            long bytes = added.getValue().configBytes();
            total += bytes;
            if (bytes > 0
                    && !featureLevel.supports(Feature.LARGE_NAMESPACES)
                    && limits.quotaOfBytes(added.getKey()) == null
                    && namespaceUsage.current(added.getKey()).configBytes() + bytes > shares.ofNamespace()) {
                return Optional.of(shares.namespaceExceeded(added.getKey()));
            }
        }
        long used = NamespaceUsage.RECORDS.stream()
                .map(limits::usage)
                .mapToLong(Usage::bytes)
                .sum();
        return total > 0 && used + total > shares.ofAll() ? Optional.of(shares.allExceeded()) : Optional.empty();
    }

    private static long storedSize(KeySpace keys, byte[] key) {
        StoredVersion found = new StoredVersion();
        return keys.get(key, 0, true, found) ? (long) key.length + found.valueLength() : 0;
    }

    /** Adds the changed usage counts to the batch that is about to be written to RocksDB. */
    public void writeUsage() {
        namespaceUsage.writeChanges();
        defaultUsage.writeChangedUsage(featureLevel.current().number());
    }

    /**
     * Parses and activates a stored limit. A malformed value can only predate the support for limits, and is ignored.
     */
    private void activateLimit(byte[] key, byte[] value) {
        try {
            storedUsage.remove(limits.put(key, Limits.parse(key, value)));
        } catch (IllegalArgumentException e) {
            storedUsage.remove(limits.remove(key));
        }
    }

    /** Returns the current limits, which any thread may read. */
    public Limits limits() {
        return limits;
    }

    /**
     * Returns whether the feature level enables the default limits. Below it, members of an earlier release would
     * accept writes that others reject.
     */
    public boolean enforcesDefaultLimits() {
        return featureLevel.supports(Feature.DEFAULT_LIMITS);
    }

    /** Begins to check the puts of one write. */
    public void beginWrite(Exemption granted) {
        exemption = granted;
        growth.clear();
    }

    /**
     * Returns the error if a put exceeds a limit; {@link #rejectionResult} adds the details. Deletions in the same
     * transaction do not free capacity for its puts.
     *
     * @param keys the state before the command
     */
    public Optional<KvError> checkPutAndReserveUsage(KeySpace keys, ByteString key, ByteString value) {
        if (limits.isEmpty() && !key.startsWith(Limits.SYSTEM_PREFIX)) {
            return Optional.empty();
        }
        KvResult found = reserveOrReject(keys, key.toByteArray(), value);
        if (found == null) {
            return Optional.empty();
        }
        rejection = found;
        return Optional.of(found.error());
    }

    /** Returns the result for a rejected command, with the details of the exceeded limit if that was the cause. */
    public KvResult rejectionResult(KvError error) {
        return error == rejection.error() ? rejection : KvResult.failed(error);
    }

    private @Nullable KvResult reserveOrReject(KeySpace keys, byte[] key, ByteString value) {
        long size = (long) key.length + value.size();
        DefaultLimit covering = enforcesDefaultLimits() ? DefaultLimit.covering(key) : null;
        if (Limits.isLimit(key)) {
            KvResult malformed = validateLimit(key, value);
            // The few keys that raise a default limit can always be written.
            if (malformed != null || DefaultLimit.overriddenBy(key) != null) {
                return malformed;
            }
        }
        List<Limit> stored = limits.covering(KeyRange.of(key));
        if (exemption == Exemption.HEALTH || (covering == null && stored.isEmpty())) {
            return null;
        }
        long before = storedSize(keys, key);
        if (covering != null) {
            Kind exceeded = reserveUnderDefaultLimit(covering, before, size);
            if (exceeded != null) {
                return limits.exceeded(covering, exceeded);
            }
        }
        for (Limit limit : stored) {
            if (covering == null || !limits.overrides(limit, covering)) {
                Kind exceeded = reserveUnderStoredLimit(keys, limit, before, size);
                if (exceeded != null) {
                    KvError error = exceeded == Kind.ITEM ? KvError.ITEM_TOO_LARGE : KvError.LIMIT_EXCEEDED;
                    return KvResult.failed(error, limit.exceeded(exceeded));
                }
            }
        }
        return null;
    }

    private @Nullable Kind reserveUnderDefaultLimit(DefaultLimit covering, long before, long size) {
        Limit limit = limits.effective(covering);
        return switch (exemption) {
            case NONE ->
                size > Math.max(before, limit.max(Kind.ITEM))
                        ? Kind.ITEM
                        : addAndCheckTotals(limit, limits.usage(covering), before, size);
            case STATUS -> exceedsStatusAllowance(limit, before, size) ? Kind.ITEM : null;
            case ALL, HEALTH -> null;
        };
    }

    /** Once changes of health have their own exemption, an item gets the allowance once instead of with every write. */
    private boolean exceedsStatusAllowance(Limit limit, long before, long size) {
        return featureLevel.supports(Feature.HEALTH_EXEMPTION)
                ? size > before && size - Limits.STATUS_BYTES > limit.max(Kind.ITEM)
                : size - Limits.STATUS_BYTES > Math.max(before, limit.max(Kind.ITEM));
    }

    private @Nullable Kind reserveUnderStoredLimit(KeySpace keys, Limit limit, long before, long size) {
        if (enforcesDefaultLimits() && exemption == Exemption.NONE && size > Math.max(before, limit.max(Kind.ITEM))) {
            return Kind.ITEM;
        }
        return limit.isLimited(Kind.KEYS) || limit.isLimited(Kind.BYTES)
                ? addAndCheckTotals(
                        limit, storedUsage.computeIfAbsent(limit, any -> countUsage(keys, limit, false)), before, size)
                : null;
    }

    /**
     * Adds a put to the pending usage, and returns the total that it exceeds, or null. The old size {@code before} and
     * the new {@code size} include the key; {@code before} is 0 for a new key.
     */
    private @Nullable Kind addAndCheckTotals(Limit limit, Usage usage, long before, long size) {
        Usage added = growth.getOrDefault(limit, Usage.NONE).plus(before == 0 ? 1 : 0, size - before);
        growth.put(limit, added);
        if (before == 0 && usage.keys() + added.keys() > limit.max(Kind.KEYS)) {
            return Kind.KEYS;
        }
        return size > before && usage.bytes() + added.bytes() > limit.max(Kind.BYTES) ? Kind.BYTES : null;
    }

    private @Nullable KvResult validateLimit(byte[] key, ByteString value) {
        if (Limits.isQuota(key) && !enforcesQuotas()) {
            return KvResult.failed(KvError.MALFORMED_LIMIT, "this limit needs feature level 3; upgrade all members");
        }
        try {
            return Limits.parse(key, value.toByteArray()).needsDefaultLimits() && !enforcesDefaultLimits()
                    ? KvResult.failed(KvError.MALFORMED_LIMIT, "this limit needs feature level 2; upgrade all members")
                    : null;
        } catch (IllegalArgumentException e) {
            return KvResult.failed(KvError.MALFORMED_LIMIT, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Computes the usage of a limit by scanning its keys. For a default limit, bytes are always counted, because an
     * override may limit them later.
     */
    private static Usage countUsage(KeySpace keys, Limit limit, boolean isDefault) {
        long[] sums = new long[2];
        keys.scan(limit.range(), 0, isDefault || limit.isLimited(Kind.BYTES), version -> {
            byte[] key = version.key();
            if (isDefault || !Limits.isLimit(key)) {
                sums[0]++;
                sums[1] += key.length + version.valueLength();
            }
            return true;
        });
        return new Usage(sums[0], sums[1]);
    }

    /** Counts a lease that was granted (1) or has ended (-1). */
    public void adjustLeaseCount(int change) {
        defaultUsage.add(DefaultLimit.CLUSTER, change, 0);
    }

    @Override
    public boolean isTracked(byte[] key) {
        return DefaultLimit.covering(key) != null
                || NamespaceUsage.STORES.contains(key)
                || (!storedUsage.isEmpty() && !limits.covering(KeyRange.of(key)).isEmpty());
    }

    @Override
    public void onPut(byte[] key, ByteString value, long bytesBefore) {
        if (Limits.isLimit(key)) {
            activateLimit(key, value.toByteArray());
        }
        if (bytesBefore < 0) {
            addUsage(key, 1, (long) key.length + value.size());
        } else {
            addUsage(key, 0, value.size() - bytesBefore);
        }
    }

    @Override
    public void onDelete(byte[] key, long bytesBefore) {
        if (Limits.isLimit(key)) {
            storedUsage.remove(limits.remove(key));
        }
        addUsage(key, -1, -bytesBefore - key.length);
    }

    private void addUsage(byte[] key, int keys, long bytes) {
        DefaultLimit covering = DefaultLimit.covering(key);
        if (covering != null) {
            defaultUsage.add(covering, keys, bytes);
            namespaceUsage.add(key, keys, bytes);
        } else if (NamespaceUsage.STORES.contains(key) && countsStores()) {
            namespaceUsage.add(key, keys, bytes);
        }
        if (!storedUsage.isEmpty()) {
            for (Limit limit : limits.covering(KeyRange.of(key))) {
                storedUsage.computeIfPresent(limit, (any, usage) -> usage.plus(keys, bytes));
            }
        }
    }
}
