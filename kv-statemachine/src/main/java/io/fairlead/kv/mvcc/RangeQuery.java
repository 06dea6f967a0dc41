package io.fairlead.kv.mvcc;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeRequest.SortOrder;
import io.fairlead.kv.proto.RangeRequest.SortTarget;
import io.fairlead.kv.wire.ProtoWriter;
import java.util.Optional;

/**
 * Executes range requests. In key order, records are copied directly into the response. Otherwise the keys are
 * collected, sorted and truncated to the limit.
 */
public final class RangeQuery {
    static final int KVS = 2;
    static final int MORE = 3;
    static final int COUNT = 4;

    private RangeQuery() {}

    /** Returns the error if the requested revision is compacted or in the future. */
    public static Optional<KvError> checkRequestedRevision(KeySpace keySpace, RangeRequest request) {
        return checkRevision(keySpace, request.getRevision());
    }

    /** Returns the error if a revision is compacted, skipped or in the future. */
    public static Optional<KvError> checkRevision(KeySpace keySpace, long revision) {
        if (revision <= 0) {
            return Optional.empty();
        }
        if (revision > keySpace.revision()) {
            return Optional.of(KvError.FUTURE_REVISION);
        }
        return revision < keySpace.compactedRevision()
                        || keySpace.skippedRevisions().contains(revision)
                ? Optional.of(KvError.COMPACTED)
                : Optional.empty();
    }

    /** Executes a validated range request, and writes the response without its header. */
    public static void execute(KeySpace keySpace, RangeRequest request, ProtoWriter out) {
        KeyRange range = KeyRange.of(
                request.getKey().toByteArray(), request.getRangeEnd().toByteArray());
        long at = Math.max(request.getRevision(), 0);
        if (request.getCountOnly()) {
            out.writeInt64(COUNT, countKeys(keySpace, range, at));
        } else if (range.isSingle()) {
            writeSingleKey(keySpace, range, at, request, out);
        } else if (isUnfilteredInKeyOrder(request)) {
            writeInKeyOrder(keySpace, range, at, request, out);
        } else {
            writeSorted(keySpace, range, at, request, out);
        }
    }

    private static long countKeys(KeySpace keySpace, KeyRange range, long at) {
        if (range.isSingle()) {
            return keySpace.get(range.from(), at, false, new StoredVersion()) ? 1 : 0;
        }
        return keySpace.count(range, at);
    }

    private static void writeSingleKey(
            KeySpace keySpace, KeyRange range, long at, RangeRequest request, ProtoWriter out) {
        StoredVersion version = new StoredVersion();
        boolean withValue = !request.getKeysOnly();
        if (!keySpace.get(range.from(), at, withValue, version)) {
            return;
        }
        if (matchesFilters(version, request)) {
            out.reserve(
                    ProtoWriter.messageSize(KVS, version.serializedSize(withValue)) + ProtoWriter.int64Size(COUNT, 1));
            version.writeTo(out, KVS, withValue);
        }
        out.writeInt64(COUNT, 1);
    }

    /** Returns whether a request has no filter and is in ascending key order, so that it needs no sorting. */
    static boolean isUnfilteredInKeyOrder(RangeRequest request) {
        return !hasFilter(request)
                && request.getSortTarget() == SortTarget.KEY
                && request.getSortOrder() != SortOrder.DESCEND;
    }

    static boolean hasFilter(RangeRequest request) {
        return request.getMinModRevision() != 0
                || request.getMaxModRevision() != 0
                || request.getMinCreateRevision() != 0
                || request.getMaxCreateRevision() != 0;
    }

    private static void writeInKeyOrder(
            KeySpace keySpace, KeyRange range, long at, RangeRequest request, ProtoWriter out) {
        long all = writeFirstKeys(keySpace, range, at, request, Integer.MAX_VALUE, out);
        out.writeInt64(COUNT, all < 0 ? keySpace.count(range, at) : all);
    }

    /**
     * Writes keys in order until the response reaches {@code maxBytes}. Sets the {@code more} field, but not the count.
     */
    public static void writePage(KeySpace keySpace, RangeRequest request, int maxBytes, ProtoWriter out) {
        KeyRange range = KeyRange.of(
                request.getKey().toByteArray(), request.getRangeEnd().toByteArray());
        writeFirstKeys(keySpace, range, Math.max(request.getRevision(), 0), request, maxBytes, out);
    }

    /** Writes the first keys of a range. Returns their number if the whole range was written, otherwise -1. */
    private static long writeFirstKeys(
            KeySpace keySpace, KeyRange range, long at, RangeRequest request, int maxBytes, ProtoWriter out) {
        long limit = request.getLimit();
        boolean withValues = !request.getKeysOnly();
        long[] written = {0};
        boolean[] more = {false};
        keySpace.scan(range, at, withValues, version -> {
            if ((limit > 0 && written[0] == limit) || out.size() >= maxBytes) {
                more[0] = true;
                return false;
            }
            version.writeTo(out, KVS, withValues);
            written[0]++;
            return !out.hasOverflowed();
        });
        out.writeBool(MORE, more[0]);
        return more[0] ? -1 : written[0];
    }

    private static void writeSorted(KeySpace keySpace, KeyRange range, long at, RangeRequest request, ProtoWriter out) {
        SortedKeys keys = new SortedKeys(request, out.maxBytes());
        if (!keys.collectAndSort(keySpace, range, at, version -> 0)) {
            out.markOverflowed();
            return;
        }
        StoredVersion version = new StoredVersion();
        boolean withValues = !request.getKeysOnly();
        for (int i = 0; i < keys.size() && !out.hasOverflowed(); i++) {
            keySpace.get(keys.key(i), at, withValues, version);
            version.writeTo(out, KVS, withValues);
        }
        out.writeBool(MORE, keys.hasMore());
        out.writeInt64(COUNT, keys.totalKeysInRange());
    }

    static boolean matchesFilters(StoredVersion version, RangeRequest request) {
        return isAtLeast(version.modRevision(), request.getMinModRevision())
                && isAtMost(version.modRevision(), request.getMaxModRevision())
                && isAtLeast(version.createRevision(), request.getMinCreateRevision())
                && isAtMost(version.createRevision(), request.getMaxCreateRevision());
    }

    private static boolean isAtLeast(long revision, long bound) {
        return bound == 0 || revision >= bound;
    }

    private static boolean isAtMost(long revision, long bound) {
        return bound == 0 || revision <= bound;
    }
}
