package io.fairlead.chaos.operations;

import static io.fairlead.chaos.operations.OperatedCluster.ELECTION_MILLIS;
import static io.fairlead.chaos.operations.OperatedCluster.MILLIS;

import io.fairlead.chaos.operations.OperatedMember.Run;
import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.Survivor;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.HeartbeatReply;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.message.RequestVote;
import io.fairlead.raft.message.RequestVoteReply;
import io.fairlead.raft.message.RollCall;
import io.fairlead.raft.message.RollCallReply;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks what each member has lost and what it can know of that. It recognizes the cases that nothing can prevent, and
 * checks how members react to all others.
 *
 * <ul>
 *   <li>O3: a member with evidence of its loss stays in repair mode until it has its entries back.
 *   <li>O4: a member stops or refuses to start only with a cause.
 *   <li>O5: a member enters repair mode only after a loss.
 *   <li>O6: a member that has stopped for a conflict keeps its log, and refuses to start again.
 *   <li>O9: no command follows a history ID that a later leader may still remove.
 * </ul>
 *
 * <p>These are all excuses. Each has a row in {@code docs/reference/guarantees.md}.
 *
 * <ul>
 *   <li>A stray member (O1, O3 and O4 for it): a disk that names no other voter looks like that of a group of one.
 *       So it does to a learner that knows no other voter, which may stop (O4).
 *   <li>{@code QUORUM_LOST} (O7 needs the remedy): without an intact majority, nobody can show that a log is complete.
 *   <li>{@code SECOND_HISTORY} (O1, O3, O5; members may stop): no algorithm can keep a write whose copies are all lost
 *       or unreachable, and a majority without any data looks like a first start.
 *   <li>{@code SAME_HISTORY_FORKED} (the same): a majority that cannot reach any newer log has the same inputs as one
 *       that has lost nothing, and that must make progress.
 *   <li>In a fork, the last entries of a restarted member (O2): until their commit is on disk, they look like those of
 *       a leader that failed before the commit, which must be replaced.
 *   <li>In a fork, a database without a reliable log (O2, O8): its index does not show which commands led to it.
 * </ul>
 */
final class LossTracker {
    /** A member that has received proof of its loss gets this long to record it. */
    private static final long RECORDING_MILLIS = 30;

    /** How long a planted member must wait for all voters before a majority is enough. */
    private static final long ROLL_CALL_MILLIS = 5 * ELECTION_MILLIS;

    /** The unavoidable consequences of the faults so far. Each includes those before it. */
    enum Damage {
        /** Every check applies. */
        NONE,
        /** Too few members are intact to repair the others. No write may be lost, but the group may be unavailable. */
        QUORUM_LOST,
        /** A majority has lost its disks, or has started from the seed again. A second history must stay apart. */
        SECOND_HISTORY,
        /** A rolled-back member without proof of its loss has been part of a majority that lacks the newer data. */
        SAME_HISTORY_FORKED
    }

    /** What is known about one member. */
    private static final class MemberRecord {
        /** The last fault of the disk, until the member has applied a later write outside repair mode. */
        @Nullable Action fault;

        long lastWriteBeforeFault;
        boolean wasFullVoter;
        boolean wasWhole;

        /** Whether the disk looks intact, and the member has had no proof that it is not. */
        boolean unaware;

        /** Whether the disk was planted again, and no voter has reported that the group has left the seed. */
        boolean mayTrustSeed;

        /** Whether the member is the only voter of its own group, although the real group has grown. */
        boolean stray;

        boolean mayStop;
        boolean stoppedForConflict;

        /** Whether the member has started with a database that its log does not cover, and is not repaired yet. */
        boolean hasUnprovenDatabase;

        /** Whether the last fault that replaced the Raft files has left none. */
        boolean hasEmptiedDisk;

        /** Whether the last process on this disk had a complete log and state. */
        boolean isRecoverable;

        /** Whether the newest configuration of the last process, or of the restored image, had no other voter. */
        boolean wasSoleVoter;

        /** The voters in the newest configuration of the last process. */
        Set<Long> knownVoters = Set.of();

        /** When this process was first seen in repair mode, or -1. */
        long repairingSince = -1;

        /** Whether the last process ended in repair mode, before it had committed anything new. */
        boolean mustResumeRepair;

        /** The highest term and last entry that the member had before its faults, and has had at all. */
        long lostTerm;

        EntryId lostEntry = EntryId.ZERO;
        long highestTerm;
        EntryId highestEntry = EntryId.ZERO;

        /** The highest index that the member has applied in the group's history, and on its present disk. */
        long appliedInHistory;

        long appliedOnDisk;
        long appliedBeforeFault;

        @Nullable RequestVote candidacy;

        final Set<Long> supporters = new TreeSet<>();

        final Set<Long> rollCalls = new HashSet<>();
    }

    private final OperatedCluster cluster;
    private final Map<Long, MemberRecord> records = new HashMap<>();

    /** Whether a member has run in a fork with a database that its log does not cover. Its snapshots pass that on. */
    private boolean hasDatabaseWithoutLog;

    private Damage damage = Damage.NONE;

    /** The member that started the group alone, or 0. */
    private long founder;

    private long historyId;

    LossTracker(OperatedCluster cluster) {
        this.cluster = cluster;
    }

    private MemberRecord recordOf(OperatedMember member) {
        return records.computeIfAbsent(member.id, id -> new MemberRecord());
    }

    Damage damage() {
        return damage;
    }

    /** Returns the ID under which the group has applied commands, or 0. */
    long historyId() {
        return historyId;
    }

    /** Begins a history, in which no member has lost anything. {@code alone} is its only voter, or 0. */
    void beginHistory(long alone) {
        records.clear();
        hasDatabaseWithoutLog = false;
        founder = alone;
        historyId = 0;
        damage = Damage.NONE;
    }

    private void allow(Damage consequence, String reason) {
        if (consequence.compareTo(damage) > 0) {
            damage = consequence;
            cluster.trace.recordEvent(0, "unavoidable from now on: " + consequence + ", because", reason);
        }
    }

    /** Returns whether the member's states and responses must belong to the group's only history. */
    boolean mustBeInHistory(OperatedMember member) {
        return damage.compareTo(Damage.SECOND_HISTORY) < 0 && !recordOf(member).stray;
    }

    /** Returns whether the member has all that it ever acknowledged, and has been seen outside repair mode. */
    boolean isIntact(OperatedMember member) {
        return recordOf(member).fault == null && recordOf(member).wasWhole;
    }

    /** Returns whether the other members can repair this one. */
    boolean canSpare(OperatedMember member) {
        return cluster.isMajority(
                other -> other.id != member.id && isIntact(other) && (founder == 0 || recordOf(other).wasFullVoter));
    }

    /** Returns whether the founder has yet to make the others voters. */
    boolean isGrowing() {
        return founder != 0 && records.values().stream().noneMatch(record -> record.wasFullVoter);
    }

    /** Returns the faults that are not repaired yet, for a report. */
    String describeFaults() {
        StringBuilder text = new StringBuilder();
        for (OperatedMember member : cluster.members) {
            Action fault = recordOf(member).fault;
            text.append(fault == null ? "" : " " + fault + " n" + member.id);
        }
        return "unavoidable damage: " + damage + "; unrepaired:" + (text.isEmpty() ? " none" : text);
    }

    /** Records the fault of a disk. The member is down. */
    void onFault(OperatedMember member, Action fault, long lastWrite) {
        MemberRecord record = recordOf(member);
        boolean isStillJoining = founder != 0 && member.id != founder && !record.wasWhole;
        if (!canSpare(member) && !isStillJoining) {
            allow(Damage.QUORUM_LOST, "no majority is intact");
            if (member.id == founder && isGrowing()) {
                allow(fault == Action.ROLL_BACK ? Damage.SAME_HISTORY_FORKED : Damage.SECOND_HISTORY, "it was alone");
            } else if (hasMajorityLostData(member)) {
                allow(Damage.SECOND_HISTORY, "a majority has lost data");
            }
        }
        record.isRecoverable = false;
        if (fault != Action.LOSE_SEGMENT && fault != Action.OLD_DATABASE) {
            record.unaware = fault == Action.ROLL_BACK;
            record.mayTrustSeed = fault == Action.REPLANT || fault == Action.REPLANT_WITH_DATABASE;
            record.stray = false;
            record.hasEmptiedDisk = fault == Action.EMPTY || fault == Action.LOSE_RAFT_FILES;
            record.mayStop = false;
        }
        record.fault = fault;
        record.lastWriteBeforeFault = lastWrite;
        record.lostTerm = record.highestTerm;
        record.lostEntry = record.highestEntry;
        record.stoppedForConflict = false;
        record.mustResumeRepair = false;
        record.appliedOnDisk = 0;
        record.appliedBeforeFault = record.appliedInHistory;
        cluster.checker.onDiskReplaced(member);
    }

    private boolean hasMajorityLostData(OperatedMember member) {
        Predicate<OperatedMember> hasLost = other -> other.id == member.id || recordOf(other).fault != null;
        // While a group grows, two members can be a majority of its voters.
        return isGrowing() ? cluster.others(member).stream().anyMatch(hasLost) : cluster.isMajority(hasLost);
    }

    /** Records that a member is added to a recovered group with the database of the old one. */
    void onOldDatabaseKept(OperatedMember member) {
        recordOf(member).fault = Action.RECOVER_WITH_DATABASE;
        allowStop(member);
    }

    /** Records that the member's files do not belong together, or cannot be shown to. */
    void allowStop(OperatedMember member) {
        recordOf(member).mayStop = true;
    }

    /** Returns what {@link #onImageRestored} needs to know about an image of the member's present disk. */
    Traits traitsOf(OperatedMember member) {
        MemberRecord record = recordOf(member);
        return new Traits(record.mayStop, record.stray, record.wasSoleVoter);
    }

    /** Whether a disk was a cause to stop, belonged to a second history, and named no other voter. */
    record Traits(boolean mayStop, boolean stray, boolean wasSoleVoter) {}

    void onImageRestored(OperatedMember member, Traits traits) {
        recordOf(member).mayStop = traits.mayStop();
        recordOf(member).stray = traits.stray();
        recordOf(member).wasSoleVoter = traits.wasSoleVoter();
    }

    void onStarted(OperatedMember member, Run run) {
        MemberRecord record = recordOf(member);
        if (record.stoppedForConflict) {
            cluster.fail("O6 a conflict is forgotten: n" + member.id + " starts again");
        }
        if (record.mustResumeRepair && run.server().repairState() == RepairState.INTACT && mustBeInHistory(member)) {
            cluster.fail("O3 a loss is forgotten: after " + record.fault + ", " + member);
        }
        record.repairingSince = -1;
        record.rollCalls.clear();
        record.candidacy = null;
        record.hasUnprovenDatabase = run.server().appliedIndex() > run.server().commitIndex();
        Configuration configuration = run.server().configuration();
        boolean isAlone = configuration.voters().equals(Set.of(member.id)) && !configuration.isJoint();
        boolean beginsAgain = member.initial.voters().size() == 1
                && (record.fault == Action.EMPTY
                        || record.fault == Action.LOSE_RAFT_FILES
                        || (record.fault == Action.LOSE_SEGMENT
                                && run.server().lastIndex() == 0
                                && record.hasEmptiedDisk));
        if (isAlone && (beginsAgain || record.unaware)) {
            record.stray = true;
            record.mayStop = true;
            cluster.trace.recordEvent(member.id, "is stray, with", configuration);
        }
        observe(member);
    }

    /** Returns whether a database may have hidden the fork, and counts that excuse. */
    boolean excusesMerge() {
        if (hasDatabaseWithoutLog) {
            cluster.counts.put("merges through a database without its log", 1L);
        }
        return hasDatabaseWithoutLog;
    }

    /** Returns whether a forced recovery can continue from the member's files. */
    boolean isRecoverable(OperatedMember member) {
        return recordOf(member).isRecoverable;
    }

    void onApplied(OperatedMember member, long index) {
        MemberRecord record = recordOf(member);
        record.appliedOnDisk = Math.max(record.appliedOnDisk, index);
        if (!record.stray) {
            record.appliedInHistory = Math.max(record.appliedInHistory, index);
            Run run = member.run();
            historyId = run == null ? historyId : run.server().configuration().historyId();
        }
    }

    void onProcessEnding(OperatedMember member, Run run) {
        observe(member);
        MemberRecord record = recordOf(member);
        // A repair ends with a committed entry that is newer than all that the member has lost.
        record.mustResumeRepair = record.repairingSince >= 0
                && cluster.scheduler.now() - record.repairingSince >= RECORDING_MILLIS * MILLIS
                && run.server().repairState().mayHaveLostEntries()
                && run.server().commitIndex() <= record.appliedBeforeFault;
        if (!record.stray) {
            EntryId last = run.server().entryId(run.server().lastIndex());
            record.highestTerm = Math.max(record.highestTerm, run.server().term());
            record.highestEntry = last.isAtLeastAsUpToDateAs(record.highestEntry) ? last : record.highestEntry;
        }
    }

    /** Checks the member's repair state. */
    void observe(OperatedMember member) {
        Run run = member.run();
        if (run == null) {
            return;
        }
        MemberRecord record = recordOf(member);
        RaftServer server = run.server();
        hasDatabaseWithoutLog |= record.hasUnprovenDatabase && damage == Damage.SAME_HISTORY_FORKED;
        record.wasSoleVoter = server.configurationAt(server.commitIndex())
                .configuration()
                .voters()
                .equals(Set.of(member.id));
        record.knownVoters = server.configuration().voters();
        record.isRecoverable = server.repairState() == RepairState.INTACT
                && server.commitIndex() > 0
                && server.configuration().contains(member.id);
        if (server.repairState() != RepairState.INTACT) {
            if (record.repairingSince < 0) {
                record.repairingSince = cluster.scheduler.now();
            }
            if (isIntact(member) && mustBeInHistory(member)) {
                cluster.fail("O5 repair mode without a loss: " + member);
            }
            return;
        }
        record.wasWhole = true;
        record.hasUnprovenDatabase = false;
        record.repairingSince = -1;
        record.wasFullVoter = record.wasFullVoter || member.isFullVoter();
        if (record.fault == null) {
            return;
        }
        if (record.mayTrustSeed) {
            record.mayTrustSeed = false;
            record.unaware = cluster.scheduler.now() - run.startedAt() >= ROLL_CALL_MILLIS * MILLIS;
        }
        if (!record.unaware && server.lastIndex() < record.appliedInHistory && mustBeInHistory(member)) {
            cluster.fail("O3 a loss is ignored: after " + record.fault + ", entry " + record.appliedInHistory
                    + " is missing on " + member);
        }
        State state = run.machine().state();
        if (!record.stray && state.lastWrite() > record.lastWriteBeforeFault && !record.mayStop) {
            record.fault = null;
            cluster.count("repairs");
        }
    }

    void onReceived(OperatedMember member, long historyTag, RaftMessage message) {
        MemberRecord record = recordOf(member);
        Run run = member.run();
        if (run == null) {
            return;
        }
        if (message instanceof AppendEntries append) {

            if (historyTag < 0
                    && append.entries().stream()
                            .anyMatch(entry -> entry.kind() == EntryKind.COMMAND && entry.term() == append.term())) {
                cluster.fail("O9 n" + append.from() + " appends a command before its history ID is committed");
            }

        } else if (message instanceof RequestVoteReply reply && reply.granted()) {
            RequestVote candidacy = record.candidacy;
            if (candidacy != null && candidacy.term() == reply.term()) {
                record.supporters.add(reply.from());
                if (2 * record.supporters.size()
                        > run.server().configuration().voters().size()) {
                    record.supporters.forEach(voter -> checkElection(cluster.member(voter), candidacy));
                }
            }
        }
        boolean lacksEntries = message instanceof Heartbeat heartbeat
                && heartbeat.term() >= run.server().term()
                && heartbeat.commitIndex() > run.server().lastIndex();
        boolean seedIsOld =
                message instanceof RollCallReply reply && reply.term() > 1 && record.rollCalls.contains(reply.call());
        if ((record.unaware && lacksEntries) || (record.mayTrustSeed && seedIsOld)) {
            cluster.after(RECORDING_MILLIS, () -> {
                if (run.workers().isAlive() && !record.stray) {
                    // A reply to the roll call is too late for a member that has just ended it.
                    record.unaware &= !lacksEntries;
                    record.mayTrustSeed = false;
                }
            });
        }
    }

    void onSent(OperatedMember member, RaftMessage message) {
        MemberRecord record = recordOf(member);
        if (record.mayTrustSeed) {
            observe(member);
        }
        if (message instanceof RequestVote request) {
            record.candidacy = request;
            record.supporters.clear();
            record.supporters.add(member.id);
        } else if (message instanceof RollCall call) {
            record.rollCalls.add(call.call());
        } else if (record.unaware && record.stray && message instanceof AppendEntries) {
            allowFork(member, "is a majority by itself, and leads a learner");
        } else if (record.unaware && confirmsLeaderBefore(record.lostTerm, message)) {
            allowFork(member, "follows a leader that it had deposed");
        }
    }

    private static boolean confirmsLeaderBefore(long term, RaftMessage message) {
        return (message instanceof AppendEntriesReply appended
                        && appended.term() < term
                        && appended.repairState().countsTowardQuorum())
                || (message instanceof HeartbeatReply heard
                        && heard.term() < term
                        && heard.repairState().countsTowardQuorum());
    }

    /** Recognizes a won election in which the member would not have taken part with the data that it has lost. */
    private void checkElection(OperatedMember member, RequestVote won) {
        MemberRecord record = recordOf(member);
        if (record.unaware && (won.term() <= record.lostTerm || !won.last().isAtLeastAsUpToDateAs(record.lostEntry))) {
            if (damage == Damage.NONE
                    && cluster.others(member).stream()
                            .anyMatch(other -> couldReportNewerLog(other, member, won.last()))) {
                cluster.trace.recordEvent(member.id, "outvotes a reachable member with a newer log", null);
            } else {
                allowFork(member, "elects a leader that lacks its lost data");
            }
        }
    }

    /** Returns whether an intact voter has a newer log, and has been reachable since before the election. */
    private boolean couldReportNewerLog(OperatedMember intact, OperatedMember outdated, EntryId elected) {
        Run witness = intact.run();
        Run voter = outdated.run();
        return witness != null
                && voter != null
                && isIntact(intact)
                && intact.isFullVoter()
                && cluster.isConnected(intact)
                && voter.server().configuration().contains(intact.id)
                && Math.max(witness.startedAt(), cluster.healedAt) <= cluster.scheduler.now() - ELECTION_MILLIS * MILLIS
                && !elected.isAtLeastAsUpToDateAs(
                        witness.server().entryId(witness.server().lastIndex()));
    }

    private void allowFork(OperatedMember member, String reason) {
        Action fault = recordOf(member).fault;
        boolean planted = fault == Action.REPLANT || fault == Action.REPLANT_WITH_DATABASE;
        allow(planted ? Damage.SECOND_HISTORY : Damage.SAME_HISTORY_FORKED, "n" + member.id + " " + reason);
    }

    void onStoppedItself(OperatedMember member, Throwable cause) {
        MemberRecord record = recordOf(member);
        // A founder that was rolled back to when it was alone knows no peer that could repair a further loss.
        boolean cannotRepair = record.unaware && record.fault == Action.LOSE_SEGMENT && record.wasSoleVoter;
        record.mayStop |= record.knownVoters.size() == 1
                && record.knownVoters.stream().allMatch(voter -> recordOf(cluster.member(voter)).stray);
        boolean isExpected =
                cause instanceof GroupStoppedException && (record.mayStop || cannotRepair || !mustBeInHistory(member));
        if (!isExpected) {
            cluster.fail(new AssertionError("O4 a stop without a cause: n" + member.id + ": " + cause, cause));
        }
        if (cause instanceof GroupStoppedException stop && stop.isHistoryConflict() && !record.stoppedForConflict) {
            cluster.count("stops and refused starts for a conflict");
            checkLogIsKept(member, record);
        }
    }

    private void checkLogIsKept(OperatedMember member, MemberRecord record) {
        try {
            long last = Survivor.read(member.mountOffline())
                    .group(OperatedCluster.GROUP)
                    .map(group -> group.last().index())
                    .orElse(0L);
            // Without a log, the conflict is the database's, and must end when that is removed.
            record.stoppedForConflict = last > 0;
            if (last < record.appliedOnDisk && damage != Damage.SAME_HISTORY_FORKED) {
                cluster.fail("O6 n" + member.id + " has stopped without its entries up to " + record.appliedOnDisk);
            }
        } catch (IOException e) {
            cluster.fail(new AssertionError("O6 n" + member.id + " has stopped with unreadable files: " + e, e));
        }
    }
}
