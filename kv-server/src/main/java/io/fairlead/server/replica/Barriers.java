package io.fairlead.server.replica;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Starts the read barriers that linearizable reads wait for. <b>Threads:</b> any. */
public interface Barriers {
    /** Starts a barrier. It completes on the calling event loop, or else on a shared thread. Neither may be blocked. */
    CompletionStage<?> begin();

    /** Starts a barrier that completes on an executor. The executor must only enqueue tasks. */
    CompletionStage<?> begin(Executor executor);
}
