package io.fairlead.kv.space;

import io.fairlead.kv.KvStore;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * How many bytes a compaction up to each revision would free. Each revision is read once, and sizes are kept in a few
 * hundred buckets.
 *
 * <p><b>Threads:</b> the quota's worker.
 */
final class HistorySize {
    private static final int BUCKETS_PER_QUOTA = 256;

    private final KvStore store;

    private final Deque<Bucket> buckets = new ArrayDeque<>();
    private long measuredRevision;
    private long bucketBytes;

    private record Bucket(long lastRevision, long obsoleteBytes) {}

    HistorySize(KvStore store) {
        this.store = store;
    }

    void setQuota(long quotaBytes) {
        bucketBytes = quotaBytes / BUCKETS_PER_QUOTA;
    }

    /**
     * Measures the next batch of revisions. Returns whether all revisions that existed before the call are now
     * measured.
     */
    boolean measureNextRevisions() {
        long newest = store.currentRevision();
        measuredRevision = store.measureHistory(measuredRevision, this::addObsoleteBytes);
        long compacted = store.compactedRevision();
        while (!buckets.isEmpty() && buckets.getFirst().lastRevision <= compacted) {
            buckets.removeFirst();
        }
        return measuredRevision >= newest;
    }

    private void addObsoleteBytes(long revision, long bytes) {
        Bucket last = buckets.peekLast();
        boolean isOpen = last != null && (last.obsoleteBytes < bucketBytes || last.lastRevision == revision);
        buckets.addLast(new Bucket(revision, bytes + (isOpen ? buckets.removeLast().obsoleteBytes : 0)));
    }

    /** Returns the size of the obsolete versions measured so far. */
    long obsoleteBytes() {
        return buckets.stream().mapToLong(Bucket::obsoleteBytes).sum();
    }

    /** Returns the oldest revision at which a compaction frees {@code bytes}, or else the one that frees the most. */
    long findRevisionThatFrees(long bytes) {
        long freed = 0;
        long revision = 0;
        for (Bucket bucket : buckets) {
            revision = bucket.lastRevision;
            freed += bucket.obsoleteBytes;
            if (freed >= bytes) {
                break;
            }
        }
        return revision;
    }
}
