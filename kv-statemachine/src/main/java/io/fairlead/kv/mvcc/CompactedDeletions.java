package io.fairlead.kv.mvcc;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.rocks.BatchBuffer;
import io.fairlead.kv.rocks.Family;
import io.fairlead.kv.rocks.KvDatabase;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksIterator;

/**
 * Remembers where keys were deleted after a compaction has removed the deletions themselves, so that {@link LastChange}
 * does not move with compactions. It is a bounded set of disjoint key spans, each with the revision of its last
 * deletion. When there are too many, close neighbors become one span. Members that compact the same history get the
 * same spans.
 *
 * <p>Each of at most 2,048 spans is stored at {@code deleted/} and its first key, as its last revision (8 bytes) and
 * the metadata key of its end. Spans are not hashed or backed up. {@code deletions-known} has their compaction progress
 * (8), and the revision up to which none were recorded (8).
 *
 * <p><b>Threads:</b> the compactor's; {@link #lastDeletionRevision}, any.
 */
final class CompactedDeletions {
    private static final int MAX_SPANS = 2048;
    private static final int MERGED_SPANS = MAX_SPANS / 8;
    private static final int MAX_KEY_BYTES = 160;
    private static final byte[] SPANS = "deleted/".getBytes(StandardCharsets.US_ASCII);

    /**
     * The key of the record that stores the compactor's progress, and the revision up to which compacted deletions were
     * not tracked.
     */
    private static final byte[] COVERAGE = "deletions-known".getBytes(StandardCharsets.US_ASCII);

    /** The spans of deleted keys, indexed by the {@link #spanRecordKey} of their first key. */
    private final NavigableMap<byte[], Span> spans = new TreeMap<>(Arrays::compareUnsigned);

    private final long lastUntrackedRevision;

    /** A span of deleted keys: the revision of its latest deletion, and the {@link #spanRecordKey} of its last key. */
    @SuppressWarnings("ArrayRecordComponent") // The array is never modified, and spans are never compared.
    private record Span(long revision, byte[] lastKey) {
        static Span parse(byte[] value) {
            return new Span(Records.getLong(value, 0), Arrays.copyOfRange(value, Long.BYTES, value.length));
        }

        boolean endsAtOrAfter(byte[] recordKey) {
            return Arrays.compareUnsigned(lastKey, recordKey) >= 0;
        }
    }

    CompactedDeletions(KvDatabase db) {
        lastUntrackedRevision = lastUntrackedRevision(db, null);
        try (RocksIterator records = db.iterator(Family.META, null)) {
            for (records.seek(SPANS); isIteratorAtSpanRecord(db, records); records.next()) {
                spans.put(records.key(), Span.parse(records.value()));
            }
        }
    }

    /**
     * Returns the revision up to which compacted deletions are unknown, because an earlier release compacted without
     * recording them.
     */
    private static long lastUntrackedRevision(KvDatabase db, @Nullable ReadOptions readOptions) {
        long progress = Compactor.readProgress(db, readOptions);
        byte[] coverage = new byte[2 * Long.BYTES];
        boolean isCurrent = db.get(Family.META, readOptions, COVERAGE, COVERAGE.length, coverage) >= 0
                && Records.getLong(coverage, 0) == progress;
        return isCurrent ? Records.getLong(coverage, Long.BYTES) : Math.max(0, progress);
    }

    /** Returns the database key for a span boundary. Long keys are truncated, which preserves their order. */
    private static byte[] spanRecordKey(byte[] key) {
        int length = Math.min(key.length, MAX_KEY_BYTES);
        return ByteBuffer.allocate(SPANS.length + length)
                .put(SPANS)
                .put(key, 0, length)
                .array();
    }

    private static boolean isIteratorAtSpanRecord(KvDatabase db, RocksIterator records) {
        return db.isIteratorValid(records) && commonPrefixLength(records.key(), SPANS) == SPANS.length;
    }

    private static int commonPrefixLength(byte[] left, byte[] right) {
        int mismatch = Arrays.mismatch(left, right);
        return mismatch < 0 ? left.length : mismatch;
    }

    /** Records a deletion in the batch that removes it from the history. */
    void recordDeletion(BatchBuffer batch, byte[] key, long revision) {
        byte[] recordKey = spanRecordKey(key);
        Map.Entry<byte[], Span> before = spans.floorEntry(recordKey);
        if (before == null || !before.getValue().endsAtOrAfter(recordKey)) {
            putSpan(batch, recordKey, new Span(revision, recordKey));
        } else if (before.getValue().revision < revision) {
            putSpan(batch, before.getKey(), new Span(revision, before.getValue().lastKey));
        }
        if (spans.size() > MAX_SPANS) {
            mergeClosestSpans(batch);
        }
    }

    private void putSpan(BatchBuffer batch, byte[] first, Span span) {
        spans.put(first, span);
        batch.put(
                Family.META,
                first,
                ByteBuffer.allocate(Long.BYTES + span.lastKey.length)
                        .putLong(span.revision)
                        .put(span.lastKey)
                        .array());
    }

    /**
     * Merges the adjacent key spans with the longest common prefix, so that many deletions under one prefix do not
     * reduce precision elsewhere.
     */
    private void mergeClosestSpans(BatchBuffer batch) {
        List<byte[]> firsts = List.copyOf(spans.keySet());
        int best = 0;
        int bestLength = -1;
        for (int i = 0; i + MERGED_SPANS <= firsts.size(); i++) {
            int length = commonPrefixLength(firsts.get(i), firsts.get(i + MERGED_SPANS - 1));
            if (length > bestLength) {
                best = i;
                bestLength = length;
            }
        }
        NavigableMap<byte[], Span> run =
                spans.subMap(firsts.get(best), true, firsts.get(best + MERGED_SPANS - 1), true);
        Span merged = new Span(
                run.values().stream().mapToLong(Span::revision).max().orElseThrow(),
                run.lastEntry().getValue().lastKey);
        run.keySet().forEach(first -> batch.delete(Family.META, first, first.length));
        run.clear();
        putSpan(batch, firsts.get(best), merged);
    }

    /**
     * Records that the spans are complete up to {@code progress}. Every batch that advances the compactor must include
     * this record.
     */
    void recordCompactionProgress(BatchBuffer batch, long progress) {
        batch.put(
                Family.META,
                COVERAGE,
                ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(progress)
                        .putLong(lastUntrackedRevision)
                        .array());
    }

    /** Returns an upper bound of the revisions of compacted deletions in a range; 0 if there were none. */
    static long lastDeletionRevision(View view, KeyRange range) {
        KvDatabase db = view.database();
        long last = lastUntrackedRevision(db, view.readOptions());
        byte[] from = spanRecordKey(range.from());
        try (RocksIterator records = db.iterator(Family.META, view.readOptions())) {
            records.seekForPrev(from);
            if (!isIteratorAtSpanRecord(db, records)) {
                records.seek(from);
            }
            for (; isIteratorAtSpanRecord(db, records); records.next()) {
                byte[] first = records.key();
                if (!range.endsAfter(first, SPANS.length, first.length - SPANS.length)) {
                    break;
                }
                Span span = Span.parse(records.value());
                last = span.endsAtOrAfter(from) ? Math.max(last, span.revision) : last;
            }
        }
        return last;
    }
}
