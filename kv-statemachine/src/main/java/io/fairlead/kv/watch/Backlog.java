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
final class Backlog {
    private static final Logger LOG = LoggerFactory.getLogger(Backlog.class);
    private static final long RETRY_NANOS = 1_000_000_000;
    private static final int FEW = 100;
    private static final int MAX_KEPT = 16;

    private final WatchLoop loop;
    private final Worker worker;
    private final Worker disk;
    private final Views views;
    private final Limits limits;
    private final NavigableMap<Revision, List<Watcher>> places = new TreeMap<>();
    private final List<Watcher> arrivals = new ArrayList<>(); // Added during a read, which may omit their keys.
    private final List<Batch> kept = new ArrayList<>();
    private long keptAfter; // A watcher past this revision may skip ahead to the first retained batch.
    private long lostUpTo; // The last revision of the latest batch that could not be retained.
    private Revision between = new Revision(0, 0); // The round-robin cursor over watcher positions.
    private int turn;
    private boolean reading;
    private @Nullable Batch beingRead; // The retained batch that the current disk read uses, if any.

    Backlog(WatchLoop loop, Worker worker, Worker disk, Views views, Limits limits) {
        this.loop = loop;
        this.worker = worker;
        this.disk = disk;
        this.views = views;
        this.limits = limits;
    }

    /** Queues a watcher to catch up from disk, starting at its current position. */
    void add(Watcher watcher) {
        watcher.become(Watcher.State.BEHIND);
        if (reading) {
            arrivals.add(watcher);
        } else {
            place(watcher);
        }
    }

    private void place(Watcher watcher) {
        places.computeIfAbsent(new Revision(watcher.main(), watcher.sub()), place -> new ArrayList<>(1))
                .add(watcher);
    }

    /**
     * Retains the view of a batch that up-to-date watchers must read from disk, so that a compaction before their turn
     * cannot cancel them. Watchers that are still reading earlier retained batches need this one too.
     */
    void keep(Batch batch) {
        if (kept.isEmpty()) {
            if (isNeeded(batch.after(), batch)) {
                kept.add(batch);
                keptAfter = batch.after();
            } else {
                batch.release();
                loop.caughtUp();
            }
            return;
        }
        Batch before = kept.get(kept.size() - 1);
        View view = batch.view();
        if (view != null
                && before != beingRead
                && before.after() >= view.state().compactedRevision()) {
            kept.remove(before);
            before.release();
            kept.add(Batch.onDisk(before.after(), batch.last(), view)); // The new view covers both batches.
        } else if (view != null && kept.size() < MAX_KEPT) {
            kept.add(batch);
        } else {
            batch.release();
            lostUpTo = batch.last();
        }
    }

    /**
     * Retains a batch that live watchers have received, if lagging watchers are still reading earlier retained batches.
     * Otherwise releases it.
     */
    void follow(Batch batch) {
        if (kept.isEmpty()) {
            batch.release();
        } else if (batch.view() == null) { // No view was needed when the batch was queued, so use the latest.
            keep(Batch.restored(batch.after(), batch.last(), views.acquire()));
        } else {
            keep(batch.withoutChanges());
        }
    }

    /** Returns whether a lagging watcher is positioned between {@code after} (exclusive) and the end of the batch. */
    private boolean isNeeded(long after, Batch batch) {
        Revision from = new Revision(after + 1, 0);
        Revision to = new Revision(batch.last() + 1, 0);
        return !places.subMap(from, to).isEmpty()
                || arrivals.stream().anyMatch(watcher -> after < watcher.main() && watcher.main() <= batch.last());
    }

    /** Starts the next disk read, if a watcher is lagging and no read is in progress. */
    void serve() {
        if (reading || places.isEmpty()) {
            return;
        }
        reading = true;
        Revision from = next();
        RangeIndex watched = watched();
        Batch batch = keptFor(from.main());
        beingRead = batch;
        disk.execute(() -> read(from, watched, batch));
    }

    private Revision next() {
        turn = (turn + 1) % 3;
        if (turn == 0) {
            return places.firstKey();
        }
        if (turn == 1) {
            return places.lastKey();
        }
        Revision higher = places.higherKey(between);
        between = higher == null ? places.firstKey() : higher;
        return between;
    }

    /**
     * Returns the key ranges to read from disk: those of the lagging watchers if there are few, otherwise all watched
     * ranges.
     */
    private RangeIndex watched() {
        RangeIndex watched = RangeIndex.EMPTY;
        int watchers = 0;
        for (List<Watcher> place : places.values()) {
            watchers += place.size();
            if (watchers > FEW) {
                return loop.index();
            }
            for (Watcher watcher : place) {
                watched = watched.find(watcher.group) == null ? watched.with(watcher.group) : watched;
            }
        }
        return watched;
    }

    /** Returns the retained batch that contains a revision, or null if the latest view should be read. */
    private @Nullable Batch keptFor(long revision) {
        for (Batch batch : kept) {
            if (batch.after() < revision && revision <= batch.last() && revision >= batch.compacted()) {
                return batch;
            }
        }
        return null;
    }

    /**
     * Returns whether a watcher can continue from a retained batch. A watcher between two batches is advanced to the
     * next one, because any change of its keys in the gap would have been retained.
     */
    private boolean findKept(Watcher watcher) {
        for (Batch batch : kept) {
            if (watcher.main() <= batch.last()) {
                boolean knowsAllBefore =
                        watcher.main() > Math.max(watcher.group.since(), Math.max(keptAfter, lostUpTo));
                if (watcher.main() <= batch.after() && knowsAllBefore) {
                    watcher.moveTo(batch.after() + 1, 0);
                }
                return watcher.main() > batch.after() && watcher.main() >= batch.compacted();
            }
        }
        return false;
    }

    private void read(Revision from, RangeIndex watched, @Nullable Batch batch) {
        View keptView = batch == null ? null : batch.view();
        View view = keptView != null ? keptView : views.acquire();
        long compacted = batch != null ? batch.compacted() : view.state().compactedRevision();
        try {
            HistoryChunk done = HistoryChunk.of(view, compacted, watched, limits, from.main(), from.sub());
            worker.execute(() -> onRead(from, done));
        } catch (RuntimeException e) {
            LOG.error("cannot read the history for lagging watchers; retrying: revision={}", from, e);
            worker.execute(() -> worker.schedule(RETRY_NANOS, this::readAgain));
        } finally {
            if (keptView == null) {
                view.release();
            }
        }
    }

    private void onRead(Revision from, HistoryChunk done) {
        Extent extent = done.extent();
        Revision end = new Revision(extent.main(), extent.sub());
        List<Watcher> before = take(places.headMap(new Revision(done.compacted(), 0), false));
        List<Watcher> within = take(places.subMap(from, true, end, false));
        for (Watcher watcher : before) {
            if (findKept(watcher)) {
                place(watcher);
            } else {
                loop.overtaken(watcher, done.compacted());
            }
        }
        List<Watcher> told = loop.tell(within, done.changes(), extent);
        for (Watcher watcher : told) {
            watcher.moveTo(extent.main(), extent.sub());
        }
        loop.goOn(told);
        readAgain();
    }

    private static List<Watcher> take(Map<Revision, List<Watcher>> waiting) {
        List<Watcher> taken = new ArrayList<>();
        waiting.values().forEach(taken::addAll);
        waiting.clear();
        return taken;
    }

    private void readAgain() {
        reading = false;
        beingRead = null;
        arrivals.forEach(this::place);
        arrivals.clear();
        while (!kept.isEmpty() && !isNeeded(keptAfter, kept.get(0))) {
            Batch read = kept.remove(0); // No watcher needs this batch any more.
            read.release();
            keptAfter = read.last();
            if (kept.isEmpty()) {
                loop.caughtUp();
            }
        }
        serve();
    }

    /** Releases the retained views. Call it after the workers are closed. */
    void close() {
        kept.forEach(Batch::release);
        kept.clear();
    }
}
