package io.fairlead.raft.runtime;

import org.jspecify.annotations.Nullable;

/** A callback for the end of an asynchronous operation. <b>Threads:</b> called on the worker that ran it. */
interface CompletionCallback {
    /** Called when the operation has ended. {@code error} is null if it succeeded. */
    void onComplete(@Nullable Throwable error);
}
