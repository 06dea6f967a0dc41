package io.fairlead.raft.spi;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;

/**
 * The application state that a group replicates. The state must be a deterministic function of the commands and their
 * order. This is the only interface that an application must implement.
 *
 * <p><b>Determinism:</b> the same commands must produce the same state and results on every member. Do not use a clock
 * or random numbers, and do not iterate over unordered collections.
 *
 * <p><b>Threads:</b> all methods except {@link Snapshot#writeTo} are called one at a time on the group's apply thread.
 * For a {@linkplain #isNonBlocking non-blocking} state machine, they are called on the consensus loop instead.
 * {@link io.fairlead.raft.RaftGroup#read} uses the same thread, unless the state machine {@linkplain #allowsConcurrentReads
 * allows concurrent reads}.
 *
 * <p><b>Failure:</b> any exception or error from a method, including those of {@link Snapshot}, stops the group on this member, because its state may now differ from
 * that of the other members. During startup, opening the group fails instead. Only an {@link IOException} from {@link Snapshot#writeTo} leaves the group running. For an invalid command, return an ordinary result that reports the error.
 *
 * @param <R> the result type of a command
 */
public interface StateMachine<R> extends AutoCloseable {
    /**
     * Applies one command and returns its result.
     *
     * @param command a committed command that has not been applied to this state before
     * @return the result of the command
     */
    R apply(Command command);

    /**
     * Applies a batch of commands. Override it to combine many commands into one write. Complete {@code results} in
     * order, at any time before this method returns.
     *
     * @param commands one or more commands, in log order. The list is valid only during the call. Each access creates a
     *     new {@link Command}, which may be retained
     * @param results receives the result of each command, in order; do not use it after this method has returned
     */
    default void applyAll(List<Command> commands, Results<R> results) {
        for (int i = 0; i < commands.size(); i++) {
            results.complete(i, apply(commands.get(i)));
        }
    }

    /**
     * {@return whether this state machine is non-blocking} Return true only if applying a command takes microseconds
     * and uses no disk, lock or network, and if the same is true for the callbacks of proposals. The state machine is
     * then called on the group's consensus loop, which saves two thread handoffs per commit. Anything that blocks there
     * delays the group's heartbeats. This method is called once, when the group is opened.
     */
    default boolean isNonBlocking() {
        return neverWaits();
    }

    /**
     * @return the same as the new name
     * @deprecated Use {@link #isNonBlocking()}.
     */
    @Deprecated
    default boolean neverWaits() {
        return false;
    }

    /**
     * {@return whether this state machine allows concurrent reads from any thread while commands are applied} If false,
     * {@link io.fairlead.raft.RaftGroup#read} runs on the apply thread, between two batches. If true, reads can run on
     * any thread, several at the same time. This method is called once, when the group is opened.
     */
    default boolean allowsConcurrentReads() {
        return readableByAll();
    }

    /**
     * @return the same as the new name
     * @deprecated Use {@link #allowsConcurrentReads()}.
     */
    @Deprecated
    default boolean readableByAll() {
        return false;
    }

    /**
     * {@return the index of the last entry whose effects survive a crash of this member without a snapshot, or 0 for an
     * in-memory state machine} At startup, it determines where log replay begins. Later, it determines how much of the
     * log can be compacted. It is enough to store {@link Command#index} with each command's effects. The group deletes the
     * contents of a snapshot once this index covers all of its commands and no peer needs it.
     */
    default long durableIndex() {
        return 0;
    }

    /**
     * {@return the last ID that {@link #setHistoryId} has stored, or 0, the default, if there is none} It is called
     * once, when the group is opened. The group then rejects the database of another cluster, or one from before a
     * restore or disaster recovery. Without an ID, it rejects every database whose Raft files are missing.
     */
    default long historyId() {
        return 0;
    }

    /**
     * Stores the ID of the history that the state belongs to. By default, it does nothing. A state machine on disk
     * must make it durable before it returns, or the group may refuse its files after a crash.
     *
     * <p>It is called when the ID changes, after every restore, and at startup if {@link #historyId} differs. The
     * members make these calls at different times, so the ID must not affect the results of commands.
     *
     * @param historyId the {@linkplain io.fairlead.raft.message.Configuration#historyId ID of the group's history}, or 0
     *     if it has none yet
     */
    default void setHistoryId(long historyId) {}

    /**
     * Captures the current state for a snapshot. This must be fast, because no commands are applied during the call.
     *
     * @return a view of the current state that later commands do not change
     */
    Snapshot snapshot();

    /**
     * Captures the current state for a snapshot with a known index. The group calls this method; by default it calls
     * {@link #snapshot}. Override it to record the index, so that {@link #restore} can check it.
     *
     * @param lastIncludedIndex the index that {@link #restore} will receive. It is above that of the last command if
     *     elections or membership changes have followed, whose entries are not passed to the state machine
     * @return a view of the current state that later commands do not change
     */
    default Snapshot snapshotAt(long lastIncludedIndex) {
        return snapshot();
    }

    /**
     * Replaces the whole state with the state from a snapshot. If the member crashes during the call, the method is
     * called again after the restart.
     *
     * @param snapshot a buffered stream of the bytes that {@link Snapshot#writeTo} wrote, on this or another member; it does not need to be
     *     closed
     * @param lastIncludedIndex the index of the last entry that the snapshot includes; the next command has a higher
     *     index
     * @throws IOException if reading fails, or if the bytes are not a snapshot of this state machine
     */
    void restore(InputStream snapshot, long lastIncludedIndex) throws IOException;

    /**
     * {@return how to take and restore snapshots as files, or empty, the default, if snapshots are streams} Implement
     * {@link FileStateMachine} instead of overriding this method. A state machine that wraps another must forward it.
     * It is called once, when the group is opened.
     */
    default Optional<Checkpoints> checkpoints() {
        return Optional.empty();
    }

    /** Releases the resources of this state machine. */
    @Override
    default void close() {}

    /** An immutable view of the state at one point in time. */
    interface Snapshot extends AutoCloseable {
        /**
         * Writes the state. It runs on a background thread while later commands are applied.
         *
         * @param out a buffered stream. Closing it is optional, and only flushes it
         * @throws IOException if writing to {@code out} fails. The snapshot is then discarded and retried later, {@code takeSnapshot()} fails, and {@code status()} and {@code explain()} report it
         */
        void writeTo(OutputStream out) throws IOException;

        /** Releases the resources of this view. */
        @Override
        default void close() {}
    }

    /**
     * Receives the results of a batch.
     *
     * @param <R> the result type of a command
     */
    interface Results<R> {
        /**
         * Sets the result of a command.
         *
         * @param position the position of the command in the batch
         * @param result the result for the caller that is waiting on this member, if there is one
         */
        void complete(int position, R result);
    }
}
