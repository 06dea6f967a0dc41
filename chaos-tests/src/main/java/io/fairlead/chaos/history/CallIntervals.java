package io.fairlead.chaos.history;

import io.fairlead.chaos.check.Operation;
import java.util.List;
import java.util.TreeMap;

/**
 * The invocation and response times of a set of calls, indexed to find when the latest of them may have taken effect.
 */
final class CallIntervals {
    /** The time that a query returns if no call matches. It is less than every real timestamp. */
    static final long NEVER = Long.MIN_VALUE / 2;

    private final TreeMap<Long, Long> beginByEnd = new TreeMap<>();
    private final TreeMap<Long, Long> endByBegin = new TreeMap<>();
    private boolean hasPrefixMaxima;

    void add(Operation<?, ?> call) {
        beginByEnd.merge(call.returnedAt(), call.invokedAt(), Math::max);
        endByBegin.merge(call.invokedAt(), call.returnedAt(), Math::max);
        hasPrefixMaxima = false;
    }

    /**
     * Returns the latest invocation time among the calls that completed before {@code time}. That call took effect no
     * earlier than the result.
     */
    long latestStartOfCallsEndedBefore(long time) {
        computePrefixMaxima();
        var last = beginByEnd.lowerEntry(time);
        return last == null ? NEVER : last.getValue();
    }

    /**
     * Returns the latest response time among the calls invoked by {@code time}. None of them took effect after the
     * result.
     */
    long latestEndOfCallsStartedBy(long time) {
        computePrefixMaxima();
        var last = endByBegin.floorEntry(time);
        return last == null ? NEVER : last.getValue();
    }

    /** Replaces each value with the maximum of all values up to its key, so that a query needs only one lookup. */
    private void computePrefixMaxima() {
        if (!hasPrefixMaxima) {
            hasPrefixMaxima = true;
            for (TreeMap<Long, Long> map : List.of(beginByEnd, endByBegin)) {
                long greatest = NEVER;
                for (var entry : map.entrySet()) {
                    greatest = Math.max(greatest, entry.getValue());
                    entry.setValue(greatest);
                }
            }
        }
    }
}
