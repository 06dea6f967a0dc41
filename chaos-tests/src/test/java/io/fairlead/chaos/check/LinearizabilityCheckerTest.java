package io.fairlead.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.chaos.check.KvModel.Input;
import io.fairlead.chaos.check.KvModel.Kind;
import io.fairlead.chaos.check.KvModel.Output;
import io.fairlead.chaos.check.Operation.Outcome;
import io.fairlead.chaos.sim.Randomness;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LinearizabilityCheckerTest {
    private final LinearizabilityChecker<Long, Input, Output> checker = new LinearizabilityChecker<>(new KvModel());
    private final List<Operation<Input, Output>> history = new ArrayList<>();

    @Nested
    class LinearizableHistories {
        @Test
        void empty_history_is_linearizable() {
            assertLinearizable();
        }

        @Test
        void read_of_the_preceding_write_is_linearizable() {
            addPutToHistory(1, 7, 0, 1);
            addGetToHistory(2, 7, 2, 3);

            assertLinearizable();
        }

        @Test
        void read_concurrent_with_a_write_may_return_either_value() {
            addPutToHistory(1, 7, 0, 10);
            addGetToHistory(2, 0, 1, 3);
            addGetToHistory(2, 7, 4, 5);

            assertLinearizable();
        }

        @Test
        void write_with_unknown_outcome_may_take_effect_late() {
            addPutWithUnknownOutcome(1, 7, 0);
            addGetToHistory(2, 0, 5, 6);
            addGetToHistory(2, 7, 7, 8);

            assertLinearizable();
        }

        @Test
        void write_with_unknown_outcome_may_never_take_effect() {
            addPutWithUnknownOutcome(1, 7, 0);
            addGetToHistory(2, 0, 5, 6);
            addGetToHistory(2, 0, 7, 8);

            assertLinearizable();
        }

        @Test
        void operations_that_share_one_instant_count_as_concurrent() {
            addPutToHistory(1, 7, 0, 5);
            addGetToHistory(2, 0, 5, 6);

            assertLinearizable();
        }

        @Test
        void two_identical_writes_with_unknown_outcome_may_both_take_effect() {
            addPutWithUnknownOutcome(1, 7, 0);
            addPutWithUnknownOutcome(2, 7, 0);
            addGetToHistory(3, 7, 1, 2);
            addPutToHistory(3, 8, 3, 4);
            addGetToHistory(3, 7, 5, 6);

            assertLinearizable();
        }

        @Test
        void failed_compare_and_set_with_wrong_expected_value_is_linearizable() {
            addPutToHistory(1, 7, 0, 1);
            addCasToHistory(2, 8, 9, false, 2, 3);
            addCasToHistory(2, 7, 9, true, 4, 5);
            addGetToHistory(1, 9, 6, 7);

            assertLinearizable();
        }
    }

    @Nested
    class NonLinearizableHistories {
        @Test
        void stale_read_is_not_linearizable() {
            addPutToHistory(1, 7, 0, 1);
            addGetToHistory(2, 0, 2, 3);

            assertNotLinearizable();
        }

        @Test
        void read_of_a_never_written_value_is_not_linearizable() {
            addGetToHistory(2, 99, 2, 3);

            assertNotLinearizable();
        }

        @Test
        void read_older_than_an_earlier_read_is_not_linearizable() {
            addPutToHistory(1, 7, 0, 100);
            addGetToHistory(2, 7, 1, 2);
            addGetToHistory(3, 0, 3, 4);

            assertNotLinearizable();
        }

        @Test
        void observed_write_that_disappears_again_is_not_linearizable() {
            addPutWithUnknownOutcome(1, 7, 0);
            addGetToHistory(2, 0, 1, 2);
            addGetToHistory(2, 7, 3, 4);
            addGetToHistory(2, 0, 5, 6);

            assertNotLinearizable();
        }

        @Test
        void read_of_a_write_before_its_invocation_is_not_linearizable() {
            addGetToHistory(2, 7, 1, 2);
            addPutWithUnknownOutcome(1, 7, 5);

            assertNotLinearizable();
        }

        @Test
        void success_of_two_conflicting_compare_and_sets_is_not_linearizable() {
            addPutToHistory(1, 1, 0, 1);
            addCasToHistory(2, 1, 2, true, 2, 9);
            addCasToHistory(3, 1, 3, true, 2, 9);

            assertNotLinearizable();
        }

        @Test
        void lost_acknowledged_write_is_not_linearizable() {
            addPutToHistory(1, 1, 0, 1);
            addPutToHistory(1, 2, 2, 3);
            addGetToHistory(1, 1, 4, 5);

            assertNotLinearizable();
        }

        @Test
        void verdict_names_the_operation_that_breaks_linearizability() {
            addPutToHistory(1, 7, 0, 1);
            addGetToHistory(2, 0, 2, 3);

            assertThat(checker.check(history))
                    .isInstanceOfSatisfying(
                            Verdict.NotLinearizable.class,
                            verdict -> assertThat(verdict.explanation()).contains("get(0) -> Output[value=0]"));
        }
    }

    @Test
    void search_that_exceeds_its_step_limit_returns_unknown() {
        for (int i = 1; i <= 30; i++) {
            addPutToHistory(i, i, 0, 1000);
        }
        addPutToHistory(31, 1, 0, 1000); // Writing a value twice forces the checker to search.
        addGetToHistory(99, 999, 1001, 1002);

        assertThat(new LinearizabilityChecker<>(new KvModel(), 10_000).check(history))
                .isInstanceOf(Verdict.Unknown.class);
    }

    @Test
    void valid_suggested_order_is_accepted_without_a_search() {
        for (int i = 1; i <= 60; i++) {
            addPutToHistory(i, i, 0, 1000);
        }
        addGetToHistory(99, 60, 1001, 1002);

        assertThat(new LinearizabilityChecker<>(new KvModel(), 10)
                        .checkInOrder(history)
                        .isLinearizable())
                .isTrue();
    }

    @Test
    @Tag("extended")
    void checker_agrees_with_brute_force_on_small_histories() {
        int illegal = 0;
        for (long seed = 0; seed < 20_000; seed++) {
            history.clear();
            addRandomOperationsToHistory(Randomness.of(seed, "history"));

            boolean expected = isLinearizableByBruteForce(new ArrayList<>(history), 0L);
            illegal += expected ? 0 : 1;

            assertThat(checker.check(history).isLinearizable())
                    .as(() -> history.toString())
                    .isEqualTo(expected);
            assertThat(checker.checkInOrder(history).isLinearizable())
                    .as(() -> "verdict with a suggested order: " + history)
                    .isEqualTo(expected);
        }
        assertThat(illegal).isBetween(2_000, 18_000);
    }

    @Test
    @Tag("extended")
    void valid_history_is_accepted_and_rejected_after_corrupting_one_read() {
        for (long seed = 0; seed < 200; seed++) {
            history.clear();
            Randomness random = Randomness.of(seed, "object");
            int stale = generateValidHistory(random, 400);

            assertThat(checker.check(history).isLinearizable())
                    .as("seed %d", seed)
                    .isTrue();

            Operation<Input, Output> read = history.get(stale);
            history.set(
                    stale,
                    new Operation<>(
                            read.process(),
                            read.input(),
                            new Output(123456789L),
                            Outcome.OK,
                            read.invokedAt(),
                            read.returnedAt()));

            assertThat(checker.check(history).isLinearizable())
                    .as("seed %d", seed)
                    .isFalse();
        }
    }

    /** Generates a linearizable history of overlapping operations on a map. Returns the index of its last read. */
    private int generateValidHistory(Randomness random, int calls) {
        long[] values = new long[3];
        long time = 0;
        int read = -1;
        for (int i = 0; i < calls; i++) {
            time += 10;
            long key = random.below(values.length);
            long invoked = time - random.below(40);
            long returned = time + random.below(40);
            Kind kind = random.pick(List.of(Kind.values()));
            Input input = kind == Kind.GET
                    ? Input.get(key)
                    : kind == Kind.PUT ? Input.put(key, i + 1) : Input.cas(key, values[(int) key], i + 1);
            Long after = new KvModel().step(values[(int) key], input, null);
            boolean changed = after != null && after != values[(int) key];
            Output output = new Output(kind == Kind.GET ? values[(int) key] : kind == Kind.PUT || changed ? 1 : 0);
            values[(int) key] = after == null ? 0 : after;
            boolean lost = random.chance(0.05) && kind != Kind.GET;
            history.add(new Operation<>(
                    i,
                    input,
                    lost ? null : output,
                    lost ? Outcome.UNKNOWN : Outcome.OK,
                    invoked,
                    lost ? Long.MAX_VALUE : returned));
            read = kind == Kind.GET ? i : read;
        }
        return read;
    }

    private void addRandomOperationsToHistory(Randomness random) {
        int calls = random.between(1, 6);
        for (int i = 0; i < calls; i++) {
            long from = random.below(12);
            long to = from + random.below(6);
            switch (random.between(0, 4)) {
                case 0 -> addPutToHistory(i, random.between(1, 3), from, to);
                case 1 -> addPutWithUnknownOutcome(i, random.between(1, 3), from);
                case 2 -> addCasToHistory(i, random.below(3), random.between(1, 3), random.chance(0.5), from, to);
                default -> addGetToHistory(i, random.below(4), from, to);
            }
        }
    }

    /** Checks linearizability by trying every order of the operations. */
    private static boolean isLinearizableByBruteForce(List<Operation<Input, Output>> left, long state) {
        boolean someOk = false;
        for (Operation<Input, Output> operation : left) {
            someOk |= operation.outcome() == Outcome.OK;
        }
        if (!someOk) {
            return true;
        }
        for (Operation<Input, Output> first : left) {
            boolean mayBeFirst = true;
            for (Operation<Input, Output> other : left) {
                mayBeFirst &= other.returnedAt() >= first.invokedAt();
            }
            @Nullable Long after = new KvModel().step(state, first.input(), first.output());
            if (mayBeFirst && after != null) {
                List<Operation<Input, Output>> rest = new ArrayList<>(left);
                rest.remove(first);
                if (isLinearizableByBruteForce(rest, after)) {
                    return true;
                }
            }
        }
        return false;
    }

    private void addPutToHistory(long process, long value, long from, long to) {
        history.add(new Operation<>(process, Input.put(0, value), Output.DONE, Outcome.OK, from, to));
    }

    private void addPutWithUnknownOutcome(long process, long value, long from) {
        history.add(new Operation<>(process, Input.put(0, value), null, Outcome.UNKNOWN, from, Long.MAX_VALUE));
    }

    private void addCasToHistory(long process, long expected, long value, boolean done, long from, long to) {
        history.add(new Operation<>(
                process, Input.cas(0, expected, value), new Output(done ? 1 : 0), Outcome.OK, from, to));
    }

    private void addGetToHistory(long process, long seen, long from, long to) {
        history.add(new Operation<>(process, Input.get(0), new Output(seen), Outcome.OK, from, to));
    }

    private void assertLinearizable() {
        assertThat(checker.check(history)).isInstanceOf(Verdict.Linearizable.class);
    }

    private void assertNotLinearizable() {
        assertThat(checker.check(history)).isInstanceOf(Verdict.NotLinearizable.class);
    }
}
