package io.fairlead.chaos.check;

import io.fairlead.chaos.check.PartitionSearch.Result;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks the linearizability of one partition of a history. Uses the fast algorithm for registers if it applies, and
 * falls back to a search.
 */
final class PartitionChecker<S, I, O> {
    private final Model<S, I, O> model;
    private final List<Operation<I, O>> calls;
    private final @Nullable RegisterHistory<S, I, O> register;
    private @Nullable PartitionSearch<S, I, O> search;
    private List<Operation<I, O>> order = List.of();

    PartitionChecker(Model<S, I, O> model, List<Operation<I, O>> calls) {
        this.model = model;
        this.calls = calls;
        register = RegisterHistory.of(model, calls);
    }

    /** Continues the check for at most {@code budget} more search steps. */
    Result checkWithinBudget(long budget) {
        PartitionSearch<S, I, O> running = search;
        if (running == null) {
            Result known = checkWithoutSearch();
            if (known != Result.UNDECIDED) {
                return known;
            }
            running = register == null
                    ? new PartitionSearch<>(model.specializeFor(calls), calls, input -> input)
                    : new PartitionSearch<>(model, register.operations(), register::equivalenceKey);
            search = running;
        }
        Result result = running.searchWithinBudget(budget);
        order = running.linearizationOrder();
        return result;
    }

    private Result checkWithoutSearch() {
        if (register == null) {
            return Result.UNDECIDED;
        }
        DistinctWritesChecker.Decision<I, O> decision =
                new DistinctWritesChecker<>(model.initial(), register).decideLinearizability();
        order = decision.order();
        return decision.result() == Result.LEGAL && !isValidOrder(model, order) ? Result.UNDECIDED : decision.result();
    }

    /**
     * Returns whether the given order is a valid linearization: the model accepts every result, and each operation can
     * take effect between its invocation and its response.
     */
    static <S, I, O> boolean isValidOrder(Model<S, I, O> model, List<Operation<I, O>> inOrder) {
        S state = model.initial();
        long now = Long.MIN_VALUE;
        for (Operation<I, O> operation : inOrder) {
            now = Math.max(now, operation.invokedAt());
            S after = model.step(state, operation.input(), operation.output());
            if (now > operation.returnedAt() || after == null) {
                return false;
            }
            state = after;
        }
        return true;
    }

    List<Operation<I, O>> calls() {
        return calls;
    }

    /** Returns a valid order of all operations or, if none was found, of some of them. */
    List<Operation<I, O>> linearizationOrder() {
        return order;
    }

    int size() {
        return calls.size();
    }

    /** Returns the number of search steps so far; 0 if no search was needed. */
    long searchStepCount() {
        return search == null ? 0 : search.searchStepCount();
    }

    /** Returns whether the search has reached its memory limit and cannot continue. */
    boolean isOutOfMemory() {
        return search != null && search.isOutOfMemory();
    }
}
