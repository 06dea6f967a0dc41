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

    private List<Read> queued = new ArrayList<>();
    private List<Read> inFlight = List.of();
    private long round;

    /** Returns the number of the newest read round. Responses to messages that are sent from now on confirm it. */
    long currentRound() {
        return round;
    }

    boolean isIdle() {
        return inFlight.isEmpty() && queued.isEmpty();
    }

    boolean hasRoundInFlight() {
        return !inFlight.isEmpty();
    }

    /** Queues a read for the next round, with the current commit index as its read index. */
    void queueRead(long peer, long id, long commitIndex) {
        queued.add(new Read(peer, id, commitIndex));
    }

    /**
     * Starts a round for the queued reads, unless one is in flight.
     *
     * @param commitIndex the minimum read index, which matters for reads that arrived before the leader's first commit
     * @return whether a round was started
     */
    boolean startRound(long commitIndex) {
        if (!inFlight.isEmpty() || queued.isEmpty()) {
            return false;
        }
        List<Read> batch = new ArrayList<>(queued.size());
        for (Read read : queued) {
            batch.add(read.index() >= commitIndex ? read : new Read(read.peer(), read.id(), commitIndex));
        }
        inFlight = batch;
        queued = new ArrayList<>();
        round++;
        return true;
    }

    /**
     * Removes and returns the reads in flight if a quorum has confirmed their round. Without that confirmation, a
     * leader that was deposed without noticing would return stale data (§8).
     */
    List<Read> takeConfirmedReads(Configuration configuration, LongUnaryOperator ackedRound) {
        if (inFlight.isEmpty() || Quorum.highestValueReachedByQuorum(configuration, ackedRound) < round) {
            return List.of();
        }
        List<Read> confirmed = inFlight;
        inFlight = List.of();
        return confirmed;
    }

    /** Removes and returns all pending reads, confirmed or not. */
    List<Read> takeAllReads() {
        List<Read> all = new ArrayList<>(inFlight);
        all.addAll(queued);
        inFlight = List.of();
        queued = new ArrayList<>();
        return all;
    }
}
