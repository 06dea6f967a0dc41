package io.fairlead.raft.core;

import io.fairlead.raft.message.ReadIndexReply;
import io.fairlead.raft.message.Refusal;
import java.util.List;

/**
 * Serves linearizable reads on the leader, from its lease or with ReadIndex rounds (dissertation §6.4).
 *
 * <p>A round that closely follows another contacts only the quorum that confirmed the previous one. In case one of
 * those members fails, the next heartbeat is sent early; it asks all peers to confirm the pending round.
 */
final class LeaderReads {
    /**
     * The rate of read rounds, per heartbeat interval, from which only a quorum is contacted. At lower rates, the early
     * heartbeats would cost more than is saved.
     */
    private static final int BUSY_ROUNDS_PER_HEARTBEAT = 50;

    /** If a contacted peer does not respond, a read is delayed by at most the heartbeat interval divided by this. */
    private static final int EARLY_HEARTBEAT_DIVISOR = 10;

    private final RaftServer server;
    private final Leadership leadership;
    private final long self;
    private final LeaderLease lease;
    private final ReadRounds rounds = new ReadRounds();
    private long confirmedNanos = Progress.NEVER;

    LeaderReads(RaftServer server, Leadership leadership) {
        this.server = server;
        this.leadership = leadership;
        this.self = server.settings.memberId();
        this.lease = new LeaderLease(server, leadership);
    }

    LeaderLease lease() {
        return lease;
    }

    /** Returns the number of the newest read round. Responses to messages that are sent from now on confirm it. */
    long currentRound() {
        return rounds.currentRound();
    }

    /** Returns whether no reads are pending. */
    boolean isIdle() {
        return rounds.isIdle();
    }

    /** Returns the read round that is waiting for responses, or 0 if there is none. */
    long pendingReadRound() {
        return rounds.hasRoundInFlight() ? rounds.currentRound() : 0;
    }

    /** Serves a read from the lease, or queues it for the next round. For a local read, {@code peer} is this member. */
    void serveOrQueueRead(long peer, long id, long now) {
        if (lease.validateLease(now)) {
            completeRead(peer, id, server.log.commitIndex());
        } else {
            rounds.queueRead(peer, id, server.log.commitIndex());
        }
    }

    /**
     * Starts a ReadIndex round if reads are queued and no round is in flight. The leader must first commit an entry of
     * its own term. Until then its commit index may lag, and a read could miss a completed write (§8).
     */
    void startReadRound(long now) {
        if (!leadership.hasCommittedInTerm() || !rounds.startRound(server.log.commitIndex())) {
            return;
        }
        long interval = server.settings.heartbeatIntervalNanos();
        boolean isBusy =
                confirmedNanos != Progress.NEVER && now - confirmedNanos <= interval / BUSY_ROUNDS_PER_HEARTBEAT;
        for (Progress progress : leadership.peerProgress()) {
            if (!isBusy || progress.inLastReadQuorum) {
                leadership.sendHeartbeat(progress, now);
            } else {
                leadership.scheduleHeartbeat(now + interval / EARLY_HEARTBEAT_DIVISOR);
            }
        }
        completeConfirmedReads(now);
    }

    /** Completes the reads of the current round if a quorum has confirmed it. */
    void completeConfirmedReads(long now) {
        List<ReadRounds.Read> confirmed = rounds.takeConfirmedReads(server.configuration(), this::lastReadRoundAckedBy);
        if (confirmed.isEmpty()) {
            return;
        }
        confirmedNanos = now;
        for (Progress progress : leadership.peerProgress()) {
            progress.inLastReadQuorum = progress.ackedRound >= rounds.currentRound();
        }
        for (ReadRounds.Read read : confirmed) {
            completeRead(read.peer(), read.id(), read.index());
        }
    }

    private long lastReadRoundAckedBy(long id) {
        if (id == self) {
            return rounds.currentRound();
        }
        Progress progress = leadership.progressOf(id);
        return progress == null ? 0 : progress.ackedRound;
    }

    private void completeRead(long peer, long id, long index) {
        if (peer == self) {
            server.outbox.onReadReady(id, index);
        } else {
            leadership.recordCommitWaiter(peer, index);
            server.sendWhenTermDurable(new ReadIndexReply(self, peer, id, Refusal.NONE, index));
        }
    }

    /** Rejects all pending reads when leadership ends, because a former leader could return stale data. */
    void rejectPendingReads() {
        for (ReadRounds.Read read : rounds.takeAllReads()) {
            if (read.peer() == self) {
                server.outbox.onReadRejected(read.id(), Refusal.NOT_LEADER);
            } else {
                server.sendWhenTermDurable(new ReadIndexReply(self, read.peer(), read.id(), Refusal.NOT_LEADER, 0));
            }
        }
    }
}
