package io.fairlead.raft;

import io.fairlead.raft.message.Configuration;
import org.jspecify.annotations.Nullable;

/**
 * Receives the events and measurements of a group.
 *
 * <p><b>Order:</b> the group's consensus loop delivers events one at a time, in the order in which they happened. It
 * does nothing else until the listener returns.
 *
 * <ul>
 *   <li>A new listener first receives the current state (role, configuration and readiness), and then every later
 *       event. A listener that is added before the node starts receives all events.
 *   <li>Terms never decrease. A member becomes {@code LEADER} at most once per term. If {@link #onLeaderReady} is
 *       called for that term, it is called before the role changes again.
 *   <li>A configuration is reported when it takes effect, which is when it is appended to the log (Raft paper, §6), and
 *       again when it is committed. If it is truncated instead, the previous configuration is reported again.
 *   <li>{@link #onStopped} is always the last event. It follows a change to the role {@code STOPPED}, whether the group
 *       was closed, failed or was removed. A listener that is added later receives only these two, on any thread.
 * </ul>
 *
 * <p>Events are not ordered relative to the results of proposals and reads, which come from other threads.
 *
 * <p><b>Measurements:</b> methods that are marked as measurements are called on the thread of the stage that they
 * measure. They are ordered within that stage, but not relative to events.
 *
 * <p><b>Threads:</b> as described above. No method may block, because the calling stage waits for it. Anything that a
 * listener throws is counted in {@link RaftStatus#callbackFailures()}. It and the other listeners still receive events.
 */
public interface RaftListener {
    /**
     * Called when the role, the term or the known leader changes.
     *
     * @param role the new role of this member
     * @param term the current term
     * @param leader the ID of the known leader, or 0 if none is known
     * @param why a short reason, suitable for a log line
     */
    default void onRoleChanged(RaftStatus.Role role, long term, long leader, String why) {}

    /**
     * Called when this member is the leader and has applied every entry that was committed before its term.
     * Leadership ends when {@link #onRoleChanged} reports another role. Another member may become the leader before that, so pass
     * the term to other systems as a fencing token.
     *
     * @param term the term in which this member is the leader
     */
    default void onLeaderReady(long term) {}

    /**
     * Called when a different configuration takes effect, or when the current one is committed.
     *
     * @param configuration the current configuration
     * @param index the index of its log entry, or 0 for the group's initial configuration
     * @param committed whether it is committed and can therefore no longer be truncated
     */
    default void onConfigurationChanged(Configuration configuration, long index, boolean committed) {}

    /**
     * Called when this member has taken a snapshot and the snapshot is durable.
     *
     * @param index the index of the last entry that the snapshot includes
     * @param bytes the size of the snapshot
     * @param tookNanos the time from capturing the state until the snapshot was durable
     */
    default void onSnapshotTaken(long index, long bytes, long tookNanos) {}

    /**
     * Called when a snapshot from another member has been fetched and has replaced this member's state.
     *
     * @param from the ID of the member that sent the snapshot
     * @param index the index of the last entry that the snapshot includes
     * @param bytes the size of the snapshot
     * @param tookNanos the time from the first request until the snapshot was installed
     */
    default void onSnapshotInstalled(long from, long index, long bytes, long tookNanos) {}

    /**
     * Called when the oldest unsynced log write is delayed. It is called again while the delay lasts, and when it ends.
     *
     * @param nanos how long the write has been waiting, or 0 when the delay has ended
     */
    default void onDiskDelayed(long nanos) {}

    /**
     * Called when proposals were rejected because too many were pending.
     *
     * @param count the number of rejections since the last call; at least 1
     */
    default void onProposalsRefused(long count) {}

    /**
     * Called when this member leaves repair mode, because it has recovered the data that its disk had lost.
     *
     * @param why a short reason, suitable for a log line
     */
    default void onRepaired(String why) {}

    /**
     * Called when the group has stopped.
     *
     * @param cause the reason that forced it to stop, or null if it was closed
     */
    default void onStopped(@Nullable Throwable cause) {}

    /**
     * Measurement, on the apply thread: a sampled proposal has completed. One in 64 of the proposals made on this
     * member is sampled.
     *
     * @param times the latency of each stage of the proposal
     */
    default void onProposalTimed(ProposalTimes times) {}

    /**
     * Measurement, on the apply thread: a batch of commands was applied and its results were returned.
     *
     * @param commands the number of commands in the batch
     * @param tookNanos the time for the whole batch
     */
    default void onApplied(int commands, long tookNanos) {}

    /**
     * Measurement: a batch of entries was written to the log and synced. It is called on the thread that wrote the
     * batch, which is the log writer or the consensus loop. Calls never overlap.
     *
     * @param entries the number of entries in the batch
     * @param bytes the total encoded size of the entries
     * @param writeNanos the time to pass the entries to the operating system
     * @param syncNanos the additional time until the entries were durable
     */
    default void onLogSynced(int entries, long bytes, long writeNanos, long syncNanos) {}

    /**
     * Measurement, on the leader's consensus loop: a member responded to a heartbeat. This involves no disk I/O.
     *
     * @param member the ID of the member
     * @param tookNanos the round-trip time
     */
    default void onRoundTrip(long member, long tookNanos) {}
}
