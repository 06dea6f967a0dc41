package io.fairlead.bench.compare;

import io.fairlead.bench.load.Call;
import io.fairlead.bench.load.Operation;
import io.fairlead.bench.load.Session;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Runs clients that write continuously, one write at a time each, and tracks the longest period without a successful
 * write.
 *
 * <p><b>Threads:</b> the clients run on one event loop; any thread may call the accessors.
 */
final class Writers {
    private static final long RETRY_MILLIS = 2;

    private final EventLoop loop;
    private final List<Session> sessions = new ArrayList<>();
    private boolean stopped;
    private long nextKey;
    private long lastSuccessNanos;
    private long longestGapNanos;
    private volatile long successes;

    Writers(EventLoop loop) {
        this.loop = loop;
    }

    /** Starts a client that writes through the given session. */
    void startWriter(Session session) {
        loop.execute(() -> {
            sessions.add(session);
            new Write(session).sendNextWrite();
        });
    }

    /** Returns the number of successful writes. */
    long successCount() {
        return successes;
    }

    /** Restarts the measurement of the longest gap between successful writes. */
    void resetLongestGap() {
        loop.submit(() -> {
                    lastSuccessNanos = System.nanoTime();
                    longestGapNanos = 0;
                })
                .syncUninterruptibly();
    }

    /** Returns the longest period without a successful write since {@link #resetLongestGap}, including an ongoing one. */
    long longestGapNanos() {
        return loop.submit(() -> Math.max(longestGapNanos, System.nanoTime() - lastSuccessNanos))
                .syncUninterruptibly()
                .getNow();
    }

    /** Stops all clients. */
    void stop() {
        loop.submit(() -> {
                    stopped = true;
                    sessions.forEach(Session::close);
                })
                .syncUninterruptibly();
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the event loop writes the field.
    private void onSuccess() {
        long now = System.nanoTime();
        longestGapNanos = Math.max(longestGapNanos, now - lastSuccessNanos);
        lastSuccessNanos = now;
        successes++;
    }

    /** A client's in-flight write. */
    private final class Write extends Call {
        private final Session session;

        Write(Session session) {
            this.session = session;
        }

        void sendNextWrite() {
            if (!stopped) {
                sentNanos = System.nanoTime();
                session.sendRequest(Operation.PUT, nextKey++, this);
                session.flush();
            }
        }

        @Override
        public void onResponse(boolean found) {
            onSuccess();
            loop.execute(this::sendNextWrite); // Defer the next write, because a synchronous completion would recurse.
        }

        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // The retry is not needed if the event loop stops first.
        public void onError(String error) {
            loop.schedule(this::sendNextWrite, RETRY_MILLIS, TimeUnit.MILLISECONDS);
        }
    }
}
