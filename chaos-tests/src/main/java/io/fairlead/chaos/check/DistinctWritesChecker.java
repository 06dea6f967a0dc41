package io.fairlead.chaos.check;

import io.fairlead.chaos.check.RegisterHistory.RegisterOperation;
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
 * <p>A failed compare-and-set fits wherever the register does not hold the expected value. {@link FailedCasPlacer} looks
 * for such positions. It can overlook one, and a full search then decides.
 */
final class DistinctWritesChecker<S, I, O> {
    private final S initial;
    private final RegisterHistory<S, I, O> history;
    private final Map<S, RegisterOperation<S, I, O>> writes = new HashMap<>();
    private final Map<S, List<RegisterOperation<S, I, O>>> reads = new HashMap<>();
    private final Map<S, RegisterOperation<S, I, O>> replacements = new HashMap<>();
    private final List<RegisterOperation<S, I, O>> failedSwaps = new ArrayList<>();
    private boolean distinct = true;
    private boolean replacedTwice;

    /**
     * The outcome of checking a register without a search.
     *
     * @param result whether the history is linearizable, is not, or needs a search
     * @param order a valid order of the operations; empty if none was found
     */
    record Decision<I, O>(PartitionSearch.Result result, List<Operation<I, O>> order) {
        static <I, O> Decision<I, O> notLinearizable() {
            return new Decision<>(PartitionSearch.Result.ILLEGAL, List.of());
        }

        static <I, O> Decision<I, O> undecided() {
            return new Decision<>(PartitionSearch.Result.UNDECIDED, List.of());
        }
    }

    DistinctWritesChecker(S initial, RegisterHistory<S, I, O> history) {
        this.initial = initial;
        this.history = history;
        history.observedOperations().forEach(this::classifyOperation);
    }

    private void classifyOperation(RegisterOperation<S, I, O> operation) {
        Access<S> access = operation.access();
        @Nullable S found = access.found();
        @Nullable S written = access.written();
        if (access.missed() != null) {
            distinct &= found == null && written == null;
            failedSwaps.add(operation);
        } else if (written != null) {
            distinct &= !written.equals(initial) && writes.put(written, operation) == null;
            replacedTwice |= found != null && replacements.put(found, operation) != null;
        } else if (found != null) {
            reads.computeIfAbsent(found, value -> new ArrayList<>()).add(operation);
        }
    }

    Decision<I, O> decideLinearizability() {
        if (!distinct) {
            return Decision.undecided();
        }
        if (replacedTwice) {
            return Decision.notLinearizable();
        }
        List<WriteChain<S, I, O>> chains = buildChains();
        int chained =
                chains.stream().mapToInt(chain -> chain.operations().size()).sum();
        boolean allWritten =
                chained + failedSwaps.size() == history.observedOperations().size();
        if (!allWritten || !chains.stream().allMatch(WriteChain::respectsRealTime) || !sortChains(chains)) {
            return Decision.notLinearizable();
        }
        return failedSwaps.isEmpty()
                ? new Decision<>(PartitionSearch.Result.LEGAL, flattenChains(chains))
                : new FailedCasPlacer<>(chains, failedSwaps, history.unobservedWrites()).decideLinearizability();
    }

    private List<WriteChain<S, I, O>> buildChains() {
        List<WriteChain<S, I, O>> chains = new ArrayList<>();
        chains.add(extendChain(new WriteChain<>(initial)));
        writes.forEach((value, write) -> {
            if (write.access().found() == null) {
                chains.add(extendChain(new WriteChain<>(write, value)));
            }
        });
        return chains;
    }

    private WriteChain<S, I, O> extendChain(WriteChain<S, I, O> chain) {
        for (@Nullable RegisterOperation<S, I, O> next = null; ; chain.add(next)) {
            List<RegisterOperation<S, I, O>> found = reads.getOrDefault(chain.lastValue(), new ArrayList<>());
            found.sort(Comparator.comparingLong(RegisterOperation::invokedAt));
            found.forEach(chain::add);
            next = replacements.get(chain.lastValue());
            if (next == null) {
                return chain;
            }
        }
    }

    /**
     * Sorts the write chains by their latest possible start time. Returns false if a chain has no possible start time.
     */
    private boolean sortChains(List<WriteChain<S, I, O>> chains) {
        List<WriteChain<S, I, O>> spanningChains = new ArrayList<>();
        for (WriteChain<S, I, O> chain : chains) {
            if (chain.spansInterval()) {
                spanningChains.add(chain);
            }
        }
        spanningChains.sort(Comparator.comparingLong(WriteChain::firstResponseTime));
        for (int i = 1; i < spanningChains.size(); i++) {
            if (spanningChains.get(i - 1).lastInvocationTime()
                    > spanningChains.get(i).firstResponseTime()) {
                return false;
            }
        }
        Map<WriteChain<S, I, O>, Long> latest = new HashMap<>();
        for (WriteChain<S, I, O> chain : chains) {
            long instant = chain.spansInterval()
                    ? chain.firstResponseTime()
                    : latestInstantOutside(spanningChains, chain.firstResponseTime());
            if (instant < chain.lastInvocationTime() && !chain.spansInterval()) {
                return false;
            }
            latest.put(chain, instant);
        }
        chains.sort(Comparator.<WriteChain<S, I, O>, Boolean>comparing(chain -> chain.initialValue() == null)
                .thenComparing(latest::get)
                .thenComparing(WriteChain::spansInterval));
        return true;
    }

    /** Returns the latest instant up to {@code end} that is not inside the interval of a write chain. */
    private static <S, I, O> long latestInstantOutside(List<WriteChain<S, I, O>> spanningChains, long end) {
        int low = 0;
        int high = spanningChains.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (spanningChains.get(middle).firstResponseTime() < end) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low > 0 && end < spanningChains.get(low - 1).lastInvocationTime()
                ? spanningChains.get(low - 1).firstResponseTime()
                : end;
    }

    private static <S, I, O> List<Operation<I, O>> flattenChains(List<WriteChain<S, I, O>> chains) {
        List<Operation<I, O>> order = new ArrayList<>();
        chains.forEach(chain -> chain.operations().forEach(operation -> order.add(operation.operation())));
        return order;
    }
}
