package io.fairlead.kv.watch;

import io.fairlead.kv.Revision;
import io.fairlead.kv.mvcc.View;
import io.fairlead.kv.mvcc.Views;
import io.fairlead.raft.spi.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves lagging watchers from disk. Watchers are ordered by their position in the history. A separate worker reads one
 * chunk at a time, which serves all watchers positioned in it.
 *
 * <p><b>Fairness:</b> reads rotate between three positions. The oldest picks up the watchers that it passes, so that
 * many reconnecting clients soon share reads. The newest finishes quickly, and most watchers start near it. The
 * positions in between take turns, so that no watcher waits for one that is far behind.
 *
 * <p><b>Threads:</b> the watch worker thread only.
 */
final class CatchUpScheduler {
    private static final Logger LOG = LoggerFactory.getLogger(CatchUpScheduler.class);
    private static final long RETRY_NANOS = 1_000_000_000;
    private static final int MAX_FILTERED_WATCHERS = 100;
    private static final int MAX_RETAINED = 16;

    private final WatchLoop loop;
    private final Worker worker;
    private final Worker disk;
    private final Views views;
    private final WatchLimits limits;
    private final NavigableMap<Revision, List<Watcher>> positions = new TreeMap<>();
    // Watchers added during a disk read, which may omit their keys.
    private final List<Watcher> arrivals = new ArrayList<>();
    private final List<WatchBatch> retained = new ArrayList<>();
    private long retainedAfter; // A watcher past this revision may skip ahead to the first retained batch.
    private long lostUpTo; // The last revision of the latest batch that could not be retained.
    private Revision cursor = new Revision(0, 0); // The round-robin cursor over watcher positions.
    private int turn;
    private boolean reading;
    private @Nullable WatchBatch beingRead; // The retained batch that the current disk read uses, if any.

    CatchUpScheduler(WatchLoop loop, Worker worker, Worker disk, Views views, WatchLimits limits) {
        this.loop = loop;
        this.worker = worker;
        this.disk = disk;
        this.views = views;
        this.limits = limits;
    }

    /** Queues a watcher to catch up from disk, starting at its current position. */
    void addLaggingWatcher(Watcher watcher) {
        watcher.setState(Watcher.State.BEHIND);
        if (reading) {
            arrivals.add(watcher);
        } else {
            enqueueAtPosition(watcher);
        }
    }

    private void enqueueAtPosition(Watcher watcher) {
        positions
                .computeIfAbsent(
                        new Revision(watcher.nextRevision(), watcher.nextSubRevision()), position -> new ArrayList<>(1))
                .add(watcher);
    }

    /**
     * Retains the view of a batch that up-to-date watchers must read from disk, so that a compaction before their turn
     * cannot cancel them. Watchers that are still reading earlier retained batches need this one too.
     */
    void retainBatch(WatchBatch batch) {
        if (retained.isEmpty()) {
            if (isNeededByWatcher(batch.baseRevision(), batch)) {
                retained.add(batch);
                retainedAfter = batch.baseRevision();
            } else {
                batch.release();
                loop.markCaughtUp();
            }
            return;
        }
        WatchBatch before = retained.get(retained.size() - 1);
        View view = batch.view();
        if (view != null
                && before != beingRead
                && before.baseRevision() >= view.state().compactedRevision()) {
            retained.remove(before);
            before.release();
            // The new view covers both batches.
            retained.add(WatchBatch.onDisk(before.baseRevision(), batch.lastRevision(), view));
        } else if (view != null && retained.size() < MAX_RETAINED) {
            retained.add(batch);
        } else {
            batch.release();
            lostUpTo = batch.lastRevision();
        }
    }

    /**
     * Retains a batch that live watchers have received, if lagging watchers are still reading earlier retained batches.
     * Otherwise releases it.
     */
    void retainIfCatchingUp(WatchBatch batch) {
        if (retained.isEmpty()) {
            batch.release();
        } else if (batch.view() == null) { // No view was needed when the batch was queued, so use the latest.
            retainBatch(WatchBatch.fromRestoredView(batch.baseRevision(), batch.lastRevision(), views.acquire()));
        } else {
            retainBatch(batch.withoutChanges());
        }
    }

    /** Returns whether a lagging watcher is positioned between {@code after} (exclusive) and the end of the batch. */
    private boolean isNeededByWatcher(long after, WatchBatch batch) {
        Revision from = new Revision(after + 1, 0);
        Revision to = new Revision(batch.lastRevision() + 1, 0);
        return !positions.subMap(from, to).isEmpty()
                || arrivals.stream()
                        .anyMatch(watcher ->
                                after < watcher.nextRevision() && watcher.nextRevision() <= batch.lastRevision());
    }

    /** Starts the next disk read, if a watcher is lagging and no read is in progress. */
    void startNextRead() {
        if (reading || positions.isEmpty()) {
            return;
        }
        reading = true;
        Revision from = selectNextPosition();
        RangeIndex watched = rangesToRead();
        WatchBatch batch = retainedBatchFor(from.main());
        beingRead = batch;
        disk.execute(() -> readChunk(from, watched, batch));
    }

    private Revision selectNextPosition() {
        turn = (turn + 1) % 3;
        if (turn == 0) {
            return positions.firstKey();
        }
        if (turn == 1) {
            return positions.lastKey();
        }
        Revision higher = positions.higherKey(cursor);
        cursor = higher == null ? positions.firstKey() : higher;
        return cursor;
    }

    /**
     * Returns the key ranges to read from disk: those of the lagging watchers if there are few, otherwise all watched
     * ranges.
     */
    private RangeIndex rangesToRead() {
        RangeIndex watched = RangeIndex.EMPTY;
        int watchers = 0;
        for (List<Watcher> position : positions.values()) {
            watchers += position.size();
            if (watchers > MAX_FILTERED_WATCHERS) {
                return loop.watchedRanges();
            }
            for (Watcher watcher : position) {
                watched = watched.find(watcher.group) == null ? watched.withGroup(watcher.group) : watched;
            }
        }
        return watched;
    }

    /** Returns the retained batch that contains a revision, or null if the latest view should be read. */
    private @Nullable WatchBatch retainedBatchFor(long revision) {
        for (WatchBatch batch : retained) {
            if (batch.baseRevision() < revision
                    && revision <= batch.lastRevision()
                    && revision >= batch.compactedRevision()) {
                return batch;
            }
        }
        return null;
    }

    /**
     * Returns whether a watcher can continue from a retained batch. A watcher between two batches is advanced to the
     * next one, because any change of its keys in the gap would have been retained.
     */
    private boolean advanceToRetainedBatch(Watcher watcher) {
        for (WatchBatch batch : retained) {
            if (watcher.nextRevision() <= batch.lastRevision()) {
                boolean knowsAllBefore = watcher.nextRevision()
                        > Math.max(watcher.group.registeredRevision(), Math.max(retainedAfter, lostUpTo));
                if (watcher.nextRevision() <= batch.baseRevision() && knowsAllBefore) {
                    watcher.advanceTo(batch.baseRevision() + 1, 0);
                }
                return watcher.nextRevision() > batch.baseRevision()
                        && watcher.nextRevision() >= batch.compactedRevision();
            }
        }
        return false;
    }

    private void readChunk(Revision from, RangeIndex watched, @Nullable WatchBatch batch) {
        View retainedView = batch == null ? null : batch.view();
        View view = retainedView != null ? retainedView : views.acquire();
        long compacted =
                batch != null ? batch.compactedRevision() : view.state().compactedRevision();
        try {
            HistoryChunk chunk = HistoryChunk.read(view, compacted, watched, limits, from.main(), from.sub());
            worker.execute(() -> onChunkRead(from, chunk));
        } catch (RuntimeException e) {
            LOG.error("cannot read the history for lagging watchers; retrying: revision={}", from, e);
            worker.execute(() -> worker.schedule(RETRY_NANOS, this::finishRead));
        } finally {
            if (retainedView == null) {
                view.release();
            }
        }
    }

    private void onChunkRead(Revision from, HistoryChunk chunk) {
        EndPosition extent = chunk.endPosition();
        Revision end = new Revision(extent.main(), extent.sub());
        List<Watcher> before = drainWatchers(positions.headMap(new Revision(chunk.compactedRevision(), 0), false));
        List<Watcher> within = drainWatchers(positions.subMap(from, true, end, false));
        for (Watcher watcher : before) {
            if (advanceToRetainedBatch(watcher)) {
                enqueueAtPosition(watcher);
            } else {
                loop.cancelAsCompacted(watcher, chunk.compactedRevision());
            }
        }
        List<Watcher> served = loop.deliverChanges(within, chunk.changes(), extent);
        for (Watcher watcher : served) {
            watcher.advanceTo(extent.main(), extent.sub());
        }
        loop.resumeWatchers(served);
        finishRead();
    }

    private static List<Watcher> drainWatchers(Map<Revision, List<Watcher>> waiting) {
        List<Watcher> taken = new ArrayList<>();
        waiting.values().forEach(taken::addAll);
        waiting.clear();
        return taken;
    }

    private void finishRead() {
        reading = false;
        beingRead = null;
        arrivals.forEach(this::enqueueAtPosition);
        arrivals.clear();
        while (!retained.isEmpty() && !isNeededByWatcher(retainedAfter, retained.get(0))) {
            WatchBatch read = retained.remove(0); // No watcher needs this batch any more.
            read.release();
            retainedAfter = read.lastRevision();
            if (retained.isEmpty()) {
                loop.markCaughtUp();
            }
        }
        startNextRead();
    }

    /** Releases the retained views. Call it after the workers are closed. */
    void releaseViews() {
        retained.forEach(WatchBatch::release);
        retained.clear();
    }
}
