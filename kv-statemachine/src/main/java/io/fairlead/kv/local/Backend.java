package io.fairlead.kv.local;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.raft.spi.Clock;
import io.fairlead.raft.spi.Worker;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * What maps, watches, leases and locks need from a store: a member in this process, or a connection to servers. It
 * stays the same object when the member restarts, or the connection moves to another server.
 *
 * <p><b>Threads:</b> any. No method blocks. Every stage ends within the request timeout, on a thread of the member that
 * must not run application code. It fails with the exception that the application is to see.
 */
public interface Backend {
    /** A page ends with the entry that reaches this size, or earlier. */
    int MAX_PAGE_BYTES = 4 << 20;

    /** Applies a command at most once. A command that the store rejects completes with an error result. */
    CompletionStage<KvResult> write(KvCommand.Kind kind, MessageLite request);

    /**
     * Reads one key, or counts the keys of a range. The body of the result is that of a {@code RangeResponse}.
     *
     * @param linearizable whether the store must first have every write that was acknowledged before this call
     */
    CompletionStage<KvResult> get(RangeRequest request, boolean linearizable);

    /** Reads the first keys of a range, up to the request's limit or {@link #MAX_PAGE_BYTES}. */
    CompletionStage<KvResult> page(RangeRequest request, boolean linearizable);

    /** Reads a range at one revision, until its {@linkplain KeyMap#heapBytes entries} exceed a size. */
    CompletionStage<KeyMap.Scan> scan(KeyRange range, long maxBytes, boolean linearizable);

    /** Reads at least the keys in the queue of a lock, possibly out of date and without their values. */
    default CompletionStage<KeyMap.Scan> scanQueue(ByteString prefix) {
        return scan(KeyRange.ofPrefix(prefix.toByteArray()), Long.MAX_VALUE, false);
    }

    /**
     * Has the server follow a key in the queue of a lock. It reports only when the key is first or deleted.
     *
     * @param observer called on the worker, possibly after the cancellation
     * @param onInterrupted called last, on the worker, if the caller is to start again
     * @return the cancellation; null if the caller has to follow the queue itself
     */
    default @Nullable Runnable watchLock(
            ByteString key, long createRevision, LockPositions.Observer observer, Runnable onInterrupted) {
        return null;
    }

    /** Returns whether a write never takes effect after a later one, even if it has failed. */
    default boolean ordersWrites() {
        return false;
    }

    /** Returns for how long a holder from before a restore may still trust its lock; 0 or less if none can. */
    default long lockDelayNanos() {
        return 0;
    }

    /** See {@link KvStore#unchangedThrough}. */
    CompletionStage<Long> unchangedThrough(KeyRange range, long after);

    /** Returns whether a majority is within reach, as far as that is known without asking. */
    default boolean isReady() {
        return true;
    }

    /** Returns whether a failure is a missing permission, which waiting does not help with. */
    default boolean isDenial(Throwable failure) {
        return false;
    }

    /** Returns the exception for an operation that had no effect, because no majority has responded in time. */
    RuntimeException unavailable(String message);

    /** Renews a lease. The result is its time to live in seconds, or 0 if it does not exist. */
    CompletionStage<Long> renew(long lease);

    /** Returns a revision that includes every operation that has completed on this member, also during a restart. */
    long revision();

    /** Returns the size limit of a listing without pages, and of a snapshot that a watch delivers at once. */
    default long maxListingBytes() {
        return Long.MAX_VALUE;
    }

    /** Follows a range. It delivers nothing during or after a {@linkplain Listener#onRestarted restart}. */
    Subscription watch(KeyRange range, long fromRevision, Subscriber subscriber);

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

    /** The delivery of the changes of one range. */
    interface Subscription {
        /** Continues after the subscriber has become ready again. */
        void resume();

        /** Ends the delivery. A call that is in progress may still complete. */
        void close();
    }

    /** Receives the changes of one range. <b>Threads:</b> one at a time; no method may block. */
    interface Subscriber {
        /** Returns whether more events are welcome. If not, the subscription waits for a resume, or is interrupted. */
        boolean isReady();

        /** Called with the next events. After a fragment, more events of its last revision follow. */
        void onEvents(List<Event> events, boolean isFragment);

        /** Called last if the next revision has been compacted. */
        void onCompacted();

        /** Called last if the subscriber is to subscribe again, from the revision that it has reached. */
        void onInterrupted();

        /** Called last if the store has refused or ended the subscription. */
        void onFailed(RuntimeException cause);
    }

    /** Follows the life cycle of the member. <b>Threads:</b> called on the {@linkplain #worker worker}. */
    interface Listener {
        /** Called after the member has opened its store again. The store may be behind the revisions seen so far. */
        default void onRestarted() {}

        /** Called instead of {@link #onRestarted} if the old store may have returned wrong values and revisions. */
        default void onRestartedAfterDivergence() {
            onRestarted();
        }

        /** Called instead of {@link #onRestarted} if the cluster was restored or created again. */
        default void onHistoryChanged() {
            onRestartedAfterDivergence();
        }

        /** Called once, when the member is closed, is removed or has failed. Pending work must end with the cause. */
        void onStopped(RuntimeException cause);
    }
}
