package io.fairlead.raft;

import java.util.Locale;

/** The metrics of a Raft group. See {@link io.fairlead.raft.spi.Metrics} for how to collect them. */
public enum Metric {
    /** The current term. */
    TERM(Kind.GAUGE, Unit.NUMBER, "The current Raft term."),
    /** The ID of the known leader, or 0. */
    LEADER(Kind.GAUGE, Unit.NUMBER, "The member ID of the known leader, or 0 if no leader is known."),
    /** Whether this member is the leader. */
    IS_LEADER(Kind.GAUGE, Unit.NUMBER, "1 if this member is the leader, otherwise 0."),
    /** Whether this member is in repair mode. */
    IN_REPAIR(
            Kind.GAUGE,
            Unit.NUMBER,
            "1 if this member is in repair mode (its data is lost, corrupt or not yet" + " initialized), otherwise 0."),
    /** The index of the first entry in the log. */
    FIRST_INDEX(Kind.GAUGE, Unit.NUMBER, "The index of the first entry that is still in the log."),
    /** The index of the last entry in the log. */
    LAST_INDEX(Kind.GAUGE, Unit.NUMBER, "The index of the last entry in the log."),
    /** The index of the last entry that is synced to this member's disk. */
    DURABLE_INDEX(Kind.GAUGE, Unit.NUMBER, "The index of the last entry that is synced to this member's disk."),
    /** The index of the last entry that is known to be committed. */
    COMMIT_INDEX(Kind.GAUGE, Unit.NUMBER, "The index of the last entry that is known to be committed."),
    /** The index of the last applied entry. */
    APPLIED_INDEX(Kind.GAUGE, Unit.NUMBER, "The index of the last entry that the state machine has applied."),
    /** The number of pending proposals. */
    PENDING_PROPOSALS(Kind.GAUGE, Unit.NUMBER, "Proposals made on this member that have not completed yet."),
    /** The number of pending reads. */
    PENDING_READS(Kind.GAUGE, Unit.NUMBER, "Reads made on this member that have not completed yet."),
    /** How long the oldest unsynced log write has been waiting. */
    DISK_DELAY(
            Kind.GAUGE,
            Unit.NANOSECONDS,
            "How long the oldest unsynced log write has been waiting, or 0 if no write" + " is delayed."),
    /** The number of failed snapshot attempts in a row: {@link RaftStatus#failedSnapshots}. */
    FAILED_SNAPSHOTS(
            Kind.GAUGE,
            Unit.NUMBER,
            "Attempts to write a snapshot that have failed since the last snapshot was taken or installed."),

    /** The number of elections in which this member was a candidate. */
    ELECTIONS(Kind.COUNTER, Unit.NUMBER, "Elections in which this member was a candidate."),
    /** The number of leader changes that this member has seen. */
    LEADER_CHANGES(Kind.COUNTER, Unit.NUMBER, "Leader changes that this member has seen."),
    /** The number of proposals rejected because of overload. */
    PROPOSALS_REFUSED(Kind.COUNTER, Unit.NUMBER, "Proposals rejected because too many were pending."),
    /** The number of entries written to the log. */
    LOG_ENTRIES(Kind.COUNTER, Unit.NUMBER, "Entries written to the log and synced."),
    /** The number of bytes written to the log. */
    LOG_BYTES(Kind.COUNTER, Unit.BYTES, "Bytes of entries written to the log and synced."),
    /** The number of applied commands. */
    COMMANDS_APPLIED(Kind.COUNTER, Unit.NUMBER, "Commands that the state machine has applied."),
    /** The number of snapshots taken. */
    SNAPSHOTS_TAKEN(Kind.COUNTER, Unit.NUMBER, "Snapshots taken on this member."),
    /** The number of snapshots installed from other members. */
    SNAPSHOTS_INSTALLED(Kind.COUNTER, Unit.NUMBER, "Snapshots received from other members and installed."),

    /** The time to write a batch to the log. */
    LOG_WRITE_TIME(Kind.DISTRIBUTION, Unit.NANOSECONDS, "Time to write a batch of entries to the log."),
    /** The time to sync a batch to disk. */
    LOG_SYNC_TIME(Kind.DISTRIBUTION, Unit.NANOSECONDS, "Time to sync a batch of log entries to disk."),
    /** The time to apply a batch. */
    APPLY_TIME(Kind.DISTRIBUTION, Unit.NANOSECONDS, "Time to apply a batch of commands and return the results."),
    /** The number of commands per applied batch. */
    APPLY_BATCH(Kind.DISTRIBUTION, Unit.NUMBER, "Number of commands applied in one batch."),
    /** The batching stage of a proposal: {@link ProposalTimes#batchNanos}. */
    PROPOSAL_GATHER_TIME(
            Kind.DISTRIBUTION,
            Unit.NANOSECONDS,
            "Time from a proposal until its submission to the leader" + " (1 in 64 proposals is sampled)."),
    /** The replication stage of a proposal: {@link ProposalTimes#quorumNanos}. */
    PROPOSAL_QUORUM_TIME(
            Kind.DISTRIBUTION,
            Unit.NANOSECONDS,
            "Time from a proposal's submission to the leader until" + " its commit is known (1 in 64 is sampled)."),
    /** The wait of a committed proposal for the apply thread: {@link ProposalTimes#waitNanos}. */
    PROPOSAL_WAIT_TIME(
            Kind.DISTRIBUTION,
            Unit.NANOSECONDS,
            "Time from a proposal's commit until the apply thread" + " takes it (1 in 64 is sampled)."),
    /** The apply stage of a proposal: {@link ProposalTimes#applyNanos}. */
    PROPOSAL_APPLY_TIME(
            Kind.DISTRIBUTION,
            Unit.NANOSECONDS,
            "Time for the state machine to apply the batch that" + " contains a proposal (1 in 64 is sampled)."),
    /** The response stage of a proposal: {@link ProposalTimes#responseNanos}. */
    PROPOSAL_ANSWER_TIME(
            Kind.DISTRIBUTION,
            Unit.NANOSECONDS,
            "Time from applying a proposal until its callback has" + " returned (1 in 64 is sampled)."),
    /** The round-trip time of heartbeats, measured on the leader. */
    ROUND_TRIP_TIME(Kind.DISTRIBUTION, Unit.NANOSECONDS, "Round-trip time of heartbeats, measured on the leader."),
    /** The time to take a snapshot. */
    SNAPSHOT_TAKE_TIME(Kind.DISTRIBUTION, Unit.NANOSECONDS, "Time to write a snapshot."),
    /** The time to fetch and install a snapshot. */
    SNAPSHOT_INSTALL_TIME(Kind.DISTRIBUTION, Unit.NANOSECONDS, "Time to fetch and install a snapshot.");

    private final Kind kind;
    private final Unit unit;
    private final String help;

    Metric(Kind kind, Unit unit, String help) {
        this.kind = kind;
        this.unit = unit;
        this.help = help;
    }

    /** The type of a metric. */
    public enum Kind {
        /** A value that can rise and fall. It is read on demand. */
        GAUGE,
        /** A value that only increases. */
        COUNTER,
        /** A series of measurements, reported as a histogram or summary. */
        DISTRIBUTION
    }

    /** The unit of a metric. */
    public enum Unit {
        /** A count, an ID, an index, or a boolean as 0 or 1. */
        NUMBER,
        /** A time in nanoseconds. */
        NANOSECONDS,
        /** A size in bytes. */
        BYTES
    }

    /** {@return the type of this metric} */
    public Kind kind() {
        return kind;
    }

    /** {@return the unit of this metric} */
    public Unit unit() {
        return unit;
    }

    /** {@return a one-sentence description of this metric} */
    public String help() {
        return help;
    }

    /**
     * {@return the constant's name in lower case, with {@code separator} between words, such as {@code log_sync_time}}
     *
     * @param separator the separator that the metrics library expects, such as {@code '_'} or {@code '.'}
     */
    public String name(char separator) {
        return name().toLowerCase(Locale.ROOT).replace('_', separator);
    }
}
