package io.fairlead.kv.local;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.watch.WatchListener;
import io.fairlead.kv.watch.WatchStream;
import io.fairlead.raft.spi.Clock;
import io.fairlead.raft.spi.Worker;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * The member of the store that runs in this process. It stays the same object when the member restarts to repair its
 * store.
 *
 * <p><b>Threads:</b> any. No method blocks. Every stage ends within the request timeout, on a thread of the member that
 * must not run application code. It fails with the exception that the application is to see.
 */
public interface LocalMember {
    /** Applies a command at most once. A command that the store rejects completes with an error result. */
    CompletionStage<KvResult> write(KvCommand.Kind kind, MessageLite request);

    /**
     * Reads the local store.
     *
     * @param linearizable whether the store must first have every write that was acknowledged before this call
     * @param scans whether the reader may take long, and therefore must not run on a thread that others wait for
     */
    <T> CompletionStage<T> read(boolean linearizable, boolean scans, Function<KvStore, T> reader);

    /** Renews a lease. The result is its time to live in seconds, or 0 if it does not exist. */
    CompletionStage<Long> renew(long lease);

    /** Returns a revision that includes every operation that has completed on this member, also during a restart. */
    long revision();

    /** Returns the size limit of a listing without pages, and of the snapshot of a watch. */
    default long maxListingBytes() {
        return Long.MAX_VALUE;
    }

    /** Opens a watch stream. It delivers nothing during or after a {@linkplain Listener#onRestarted restart}. */
    WatchStream watch(WatchListener listener);

    /** Returns the exception that reports an error result to the application. */
    RuntimeException toException(KvResult error);

    /** Returns the worker for timers and state. It never blocks, and never runs application code. */
    Worker worker();

    /** Returns the clock of the worker's timers. */
    Clock clock();

    /** Returns the executor for application code. A task that blocks does not keep the others from running. */
    Executor callbacks();

    /** Returns the executor that notifies the application of a lost lease or lock. Its tasks never wait for others. */
    Executor urgentCallbacks();

    /** Adds a listener. If the member has already stopped, the listener is told on the calling thread. */
    void addListener(Listener listener);

    /** Removes a listener. */
    void removeListener(Listener listener);

    /** Follows the life cycle of the member. <b>Threads:</b> called on the {@linkplain #worker worker}. */
    interface Listener {
        /** Called after the member has opened its store again. The store may be behind the revisions seen so far. */
        default void onRestarted() {}

        /** Called instead of {@link #onRestarted} if the old store may have returned wrong values and revisions. */
        default void onRestartedAfterDivergence() {
            onRestarted();
        }

        /** Called once, when the member is closed, is removed or has failed. Pending work must end with the cause. */
        void onStopped(RuntimeException cause);
    }
}
