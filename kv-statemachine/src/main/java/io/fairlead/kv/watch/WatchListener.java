package io.fairlead.kv.watch;

import io.fairlead.kv.KvError;

/**
 * Receives the events and status changes of the watchers of one {@link WatchStream}.
 *
 * <p><b>Threads:</b> called on the watch worker thread, one call at a time, in the order in which the client must see
 * the calls. Must not block.
 */
public interface WatchListener {
    /** The watch ID for messages that belong to no watcher: progress of the whole stream, and rejected requests. */
    long NO_WATCH = -1;

    /**
     * Returns whether the listener can accept more messages. If not, delivery pauses until {@link WatchStream#resume}.
     */
    boolean isReady();

    /**
     * Called when a watcher has been created. It receives all events from its start revision on, or those after
     * {@code revision} if it has no start revision.
     */
    void created(long watchId, long revision);

    /** Called when a watcher was not created because the request is invalid. */
    void refused(Refusal rejection, long revision);

    /** Called when a watcher was not created because the client has no permission to watch the range. */
    default void denied(KvError reason, long revision) {}

    /** Called when a watcher was not created because a limit on the number or memory of watchers has been reached. */
    default void limitExceeded(String limit, long revision) {
        tooMany(limit, revision);
    }

    /** @deprecated Use {@link #limitExceeded(String, long)}. */
    @Deprecated
    default void tooMany(String limit, long revision) {}

    /** Called when a watcher has ended because the client no longer has permission to watch the range. */
    default void permissionRevoked(long watchId, KvError reason, long revision) {
        endedByRights(watchId, reason, revision);
    }

    /** @deprecated Use {@link #permissionRevoked(long, KvError, long)}. */
    @Deprecated
    default void endedByRights(long watchId, KvError reason, long revision) {}

    /** Called with the next events of a watcher. */
    void changed(long watchId, WatchEvents events);

    /** Called when a watcher has ended because the next revision that it needs has been compacted. */
    void compacted(long watchId, long compactedRevision);

    /** Called when a watcher has ended because of {@link WatchStream#cancel}. */
    void cancelled(long watchId, long revision);

    /**
     * Called when a watcher has received all events up to a revision. With {@link #NO_WATCH}, this applies to all
     * watchers of the stream.
     */
    void progress(long watchId, long revision);

    /**
     * Called when the stream has been aborted, either because more than 10,000 requests are waiting while the listener
     * is not ready, or because the listener threw an exception. No further calls follow.
     */
    default void aborted() {
        abandoned();
    }

    /** @deprecated Use {@link #aborted()}. */
    @Deprecated
    default void abandoned() {}

    /**
     * Called after each request to create or cancel a watcher or to report progress has left the stream's queue.
     *
     * @param keyBytes the {@link WatchSpec#keyBytes} of a request to create a watcher, otherwise 0
     */
    default void dequeued(int keyBytes) {}

    /** The reason why a request to create a watcher is invalid. */
    enum Refusal {
        /** Another watcher of the stream has the same ID. */
        DUPLICATE_ID,
        /** The range cannot contain any key. */
        EMPTY_RANGE,
        /** The start revision is negative. */
        NEGATIVE_REVISION
    }
}
