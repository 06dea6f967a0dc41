package io.fairlead.raft.runtime;

/** Stops a group after a fatal error. <b>Threads:</b> may be called from any thread, and does not block. */
interface FailureHandler {
    /** Stops the group on this member. {@code description} is a short phrase for the log message. */
    void onFatalError(String description, Throwable cause);
}
