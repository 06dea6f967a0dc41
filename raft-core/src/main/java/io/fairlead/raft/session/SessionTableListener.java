package io.fairlead.raft.session;

/** Receives the changes of a session table. <b>Threads:</b> the applier. */
interface SessionTableListener<R> {
    /** Called when a session is opened or renewed. */
    default void onSessionUsed(SessionRecord<R> session) {}

    /** Called when a result is added to a session's cache, before the command runs and sets its value. */
    default void onResultCached(SessionRecord<R> session, CachedResult<R> answer) {}

    /** Called when a cached result is discarded. */
    default void onResultDiscarded(long session, long sequence) {}

    /** Called when a session is closed, expires or is evicted. */
    default void onSessionRemoved(long session) {}

    /** Called when a leader's clock reading has been applied. */
    default void onTimeAdvanced(LogTime time) {}
}
