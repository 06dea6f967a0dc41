package io.fairlead.kv.mvcc;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeRequest.SortOrder;
import io.fairlead.kv.proto.RangeRequest.SortTarget;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * Collects the keys of a range request that sorts or filters. Only the keys and their sort fields are kept; full
 * versions are read later.
 *
 * <p><b>Memory:</b> proportional to the request's limit, or else to the number of keys, up to {@code maxBytes}.
 */
final class SortedKeys {
    private static final int OVERHEAD_BYTES = 100;

    private final RangeRequest request;
    private final long maxBytes;
    private final boolean byValue;
    private final Comparator<Hit> order;
    private List<Hit> hits = new ArrayList<>();
    private long bytes;
    private long matched;
    private long count;

    /** A matching key with the fields by which it can be sorted. */
    private static final class Hit {
        final byte[] key;
        final byte[] value;
        final long version;
        final long createRevision;
        final long modRevision;
        final int size;

        Hit(StoredVersion found, boolean byValue, int size) {
            key = found.key();
            value = byValue ? found.value() : key;
            version = found.version();
            createRevision = found.createRevision();
            modRevision = found.modRevision();
            this.size = size;
        }

        int estimatedBytes() {
            return OVERHEAD_BYTES + key.length + (value == key ? 0 : value.length);
        }
    }

    /** Holds no more than {@code maxBytes} of keys. */
    SortedKeys(RangeRequest request, long maxBytes) {
        this.request = request;
        this.maxBytes = maxBytes;
        byValue = request.getSortTarget() == SortTarget.VALUE;
        Comparator<Hit> ascending = switch (request.getSortTarget()) {
            case VERSION -> Comparator.comparingLong(hit -> hit.version);
            case CREATE -> Comparator.comparingLong(hit -> hit.createRevision);
            case MOD -> Comparator.comparingLong(hit -> hit.modRevision);
            case VALUE -> (a, b) -> Arrays.compareUnsigned(a.value, b.value);
            default -> (a, b) -> Arrays.compareUnsigned(a.key, b.key);
        };
        order = request.getSortOrder() == SortOrder.DESCEND ? ascending.reversed() : ascending;
    }

    /**
     * Collects and sorts the matching keys.
     *
     * @param size computes a version's serialized size, for {@link #versionSize}
     * @return false if the keys exceed the memory limit
     */
    boolean collectAndSort(KeySpace keySpace, KeyRange range, long at, ToIntFunction<StoredVersion> size) {
        long limit = request.getLimit();
        // Without an order the limit is applied before sorting: that is what etcd does.
        boolean truncatesFirst =
                limit > 0 && request.getSortOrder() == SortOrder.NONE && !RangeQuery.hasFilter(request);
        keySpace.scan(range, at, byValue, version -> {
            count++;
            if (RangeQuery.matchesFilters(version, request)) {
                Hit hit = new Hit(version, byValue, size.applyAsInt(version));
                matched++;
                hits.add(hit);
                bytes += hit.estimatedBytes();
                if (limit > 0 && !truncatesFirst && hits.size() / 2 - 50 > limit) {
                    sortAndTruncate();
                }
            }
            return bytes <= maxBytes && !(truncatesFirst && matched > limit);
        });
        if (bytes > maxBytes) {
            return false;
        }
        sortAndTruncate();
        if (truncatesFirst && hasMore()) {
            count = keySpace.count(range, at);
        }
        return true;
    }

    /** Sorts the matches and applies the limit. The sort is stable, so ties stay in key order. */
    private void sortAndTruncate() {
        hits.sort(order);
        if (request.getLimit() > 0 && hits.size() > request.getLimit()) {
            hits = new ArrayList<>(hits.subList(0, (int) request.getLimit()));
            bytes = hits.stream().mapToLong(Hit::estimatedBytes).sum();
        }
    }

    /** Returns the number of keys in the response. */
    int size() {
        return hits.size();
    }

    byte[] key(int index) {
        return hits.get(index).key;
    }

    /** Returns the serialized size that a key's version has in the response. */
    int versionSize(int index) {
        return hits.get(index).size;
    }

    /** Returns whether there are more keys than the request's limit allows. */
    boolean hasMore() {
        return request.getLimit() > 0 && matched > request.getLimit();
    }

    /** Returns the number of keys in the range, ignoring filters and the limit. */
    long totalKeysInRange() {
        return count;
    }
}
