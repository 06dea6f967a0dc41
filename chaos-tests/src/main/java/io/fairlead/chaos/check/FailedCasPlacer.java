package io.fairlead.chaos.check;

import io.fairlead.chaos.check.RegisterHistory.RegisterOperation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Inserts failed compare-and-set operations into a valid order of a register's other operations. Each goes into the
 * earliest position that its times allow and at which the register does not hold the expected value. If there is no
 * such position, a later write is moved forward, provided that the write's times allow it.
 */
final class FailedCasPlacer<S, I, O> {
    private static final int MAX_MOVES = 1_000;

    private final List<WriteChain<S, I, O>> chains;
    private final List<RegisterOperation<S, I, O>> failedSwaps;
    private final List<RegisterOperation<S, I, O>> spareSwaps = new ArrayList<>();
    private final List<RegisterOperation<S, I, O>> calls = new ArrayList<>();
    private final Map<S, ValueRange> valueRanges = new HashMap<>();
    private long[] lastBegin = new long[0];
    private long[] firstEnd = new long[0];
    private int[] places = new int[0];

    /**
     * The range of positions at which the register holds a value. Position {@code n} is just before operation
     * {@code n}.
     *
     * @param from the first position
     * @param to the last position
     * @param chain the index of the value's write chain
     * @param firstEnd a time by which the value had been written
     * @param lastObserved a time at which the value had not yet been replaced
     */
    private record ValueRange(int from, int to, int chain, long firstEnd, long lastObserved) {}

    FailedCasPlacer(
            List<WriteChain<S, I, O>> chains,
            List<RegisterOperation<S, I, O>> failedSwaps,
            List<RegisterOperation<S, I, O>> spare) {
        this.chains = new ArrayList<>(chains);
        this.failedSwaps = new ArrayList<>(failedSwaps);
        this.failedSwaps.sort(Comparator.comparingLong(RegisterOperation::invokedAt));
        List<RegisterOperation<S, I, O>> last = new ArrayList<>(spare);
        last.sort(Comparator.comparingLong(RegisterOperation::invokedAt));
        for (RegisterOperation<S, I, O> operation : last) {
            @Nullable S written = operation.access().written();
            if (operation.access().found() == null && written != null) {
                this.chains.add(new WriteChain<>(operation, written));
            } else {
                spareSwaps.add(operation);
            }
        }
    }

    DistinctWritesChecker.Decision<I, O> decideLinearizability() {
        for (int moves = 0; moves < MAX_MOVES; moves++) {
            computePositionTimeBounds();
            int firstUnplaced = placeFailedSwaps();
            if (firstUnplaced == failedSwaps.size()) {
                return new DistinctWritesChecker.Decision<>(PartitionSearch.Result.LEGAL, buildLinearization());
            }
            RegisterOperation<S, I, O> failedSwap = failedSwaps.get(firstUnplaced);
            ValueRange range = valueRanges.get(failedSwap.access().missed());
            if (range == null) {
                return DistinctWritesChecker.Decision.undecided();
            }
            if (range.firstEnd() < failedSwap.invokedAt() && failedSwap.returnedAt() < range.lastObserved()) {
                // The register held the expected value during the whole compare-and-set.
                return DistinctWritesChecker.Decision.notLinearizable();
            }
            if (!moveWriteBeforeFailedCas(failedSwap, range)) {
                return range.firstEnd() < failedSwap.invokedAt() && !mayExpectedValueBeOverwritten(failedSwap, range)
                        ? DistinctWritesChecker.Decision.notLinearizable()
                        : DistinctWritesChecker.Decision.undecided();
            }
        }
        return DistinctWritesChecker.Decision.undecided();
    }

    /** Computes the time bounds of each position in the order, and the range of positions of each value. */
    private void computePositionTimeBounds() {
        calls.clear();
        valueRanges.clear();
        for (int i = 0; i < chains.size(); i++) {
            addValueRanges(i);
        }
        lastBegin = new long[calls.size() + 1];
        firstEnd = new long[calls.size() + 1];
        lastBegin[0] = Long.MIN_VALUE;
        firstEnd[calls.size()] = Long.MAX_VALUE;
        for (int i = 0; i < calls.size(); i++) {
            lastBegin[i + 1] = Math.max(lastBegin[i], calls.get(i).invokedAt());
        }
        for (int i = calls.size() - 1; i >= 0; i--) {
            firstEnd[i] = Math.min(firstEnd[i + 1], calls.get(i).returnedAt());
        }
    }

    private void addValueRanges(int chain) {
        WriteChain<S, I, O> added = chains.get(chain);
        @Nullable S value = added.initialValue();
        int from = calls.size();
        long end = value == null ? Long.MAX_VALUE : Long.MIN_VALUE;
        long lastObserved = Long.MIN_VALUE;
        for (RegisterOperation<S, I, O> operation : added.operations()) {
            @Nullable S written = operation.access().written();
            if (written != null) {
                if (value != null) {
                    long replaced = Math.max(lastObserved, operation.invokedAt());
                    valueRanges.put(
                            value,
                            new ValueRange(from, calls.size(), chain, Math.min(end, operation.returnedAt()), replaced));
                }
                value = written;
                from = calls.size() + 1;
                end = Long.MAX_VALUE;
                lastObserved = Long.MIN_VALUE;
            }
            calls.add(operation);
            end = Math.min(end, operation.returnedAt());
            lastObserved = Math.max(lastObserved, operation.invokedAt());
        }
        if (value != null) {
            valueRanges.put(value, new ValueRange(from, calls.size(), chain, end, lastObserved));
        }
    }

    /**
     * Assigns a position to each failed compare-and-set. Returns the index of the first one that does not fit, or their
     * count if all fit.
     */
    private int placeFailedSwaps() {
        places = new int[failedSwaps.size()];
        Integer[] byEnd = new Integer[failedSwaps.size()];
        Arrays.setAll(byEnd, i -> i);
        Arrays.sort(byEnd, Comparator.comparingLong(i -> failedSwaps.get(i).returnedAt()));
        int ended = 0;
        int atLeast = 0;
        for (int i = 0; i < places.length; i++) {
            RegisterOperation<S, I, O> failedSwap = failedSwaps.get(i);
            while (failedSwaps.get(byEnd[ended]).returnedAt() < failedSwap.invokedAt()) {
                atLeast = Math.max(atLeast, places[byEnd[ended++]]);
            }
            int gap = Math.max(atLeast, firstIndexAtLeast(firstEnd, failedSwap.invokedAt()));
            ValueRange range = valueRanges.get(failedSwap.access().missed());
            if (range != null && range.from() <= gap && gap <= range.to()) {
                gap = range.to() + 1;
            }
            if (gap > calls.size() || lastBegin[gap] > failedSwap.returnedAt()) {
                return i;
            }
            places[i] = gap;
        }
        return places.length;
    }

    private static int firstIndexAtLeast(long[] sorted, long value) {
        int low = 0;
        int high = sorted.length - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (sorted[middle] < value) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /**
     * Moves a later write in front of a failed compare-and-set, and returns whether that was possible. Writes are
     * sorted by their latest possible time, so the first one that fits is the most urgent one.
     */
    private boolean moveWriteBeforeFailedCas(RegisterOperation<S, I, O> failedSwap, ValueRange range) {
        if (!chains.get(range.chain()).lastValue().equals(failedSwap.access().missed())
                || lastBegin[range.to()] > failedSwap.returnedAt()) {
            return false;
        }
        long latest = Math.min(failedSwap.returnedAt(), firstEnd[range.to()]);
        for (int i = range.chain() + 1; i < chains.size(); i++) {
            WriteChain<S, I, O> candidate = chains.get(i);
            if (!candidate.spansInterval() && candidate.lastInvocationTime() <= latest) {
                chains.add(range.chain() + 1, chains.remove(i));
                return true;
            }
        }
        return false;
    }

    /** Returns whether a write may have replaced the expected value before the failed compare-and-set took effect. */
    private boolean mayExpectedValueBeOverwritten(RegisterOperation<S, I, O> failedSwap, ValueRange range) {
        WriteChain<S, I, O> held = chains.get(range.chain());
        if (!held.lastValue().equals(failedSwap.access().missed())) {
            return true;
        }
        for (WriteChain<S, I, O> chain : chains) {
            if (chain != held
                    && chain.initialValue() == null
                    && chain.operations().get(0).invokedAt() <= failedSwap.returnedAt()
                    && chain.firstResponseTime() >= held.lastInvocationTime()) {
                return true;
            }
        }
        return spareSwaps.stream()
                .anyMatch(swap ->
                        held.lastValue().equals(swap.access().found()) && swap.invokedAt() <= failedSwap.returnedAt());
    }

    private List<Operation<I, O>> buildLinearization() {
        List<Operation<I, O>> order = new ArrayList<>();
        Integer[] byPlace = new Integer[places.length];
        Arrays.setAll(byPlace, i -> i);
        Arrays.sort(
                // The sort is stable, so operations at the same position stay in invocation order.
                byPlace, Comparator.comparingInt(i -> places[i]));
        int next = 0;
        for (int gap = 0; gap <= calls.size(); gap++) {
            for (; next < byPlace.length && places[byPlace[next]] == gap; next++) {
                order.add(failedSwaps.get(byPlace[next]).operation());
            }
            if (gap < calls.size()) {
                order.add(calls.get(gap).operation());
            }
        }
        return order;
    }
}
