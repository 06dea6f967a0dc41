package io.fairlead.kv.watch;

import io.fairlead.kv.mvcc.Change;
import io.fairlead.kv.mvcc.ChangeBatch;
import io.fairlead.kv.mvcc.StoreState;
import io.fairlead.kv.mvcc.View;
import io.fairlead.kv.mvcc.Views;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Passes changes of watched keys from the applier to the watch worker. A change of an unwatched key costs one index
 * lookup, and does not wake the worker.
 *
 * <p>A new watcher cannot miss a change. The applier publishes its view and then reads the index of watched ranges. The
 * worker publishes the index with the new range and then reads the latest view's revision, after which the watcher is
 * live. So either the applier sees the range, or the worker sees the change in the view.
 *
 * <p><b>Threads:</b> the applier thread calls {@link #onBatchApplied} and {@link #onSnapshotRestored}; the watch worker
 * thread calls the rest.
 */
final class ChangeFeed {
    private final Views views;
    private final Queue<WatchBatch> batches = new ConcurrentLinkedQueue<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicLong queuedRevision = new AtomicLong();
    private final AtomicBoolean awake = new AtomicBoolean();
    private volatile WatchLimits limits = WatchLimits.DEFAULT;
    private volatile boolean isBatching;
    private volatile boolean wakesOnEveryBatch;
    private long lastOnDisk;
    private volatile long caughtUpTo;
    private volatile RangeIndex index = RangeIndex.EMPTY;
    private volatile Runnable wakeUp = () -> {};

    ChangeFeed(Views views) {
        this.views = views;
    }

    /** Starts the feed. The callback must schedule the watch worker to poll the queued batches. */
    void start(WatchLimits watchLimits, Runnable wakeUpCallback) {
        limits = watchLimits;
        queuedRevision.accumulateAndGet(latestStoreState().revision(), Math::max);
        wakeUp = wakeUpCallback;
        awake.set(false); // A snapshot installed before the start set this flag without waking a worker.
    }

    void onBatchApplied(ChangeBatch batch) {
        RangeIndex watched = index;
        boolean isWatched =
                !watched.isEmpty() && batch.lastRevision() > batch.baseRevision() && enqueueIfWatched(batch, watched);
        // Set before the wake flag is read; the worker uses the opposite order.
        queuedRevision.set(batch.lastRevision());
        if (wakesOnEveryBatch || (isWatched && !canDelayDelivery(batch, watched))) {
            wakeWorker();
        }
    }

    /**
     * Returns whether a batch can wait for the batching interval to end, because only large groups watch its keys. Call
     * it after queuing the batch, so that the worker cannot miss it if the interval ends concurrently.
     */
    private boolean canDelayDelivery(ChangeBatch batch, RangeIndex watched) {
        if (!isBatching || lastOnDisk == batch.lastRevision() || queuedBytes.get() > limits.maxDelayedBytes()) {
            return false;
        }
        int[] smallest = {Integer.MAX_VALUE};
        for (Change change : batch.changes()) {
            watched.forEachGroupWatchingKey(change.key(), group -> smallest[0] = Math.min(smallest[0], group.size()));
        }
        return smallest[0] >= limits.largeGroupMinWatchers();
    }

    void onSnapshotRestored() {
        long revision = latestStoreState().revision();
        if (!index.isEmpty() && revision > queuedRevision.get()) {
            batches.add(WatchBatch.fromRestoredView(queuedRevision.get(), revision, views.acquire()));
            lastOnDisk = revision;
        }
        queuedRevision.lazySet(revision);
        wakeWorker();
    }

    private boolean enqueueIfWatched(ChangeBatch batch, RangeIndex watched) {
        if (!batch.holdsAllChanges() || queuedBytes.get() > limits.maxQueuedBytes()) {
            batches.add(WatchBatch.onDisk(batch.baseRevision(), batch.lastRevision(), views.acquire()));
            lastOnDisk = batch.lastRevision();
            return true;
        }
        List<WatchedChange> changes = filterWatched(batch.changes(), watched);
        if (changes == null) {
            return false;
        }
        View view = watched.needsPreviousVersions() || lastOnDisk > caughtUpTo ? views.acquire() : null;
        WatchBatch queued = WatchBatch.of(batch.baseRevision(), batch.lastRevision(), changes, view);
        queuedBytes.addAndGet(queued.bytes());
        batches.add(queued);
        return true;
    }

    private static @Nullable List<WatchedChange> filterWatched(List<Change> changes, RangeIndex watched) {
        List<WatchedChange> found = null;
        long revision = 0;
        int sub = 0;
        for (Change change : changes) {
            sub = change.revision() == revision ? sub + 1 : 0;
            revision = change.revision();
            if (watched.isKeyWatched(change.key())) {
                if (found == null) {
                    found = new ArrayList<>(2);
                }
                found.add(new WatchedChange(change, sub));
            }
        }
        return found;
    }

    void wakeWorker() {
        if (!awake.getAndSet(true)) {
            wakeUp.run();
        }
    }

    /**
     * Sets whether every applied batch wakes the watch worker, even if it changes no watched key. Pending progress
     * requests need this.
     */
    void setWakeOnEveryBatch(boolean wakes) {
        wakesOnEveryBatch = wakes;
    }

    /** Clears the wake-up flag, so that the next queued batch wakes the worker again. */
    void clearWakeUpFlag() {
        awake.set(false);
    }

    /**
     * Delays events for large groups of watchers until {@link #stopBatching}. Each message costs a system call per
     * connection, so changes in quick succession should share one. Other watchers are not delayed.
     */
    void startBatching() {
        isBatching = true;
    }

    /** Stops delaying events. The worker must then deliver the accumulated batches. */
    void stopBatching() {
        isBatching = false;
    }

    /** Removes and returns the next batch, or null if there is none. The caller must release its view. */
    @Nullable WatchBatch poll() {
        WatchBatch batch = batches.poll();
        if (batch != null) {
            queuedBytes.addAndGet(-batch.bytes());
        }
        return batch;
    }

    /**
     * Records that no watcher needs to read the batches up to a revision from disk. Until then, every new batch carries
     * its view, to protect those watchers from compaction.
     */
    void markCaughtUp(long revision) {
        caughtUpTo = revision;
    }

    /** Returns the revision up to which all watched changes have been queued. */
    long queuedRevision() {
        return queuedRevision.get();
    }

    RangeIndex watchedRanges() {
        return index;
    }

    /** Publishes the index of watched ranges that the applier uses from now on. */
    void publishWatchedRanges(RangeIndex next) {
        index = next;
    }

    /** Returns the revisions of the store's latest published view. */
    StoreState latestStoreState() {
        View view = views.acquire();
        try {
            return view.state();
        } finally {
            view.release();
        }
    }

    /** Releases the batches that are still queued. Call it after the worker is closed. */
    void releaseQueuedBatches() {
        index = RangeIndex.EMPTY;
        for (WatchBatch batch = batches.poll(); batch != null; batch = batches.poll()) {
            batch.release();
        }
    }
}
