package io.fairlead.kv.mvcc;

import io.fairlead.kv.KvOptions;
import io.fairlead.kv.rocks.BatchBuffer;
import io.fairlead.kv.rocks.Family;
import io.fairlead.kv.rocks.KvDatabase;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksIterator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes compacted versions in the background, in small steps. It scans the changes up to the compacted revision; each
 * points to the version that it replaced, so no search is needed. Progress is stored with each step, so work resumes
 * there after a crash. After large deletions it rewrites the files instead of waiting for RocksDB, because operators
 * expect the size to drop.
 *
 * <p><b>Threads:</b> the applier thread calls {@link #requestCompaction} and {@link #close}; any thread may call
 * {@link #whenCompacted} and {@link #reclaimSpace}. The work runs on the compactor's own thread.
 */
public final class Compactor {
    private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);
    private static final int MAX_BATCH_BYTES = 1 << 20;
    /** A compaction must delete more than this many bytes to trigger a rewrite of the files. */
    private static final long MIN_REWRITE_BYTES = 16 << 20;
    /** Defragmentation is skipped unless the deleted bytes exceed the store size divided by this number. */
    private static final int MIN_GAIN_DIVISOR = 50;

    private static final int PAUSE_TO_WORK_RATIO = 4;
    private static final int MAX_PAUSE_FACTOR = 10;

    private static final long READERS_POLL_MILLIS = 500;
    private static final byte[] PROGRESS = "compaction".getBytes(StandardCharsets.US_ASCII);

    private final KvDatabase db;
    private final KvOptions options;
    private final BatchBuffer batch;
    private final ScheduledExecutorService executor;
    private final Watermark finished = new Watermark();
    private final Watermark reclaimed = new Watermark();
    private final AtomicLong reclaimsRequested = new AtomicLong();
    private CompactedDeletions deletions;
    private long reclaimsBegun;
    /**
     * Whether files may hold deleted versions that {@link #deletedBytes} does not count, such as those from before a
     * restart.
     */
    private boolean mayHaveOldDeletions;

    private boolean isRewritePending;
    private long deletedAt;

    /** Reads that started before this RocksDB sequence number have delayed a rewrite too long, and may be aborted. */
    private volatile long overdueBefore;

    private long deletedBytes;
    private long averageBytes;
    private long pauseStartSequence;
    private volatile long pendingReclaimBytes;
    private volatile boolean closed;

    /** Creates a compactor that resumes from the progress stored in the database. */
    public Compactor(KvDatabase db, KvOptions options) {
        db.retain();
        this.db = db;
        this.options = options;
        batch = db.newBatch();
        deletions = new CompactedDeletions(db);
        finished.advanceTo(readProgress(db, null));
        mayHaveOldDeletions = finished.value() > 0;
        executor = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread thread = new Thread(task, "kv-compaction");
            thread.setDaemon(true);
            return thread;
        });
    }

    /**
     * Starts deleting the versions that the compaction at {@code revision} made unreadable. That compaction must
     * already be written to RocksDB.
     */
    public void requestCompaction(long revision) {
        if (revision > finished.value()) {
            finished.clearFailure();
            executor.execute(() -> runCompactionStep(revision, true));
        }
    }

    /**
     * Returns a future that completes when the versions compacted at {@code revision} are deleted. It fails if the
     * compactor fails or closes first.
     */
    public CompletableFuture<Void> whenCompacted(long revision) {
        return finished.whenReached(revision);
    }

    /** Returns the approximate size of deleted versions whose disk space is freed once older reads have finished. */
    public long pendingReclaimBytes() {
        return pendingReclaimBytes;
    }

    /** Rewrites the files in the background to free the space of deleted versions, unless the gain is negligible. */
    public void defragment() {
        if (!closed) {
            executor.execute(() -> {
                if (deletedBytes > db.sizeBytes() / MIN_GAIN_DIVISOR) {
                    rewriteFiles();
                }
            });
        }
    }

    /** Frees the space of all deleted versions, however few, and flushes the memtables. */
    public CompletableFuture<Void> reclaimSpace() {
        long number = reclaimsRequested.incrementAndGet();
        try {
            reclaimed.clearFailure();
            CompletableFuture<Void> done = reclaimed.whenReached(number);
            executor.execute(() -> reclaimSpace(number));
            return done;
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void reclaimSpace(long number) {
        reclaimsBegun = Math.max(reclaimsBegun, number);
        try {
            if (deletedBytes > 0 || mayHaveOldDeletions) {
                rewriteFiles();
            } else if (!isRewritePending) {
                db.flush(true);
                reclaimed.advanceTo(number);
            }
        } catch (RuntimeException e) {
            reclaimed.failWaiters(e);
        }
    }

    /** Aborts the reads that have kept deleted versions on disk for more than half a second. Any thread. */
    public void abortSlowReads() {
        db.abortableReads().forEach((abort, sequence) -> {
            if (sequence < overdueBefore) {
                LOG.warn(
                        "aborting a slow backup or range read, because writes need the space of the history that it keeps");
                abort.run();
            }
        });
    }

    /** Stops the compactor, and waits for its current step to finish. */
    public void close() {
        closed = true;
        executor.shutdownNow();
        db.abortCompactions();
        try {
            executor.awaitTermination(1, TimeUnit.MINUTES);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        db.release();
        IllegalStateException failure = new IllegalStateException("the store was closed or replaced");
        finished.failWaiters(failure);
        reclaimed.failWaiters(failure);
    }

    private void runCompactionStep(long target, boolean isFirst) {
        if (closed || finished.value() >= target) {
            return;
        }
        try {
            if (isFirst) {
                // Reload: a failed step may have left unwritten spans in memory.
                deletions = new CompactedDeletions(db);
                averageBytes = db.sizeBytes() / Math.max(1, db.sumProperty("rocksdb.estimate-num-keys"));
            }
            long beganNanos = System.nanoTime();
            long concurrentWrites = db.newestSequence() - pauseStartSequence;
            long reached = deleteNextBatch(finished.value(), target);
            pauseStartSequence = db.newestSequence();
            finished.advanceTo(reached);
            if (reached < target) {
                long pause = pauseBetweenStepsNanos(System.nanoTime() - beganNanos, concurrentWrites);
                var unused = executor.schedule(() -> runCompactionStep(target, false), pause, TimeUnit.NANOSECONDS);
                return;
            }
            LOG.info("finished scheduled compaction: revision={}", target);
            if (deletedBytes > Math.max(MIN_REWRITE_BYTES, db.sizeBytes() / 4)) {
                rewriteFiles();
            }
        } catch (RuntimeException e) {
            if (!closed) {
                LOG.error("compaction failed: target={}", target, e);
            }
            finished.failWaiters(e);
        }
    }

    /**
     * Returns the pause before the next compaction step. A slow step indicates a busy CPU or disk, so the pause grows,
     * unless compaction would fall behind the incoming writes.
     *
     * @param concurrentWrites the number of records written during the previous pause
     */
    private long pauseBetweenStepsNanos(long elapsedNanos, long concurrentWrites) {
        long minPause = TimeUnit.MILLISECONDS.toNanos(options.compactionPauseMillis());
        return concurrentWrites > options.compactionBatch() / 2
                ? minPause
                : Math.max(minPause, Math.min(PAUSE_TO_WORK_RATIO * elapsedNanos, MAX_PAUSE_FACTOR * minPause));
    }

    private void rewriteFiles() {
        long alreadyPending = pendingReclaimBytes;
        pendingReclaimBytes = alreadyPending + deletedBytes;
        deletedBytes = 0;
        mayHaveOldDeletions = false;
        boolean wasPending = isRewritePending;
        isRewritePending = true;
        deletedAt = db.newestSequence();
        if (!wasPending) {
            rewriteAfterOldReadsEnd(1);
        }
    }

    /** Rewrites the files when no reader sees the deleted versions any more; until then they would be kept. */
    private void rewriteAfterOldReadsEnd(long retryMillis) {
        try {
            if (db.hasSnapshotBefore(deletedAt)) {
                if (retryMillis == READERS_POLL_MILLIS) {
                    overdueBefore = deletedAt;
                }
                long next = Math.min(2 * retryMillis, READERS_POLL_MILLIS);
                var unused = executor.schedule(() -> rewriteAfterOldReadsEnd(next), retryMillis, TimeUnit.MILLISECONDS);
                return;
            }
            if (!closed) {
                db.compactFiles();
                pendingReclaimBytes = 0;
                reclaimed.advanceTo(reclaimsBegun);
            }
        } catch (RuntimeException e) {
            if (!closed) {
                LOG.warn("cannot reclaim the disk space of deleted versions yet; will retry", e);
            }
            mayHaveOldDeletions = true;
            reclaimed.failWaiters(e);
        }
        isRewritePending = false;
    }

    /** Deletes the next batch of compacted versions. Returns the revision up to which deletion is complete. */
    private long deleteNextBatch(long from, long target) {
        batch.clear();
        long done = from;
        boolean isLast = true;
        boolean hasFlushed = false;
        StoredVersion change = new StoredVersion();
        try (RocksIterator changes = db.uncachedIterator(Family.REV)) {
            for (changes.seek(Records.revisionKey(Math.max(from, 0), 0)); db.isIteratorValid(changes); changes.next()) {
                byte[] key = changes.key();
                long main = Records.getLong(key, 0);
                if (main > target) {
                    break;
                }
                if ((hasFlushed || batch.count() >= options.compactionBatch()) && main > done) {
                    isLast = false; // A step ends only at a revision boundary.
                    break;
                }
                if (batch.sizeBytes() > MAX_BATCH_BYTES) { // Flush within a very large revision; repeating it is safe.
                    db.write(batch);
                    batch.clear();
                    hasFlushed = true;
                }
                done = main;
                if (main > from) {
                    byte[] record = changes.value();
                    change.parseFrom(record, 0, record.length - Records.TRAILER_BYTES, 0, false);
                    deletePreviousVersion(record, change.key());
                    if (key.length == Records.TOMBSTONE_KEY_BYTES) {
                        deletions.recordDeletion(batch, change.key(), main);
                    }
                    deletedBytes += Math.max(record.length, averageBytes);
                }
                if (key.length == Records.TOMBSTONE_KEY_BYTES && main < target) {
                    batch.delete(Family.REV, key, key.length);
                }
            }
        }
        long reached = isLast ? target : done;
        RevisionTimes.deleteCompactedMarks(db, batch, from, reached);
        deletions.recordCompactionProgress(batch, reached);
        batch.put(Family.META, PROGRESS, Records.encodeLong(reached));
        db.write(batch);
        return reached;
    }

    /** Deletes the version that a change replaced or deleted. */
    private void deletePreviousVersion(byte[] record, byte[] key) {
        long main = Records.previousRevision(record, record.length);
        if (main == 0) {
            return;
        }
        int sub = Records.previousSubRevision(record, record.length);
        if (Records.isPreviousIndexed(record, record.length)) {
            byte[] historyKey = Records.historyKey(key, main, sub);
            batch.delete(Family.HISTORY, historyKey, historyKey.length);
        }
        batch.delete(Family.REV, Records.revisionKey(main, sub), Records.REVISION_KEY_BYTES);
    }

    /**
     * Returns the revision up to which compacted versions are physically deleted; -1 if none are.
     *
     * @param readOptions selects the snapshot to read; null for the latest state
     */
    static long readProgress(KvDatabase db, @Nullable ReadOptions readOptions) {
        byte[] target = new byte[8];
        int length = db.get(Family.META, readOptions, PROGRESS, PROGRESS.length, target);
        return length < 0 ? -1 : Records.getLong(target, 0);
    }
}
