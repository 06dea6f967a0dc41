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
 * Deletes the versions that a compaction has made unreadable, in the background and in small steps. It walks over the
 * changes up to the compacted revision; each names the version that it ended, so nothing has to be searched. How far it
 * came is written with each step, so a crash costs one step. When much has been deleted the files are rewritten without it:
 * RocksDB itself would do that some day, and operators look at the size before they compact again.
 *
 * <p><b>Threads:</b> {@link #request} and {@link #close}, the applier; {@link #compacted} and {@link #reclaim}, any; the rest its own.
 */
public final class Compactor {
    private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);
    private static final int MAX_BATCH_BYTES = 1 << 20;
    /** Deleted bytes that are not worth a rewriting of files. */
    private static final long LITTLE_BYTES = 16 << 20;
    /** The part of a store that is not worth it even if there is no other room. */
    private static final int NEXT_TO_NOTHING = 50;

    private static final int RESTS_A_STEP = 4;
    private static final int MOST_PAUSES = 10;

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
    /** Whether files may hold deleted versions that {@link #deletedBytes} does not count, such as those from before a restart. */
    private boolean mayHaveOldDeletions;

    private boolean isRewritePending;
    private long deletedAt;

    /** Reads that are older than this write have delayed a rewrite for longer than a prompt reader takes. */
    private volatile long overdueBefore;

    private long deletedBytes;
    private long averageBytes;
    private long restedFrom;
    private volatile long leavingBytes;
    private volatile boolean closed;

    /** Goes on where the database ends. */
    public Compactor(KvDatabase db, KvOptions options) {
        db.retain();
        this.db = db;
        this.options = options;
        batch = db.newBatch();
        deletions = new CompactedDeletions(db);
        finished.reach(progress(db, null));
        mayHaveOldDeletions = finished.value() > 0;
        executor = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread thread = new Thread(task, "kv-compaction");
            thread.setDaemon(true);
            return thread;
        });
    }

    /** Starts deleting what is unreadable once {@code revision} is compacted, which is committed. */
    public void request(long revision) {
        if (revision > finished.value()) {
            finished.resume();
            executor.execute(() -> step(revision, true));
        }
    }

    /** Completes when everything behind a compaction is gone; fails if the work ends before. */
    public CompletableFuture<Void> compacted(long revision) {
        return finished.reached(revision);
    }

    /** About the bytes that were deleted, and go from the disk as soon as no reader is older than that. */
    public long leavingBytes() {
        return leavingBytes;
    }

    /** Somebody needs the room of what was deleted: it is given back although it is not much, unless it is next to nothing. */
    public void giveRoomBack() {
        if (!closed) {
            executor.execute(() -> {
                if (deletedBytes > db.sizeBytes() / NEXT_TO_NOTHING) {
                    rewrite();
                }
            });
        }
    }

    /** Frees the space of all that is deleted so far, however little, and empties the memory tables. */
    public CompletableFuture<Void> reclaim() {
        long number = reclaimsRequested.incrementAndGet();
        try {
            reclaimed.resume();
            CompletableFuture<Void> done = reclaimed.reached(number);
            executor.execute(() -> reclaim(number));
            return done;
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void reclaim(long number) {
        reclaimsBegun = Math.max(reclaimsBegun, number);
        try {
            if (deletedBytes > 0 || mayHaveOldDeletions) {
                rewrite();
            } else if (!isRewritePending) {
                db.flush(true);
                reclaimed.reach(number);
            }
        } catch (RuntimeException e) {
            reclaimed.fail(e);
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

    /** Stops before the next step. */
    public void close() {
        closed = true;
        executor.shutdownNow();
        db.stopRewriting();
        try {
            executor.awaitTermination(1, TimeUnit.MINUTES);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        db.release();
        IllegalStateException why = new IllegalStateException("the store was closed or replaced");
        finished.fail(why);
        reclaimed.fail(why);
    }

    private void step(long target, boolean isFirst) {
        if (closed || finished.value() >= target) {
            return;
        }
        try {
            if (isFirst) {
                deletions = new CompactedDeletions(db); // A failed step leaves some that were not written.
                averageBytes = db.sizeBytes() / Math.max(1, db.property("rocksdb.estimate-num-keys"));
            }
            long beganNanos = System.nanoTime();
            long ofOthers = db.newestSequence() - restedFrom;
            long reached = deleteSome(finished.value(), target);
            restedFrom = db.newestSequence();
            finished.reach(reached);
            if (reached < target) {
                long rest = restNanos(System.nanoTime() - beganNanos, ofOthers);
                var unused = executor.schedule(() -> step(target, false), rest, TimeUnit.NANOSECONDS);
                return;
            }
            LOG.info("finished scheduled compaction: revision={}", target);
            if (deletedBytes > Math.max(LITTLE_BYTES, db.sizeBytes() / 4)) {
                rewrite();
            }
        } catch (RuntimeException e) {
            if (!closed) {
                LOG.error("compaction failed: target={}", target, e);
            }
            finished.fail(e);
        }
    }

    /**
     * A step takes longer where processors or the disk are short, and then others need them most. But it has to keep ahead of them.
     *
     * @param ofOthers how many records were written during the last rest
     */
    private long restNanos(long tookNanos, long ofOthers) {
        long least = TimeUnit.MILLISECONDS.toNanos(options.compactionPauseMillis());
        return ofOthers > options.compactionBatch() / 2
                ? least
                : Math.max(least, Math.min(RESTS_A_STEP * tookNanos, MOST_PAUSES * least));
    }

    private void rewrite() {
        long leavingAlready = leavingBytes;
        leavingBytes = leavingAlready + deletedBytes;
        deletedBytes = 0;
        mayHaveOldDeletions = false;
        boolean wasPending = isRewritePending;
        isRewritePending = true;
        deletedAt = db.newestSequence();
        if (!wasPending) {
            rewriteWhenUnread(1);
        }
    }

    /** Rewrites the files when no reader sees the deleted versions any more; until then they would be kept. */
    private void rewriteWhenUnread(long retryMillis) {
        try {
            if (db.isRead(deletedAt)) {
                if (retryMillis == READERS_POLL_MILLIS) {
                    overdueBefore = deletedAt;
                }
                long next = Math.min(2 * retryMillis, READERS_POLL_MILLIS);
                var unused = executor.schedule(() -> rewriteWhenUnread(next), retryMillis, TimeUnit.MILLISECONDS);
                return;
            }
            if (!closed) {
                db.rewrite();
                leavingBytes = 0;
                reclaimed.reach(reclaimsBegun);
            }
        } catch (RuntimeException e) {
            if (!closed) {
                LOG.warn("cannot reclaim the disk space of deleted versions yet; will retry", e);
            }
            mayHaveOldDeletions = true;
            reclaimed.fail(e);
        }
        isRewritePending = false;
    }

    /** Deletes a batch of versions from where it ended before. Returns the revision up to which all are gone. */
    private long deleteSome(long from, long target) {
        batch.clear();
        long done = from;
        boolean isLast = true;
        boolean isMuch = false;
        StoredVersion change = new StoredVersion();
        try (RocksIterator changes = db.lastIterator(Family.REV)) {
            for (changes.seek(Records.revisionKey(Math.max(from, 0), 0)); db.isValid(changes); changes.next()) {
                byte[] key = changes.key();
                long main = Records.getLong(key, 0);
                if (main > target) {
                    break;
                }
                if ((isMuch || batch.count() >= options.compactionBatch()) && main > done) {
                    isLast = false; // stops between revisions only
                    break;
                }
                if (batch.sizeBytes() > MAX_BATCH_BYTES) { // of a revision that changed very much; it may begin again
                    db.write(batch);
                    batch.clear();
                    isMuch = true;
                }
                done = main;
                if (main > from) {
                    byte[] record = changes.value();
                    change.read(record, 0, record.length - Records.TRAILER_BYTES, 0, false);
                    deleteEnded(record, change.key());
                    if (key.length == Records.TOMBSTONE_KEY_BYTES) {
                        deletions.add(batch, change.key(), main);
                    }
                    deletedBytes += Math.max(record.length, averageBytes);
                }
                if (key.length == Records.TOMBSTONE_KEY_BYTES && main < target) {
                    batch.delete(Family.REV, key, key.length);
                }
            }
        }
        long reached = isLast ? target : done;
        RevisionTimes.forget(db, batch, from, reached);
        deletions.markProgress(batch, reached);
        batch.put(Family.META, PROGRESS, Records.longValue(reached));
        db.write(batch);
        return reached;
    }

    /** Deletes the version that a change ended. */
    private void deleteEnded(byte[] record, byte[] key) {
        long main = Records.endedMain(record, record.length);
        if (main == 0) {
            return;
        }
        int sub = Records.endedSub(record, record.length);
        if (Records.isEndedEntered(record, record.length)) {
            byte[] historyKey = Records.historyKey(key, main, sub);
            batch.delete(Family.HISTORY, historyKey, historyKey.length);
        }
        batch.delete(Family.REV, Records.revisionKey(main, sub), Records.REVISION_KEY_BYTES);
    }

    /**
     * Up to which revision everything is gone that is to go.
     *
     * @param at as of when; null for now
     */
    static long progress(KvDatabase db, @Nullable ReadOptions at) {
        byte[] target = new byte[8];
        int length = db.get(Family.META, at, PROGRESS, PROGRESS.length, target);
        return length < 0 ? -1 : Records.getLong(target, 0);
    }
}
