package io.fairlead.raft.core;

import io.fairlead.raft.message.Configuration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;

/**
 * Batches the leader's linearizable reads into numbered ReadIndex rounds (dissertation §6.4). At most one round is in
 * flight, and new reads queue for the next one.
 *
 * <p>A read must not join a round in flight. That round's responses may have been sent before the read arrived, so they
 * do not prove that this member was still the leader at that time.
 */
final class ReadRounds {
    /** A pending read. {@code peer} is the requesting member, which is the leader itself for a local read. */
    record Read(long peer, long id, long index) {}

    private List<Read> forming = new ArrayList<>();
    private List<Read> underWay = List.of();
    private long round;

    /** Returns the number of the newest read round. Responses to messages that are sent from now on confirm it. */
    long current() {
        return round;
    }

    boolean isIdle() {
        return underWay.isEmpty() && forming.isEmpty();
    }

    boolean isWaitingForAnswers() {
        return !underWay.isEmpty();
    }

    /** Queues a read for the next round, with the current commit index as its read index. */
    void add(long peer, long id, long commitIndex) {
        forming.add(new Read(peer, id, commitIndex));
    }

    /**
     * Starts a round for the queued reads, unless one is in flight.
     *
     * @param commitIndex the minimum read index, which matters for reads that arrived before the leader's first commit
     * @return whether a round was started
     */
    boolean begin(long commitIndex) {
        if (!underWay.isEmpty() || forming.isEmpty()) {
            return false;
        }
        List<Read> closed = new ArrayList<>(forming.size());
        for (Read read : forming) {
            closed.add(read.index() >= commitIndex ? read : new Read(read.peer(), read.id(), commitIndex));
        }
        underWay = closed;
        forming = new ArrayList<>();
        round++;
        return true;
    }

    /**
     * Removes and returns the reads in flight if a quorum has confirmed their round. Without that confirmation, a
     * leader that was deposed without noticing would return stale data (§8).
     */
    List<Read> takeConfirmed(Configuration configuration, LongUnaryOperator ackedRound) {
        if (underWay.isEmpty() || Quorum.reached(configuration, ackedRound) < round) {
            return List.of();
        }
        List<Read> confirmed = underWay;
        underWay = List.of();
        return confirmed;
    }

    /** Removes and returns all pending reads, confirmed or not. */
    List<Read> takeAll() {
        List<Read> all = new ArrayList<>(underWay);
        all.addAll(forming);
        underWay = List.of();
        forming = new ArrayList<>();
        return all;
    }
}
