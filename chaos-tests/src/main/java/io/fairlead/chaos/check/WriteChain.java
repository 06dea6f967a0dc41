package io.fairlead.chaos.check;

import io.fairlead.chaos.check.RegisterHistory.Use;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A sequence of operations that are adjacent in every valid order: a write, the reads of its value, the compare-and-set
 * that replaced the value, the reads of the new value, and so on. No other write can take effect between them.
 */
final class WriteChain<S, I, O> {
    private final List<Use<S, I, O>> uses = new ArrayList<>();
    private final @Nullable S unwritten;
    private S last;
    private long firstEnd = Long.MAX_VALUE;
    private long lastBegin = Long.MIN_VALUE;
    private boolean possible = true;

    /** Creates the chain that starts with the register's initial value, which has no write. */
    WriteChain(S initial) {
        unwritten = initial;
        last = initial;
        firstEnd = Long.MIN_VALUE;
    }

    /** Creates a chain that starts with a write. */
    WriteChain(Use<S, I, O> write, S written) {
        unwritten = null;
        last = written;
        add(write);
    }

    /** Appends an operation to the chain. */
    void add(Use<S, I, O> use) {
        uses.add(use);
        lastBegin = Math.max(lastBegin, use.begin());
        firstEnd = Math.min(firstEnd, use.end());
        possible &= lastBegin <= use.end();
        @Nullable S written = use.access().written();
        last = written == null ? last : written;
    }

    List<Use<S, I, O>> uses() {
        return uses;
    }

    /** Returns the register's value at the end of the chain. */
    S last() {
        return last;
    }

    /**
     * Returns the register's initial value if this chain starts with it, and so precedes all other chains; otherwise
     * null.
     */
    @Nullable S unwritten() {
        return unwritten;
    }

    /**
     * Returns whether the chain respects real time: no operation returned before an earlier one in the chain was
     * invoked.
     */
    boolean isPossible() {
        return possible;
    }

    /** Returns the earliest response time of the chain's operations. The chain must have started by then. */
    long firstEnd() {
        return firstEnd;
    }

    /** Returns the latest invocation time of the chain's operations. The chain cannot have ended before then. */
    long lastBegin() {
        return lastBegin;
    }

    /**
     * Returns whether the chain must span an interval of time. Otherwise all its operations overlap, and can take
     * effect at any one instant from the last invocation to the first response.
     */
    boolean lasts() {
        return firstEnd < lastBegin;
    }
}
