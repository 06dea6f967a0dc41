package io.fairlead.chaos.check;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A counterexample: a history that is not linearizable, and the first response that makes it so. The history is
 * linearizable up to that response, but not with it.
 *
 * @param calls the operations of one partition, sorted by invocation time
 * @param prefix a valid order for everything observed before that response; it may omit operations that were still in
 *     progress
 * @param breaking the operation that returned that response
 */
public record WrongHistory(List<Operation<?, ?>> calls, List<Step> prefix, Operation<?, ?> breaking) {
    private static final long MAX_STEPS = 200_000;
    private static final int MAX_PRINTED_STEPS = 30;

    /**
     * One step of the valid order.
     *
     * @param call the operation as known at the end of the prefix; its outcome is unknown if it had not returned
     * @param state the state after the operation
     */
    public record Step(Operation<?, ?> call, String state) {}

    /** Copies the lists. */
    public WrongHistory {
        calls = List.copyOf(calls);
        prefix = List.copyOf(prefix);
    }

    /** Finds the first response that makes the history non-linearizable. */
    static <S, I, O> WrongHistory of(Model<S, I, O> model, List<Operation<I, O>> calls) {
        return find(calls, seen -> {
            seen.removeIf(call -> call.outcome() == Operation.Outcome.UNKNOWN && model.isRead(call.input()));
            PartitionChecker<S, I, O> check = new PartitionChecker<>(model, seen);
            return check.checkWithinBudget(MAX_STEPS) == PartitionSearch.Result.ILLEGAL
                    ? null
                    : replayOnModel(model, check.linearizationOrder());
        });
    }

    /**
     * Finds the first response that makes a history invalid. It uses binary search, because every prefix of a valid
     * history is also valid.
     *
     * @param calls a history that is not linearizable
     * @param explain returns a valid order for a history, or null if there is none
     */
    public static <I, O> WrongHistory find(
            List<Operation<I, O>> calls, Function<List<Operation<I, O>>, @Nullable List<Step>> explain) {
        List<Operation<I, O>> completed = new ArrayList<>();
        for (Operation<I, O> call : calls) {
            if (call.outcome() == Operation.Outcome.OK) {
                completed.add(call);
            }
        }
        completed.sort(Comparator.comparingLong(Operation::returnedAt));
        int validCount = 0;
        int invalidCount = completed.size();
        List<Step> prefix = List.of();
        while (invalidCount - validCount > 1) {
            int middle = (validCount + invalidCount) >>> 1;
            @Nullable List<Step> steps = explain.apply(historyPrefix(calls, completed, middle));
            if (steps == null) {
                invalidCount = middle;
            } else {
                validCount = middle;
                prefix = steps;
            }
        }
        List<Operation<?, ?>> all = new ArrayList<>(calls);
        all.sort(Comparator.comparingLong(Operation::invokedAt));
        return new WrongHistory(all, prefix, completed.get(invalidCount - 1));
    }

    /**
     * Returns the history as it was after the given number of responses. Operations then in progress have an unknown
     * outcome.
     */
    private static <I, O> List<Operation<I, O>> historyPrefix(
            List<Operation<I, O>> calls, List<Operation<I, O>> completed, int responseCount) {
        long now = completed.get(responseCount - 1).returnedAt();
        List<Operation<I, O>> seen = new ArrayList<>(completed.subList(0, responseCount));
        for (Operation<I, O> call : completed.subList(responseCount, completed.size())) {
            if (call.invokedAt() <= now) {
                seen.add(new Operation<>(
                        call.process(),
                        call.input(),
                        null,
                        Operation.Outcome.UNKNOWN,
                        call.invokedAt(),
                        Long.MAX_VALUE));
            }
        }
        for (Operation<I, O> call : calls) {
            if (call.outcome() != Operation.Outcome.OK && call.invokedAt() <= now) {
                seen.add(call);
            }
        }
        return seen;
    }

    private static <S, I, O> List<Step> replayOnModel(Model<S, I, O> model, List<Operation<I, O>> order) {
        List<Step> steps = new ArrayList<>();
        S state = model.initial();
        for (Operation<I, O> call : order) {
            @Nullable S after = model.step(state, call.input(), call.output());
            if (after == null) {
                break;
            }
            state = after;
            steps.add(new Step(call, state.toString()));
        }
        return steps;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(200);
        text.append("no valid order exists for these ").append(calls.size()).append(" calls. Until time ");
        text.append(breaking.returnedAt()).append(" the following order is valid:\n");
        for (Step step : prefix.subList(Math.max(0, prefix.size() - MAX_PRINTED_STEPS), prefix.size())) {
            text.append("  ")
                    .append(step.call())
                    .append("   state afterwards: ")
                    .append(step.state())
                    .append('\n');
        }
        return text.append("no order is consistent with the next response:\n  ")
                .append(breaking)
                .append('\n')
                .toString();
    }
}
