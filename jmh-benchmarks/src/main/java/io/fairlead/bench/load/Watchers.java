package io.fairlead.bench.load;

import io.netty.channel.EventLoop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.HdrHistogram.Histogram;

/**
 * Keeps watches open, counts their events, and measures the delay from writer to watcher.
 *
 * <p><b>Threads:</b> the watches run on one event loop. The methods block, and may be called from any other thread.
 */
public final class Watchers implements AutoCloseable {
    /** The number of watch creation requests in flight per connection. */
    private static final int CREATES_IN_FLIGHT = 16;

    private final EventLoop loop;
    private final List<Session> sessions = new ArrayList<>();
    private final Histogram delays = Recorder.newHistogram(3);
    private final CompletableFuture<Void> created = new CompletableFuture<>();
    private final Workload.Source keys;
    private Operation operation = Operation.WATCH;
    private int targetCount;
    private int requestedCount;
    private int confirmedCount;
    private boolean closing;
    private long fromNanos = Long.MAX_VALUE;
    private long firstNanos;
    private long lastNanos;
    private long events;
    private long lost;

    private Watchers(EventLoop loop, Workload workload) {
        this.loop = loop;
        this.keys = workload.createRequestGenerator(0, 1);
    }

    /**
     * Creates the watches and waits until the servers have confirmed all of them.
     *
     * @param workload defines the keys, and whether single keys or ranges are watched
     * @param count the number of watches
     * @throws IOException if a watch was rejected
     */
    public static Watchers open(EventLoop loop, SessionFactory factory, Workload workload, int count, int connections)
            throws IOException, InterruptedException {
        Watchers watchers = new Watchers(loop, workload);
        try {
            List<CompletableFuture<Session>> opening = new ArrayList<>();
            for (int i = 0; i < Math.min(connections, count); i++) {
                opening.add(factory.open(loop, i).toCompletableFuture());
            }
            for (CompletableFuture<Session> future : opening) {
                watchers.sessions.add(future.get());
            }
            Operation watches = workload.mix().contains(Operation.WATCH_FROM) ? Operation.WATCH_FROM : Operation.WATCH;
            loop.execute(() -> watchers.startCreatingWatches(watches, count));
            watchers.created.get();
            return watchers;
        } catch (ExecutionException e) {
            watchers.close();
            throw new IOException("cannot watch: " + e.getCause(), e);
        }
    }

    private void startCreatingWatches(Operation watches, int count) {
        operation = watches;
        targetCount = count;
        for (int i = 0; i < CREATES_IN_FLIGHT; i++) {
            sessions.forEach(this::createNextWatch);
        }
        sessions.forEach(Session::flush);
    }

    private void createNextWatch(Session session) {
        if (requestedCount < targetCount && !closing) {
            requestedCount++;
            new Watch(session).sendWatchRequest();
        }
    }

    /** Resets the event count and the delays. */
    public void resetStats() {
        runOnEventLoop(() -> {
            fromNanos = System.nanoTime();
            events = 0;
            firstNanos = 0;
            lastNanos = 0;
            delays.reset();
        });
    }

    /** Returns the event statistics since the last {@link #resetStats}. */
    public WatchStats stats() {
        WatchStats[] stats = new WatchStats[1];
        runOnEventLoop(() -> stats[0] = new WatchStats(events, firstNanos, lastNanos, lost, delays.copy()));
        return stats[0];
    }

    /**
     * Statistics of the received watch events.
     *
     * @param events the total number of events of all watches
     * @param firstNanos the {@link System#nanoTime} of the first event
     * @param lastNanos the time of the last event
     * @param lost the number of watches that have failed since they were created
     * @param delays the delays from writer to watcher, in nanoseconds
     */
    public record WatchStats(long events, long firstNanos, long lastNanos, long lost, Histogram delays) {
        /** The statistics of a run without watches. */
        static final WatchStats EMPTY = new WatchStats(0, 0, 0, 0, Recorder.newHistogram(3));
    }

    private void runOnEventLoop(Runnable task) {
        loop.submit(task).syncUninterruptibly();
    }

    @Override
    public void close() {
        runOnEventLoop(() -> {
            closing = true;
            sessions.forEach(Session::close);
        });
    }

    private final class Watch extends Call {
        private final Session session;

        Watch(Session session) {
            this.session = session;
        }

        void sendWatchRequest() {
            operation = Watchers.this.operation;
            sentNanos = System.nanoTime();
            session.sendRequest(operation, keys.nextKey(), this);
        }

        @Override
        public void onResponse(boolean found) {
            confirmedCount++;
            if (confirmedCount == targetCount) {
                created.complete(null);
            }
            createNextWatch(session);
        }

        @Override
        public void onEvent(long writtenNanos) {
            long now = System.nanoTime();
            if (events == 0) {
                firstNanos = now;
            }
            lastNanos = now;
            events++;
            if (writtenNanos - fromNanos > 0) {
                delays.recordValue(Math.min(now - writtenNanos, Recorder.MAX_NANOS));
            }
        }

        @Override
        public void onError(String error) {
            if (!closing) {
                created.completeExceptionally(new IOException(error));
                lost++;
            }
        }
    }
}
