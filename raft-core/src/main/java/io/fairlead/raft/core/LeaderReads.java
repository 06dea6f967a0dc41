package io.fairlead.raft.core;

import io.fairlead.raft.message.ReadIndexReply;
import io.fairlead.raft.message.Refusal;
import java.util.List;

/**
 * Serves linearizable reads on the leader, from its lease or with ReadIndex rounds (dissertation §6.4).
 *
 * <p>A round that closely follows another contacts only the quorum that confirmed the previous one. If one of those
 * members is late, the other peers are asked too.
 */
final class LeaderReads {
    /**
     * A round that starts within the heartbeat interval divided by this contacts only a quorum. If one of those peers does
     * not respond, the same time passes until the others are asked.
     */
    private static final int HEARTBEAT_DIVISOR = 10;

    private static final long NONE = Long.MAX_VALUE;

    private final RaftServer server;
    private final Leadership leadership;
    private final long self;
    private final LeaderLease lease;
    private final ReadRounds rounds = new ReadRounds();
    private long confirmedNanos = Progress.NEVER;
    private long askOthersNanos = NONE;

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

    /** Returns when the peers that the round in flight has left out are asked too. */
    long deadline() {
        return askOthersNanos;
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
        if (now >= askOthersNanos) {
            askOthersNanos = NONE;
            for (Progress progress : leadership.peerProgress()) {
                leadership.sendHeartbeat(progress, now);
            }
        }
        if (!leadership.hasCommittedInTerm() || !rounds.startRound(server.log.commitIndex())) {
            return;
        }
        long delayNanos = server.settings.heartbeatIntervalNanos() / HEARTBEAT_DIVISOR;
        boolean isBusy = confirmedNanos != Progress.NEVER && now - confirmedNanos < delayNanos;
        for (Progress progress : leadership.peerProgress()) {
            if (!isBusy || progress.inLastReadQuorum) {
                leadership.sendHeartbeat(progress, now);
            } else {
                askOthersNanos = now + delayNanos;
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
        askOthersNanos = NONE;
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
