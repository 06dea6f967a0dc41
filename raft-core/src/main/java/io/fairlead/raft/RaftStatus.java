package io.fairlead.raft;

import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.message.Standing;
import org.jspecify.annotations.Nullable;

/**
 * The status of a group on one member, at one point in time.
 *
 * @param role FOLLOWER, PRE_CANDIDATE, CANDIDATE, LEADER, LEARNER or STOPPED
 * @param term the current term
 * @param leader the ID of the known leader, or 0 if none is known
 * @param firstIndex the index of the first entry that is still in the log
 * @param lastIndex the index of the last entry in the log
 * @param durableIndex the index of the last entry that is synced to this member's disk
 * @param commitIndex the index of the last entry that is known to be committed
 * @param appliedIndex the index of the last entry that the state machine has applied
 * @param configurationIndex the index of the current configuration
 * @param standing the {@linkplain RepairState#toWire() wire form} of {@link #repairState()}
 * @param failedSnapshots the number of attempts to write a snapshot that have failed since this member last took or
 *     installed one. The log keeps growing while this is not 0. {@link RaftGroup#explain()} names the cause
 * @param stopCause the failure or removal that stopped the group; null if it is running or was closed without a failure
 * @param callbackFailures how often code that the group calls has failed without stopping it, since the group was
 *     opened: for example a listener, a proposal callback, a read function, or the writing of a snapshot
 * @param lastCallbackFailure the latest of these failures, or null if there was none
 */
public record RaftStatus(
        Role role,
        long term,
        long leader,
        long firstIndex,
        long lastIndex,
        long durableIndex,
        long commitIndex,
        long appliedIndex,
        long configurationIndex,
        Standing standing,
        long failedSnapshots,
        @Nullable Throwable stopCause,
        long callbackFailures,
        @Nullable Throwable lastCallbackFailure) {
    /**
     * Creates a status without a stop cause or failed callbacks.
     *
     * @param role the role of the member
     * @param term the current term
     * @param leader the ID of the known leader, or 0
     * @param firstIndex the index of the first entry in the log
     * @param lastIndex the index of the last entry in the log
     * @param durableIndex the index of the last synced entry
     * @param commitIndex the index of the last committed entry
     * @param appliedIndex the index of the last applied entry
     * @param configurationIndex the index of the current configuration
     * @param standing the wire form of the repair state
     * @param failedSnapshots the number of failed attempts to write a snapshot
     */
    public RaftStatus(
            Role role,
            long term,
            long leader,
            long firstIndex,
            long lastIndex,
            long durableIndex,
            long commitIndex,
            long appliedIndex,
            long configurationIndex,
            Standing standing,
            long failedSnapshots) {
        this(
                role,
                term,
                leader,
                firstIndex,
                lastIndex,
                durableIndex,
                commitIndex,
                appliedIndex,
                configurationIndex,
                standing,
                failedSnapshots,
                null,
                0,
                null);
    }

    /**
     * Creates a status without failed snapshots.
     *
     * @param role the role of the member
     * @param term the current term
     * @param leader the ID of the known leader, or 0
     * @param firstIndex the index of the first entry in the log
     * @param lastIndex the index of the last entry in the log
     * @param durableIndex the index of the last synced entry
     * @param commitIndex the index of the last committed entry
     * @param appliedIndex the index of the last applied entry
     * @param configurationIndex the index of the current configuration
     * @param standing the wire form of the repair state
     */
    public RaftStatus(
            Role role,
            long term,
            long leader,
            long firstIndex,
            long lastIndex,
            long durableIndex,
            long commitIndex,
            long appliedIndex,
            long configurationIndex,
            Standing standing) {
        this(
                role,
                term,
                leader,
                firstIndex,
                lastIndex,
                durableIndex,
                commitIndex,
                appliedIndex,
                configurationIndex,
                standing,
                0);
    }

    /**
     * {@return whether this member has lost data} Any value other than {@link RepairState#INTACT} means repair mode,
     * which restricts voting.
     */
    public RepairState repairState() {
        return standing.toRepairState();
    }

    /**
     * @return the {@linkplain RepairState#toWire() wire form} of the repair state
     * @deprecated Use {@link #repairState()}.
     */
    @Deprecated
    @Override
    public Standing standing() {
        return standing;
    }

    @Override
    public String toString() {
        return "RaftStatus[role=" + role + ", term=" + term + ", leader=" + leader + ", firstIndex=" + firstIndex
                + ", lastIndex=" + lastIndex + ", durableIndex=" + durableIndex + ", commitIndex=" + commitIndex
                + ", appliedIndex=" + appliedIndex + ", configurationIndex=" + configurationIndex + ", repairState="
                + repairState() + ", failedSnapshots=" + failedSnapshots + ", stopCause=" + stopCause
                + ", callbackFailures=" + callbackFailures + ", lastCallbackFailure=" + lastCallbackFailure + "]";
    }

    /** The roles of a member. */
    public enum Role {
        /** Follows a leader, or waits for one. */
        FOLLOWER,
        /** Runs a pre-vote to find out whether it could win an election. */
        PRE_CANDIDATE,
        /** Requests votes in an election. */
        CANDIDATE,
        /** Is the leader of the group. */
        LEADER,
        /** Receives the log but does not vote. */
        LEARNER,
        /** No longer takes part in the group. */
        STOPPED
    }
}
