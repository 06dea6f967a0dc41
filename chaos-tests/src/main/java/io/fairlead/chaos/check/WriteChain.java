package io.fairlead.chaos.check;

import io.fairlead.chaos.check.RegisterHistory.RegisterOperation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A sequence of operations that are adjacent in every valid order: a write, the reads of its value, the compare-and-set
 * that replaced the value, the reads of the new value, and so on. No other write can take effect between them.
 */
final class WriteChain<S, I, O> {
    private final List<RegisterOperation<S, I, O>> operations = new ArrayList<>();
    private final @Nullable S initialValue;
    private S lastValue;
    private long firstResponseTime = Long.MAX_VALUE;
    private long lastInvocationTime = Long.MIN_VALUE;
    private boolean possible = true;

    /** Creates the chain that starts with the register's initial value, which has no write. */
    WriteChain(S initial) {
        initialValue = initial;
        lastValue = initial;
        firstResponseTime = Long.MIN_VALUE;
    }

    /** Creates a chain that starts with a write. */
    WriteChain(RegisterOperation<S, I, O> write, S written) {
        initialValue = null;
        lastValue = written;
        add(write);
    }

    /** Appends an operation to the chain. */
    void add(RegisterOperation<S, I, O> operation) {
        operations.add(operation);
        lastInvocationTime = Math.max(lastInvocationTime, operation.invokedAt());
        firstResponseTime = Math.min(firstResponseTime, operation.returnedAt());
        possible &= lastInvocationTime <= operation.returnedAt();
        @Nullable S written = operation.access().written();
        lastValue = written == null ? lastValue : written;
    }

    List<RegisterOperation<S, I, O>> operations() {
        return operations;
    }

    /** Returns the register's value at the end of the chain. */
    S lastValue() {
        return lastValue;
    }

    /**
     * Returns the register's initial value if this chain starts with it, and so precedes all other chains; otherwise
     * null.
     */
    @Nullable S initialValue() {
        return initialValue;
    }

    /**
     * Returns whether the chain respects real time: no operation returned before an earlier one in the chain was
     * invoked.
     */
    boolean respectsRealTime() {
        return possible;
    }

    /** Returns the earliest response time of the chain's operations. The chain must have started by then. */
    long firstResponseTime() {
        return firstResponseTime;
    }

    /** Returns the latest invocation time of the chain's operations. The chain cannot have ended before then. */
    long lastInvocationTime() {
        return lastInvocationTime;
    }

    /**
     * Returns whether the chain must span an interval of time. Otherwise all its operations overlap, and can take
     * effect at any one instant from the last invocation to the first response.
     */
    boolean spansInterval() {
        return firstResponseTime < lastInvocationTime;
    }
}
