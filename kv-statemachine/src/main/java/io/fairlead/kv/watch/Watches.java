package io.fairlead.kv.watch;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.mvcc.ChangeBatch;
import io.fairlead.kv.mvcc.Views;
import io.fairlead.raft.spi.Worker;
import io.fairlead.raft.spi.Workers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Manages all watchers of one member's store.
 *
 * <p><b>Threads:</b> {@link #committed}, {@link #restored} and {@link #close} must be called on the applier thread. Any
 * thread may call the other methods.
 */
public final class Watches implements AutoCloseable {
    /** The default interval between progress notifications. */
    public static final Duration PROGRESS_INTERVAL = Duration.ofMinutes(10);

    private final Views views;
    private final ChangeFeed feed;
    private final WatchCounters counters = new WatchCounters();
    private final AtomicLong opened = new AtomicLong();
    private volatile @Nullable RunningState running;

    /** Creates the watch service for the store that {@code views} belongs to. */
    public Watches(Views views) {
        this.views = views;
        feed = new ChangeFeed(views);
    }

    /** Starts the service with the default progress interval. See {@link #start(Workers, Duration)}. */
    public void start(Workers workers) {
        start(workers, PROGRESS_INTERVAL);
    }

    /**
     * Starts the service. Call this method once. Before that, no stream can be opened and no changes are buffered.
     *
     * @param workers creates one worker that delivers events and one that reads history from disk
     * @param progressInterval the interval between progress notifications for watchers that request them; each stream
     *     adds up to 10%
     */
    public void start(Workers workers, Duration progressInterval) {
        start(workers, progressInterval, WatchLimits.DEFAULT);
    }

    void start(Workers workers, Duration progressInterval, WatchLimits limits) {
        Worker worker = workers.start("kv-watch");
        Worker disk = workers.start("kv-watch-disk");
        WatchLoop loop = new WatchLoop(worker, disk, feed, views, limits);
        feed.start(limits, () -> worker.execute(loop::onWakeUp));
        running = new RunningState(loop, worker, disk, progressInterval.toNanos());
    }

    /** Opens an empty stream that may watch all keys. */
    public WatchStream open(WatchListener listener) {
        return open(listener, WatchRights.ALL);
    }

    /** Opens an empty stream with the given permissions. */
    public WatchStream open(WatchListener listener, WatchRights rights) {
        return open(listener, rights, counters);
    }

    /** Opens a stream for the server's own use. It may watch all keys and is not included in the statistics. */
    public WatchStream openInternal(WatchListener listener) {
        return open(listener, WatchRights.ALL, new WatchCounters());
    }

    /** @deprecated Use {@link #openInternal(WatchListener)}. */
    @Deprecated
    public WatchStream openOwn(WatchListener listener) {
        return openInternal(listener);
    }

    private WatchStream open(WatchListener listener, WatchRights rights, WatchCounters counters) {
        RunningState current = running;
        if (current == null) {
            throw new IllegalStateException("cannot open a watch stream before start() is called");
        }
        // Add jitter, so that streams that were opened together do not all report progress at the same time.
        long jitter = current.progressNanos / 10 * (opened.getAndIncrement() * 7 % 100) / 100;
        return new DefaultWatchStream(current.loop, listener, rights, current.progressNanos + jitter, counters);
    }

    /** Returns the current statistics, which are approximate. */
    public WatchCounts counts() {
        return counters.snapshot();
    }

    /**
     * Lists the watchers whose range overlaps {@code range}, excluding the server's own.
     *
     * @param maxCount the maximum number of watchers to return
     */
    public CompletionStage<List<WatcherStatus>> listWatchers(KeyRange range, int maxCount) {
        RunningState current = running;
        if (current == null) {
            return CompletableFuture.completedFuture(List.of());
        }
        CompletableFuture<List<WatcherStatus>> found = new CompletableFuture<>();
        current.worker.execute(() -> found.complete(current.loop.listWatchers(range, maxCount)));
        return found;
    }

    /** @deprecated Use {@link #listWatchers(KeyRange, int)}. */
    @Deprecated
    public CompletionStage<List<WatcherStatus>> watching(KeyRange range, int maxCount) {
        return listWatchers(range, maxCount);
    }

    /**
     * Reports that a batch was written to RocksDB and its view is published. Called on the applier thread before any
     * request of the batch completes.
     *
     * @deprecated Not for applications: the state machine reports its own changes.
     */
    @Deprecated
    public void committed(ChangeBatch changes) {
        feed.onBatchApplied(changes);
    }

    /**
     * Reports that a snapshot, possibly of a much later state, has replaced the store. Called on the applier thread.
     *
     * @deprecated Not for applications: the state machine reports its own changes.
     */
    @Deprecated
    public void restored() {
        feed.onSnapshotRestored();
    }

    /**
     * Reports that the published view has skipped revisions. Watchers from before the skip end as compacted. Called on
     * the applier thread.
     *
     * @deprecated Not for applications: the state machine reports its own changes.
     */
    @Deprecated
    public void skipped() {
        RunningState current = running;
        if (current != null) {
            current.worker.execute(current.loop::cancelWatchersPredatingRevisionSkip);
        }
    }

    /**
     * Closes all streams without notifying their listeners, and waits until all their reads of the store have ended.
     */
    @Override
    public void close() {
        RunningState last = running;
        if (last != null) {
            last.disk.close();
            last.worker.close();
            last.loop.releaseViews();
        }
        feed.releaseQueuedBatches();
    }

    private record RunningState(WatchLoop loop, Worker worker, Worker disk, long progressNanos) {}
}
