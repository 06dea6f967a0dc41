package io.fairlead.chaos.check;

import io.fairlead.chaos.check.RegisterHistory.Use;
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
final class MissedValues<S, I, O> {
    private static final int MAX_MOVES = 1_000;

    private final List<WriteChain<S, I, O>> chains;
    private final List<Use<S, I, O>> misses;
    private final List<Use<S, I, O>> spareSwaps = new ArrayList<>();
    private final List<Use<S, I, O>> calls = new ArrayList<>();
    private final Map<S, Stay> stays = new HashMap<>();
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
     * @param lastNeed a time at which the value had not yet been replaced
     */
    private record Stay(int from, int to, int chain, long firstEnd, long lastNeed) {}

    MissedValues(List<WriteChain<S, I, O>> chains, List<Use<S, I, O>> misses, List<Use<S, I, O>> spare) {
        this.chains = new ArrayList<>(chains);
        this.misses = new ArrayList<>(misses);
        this.misses.sort(Comparator.comparingLong(Use::begin));
        List<Use<S, I, O>> last = new ArrayList<>(spare);
        last.sort(Comparator.comparingLong(Use::begin));
        for (Use<S, I, O> use : last) {
            @Nullable S written = use.access().written();
            if (use.access().found() == null && written != null) {
                this.chains.add(new WriteChain<>(use, written));
            } else {
                spareSwaps.add(use);
            }
        }
    }

    DistinctWrites.Decision<I, O> decide() {
        for (int moves = 0; moves < MAX_MOVES; moves++) {
            measure();
            int stuck = place();
            if (stuck == misses.size()) {
                return new DistinctWrites.Decision<>(PartitionSearch.Result.LEGAL, order());
            }
            Use<S, I, O> miss = misses.get(stuck);
            Stay stay = stays.get(miss.access().missed());
            if (stay == null) {
                return DistinctWrites.Decision.open();
            }
            if (stay.firstEnd() < miss.begin() && miss.end() < stay.lastNeed()) {
                // The register held the expected value during the whole compare-and-set.
                return DistinctWrites.Decision.illegal();
            }
            if (!moveAWriteBefore(miss, stay)) {
                return stay.firstEnd() < miss.begin() && !canBeReplaced(miss, stay)
                        ? DistinctWrites.Decision.illegal()
                        : DistinctWrites.Decision.open();
            }
        }
        return DistinctWrites.Decision.open();
    }

    /** Computes the time bounds of each position in the order, and the range of positions of each value. */
    private void measure() {
        calls.clear();
        stays.clear();
        for (int i = 0; i < chains.size(); i++) {
            addStays(i);
        }
        lastBegin = new long[calls.size() + 1];
        firstEnd = new long[calls.size() + 1];
        lastBegin[0] = Long.MIN_VALUE;
        firstEnd[calls.size()] = Long.MAX_VALUE;
        for (int i = 0; i < calls.size(); i++) {
            lastBegin[i + 1] = Math.max(lastBegin[i], calls.get(i).begin());
        }
        for (int i = calls.size() - 1; i >= 0; i--) {
            firstEnd[i] = Math.min(firstEnd[i + 1], calls.get(i).end());
        }
    }

    private void addStays(int chain) {
        WriteChain<S, I, O> added = chains.get(chain);
        @Nullable S value = added.unwritten();
        int from = calls.size();
        long end = value == null ? Long.MAX_VALUE : Long.MIN_VALUE;
        long need = Long.MIN_VALUE;
        for (Use<S, I, O> use : added.uses()) {
            @Nullable S written = use.access().written();
            if (written != null) {
                if (value != null) {
                    long replaced = Math.max(need, use.begin());
                    stays.put(value, new Stay(from, calls.size(), chain, Math.min(end, use.end()), replaced));
                }
                value = written;
                from = calls.size() + 1;
                end = Long.MAX_VALUE;
                need = Long.MIN_VALUE;
            }
            calls.add(use);
            end = Math.min(end, use.end());
            need = Math.max(need, use.begin());
        }
        if (value != null) {
            stays.put(value, new Stay(from, calls.size(), chain, end, need));
        }
    }

    /**
     * Assigns a position to each failed compare-and-set. Returns the index of the first one that does not fit, or their
     * count if all fit.
     */
    private int place() {
        places = new int[misses.size()];
        Integer[] byEnd = new Integer[misses.size()];
        Arrays.setAll(byEnd, i -> i);
        Arrays.sort(byEnd, Comparator.comparingLong(i -> misses.get(i).end()));
        int ended = 0;
        int atLeast = 0;
        for (int i = 0; i < places.length; i++) {
            Use<S, I, O> miss = misses.get(i);
            while (misses.get(byEnd[ended]).end() < miss.begin()) {
                atLeast = Math.max(atLeast, places[byEnd[ended++]]);
            }
            int gap = Math.max(atLeast, firstNotBelow(firstEnd, miss.begin()));
            Stay stay = stays.get(miss.access().missed());
            if (stay != null && stay.from() <= gap && gap <= stay.to()) {
                gap = stay.to() + 1;
            }
            if (gap > calls.size() || lastBegin[gap] > miss.end()) {
                return i;
            }
            places[i] = gap;
        }
        return places.length;
    }

    private static int firstNotBelow(long[] sorted, long value) {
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
    private boolean moveAWriteBefore(Use<S, I, O> miss, Stay stay) {
        if (!chains.get(stay.chain()).last().equals(miss.access().missed()) || lastBegin[stay.to()] > miss.end()) {
            return false;
        }
        long latest = Math.min(miss.end(), firstEnd[stay.to()]);
        for (int i = stay.chain() + 1; i < chains.size(); i++) {
            WriteChain<S, I, O> candidate = chains.get(i);
            if (!candidate.lasts() && candidate.lastBegin() <= latest) {
                chains.add(stay.chain() + 1, chains.remove(i));
                return true;
            }
        }
        return false;
    }

    /** Returns whether a write may have replaced the expected value before the failed compare-and-set took effect. */
    private boolean canBeReplaced(Use<S, I, O> miss, Stay stay) {
        WriteChain<S, I, O> held = chains.get(stay.chain());
        if (!held.last().equals(miss.access().missed())) {
            return true;
        }
        for (WriteChain<S, I, O> chain : chains) {
            if (chain != held
                    && chain.unwritten() == null
                    && chain.uses().get(0).begin() <= miss.end()
                    && chain.firstEnd() >= held.lastBegin()) {
                return true;
            }
        }
        return spareSwaps.stream()
                .anyMatch(swap -> held.last().equals(swap.access().found()) && swap.begin() <= miss.end());
    }

    private List<Operation<I, O>> order() {
        List<Operation<I, O>> order = new ArrayList<>();
        Integer[] byPlace = new Integer[places.length];
        Arrays.setAll(byPlace, i -> i);
        Arrays.sort(
                // The sort is stable, so operations at the same position stay in invocation order.
                byPlace, Comparator.comparingInt(i -> places[i]));
        int next = 0;
        for (int gap = 0; gap <= calls.size(); gap++) {
            for (; next < byPlace.length && places[byPlace[next]] == gap; next++) {
                order.add(misses.get(byPlace[next]).operation());
            }
            if (gap < calls.size()) {
                order.add(calls.get(gap).operation());
            }
        }
        return order;
    }
}
