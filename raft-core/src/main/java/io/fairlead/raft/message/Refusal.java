package io.fairlead.raft.message;

/**
 * The reason why a member rejected a vote or a request. The order of the constants is part of the wire format, so add
 * new ones at the end.
 */
public enum Refusal {
    /** The request was not rejected. */
    NONE,
    /** The candidate's term is lower than the voter's. */
    STALE_TERM,
    /** The candidate's log is less up to date than the voter's (Raft paper, §5.4.1). */
    LOG_BEHIND,
    /** The voter has already voted for another candidate in this term (Raft paper, §5.2). */
    ALREADY_VOTED,
    /** The voter is in contact with a live leader (Raft dissertation, §4.2.3). */
    LEADER_ALIVE,
    /** @deprecated Use {@link #RECENTLY_RESTARTED}, except as a case label, which cannot be an alias. */
    @Deprecated
    RESTART_SILENCE,
    /** The voter may have lost acknowledged entries and is in repair mode. */
    IN_REPAIR,
    /** @deprecated Use {@link #DISK_STALLED}, except as a case label, which cannot be an alias. */
    @Deprecated
    SICK_DISK,
    /**
     * The candidate or proposer is not a member of the group, or the target of a leadership transfer is not a voter.
     */
    REMOVED,
    /** This member is not the leader. It knows no leader, or another member is the leader. */
    NOT_LEADER,
    /** The leader has had no response from a quorum for an election timeout. */
    NO_QUORUM,
    /** A leadership transfer or a membership change is in progress. */
    TRANSFER_IN_PROGRESS,
    /** A queue is full. */
    OVERLOADED,
    /**
     * The request was superseded and has no effect: a proposal by a leader of a later term, a membership change by a
     * newer configuration, or a leadership transfer by a later request.
     */
    SUPERSEDED,
    /** A voter with a higher election priority campaigns first, or the target of a leadership transfer may not lead. */
    LOWER_PRIORITY,
    /** The command exceeds the group's size limit. A retry fails in the same way. */
    TOO_LARGE;

    /** The voter restarted less than an election timeout ago, and may have granted a lease before the restart. */
    public static final Refusal RECENTLY_RESTARTED = RESTART_SILENCE;

    /** The member's disk is stalled or failing. */
    public static final Refusal DISK_STALLED = SICK_DISK;
}
