package io.fairlead.server.replica;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Begins what linearizable reads wait for. <b>Threads:</b> any. */
public interface Barriers {
    /** Completes on a thread that others wait for. */
    CompletionStage<?> begin();

    /** Completes on an executor, which must only queue. */
    CompletionStage<?> begin(Executor executor);
}
