package io.fairlead.raft.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Batches proposals. While others are in flight, new ones accumulate until there are as many as in flight, or
 * {@value #TARGET_BATCH_SIZE}. A single proposal is sent immediately. Under load, rounds become fewer and larger, which
 * saves wake-ups, frames and syncs on every member. There is no timer: the completion of the proposals in flight
 * releases the rest.
 *
 * <p><b>Threads:</b> the loop.
 *
 * <p><b>Memory:</b> fewer than {@value #TARGET_BATCH_SIZE} proposals remain queued after a step.
 */
final class ProposalBatcher {
    /** A batch of this size amortizes the cost of a replication round. Waiting for more would only add latency. */
    static final int TARGET_BATCH_SIZE = 64;

    private List<Object> inputs = new ArrayList<>();
    private List<Object> spare = new ArrayList<>();
    private int proposals;

    /** Adds an input that contains {@code count} proposals to the batch. */
    void add(Object input, int count) {
        inputs.add(input);
        proposals += count;
    }

    /** Returns the number of proposals in the batch. */
    int size() {
        return proposals;
    }

    /** Returns how many more proposals can be added without releasing the batch, given the number in flight. */
    int remainingCapacity(long inFlight) {
        return (int) Math.max(0, Math.min(inFlight, TARGET_BATCH_SIZE) - proposals - 1);
    }

    /**
     * Passes the batched proposals to {@code target} in order, if the batch is large enough.
     *
     * @param inFlight the number of proposals in flight; call this method again when it changes
     */
    void releaseIfReady(long inFlight, Consumer<Object> target) {
        if (proposals == 0 || proposals < Math.min(inFlight, TARGET_BATCH_SIZE)) {
            return;
        }
        List<Object> released = inputs;
        inputs = spare;
        spare = released;
        proposals = 0;
        for (int i = 0; i < released.size(); i++) {
            target.accept(released.get(i));
        }
        released.clear();
    }
}
