package io.fairlead.server.replica;

import static java.util.Objects.requireNonNull;

import io.fairlead.server.common.Internal;
import io.fairlead.server.limits.Limit;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/** Counts the requests that failed with a {@link ReplicaException}, by reason. <b>Threads:</b> any. */
public final class Refusals {
    private final Map<ReplicaException.Reason, LongAdder> counts = new EnumMap<>(ReplicaException.Reason.class);

    private final LongAdder failedProposals = new LongAdder();
    private final LongAdder failedBarriers = new LongAdder();
    private final LongAdder timedOutBarriers = new LongAdder();

    Refusals() {
        for (ReplicaException.Reason reason : ReplicaException.Reason.values()) {
            counts.put(reason, new LongAdder());
        }
    }

    /** Counts a failure, and returns it. */
    ReplicaException record(ReplicaException failure) {
        adder(failure.reason()).increment();
        StoreLimits.count(failure.reason());
        return failure;
    }

    /** Translates and counts a failure of the Raft group. If it is an overload, {@code queue} is what was full. */
    ReplicaException record(Throwable failure, Limit queue) {
        ReplicaException translated = ReplicaException.of(failure);
        if (translated.reason() == ReplicaException.Reason.OVERLOADED) {
            queue.count();
        }
        return record(translated);
    }

    /** Counts a write that Raft did not report as applied, including one that its caller canceled. */
    void countFailedProposal() {
        failedProposals.increment();
    }

    /** Translates and counts the failure of a linearizable read's barrier. */
    ReplicaException recordFailedBarrier(Throwable failure) {
        ReplicaException translated = ReplicaException.of(failure);
        (translated.reason() == ReplicaException.Reason.TIMED_OUT ? timedOutBarriers : failedBarriers).increment();
        return record(translated);
    }

    /** {@return how many writes were proposed and failed} */
    @Internal
    public long failedProposals() {
        return failedProposals.sum();
    }

    /** {@return how many linearizable reads got no read index, not counting timeouts} */
    @Internal
    public long failedBarriers() {
        return failedBarriers.sum();
    }

    /** {@return how many linearizable reads timed out while they waited for a read index} */
    @Internal
    public long timedOutBarriers() {
        return timedOutBarriers.sum();
    }

    /** {@return how many failed for a reason} */
    public long count(ReplicaException.Reason reason) {
        return adder(reason).sum();
    }

    private LongAdder adder(ReplicaException.Reason reason) {
        return requireNonNull(counts.get(reason));
    }
}
