package io.fairlead.bench.embedded;

import java.nio.file.Path;

/**
 * A three-member Raft group of one library in this JVM. Implementations need a no-argument constructor.
 *
 * <p><b>Threads:</b> any thread may call {@link #propose}, including from a completion callback.
 */
public interface EmbeddedGroup {
    /** The storage and network configuration that is measured. */
    enum Variant {
        /** Uses no disk and no network; members call each other directly. */
        MEMORY,
        /** Uses a synced log on disk, but no network. */
        LOG,
        /** Uses a synced log, loopback sockets, and settings that never lose an acknowledged command. */
        DURABLE,
        /** Uses loopback sockets and the library's default settings. */
        DEFAULTS
    }

    /** Returns whether the library supports the variant. */
    boolean supportsVariant(Variant variant);

    /** Describes the library's version and settings for the result file. */
    String describe(Variant variant);

    /** Starts three members and waits for a leader. */
    void start(Variant variant, Path directory) throws Exception;

    /**
     * Proposes a command at the leader.
     *
     * @param command the command, which the caller must not modify until {@code done} is called
     */
    void propose(byte[] command, ProposalListener done);

    /** Returns the number of commands that each member's state machine has applied. */
    long[] appliedCounts();

    /** Stops all members. */
    void stop() throws Exception;

    /** A callback that receives the outcome of a proposal exactly once. */
    interface ProposalListener {
        /** Called when the proposal is committed and applied on the leader. */
        void onApplied();

        /** Called when the proposal has failed. */
        void onFailed(Throwable cause);
    }
}
