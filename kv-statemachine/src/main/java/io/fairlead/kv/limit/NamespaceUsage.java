package io.fairlead.kv.limit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.internal.Internal;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.limit.Limit.Kind;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a namespace stores, or what a write adds to it. All members must count alike, so a change of the rules needs a
 * new feature level.
 *
 * @param instances the number of service instances
 * @param documents the number of published documents
 * @param registryBytes the size of the instances, with their retained overrides and the requests of their checks
 * @param configBytes the size of the documents, with their versions, canary releases and change requests
 */
public record NamespaceUsage(long instances, long documents, long registryBytes, long configBytes) {
    /** The usage of an empty namespace. */
    public static final NamespaceUsage NONE = new NamespaceUsage(0, 0, 0, 0);

    /** The records that count. The namespace follows their prefix. Load reports are part of heartbeats, and do not count. */
    public static final List<DefaultLimit> RECORDS = List.of(
            DefaultLimit.INSTANCES,
            DefaultLimit.INSTANCE_OVERRIDES,
            DefaultLimit.INSTANCE_SECRETS,
            DefaultLimit.CONFIG_RECORDS);

    /** The keys of the stores of all namespaces. They count as {@code registryBytes}, from feature level 5 on. */
    @Internal
    public static final KeyRange STORES = KeyRange.ofPrefix(SystemKeys.STORES.getBytes(UTF_8));

    private static final int MAX_NAME_BYTES = 4096;
    private static final byte[] DOCUMENTS = "/doc/".getBytes(UTF_8);
    private static final byte[] NODES = "@nodes/@nodes/".getBytes(UTF_8);

    /** Adds a change in the number and size of the records at {@code key} to the sum of its namespace, if it has one. */
    public static void count(Map<String, NamespaceUsage> sums, byte[] key, long keys, long bytes) {
        DefaultLimit records = DefaultLimit.covering(key);
        if (records == null ? !STORES.contains(key) : !RECORDS.contains(records)) {
            return;
        }
        int start = records == null
                ? STORES.from().length
                : records.builtIn().range().from().length;
        int end = endOfNamespace(key, start);
        if (end < 0) {
            return;
        }
        sums.merge(
                new String(key, start, end - start, UTF_8).replace("%2F", "/").replace("%25", "%"),
                records == DefaultLimit.CONFIG_RECORDS
                        ? new NamespaceUsage(0, hasAt(key, end, DOCUMENTS) ? keys : 0, 0, bytes)
                        : new NamespaceUsage(records == DefaultLimit.INSTANCES ? keys : 0, 0, bytes, 0),
                NamespaceUsage::plus);
    }

    /** Returns whether {@link #count} takes a key for one of these records. */
    static boolean isAmong(DefaultLimit records, byte[] key) {
        KeyRange range = records.builtIn().range();
        return range.contains(key) && endOfNamespace(key, range.from().length) >= 0;
    }

    /** Returns where the namespace at {@code start} ends; negative if the key has none. */
    private static int endOfNamespace(byte[] key, int start) {
        int end = start;
        while (end < key.length && key[end] != '/') {
            end++;
        }
        return end == start || end == key.length || end - start > MAX_NAME_BYTES || hasAt(key, start, NODES) ? -1 : end;
    }

    private static boolean hasAt(byte[] key, int offset, byte[] part) {
        return Arrays.equals(key, offset, Math.min(key.length, offset + part.length), part, 0, part.length);
    }

    /** Returns the sum of both usages. */
    public NamespaceUsage plus(NamespaceUsage more) {
        return new NamespaceUsage(
                instances + more.instances,
                documents + more.documents,
                registryBytes + more.registryBytes,
                configBytes + more.configBytes);
    }

    /** Returns the amount that one of {@link Limit#OF_NAMESPACE} limits. */
    public long of(Kind kind) {
        return switch (kind) {
            case INSTANCES -> instances;
            case DOCUMENTS -> documents;
            case BYTES -> registryBytes + configBytes;
            default -> throw new IllegalArgumentException("a namespace has no quota of " + kind.fieldName());
        };
    }

    /** Returns the error if {@code added} does not fit into a field of the quota. What adds nothing always fits. */
    public Optional<KvResult> refusal(Limit quota, Kind kind, NamespaceUsage added) {
        return added.of(kind) <= 0 || of(kind) + added.of(kind) <= quota.max(kind)
                ? Optional.empty()
                : Optional.of(Limits.capacityExceeded(
                        "namespace_quota",
                        "quota of " + quota.exceeded(kind) + " (" + of(kind) + " used, " + added.of(kind)
                                + " more needed); delete some, or ask root to raise it with 'kvctl quota set'"));
    }
}
