package io.fairlead.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.chaos.check.KvModel.Input;
import io.fairlead.chaos.check.KvModel.Output;
import io.fairlead.chaos.check.Operation.Outcome;
import io.fairlead.chaos.check.PartitionSearch.Result;
import io.fairlead.chaos.check.RandomHistories.Effect;
import io.fairlead.chaos.sim.Randomness;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the fast linearizability check for registers gives the same verdicts as an unoptimized search. */
class RegistersTest {
    private static final long MAX_STEPS = 2_000_000;
    private static final KvModel MODEL = new KvModel();

    /** The parameters of a generated history of one register. */
    private record Load(
            int clients, int calls, double unknownFraction, double compareAndSet, double corruptionProbability) {}

    @Test
    @Tag("extended")
    void fast_check_agrees_with_full_search_on_short_histories() {
        Counts counts = compareWithFullSearch(30_000, new Load(3, 9, 0.2, 0.4, 0.5));

        assertThat(counts.illegal).isBetween(3_000, 27_000);
        assertThat(counts.searched).isLessThan(300);
    }

    @Test
    void fast_check_agrees_with_full_search_on_highly_concurrent_histories() {
        Counts counts = compareWithFullSearch(3_000, new Load(5, 40, 0.1, 0.3, 0.5));

        assertThat(counts.illegal).isBetween(300, 2_700);
        assertThat(counts.searched).isLessThan(300);
    }

    @Test
    @Tag("extended")
    void fast_check_agrees_with_full_search_when_values_repeat() {
        int illegal = 0;
        for (long seed = 0; seed < 20_000; seed++) {
            Randomness random = Randomness.of(seed, "again");
            List<Operation<Input, Output>> history = new ArrayList<>();
            for (Operation<Input, Output> call : generateHistory(random, new Load(4, 12, 0.3, 0.4, 1))) {
                history.add(withValuesModulo4(call));
            }
            Result expected = new PartitionSearch<>(
                            RandomHistories.withoutOptimizations(MODEL), withoutUnknownReads(history), input -> input)
                    .searchWithinBudget(MAX_STEPS);

            assertThat(new LinearizabilityChecker<>(MODEL).check(history).isLinearizable())
                    .as(() -> "calls: " + history)
                    .isEqualTo(expected == Result.LEGAL);
            illegal += expected == Result.ILLEGAL ? 1 : 0;
        }
        assertThat(illegal).isBetween(1_000, 19_000);
    }

    /** Reduces an operation's values modulo 4, so that values repeat within a history. */
    private static Operation<Input, Output> withValuesModulo4(Operation<Input, Output> call) {
        Input input = call.input();
        Output output = call.output();
        boolean read = input.kind() == KvModel.Kind.GET;
        return new Operation<>(
                call.process(),
                new Input(input.kind(), 0, input.value() % 4, input.expected() % 4),
                output == null || !read ? output : new Output(output.value() % 4),
                call.outcome(),
                call.invokedAt(),
                call.returnedAt());
    }

    private static List<Operation<Input, Output>> withoutUnknownReads(List<Operation<Input, Output>> history) {
        List<Operation<Input, Output>> left = new ArrayList<>(history);
        left.removeIf(call -> call.outcome() == Outcome.UNKNOWN && MODEL.isRead(call.input()));
        return left;
    }

    @Test
    @Tag("extended")
    void history_without_compare_and_set_is_checked_without_a_search() {
        assertThat(compareWithFullSearch(10_000, new Load(4, 15, 0.3, 0, 0.5)).searched)
                .isZero();
    }

    @Test
    void long_history_with_many_unknown_outcomes_is_checked_without_a_search() {
        List<Operation<Input, Output>> history =
                generateHistory(Randomness.of(1, "long"), new Load(50, 100_000, 0.2, 0, 0));

        Verdict verdict = new LinearizabilityChecker<>(MODEL, 1).check(history);

        assertThat(verdict).isEqualTo(new Verdict.Linearizable(0));
    }

    @Test
    void unobserved_writes_do_not_exhaust_the_search_budget() {
        List<Operation<Input, Output>> history = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            history.add(new Operation<>(i, Input.put(0, 100 + i), null, Outcome.UNKNOWN, i, Long.MAX_VALUE));
        }
        history.add(new Operation<>(90, Input.put(0, 1), Output.DONE, Outcome.OK, 100, 101));
        history.add(new Operation<>(90, Input.put(0, 2), Output.DONE, Outcome.OK, 102, 103));
        history.add(new Operation<>(90, Input.put(0, 1), Output.DONE, Outcome.OK, 104, 105));
        history.add(new Operation<>(90, Input.get(0), new Output(2), Outcome.OK, 106, 107));

        assertThat(new LinearizabilityChecker<>(MODEL, 5_000).check(history))
                .isInstanceOf(Verdict.NotLinearizable.class);
    }

    @Test
    void unobserved_write_can_justify_a_failed_compare_and_set() {
        List<Operation<Input, Output>> history = new ArrayList<>();
        history.add(new Operation<>(1, Input.put(0, 1), Output.DONE, Outcome.OK, 0, 1));
        history.add(new Operation<>(2, Input.put(0, 2), null, Outcome.UNKNOWN, 0, Long.MAX_VALUE));
        history.add(new Operation<>(3, Input.cas(0, 1, 3), Output.NOT_DONE, Outcome.OK, 2, 3));

        assertThat(new LinearizabilityChecker<>(MODEL).check(history).isLinearizable())
                .isTrue();
    }

    private static final class Counts {
        private int illegal;
        private int searched;
    }

    private static Counts compareWithFullSearch(int seeds, Load load) {
        Counts counts = new Counts();
        for (long seed = 0; seed < seeds; seed++) {
            List<Operation<Input, Output>> history =
                    withoutUnknownReads(generateHistory(Randomness.of(seed, "register"), load));
            PartitionChecker<Long, Input, Output> check = new PartitionChecker<>(MODEL, history);

            Result expected = new PartitionSearch<>(
                            RandomHistories.withoutOptimizations(MODEL), history, input -> input)
                    .searchWithinBudget(MAX_STEPS);

            assertThat(check.checkWithinBudget(MAX_STEPS))
                    .as(() -> "calls: " + history)
                    .isEqualTo(expected);
            counts.illegal += expected == Result.ILLEGAL ? 1 : 0;
            counts.searched += check.searchStepCount() > 0 ? 1 : 0;
        }
        return counts;
    }

    private static List<Operation<Input, Output>> generateHistory(Randomness random, Load load) {
        AtomicLong written = new AtomicLong();
        List<Operation<Input, Output>> history = RandomHistories.generateLinearizableHistory(
                random,
                load.clients(),
                load.calls(),
                load.unknownFraction(),
                0L,
                state -> randomInput(random, load, state, written),
                RegistersTest::applyToRegister);
        if (random.chance(load.corruptionProbability())) {
            RandomHistories.corruptOneResult(random, history, call -> corruptedOutput(random, call, written.get()));
        }
        return history;
    }

    private static Input randomInput(Randomness random, Load load, long state, AtomicLong written) {
        if (random.chance(load.compareAndSet())) {
            long expected = random.chance(0.5) ? state : Math.max(0, written.get() - random.below(3));
            return Input.cas(0, expected, written.incrementAndGet());
        }
        return random.chance(0.5) ? Input.put(0, written.incrementAndGet()) : Input.get(0);
    }

    private static Effect<Long, Output> applyToRegister(Long state, Input input) {
        Output response = switch (input.kind()) {
            case GET -> new Output(state);
            case PUT -> Output.DONE;
            case CAS -> state == input.expected() ? Output.DONE : Output.NOT_DONE;
        };
        return new Effect<>(Objects.requireNonNull(MODEL.step(state, input, null)), response);
    }

    private static @Nullable Output corruptedOutput(Randomness random, Operation<Input, Output> call, long written) {
        long seen = Objects.requireNonNull(call.output()).value();
        return switch (call.input().kind()) {
            case GET -> new Output(Math.max(0, Math.min(written, seen + random.between(-2, 2))));
            case PUT -> null;
            case CAS -> new Output(1 - seen);
        };
    }
}
