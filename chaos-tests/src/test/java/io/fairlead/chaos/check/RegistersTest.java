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
import org.junit.jupiter.api.Test;

/** Tests that the fast linearizability check for registers gives the same verdicts as an unoptimized search. */
class RegistersTest {
    private static final long MAX_STEPS = 2_000_000;
    private static final KvModel MODEL = new KvModel();

    /** The parameters of a generated history of one register. */
    private record Load(int clients, int calls, double unanswered, double compareAndSet, double damage) {}

    @Test
    void small_registers_are_judged_as_by_a_plain_search() {
        Tally tally = compare(30_000, new Load(3, 9, 0.2, 0.4, 0.5));

        assertThat(tally.illegal).isBetween(3_000, 27_000);
        assertThat(tally.searched).isLessThan(300);
    }

    @Test
    void busy_registers_are_judged_as_by_a_plain_search() {
        Tally tally = compare(3_000, new Load(5, 40, 0.1, 0.3, 0.5));

        assertThat(tally.illegal).isBetween(300, 2_700);
        assertThat(tally.searched).isLessThan(300);
    }

    @Test
    void registers_whose_values_come_again_are_judged_as_by_a_plain_search() {
        int illegal = 0;
        for (long seed = 0; seed < 20_000; seed++) {
            Randomness random = Randomness.of(seed, "again");
            List<Operation<Input, Output>> history = new ArrayList<>();
            for (Operation<Input, Output> call : run(random, new Load(4, 12, 0.3, 0.4, 1))) {
                history.add(withFewValues(call));
            }
            Result expected = new PartitionSearch<>(
                            RandomHistories.plain(MODEL), answeredOrWriting(history), input -> input)
                    .run(MAX_STEPS);

            assertThat(new LinearizabilityChecker<>(MODEL).check(history).isLinearizable())
                    .as(() -> "calls: " + history)
                    .isEqualTo(expected == Result.LEGAL);
            illegal += expected == Result.ILLEGAL ? 1 : 0;
        }
        assertThat(illegal).isBetween(1_000, 19_000);
    }

    /** Reduces an operation's values modulo 4, so that values repeat within a history. */
    private static Operation<Input, Output> withFewValues(Operation<Input, Output> call) {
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

    private static List<Operation<Input, Output>> answeredOrWriting(List<Operation<Input, Output>> history) {
        List<Operation<Input, Output>> left = new ArrayList<>(history);
        left.removeIf(call -> call.outcome() == Outcome.UNKNOWN && MODEL.isRead(call.input()));
        return left;
    }

    @Test
    void registers_without_compare_and_set_need_no_search() {
        assertThat(compare(10_000, new Load(4, 15, 0.3, 0, 0.5)).searched).isZero();
    }

    @Test
    void a_hundred_thousand_calls_with_many_lost_answers_need_no_search() {
        List<Operation<Input, Output>> history = run(Randomness.of(1, "long"), new Load(50, 100_000, 0.2, 0, 0));

        Verdict verdict = new LinearizabilityChecker<>(MODEL, 1).check(history);

        assertThat(verdict).isEqualTo(new Verdict.Linearizable(0));
    }

    @Test
    void writes_that_nobody_noticed_do_not_keep_a_search_busy() {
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
    void an_unnoticed_write_explains_a_compare_and_set_that_found_something_else() {
        List<Operation<Input, Output>> history = new ArrayList<>();
        history.add(new Operation<>(1, Input.put(0, 1), Output.DONE, Outcome.OK, 0, 1));
        history.add(new Operation<>(2, Input.put(0, 2), null, Outcome.UNKNOWN, 0, Long.MAX_VALUE));
        history.add(new Operation<>(3, Input.cas(0, 1, 3), Output.NOT_DONE, Outcome.OK, 2, 3));

        assertThat(new LinearizabilityChecker<>(MODEL).check(history).isLinearizable())
                .isTrue();
    }

    private static final class Tally {
        private int illegal;
        private int searched;
    }

    private static Tally compare(int seeds, Load load) {
        Tally tally = new Tally();
        for (long seed = 0; seed < seeds; seed++) {
            List<Operation<Input, Output>> history = answeredOrWriting(run(Randomness.of(seed, "register"), load));
            PartitionCheck<Long, Input, Output> check = new PartitionCheck<>(MODEL, history);

            Result expected =
                    new PartitionSearch<>(RandomHistories.plain(MODEL), history, input -> input).run(MAX_STEPS);

            assertThat(check.run(MAX_STEPS)).as(() -> "calls: " + history).isEqualTo(expected);
            tally.illegal += expected == Result.ILLEGAL ? 1 : 0;
            tally.searched += check.steps() > 0 ? 1 : 0;
        }
        return tally;
    }

    private static List<Operation<Input, Output>> run(Randomness random, Load load) {
        AtomicLong written = new AtomicLong();
        List<Operation<Input, Output>> history = RandomHistories.of(
                random,
                load.clients(),
                load.calls(),
                load.unanswered(),
                0L,
                state -> draw(random, load, state, written),
                RegistersTest::effect);
        if (random.chance(load.damage())) {
            RandomHistories.damage(random, history, call -> other(random, call, written.get()));
        }
        return history;
    }

    private static Input draw(Randomness random, Load load, long state, AtomicLong written) {
        if (random.chance(load.compareAndSet())) {
            long expected = random.chance(0.5) ? state : Math.max(0, written.get() - random.below(3));
            return Input.cas(0, expected, written.incrementAndGet());
        }
        return random.chance(0.5) ? Input.put(0, written.incrementAndGet()) : Input.get(0);
    }

    private static Effect<Long, Output> effect(Long state, Input input) {
        Output answer = switch (input.kind()) {
            case GET -> new Output(state);
            case PUT -> Output.DONE;
            case CAS -> state == input.expected() ? Output.DONE : Output.NOT_DONE;
        };
        return new Effect<>(Objects.requireNonNull(MODEL.step(state, input, null)), answer);
    }

    private static @Nullable Output other(Randomness random, Operation<Input, Output> call, long written) {
        long seen = Objects.requireNonNull(call.output()).value();
        return switch (call.input().kind()) {
            case GET -> new Output(Math.max(0, Math.min(written, seen + random.between(-2, 2))));
            case PUT -> null;
            case CAS -> new Output(1 - seen);
        };
    }
}
