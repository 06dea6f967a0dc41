package io.fairlead.chaos.check;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks whether a history is linearizable (Herlihy and Wing). It searches for a valid order in which each operation
 * takes effect at one instant between its invocation and its response. It uses the algorithm of Wing and Gong, with
 * Lowe's cache of visited configurations and one search per partition (Horn and Kroening).
 *
 * <p>If a partition is a register and all written values are distinct, it is checked without a search where possible
 * (see {@link Model#access}).
 *
 * <p>Partitions are searched in turn with growing budgets, smallest first. A violation in one partition is therefore
 * found early, even if another partition is expensive to check.
 *
 * <p><b>Threads:</b> thread-safe.
 */
public final class LinearizabilityChecker<S, I, O> {
    private static final long FIRST_BUDGET = 2_000;
    private static final int BUDGET_FACTOR = 8;
    private static final long DEFAULT_MAX_STEPS = 20_000_000;

    private final Model<S, I, O> model;
    private final long maxSteps;

    /** Creates a checker for {@code model} with a limit of about 20 million steps per partition. */
    public LinearizabilityChecker(Model<S, I, O> model) {
        this(model, DEFAULT_MAX_STEPS);
    }

    /** Creates a checker that returns {@link Verdict.Unknown} after about {@code maxSteps} on one partition. */
    public LinearizabilityChecker(Model<S, I, O> model, long maxSteps) {
        this.model = model;
        this.maxSteps = maxSteps;
    }

    /** Checks a history. The order of the list does not matter. */
    public Verdict check(List<Operation<I, O>> history) {
        Deque<PartitionChecker<S, I, O>> waiting = new ArrayDeque<>();
        for (List<Operation<I, O>> partition : splitIntoPartitions(history)) {
            waiting.add(new PartitionChecker<>(model, partition));
        }
        long steps = 0;
        long budget = FIRST_BUDGET;
        while (!waiting.isEmpty()) {
            for (int left = waiting.size(); left > 0; left--) {
                PartitionChecker<S, I, O> search = waiting.remove();
                PartitionSearch.Result result = search.checkWithinBudget(budget);
                if (result == PartitionSearch.Result.ILLEGAL) {
                    return new Verdict.NotLinearizable(WrongHistory.of(model, search.calls()));
                }
                if (result == PartitionSearch.Result.LEGAL) {
                    steps += search.searchStepCount();
                } else if (search.searchStepCount() >= maxSteps || search.isOutOfMemory()) {
                    return new Verdict.Unknown("search aborted after " + search.searchStepCount() + " steps on "
                            + search.size() + " calls of one partition");
                } else {
                    waiting.add(search);
                }
            }
            budget = Math.min(budget * BUDGET_FACTOR, maxSteps);
        }
        return new Verdict.Linearizable(steps);
    }

    /**
     * Checks a history for which the caller knows a likely order.
     *
     * @param history the operations in the order in which they may have taken effect. If this order is valid, no search
     *     is needed. Otherwise, the history is checked as by {@link #check}.
     */
    public Verdict checkInOrder(List<Operation<I, O>> history) {
        for (List<Operation<I, O>> partition : splitIntoPartitions(history)) {
            if (!PartitionChecker.isValidOrder(model, partition)) {
                return check(history);
            }
        }
        return new Verdict.Linearizable(history.size());
    }

    private List<List<Operation<I, O>>> splitIntoPartitions(List<Operation<I, O>> history) {
        Map<Object, List<Operation<I, O>>> byPartition = new LinkedHashMap<>();
        for (Operation<I, O> operation : history) {
            boolean isIrrelevant = operation.outcome() == Operation.Outcome.FAILED
                    || (operation.outcome() == Operation.Outcome.UNKNOWN && model.isRead(operation.input()));
            if (!isIrrelevant) {
                byPartition
                        .computeIfAbsent(model.partition(operation.input()), key -> new ArrayList<>())
                        .add(operation);
            }
        }
        List<List<Operation<I, O>>> partitions = new ArrayList<>(byPartition.values());
        partitions.sort(Comparator.comparingInt(List::size));
        return partitions;
    }
}
