package io.fairlead.chaos.check;

import io.fairlead.chaos.check.RegisterHistory.Use;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks the linearizability of a register whose written values are all distinct, in the time that it takes to sort the
 * operations (Gibbons and Korach, "Testing shared memories").
 *
 * <p>Each value has one write, so the operations can be grouped into {@link WriteChain}s. If one operation of a chain
 * returned before another was invoked, the chain spans the interval from its first response to its last invocation, and
 * no other write can take effect in it. These intervals must not overlap, and every other chain needs an instant
 * outside of them. If both hold, sorting the chains by time gives a linearization.
 *
 * <p>A failed compare-and-set fits wherever the register does not hold the expected value. {@link MissedValues} looks
 * for such positions. It can overlook one, and a full search then decides.
 */
final class DistinctWrites<S, I, O> {
    private final S initial;
    private final RegisterHistory<S, I, O> history;
    private final Map<S, Use<S, I, O>> writes = new HashMap<>();
    private final Map<S, List<Use<S, I, O>>> reads = new HashMap<>();
    private final Map<S, Use<S, I, O>> replacements = new HashMap<>();
    private final List<Use<S, I, O>> misses = new ArrayList<>();
    private boolean distinct = true;
    private boolean replacedTwice;

    /**
     * The outcome of checking a register without a search.
     *
     * @param result whether the history is linearizable, is not, or needs a search
     * @param order a valid order of the operations; empty if none was found
     */
    record Decision<I, O>(PartitionSearch.Result result, List<Operation<I, O>> order) {
        static <I, O> Decision<I, O> illegal() {
            return new Decision<>(PartitionSearch.Result.ILLEGAL, List.of());
        }

        static <I, O> Decision<I, O> open() {
            return new Decision<>(PartitionSearch.Result.UNDECIDED, List.of());
        }
    }

    DistinctWrites(S initial, RegisterHistory<S, I, O> history) {
        this.initial = initial;
        this.history = history;
        history.noticed().forEach(this::sort);
    }

    private void sort(Use<S, I, O> use) {
        Access<S> access = use.access();
        @Nullable S found = access.found();
        @Nullable S written = access.written();
        if (access.missed() != null) {
            distinct &= found == null && written == null;
            misses.add(use);
        } else if (written != null) {
            distinct &= !written.equals(initial) && writes.put(written, use) == null;
            replacedTwice |= found != null && replacements.put(found, use) != null;
        } else if (found != null) {
            reads.computeIfAbsent(found, value -> new ArrayList<>()).add(use);
        }
    }

    Decision<I, O> decide() {
        if (!distinct) {
            return Decision.open();
        }
        if (replacedTwice) {
            return Decision.illegal();
        }
        List<WriteChain<S, I, O>> chains = chains();
        int chained = chains.stream().mapToInt(chain -> chain.uses().size()).sum();
        boolean allWritten = chained + misses.size() == history.noticed().size();
        if (!allWritten || !chains.stream().allMatch(WriteChain::isPossible) || !arrange(chains)) {
            return Decision.illegal();
        }
        return misses.isEmpty()
                ? new Decision<>(PartitionSearch.Result.LEGAL, inOrder(chains))
                : new MissedValues<>(chains, misses, history.spare()).decide();
    }

    private List<WriteChain<S, I, O>> chains() {
        List<WriteChain<S, I, O>> chains = new ArrayList<>();
        chains.add(complete(new WriteChain<>(initial)));
        writes.forEach((value, write) -> {
            if (write.access().found() == null) {
                chains.add(complete(new WriteChain<>(write, value)));
            }
        });
        return chains;
    }

    private WriteChain<S, I, O> complete(WriteChain<S, I, O> chain) {
        for (@Nullable Use<S, I, O> next = null; ; chain.add(next)) {
            List<Use<S, I, O>> found = reads.getOrDefault(chain.last(), new ArrayList<>());
            found.sort(Comparator.comparingLong(Use::begin));
            found.forEach(chain::add);
            next = replacements.get(chain.last());
            if (next == null) {
                return chain;
            }
        }
    }

    /**
     * Sorts the write chains by their latest possible start time. Returns false if a chain has no possible start time.
     */
    private boolean arrange(List<WriteChain<S, I, O>> chains) {
        List<WriteChain<S, I, O>> lasting = new ArrayList<>();
        for (WriteChain<S, I, O> chain : chains) {
            if (chain.lasts()) {
                lasting.add(chain);
            }
        }
        lasting.sort(Comparator.comparingLong(WriteChain::firstEnd));
        for (int i = 1; i < lasting.size(); i++) {
            if (lasting.get(i - 1).lastBegin() > lasting.get(i).firstEnd()) {
                return false;
            }
        }
        Map<WriteChain<S, I, O>, Long> latest = new HashMap<>();
        for (WriteChain<S, I, O> chain : chains) {
            long instant = chain.lasts() ? chain.firstEnd() : latestOutside(lasting, chain.firstEnd());
            if (instant < chain.lastBegin() && !chain.lasts()) {
                return false;
            }
            latest.put(chain, instant);
        }
        chains.sort(Comparator.<WriteChain<S, I, O>, Boolean>comparing(chain -> chain.unwritten() == null)
                .thenComparing(latest::get)
                .thenComparing(WriteChain::lasts));
        return true;
    }

    /** Returns the latest instant up to {@code end} that is not inside the interval of a write chain. */
    private static <S, I, O> long latestOutside(List<WriteChain<S, I, O>> lasting, long end) {
        int low = 0;
        int high = lasting.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (lasting.get(middle).firstEnd() < end) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low > 0 && end < lasting.get(low - 1).lastBegin()
                ? lasting.get(low - 1).firstEnd()
                : end;
    }

    private static <S, I, O> List<Operation<I, O>> inOrder(List<WriteChain<S, I, O>> chains) {
        List<Operation<I, O>> order = new ArrayList<>();
        chains.forEach(chain -> chain.uses().forEach(use -> order.add(use.operation())));
        return order;
    }
}
