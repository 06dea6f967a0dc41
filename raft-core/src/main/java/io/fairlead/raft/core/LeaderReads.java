package io.fairlead.raft.core;

import io.fairlead.raft.message.ReadIndexReply;
import io.fairlead.raft.message.Refusal;
import java.util.List;

/**
 * The reads that a leader answers, its own and those of others: by its lease, or in rounds (dissertation §6.4).
 *
 * <p>A round that follows closely on another asks only the quorum that confirmed that one, since nobody waits for the answers of the
 * others. They get the next heartbeat early instead, which asks all for whatever round waits by then.
 */
final class LeaderReads {
    /** Rounds follow closely if so many would fit into a heartbeat interval; with fewer, early heartbeats cost what is spared. */
    private static final int BUSY_ROUNDS_A_BEAT = 50;

    /** That part of a heartbeat interval is the most that a read loses if one who was asked does not answer. */
    private static final int SPARED_FOR_PART_OF_BEAT = 10;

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

    /** The newest round; messages sent from now on confirm it. */
    long currentRound() {
        return rounds.current();
    }

    /** Tells if nobody reads. */
    boolean isIdle() {
        return rounds.isIdle();
    }

    /** The round that waits for answers; 0 if nobody waits. */
    long awaitedRound() {
        return rounds.isWaitingForAnswers() ? rounds.current() : 0;
    }

    /** Answers a read at once if a lease allows it, else registers it; {@code peer} is this member for its own. */
    void read(long peer, long id, long now) {
        if (lease.isValid(now)) {
            answer(peer, id, server.log.commitIndex());
        } else {
            rounds.add(peer, id, server.log.commitIndex());
        }
    }

    /** Begins a round if reads wait and none is under way: not before an entry of this term is committed. */
    void beginRound(long now) {
        if (!leadership.isReady() || !rounds.begin(server.log.commitIndex())) {
            return;
        }
        long interval = server.settings.heartbeatIntervalNanos();
        boolean isBusy = confirmedNanos != Progress.NEVER && now - confirmedNanos <= interval / BUSY_ROUNDS_A_BEAT;
        for (Progress progress : leadership.peers()) {
            if (!isBusy || progress.confirmedFirst) {
                leadership.heartbeat(progress, now);
            } else {
                leadership.speakAt(now + interval / SPARED_FOR_PART_OF_BEAT);
            }
        }
        release(now);
    }

    /** Answers the reads of the round under way if a quorum has confirmed it. */
    void release(long now) {
        List<ReadRounds.Read> confirmed = rounds.takeConfirmed(server.configuration(), this::ackedRoundOf);
        if (confirmed.isEmpty()) {
            return;
        }
        confirmedNanos = now;
        for (Progress progress : leadership.peers()) {
            progress.confirmedFirst = progress.ackedRound >= rounds.current();
        }
        for (ReadRounds.Read read : confirmed) {
            answer(read.peer(), read.id(), read.index());
        }
    }

    private long ackedRoundOf(long id) {
        if (id == self) {
            return rounds.current();
        }
        Progress progress = leadership.progressOf(id);
        return progress == null ? 0 : progress.ackedRound;
    }

    private void answer(long peer, long id, long index) {
        if (peer == self) {
            server.outbox.readReady(id, index);
        } else {
            leadership.awaitsCommit(peer, index);
            server.send(new ReadIndexReply(self, peer, id, Refusal.NONE, index));
        }
    }

    /** Fails what still waits: a former leader must not answer it. */
    void refuseAll() {
        for (ReadRounds.Read read : rounds.takeAll()) {
            if (read.peer() == self) {
                server.outbox.readRefused(read.id(), Refusal.NOT_LEADER);
            } else {
                server.send(new ReadIndexReply(self, read.peer(), read.id(), Refusal.NOT_LEADER, 0));
            }
        }
    }
}
