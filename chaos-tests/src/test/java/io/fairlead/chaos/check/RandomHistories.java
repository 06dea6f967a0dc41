package io.fairlead.chaos.check;

import io.fairlead.chaos.check.Operation.Outcome;
import io.fairlead.chaos.sim.Randomness;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Generates linearizable histories by executing each operation on an object at a random instant, or not at all. */
public final class RandomHistories {
    private RandomHistories() {}

    /** The state of the object after an operation, and the operation's result. */
    public record Effect<S, O>(S after, O result) {}

    private record OperationTiming(long client, long begin, long effect, long end) {}

    /**
     * Generates a linearizable history.
     *
     * @param unknownFraction the fraction of operations with an unknown outcome; half of them take effect
     */
    public static <S, I, O> List<Operation<I, O>> generateLinearizableHistory(
            Randomness random,
            int clients,
            int calls,
            double unknownFraction,
            S initial,
            Function<S, I> next,
            BiFunction<S, I, Effect<S, O>> object) {
        List<Operation<I, O>> history = new ArrayList<>();
        S state = initial;
        for (OperationTiming call : randomTimings(random, clients, calls)) {
            I input = next.apply(state);
            Effect<S, O> effect = object.apply(state, input);
            boolean lost = random.chance(unknownFraction);
            if (!lost || random.chance(0.5)) {
                state = effect.after();
            }
            history.add(lost ? unknownOperation(call, input) : completedOperation(call, input, effect.result()));
        }
        return history;
    }

    private static List<OperationTiming> randomTimings(Randomness random, int clients, int calls) {
        List<OperationTiming> plan = new ArrayList<>();
        long[] free = new long[clients];
        for (int i = 0; i < calls; i++) {
            int client = random.between(0, clients - 1);
            long begin = free[client] + random.below(10);
            long effect = begin + random.below(15);
            long end = effect + random.below(15);
            free[client] = end + 1;
            plan.add(new OperationTiming(client, begin, effect, end));
        }
        plan.sort(Comparator.comparingLong(OperationTiming::effect));
        return plan;
    }

    private static <I, O> Operation<I, O> completedOperation(OperationTiming call, I input, O result) {
        return new Operation<>(call.client(), input, result, Outcome.OK, call.begin(), call.end());
    }

    private static <I, O> Operation<I, O> unknownOperation(OperationTiming call, I input) {
        return new Operation<>(call.client(), input, null, Outcome.UNKNOWN, call.begin(), Long.MAX_VALUE);
    }

    /** Replaces the result of a random operation, if it has one and {@code other} returns a replacement. */
    public static <I, O> void corruptOneResult(
            Randomness random, List<Operation<I, O>> history, Function<Operation<I, O>, @Nullable O> other) {
        int at = random.between(0, history.size() - 1);
        Operation<I, O> call = history.get(at);
        @Nullable O result = call.outcome() == Outcome.OK ? other.apply(call) : null;
        if (result != null) {
            history.set(
                    at,
                    new Operation<>(
                            call.process(), call.input(), result, Outcome.OK, call.invokedAt(), call.returnedAt()));
        }
    }

    /** Returns an equivalent model without the optimizations that speed up checking. */
    public static <S, I, O> Model<S, I, O> withoutOptimizations(Model<S, I, O> model) {
        return new Model<>() {
            @Override
            public S initial() {
                return model.initial();
            }

            @Override
            public @Nullable S step(S state, I input, @Nullable O output) {
                return model.step(state, input, output);
            }

            @Override
            public boolean isRead(I input) {
                return model.isRead(input);
            }
        };
    }
}
