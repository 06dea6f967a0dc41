package io.fairlead.raft.core;

import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.RepairState;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Repair mode, in which a member recovers after it has lost acknowledged entries or a vote. Raft assumes that this
 * never happens (dissertation §3.8); ADR 0008 has the reasons for this extension.
 *
 * <p>The member proposes a no-op entry, the <em>marker</em>, with the random ID of its current process run. The marker
 * is newer than anything that the member acknowledged before the loss. Once the marker is committed and durable on this
 * member, so is every entry that was committed with those acknowledgments.
 *
 * <p>Until then, the member does not campaign, and votes only for candidates that have all entries it may have lost. If
 * its term or vote may be lost too, it does not vote, and its responses do not count toward a quorum.
 *
 * <p>Repair ends only when its end is recorded on disk, because other members rely on this one from then on.
 *
 * <h2>Safety of the marker</h2>
 *
 * <p>Let <em>m</em> be the member, <em>old m</em> the member before the loss, and <em>n</em> its marker. Let <em>T</em>
 * be the term of the leader that first commits n. Old m took no part in anything that concerns n, and m does not vote
 * before it has recovered, except for a candidate that has all entries that it may have lost.
 *
 * <p>1. <b>Entries, if the vote is known ({@code RESYNCING}).</b> Suppose that entry k was committed with an
 * acknowledgment from old m in term A. Because m still knows term A, the term of n is at least A. If it is A, the
 * leader of A appended k before n. If it is later, that leader was elected by the normal Raft rules, and had k before
 * its first entry. So k precedes n in every log that has n, and m has k once it has n. New acknowledgments from m are
 * those of an ordinary follower: the entries are on its disk, and its term is not below any in which it voted.
 *
 * <p>2. <b>Lost votes ({@code IN_DOUBT}, {@code UNVERIFIED}).</b> Acknowledgments from m do not count, so n is
 * committed by a majority Q without m. Each member of Q had n on disk while in term T or earlier. Suppose that a vote
 * of old m helps to elect X in a term V &gt; T. The majority that elects X shares a member s with Q, and s is not m. X
 * made its request before n existed, so the log named in the request does not contain n.
 *
 * <ul>
 *   <li>If s voted before it had n, it was in term V &gt; T, and could not have acknowledged n in T.
 *   <li>If s voted after it had n, it rejected the request, unless X's last term was T or later. That requires a leader
 *       of T or later to have given X entries before n existed. A leader of T appends n after those entries, so s has
 *       the longer log. A leader of a later term was elected by a majority that includes a member of Q, which could
 *       then not have acknowledged n in T.
 * </ul>
 *
 * <p>So no vote of old m elects a leader after T, and m may vote again in those terms. It cannot vote again in terms up
 * to T, because its term is at least T and its vote in its current term is used up. The same argument covers votes that
 * others gave to old m.
 *
 * <p>3. <b>Entries, if votes are lost.</b> Suppose that k was committed with an acknowledgment from old m in term A. A
 * &gt; T is impossible: the leader of A was elected before the loss by a majority that includes a member of Q, which
 * would already have been in term A. For A ≤ T, case 1 applies.
 *
 * <p>4. <b>Configurations.</b> Each majority above belongs to the configuration in effect. Successive configurations
 * overlap (dissertation §4.1), and a marker is committed like any other entry.
 *
 * <h2>Votes and snapshots during a repair</h2>
 *
 * <p>A {@code RESYNCING} member that knows its former last index votes for a candidate whose log is at least as up to
 * date as that index in the member's current term. With one member dead and one refilling, the third can therefore
 * still be elected.
 *
 * <p>A snapshot is acknowledged only when the log on disk starts after it. If the snapshot is then lost, the log shows
 * the gap.
 */
final class RepairMode {
    private final RaftServer server;
    private final ReplicatedLog log;
    private final long processRun;
    private final ClusterBootstrap bootstrap;
    private final SeedRollCall seedRollCall;

    private RepairState repairState;
    private final @Nullable EntryId lostUpTo;
    private long sequence;
    private long markerIndex;
    private long nextMarkerAt = Long.MIN_VALUE;
    private long finalBatch;
    private String endReason = "";

    /** Creates the repair state. {@code processRun} must be different on every start of this member. */
    RepairMode(RaftServer server, RestoredState restored, long processRun, long now) {
        this.server = server;
        this.log = server.log;
        this.repairState = restored.repairState();
        this.lostUpTo = restored.lostUpTo();
        this.processRun = processRun;
        this.bootstrap = new ClusterBootstrap(server, processRun, now);
        this.seedRollCall = new SeedRollCall(server, processRun, now);
    }

    RepairState repairState() {
        return repairState;
    }

    boolean isActive() {
        return repairState != RepairState.INTACT;
    }

    /**
     * Returns whether repair mode allows a vote for a candidate whose log ends at {@code last}. The candidate is
     * compared with the log as it was before the loss; otherwise it could win without a committed entry (§5.4.1). A
     * member that may have lost a vote, or does not know how many entries it lost, cannot vote at all.
     */
    boolean mayVoteFor(EntryId last) {
        return repairState == RepairState.INTACT
                || (repairState == RepairState.RESYNCING && lostUpTo != null && last.isAtLeastAsUpToDateAs(lostUpTo));
    }

    ClusterBootstrap clusterBootstrap() {
        return bootstrap;
    }

    SeedRollCall seedRollCall() {
        return seedRollCall;
    }

    /**
     * Enters repair mode, because the leader has an acknowledgment that this member's disk does not show. The disk is
     * older than the member, so it may lack later terms and votes too.
     */
    void onAcknowledgmentLost(long index) {
        if (!isActive()) {
            repairState = RepairState.IN_DOUBT;
            markerIndex = 0;
            server.outbox.recordDataLoss("it has acknowledged entry " + index + " in term " + server.term()
                    + ", which its disk does not show: the disk was rolled back, or a log file is missing");
        }
    }

    /** Records the index of an appended entry if it is this member's repair marker. */
    void recordIfRepairMarker(Entry entry) {
        if (isActive() && entry.source() == processRun && entry.kind() == EntryKind.NO_OP) {
            markerIndex = entry.index();
        }
    }

    /** Clears the repair marker if truncating the log to {@code lastIndex} has removed it. */
    void onTruncated(long lastIndex) {
        if (markerIndex > lastIndex) {
            markerIndex = 0;
        }
    }

    /** Clears the repair marker after a snapshot has replaced the log. */
    void onLogReset() {
        markerIndex = 0;
    }

    /** Advances the repair or the cluster bootstrap. Called at the end of every step. */
    void advanceRepair(long now) {
        if (!isActive() || finalBatch != 0) {
            return;
        }
        bootstrap.sendProbesIfDue(now);
        if (bootstrap.areAllLogsEmpty()) {
            completeBootstrap(now);
        } else if (seedRollCall.advance(now)) {
            server.persistent.voteIfNotVoted(server.settings.memberId()); // Marks the seed as used.
            finishRepair("starting from the seed, because no voter has gone beyond it");
        } else if (server.leader() != 0) {
            proposeMarkerOrFinishRepair(now);
        }
    }

    /**
     * Leaves repair mode to bootstrap the cluster. This member first uses up its vote in the highest term that any
     * voter reported, because it may have voted in that term with a previous disk (§5.2).
     */
    private void completeBootstrap(long now) {
        long term = Math.max(1, Math.max(server.term(), bootstrap.highestReportedTerm()));
        if (term > server.term()) {
            server.roles.becomeFollower(term, 0, "bootstrapping the cluster", now);
        }
        server.persistent.voteIfNotVoted(server.settings.memberId());
        finishRepair("bootstrapping the cluster, because all voters have empty logs");
    }

    private void proposeMarkerOrFinishRepair(long now) {
        if (markerIndex != 0 && markerIndex <= Math.min(log.commitIndex(), log.durableIndex())) {
            // This member may have lost its vote of this term. Recording a vote for the elected leader keeps it from
            // voting for a second candidate (§5.2).
            server.persistent.voteIfNotVoted(server.leader());
            finishRepair("received all entries up to index " + markerIndex + " from the leader");
        } else if (markerIndex == 0 && now >= nextMarkerAt) {
            nextMarkerAt = now + server.settings.electionTimeoutNanos();
            server.propose(Entry.proposal(EntryKind.NO_OP, processRun, ++sequence, ByteBuffer.allocate(0)), now);
        }
    }

    private void finishRepair(String reason) {
        endReason = reason;
        finalBatch = server.persistent.queueEndOfRepair();
    }

    /** Leaves repair mode once the disk batch that records the end of the repair is durable. */
    void onPersisted(long batch) {
        if (finalBatch != 0 && batch >= finalBatch) {
            finalBatch = 0;
            repairState = RepairState.INTACT;
            server.outbox.onRepairFinished(endReason);
            if (server.leader() != 0) {
                server.appendHandler.repeatAcknowledgment();
            }
        }
    }

    /** Returns the time at which the next bootstrap probe or repair marker is due. */
    long nextProbeOrMarkerDeadline() {
        if (!isActive() || finalBatch != 0) {
            return Long.MAX_VALUE;
        }
        return Math.min(
                Math.min(bootstrap.nextProbeDeadline(), seedRollCall.nextProbeDeadline()),
                server.leader() != 0 && markerIndex == 0 ? nextMarkerAt : Long.MAX_VALUE);
    }
}
