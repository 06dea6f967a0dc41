package io.fairlead.chaos.history;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import io.fairlead.chaos.check.LinearizabilityChecker;
import io.fairlead.chaos.check.Model;
import io.fairlead.chaos.check.Operation;
import io.fairlead.chaos.check.RandomHistories;
import io.fairlead.chaos.check.RandomHistories.Effect;
import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.history.Transaction.Kind;
import io.fairlead.chaos.history.Transaction.Step;
import io.fairlead.chaos.sim.Randomness;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SerialOrderTest {
    /** A reference model that executes list-append transactions sequentially. */
    private static final class Lists implements Model<Map<JsonNode, List<JsonNode>>, Transaction, Transaction> {
        @Override
        public Map<JsonNode, List<JsonNode>> initial() {
            return Map.of();
        }

        @Override
        public @Nullable Map<JsonNode, List<JsonNode>> step(
                Map<JsonNode, List<JsonNode>> state, Transaction input, @Nullable Transaction output) {
            Effect<Map<JsonNode, List<JsonNode>>, Transaction> effect = effect(state, input);
            return output == null || output.equals(effect.answer()) ? effect.after() : null;
        }
    }

    @Test
    void histories_are_judged_as_by_a_plain_search() {
        int wrong = 0;
        for (long seed = 0; seed < 5_000; seed++) {
            Randomness random = Randomness.of(seed, "transactions");
            List<Operation<Transaction, Transaction>> history = run(random, 4, 10, 0.1);
            if (random.chance(0.7)) {
                RandomHistories.damage(random, history, call -> shortened(Objects.requireNonNull(call.output())));
            }

            boolean expected =
                    new LinearizabilityChecker<>(new Lists()).check(history).isLinearizable();

            assertThat(SerialOrder.check(history).isLinearizable())
                    .as(() -> "transactions: " + history)
                    .isEqualTo(expected);
            wrong += expected ? 0 : 1;
        }
        assertThat(wrong).isBetween(500, 4_500);
    }

    @Test
    void twenty_thousand_transactions_are_no_trouble() {
        assertThat(SerialOrder.check(run(Randomness.of(1, "transactions"), 20, 20_000, 0.05))
                        .isLinearizable())
                .isTrue();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            lost update            | [["r","x",[]],["append","x",1]]         | [["r","x",[]],["append","x",2]]
            G2                     | [["r","x",[]],["append","y",1]]         | [["r","y",[]],["append","x",2]]
            G1c                    | [["append","x",1],["r","y",[2]]]        | [["append","y",2],["r","x",[1]]]
            G-single               | [["append","x",1],["append","y",1]]     | [["r","x",[1]],["r","y",[]]]
            internal               | [["append","x",1],["r","x",[]]]         | [["r","x",[]]]
            phantom                | [["append","x",1]]                      | [["r","x",[7]]]
            G1b                    | [["append","x",1],["append","x",2]]     | [["r","x",[1]]]
            """)
    void an_anomaly_is_named(String name, String first, String second) throws IOException {
        String history = String.join(
                "\n",
                line("invoke", 1, first),
                line("invoke", 2, second),
                line("ok", 1, first),
                line("ok", 2, second),
                line("invoke", 3, "[[\"r\",\"x\",null]]"));

        Verdict verdict = HistoryModel.TRANSACTIONS
                .judge(new BufferedReader(new StringReader(history)))
                .verdict();

        assertThat(verdict)
                .isInstanceOfSatisfying(
                        Verdict.NotLinearizable.class,
                        wrong -> assertThat(wrong.explanation()).startsWith(name));
    }

    private static String line(String type, int process, String value) {
        return "{\"type\":\"" + type + "\",\"process\":" + process + ",\"value\":" + value + "}";
    }

    private static List<Operation<Transaction, Transaction>> run(
            Randomness random, int clients, int calls, double unanswered) {
        AtomicInteger value = new AtomicInteger();
        return RandomHistories.of(
                random, clients, calls, unanswered, Map.of(), state -> draw(random, value), SerialOrderTest::effect);
    }

    private static Transaction draw(Randomness random, AtomicInteger value) {
        List<Step> steps = new ArrayList<>();
        for (int left = random.between(1, 3); left > 0; left--) {
            JsonNode key = IntNode.valueOf(value.get() / 100 * 10 + random.between(0, 2));
            steps.add(
                    random.chance(0.5)
                            ? new Step(Kind.READ, key, List.of())
                            : new Step(Kind.APPEND, key, List.of(IntNode.valueOf(value.incrementAndGet()))));
        }
        return new Transaction(steps);
    }

    private static Effect<Map<JsonNode, List<JsonNode>>, Transaction> effect(
            Map<JsonNode, List<JsonNode>> state, Transaction input) {
        Map<JsonNode, List<JsonNode>> after = new HashMap<>(state);
        List<Step> done = new ArrayList<>();
        for (Step step : input.steps()) {
            List<JsonNode> list = after.getOrDefault(step.key(), List.of());
            if (step.kind() == Kind.READ) {
                done.add(new Step(Kind.READ, step.key(), list));
            } else {
                List<JsonNode> longer = new ArrayList<>(list);
                longer.addAll(step.values());
                after.put(step.key(), longer);
                done.add(step);
            }
        }
        return new Effect<>(after, new Transaction(done));
    }

    /** Removes the last value from every read result. */
    private static Transaction shortened(Transaction answer) {
        List<Step> steps = new ArrayList<>();
        for (Step step : answer.steps()) {
            boolean cut = step.kind() == Kind.READ && !step.values().isEmpty();
            steps.add(
                    cut
                            ? new Step(
                                    Kind.READ,
                                    step.key(),
                                    step.values().subList(0, step.values().size() - 1))
                            : step);
        }
        return new Transaction(steps);
    }
}
