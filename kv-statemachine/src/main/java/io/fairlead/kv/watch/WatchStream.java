package io.fairlead.kv.watch;

/**
 * A set of watchers whose messages are delivered to one listener in a single order. Requests that are made while the
 * listener is not ready wait until {@link #resume}. During that time, the caller should stop reading requests from its
 * client.
 *
 * <p><b>Threads:</b> any. The requests of one thread take effect in the order of its calls.
 */
public interface WatchStream extends AutoCloseable {
    /** The number of requests that may wait for the listener. One more {@linkplain WatchListener#aborted aborts} the stream. */
    int MAX_QUEUED_REQUESTS = 10_000;

    /** Requests a watcher with the next free ID. IDs start at 0. */
    default void create(WatchSpec spec) {
        create(0, spec);
    }

    /** Requests a watcher with the ID {@code watchId}, or with the next free ID if that is 0. */
    void create(long watchId, WatchSpec spec);

    /** Cancels a watcher. This has no effect if there is no watcher with this ID. */
    void cancel(long watchId);

    /**
     * Requests a progress notification for all watchers. It is sent only if no watcher lags behind or waits for a
     * future revision.
     */
    void requestProgress();

    /**
     * Requests a progress notification of at least {@code revision}, for the server's own streams. The request stays
     * pending until the stream has watchers and all of them have received every event up to that revision. Then
     * {@link WatchListener#progress} is called. Any number of requests take constant memory, and one notification may
     * satisfy several of them.
     */
    default void requestProgress(long revision) {
        requestProgress();
    }

    /** Resumes delivery after the listener has become ready again. */
    void resume();

    /** Cancels all watchers. The listener receives no further calls, except for one that is already in progress. */
    @Override
    void close();
}
