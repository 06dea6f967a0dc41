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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SerializabilityCheckerTest {
    /** A reference model that executes list-append transactions sequentially. */
    private static final class SequentialListModel
            implements Model<Map<JsonNode, List<JsonNode>>, Transaction, Transaction> {
        @Override
        public Map<JsonNode, List<JsonNode>> initial() {
            return Map.of();
        }

        @Override
        public @Nullable Map<JsonNode, List<JsonNode>> step(
                Map<JsonNode, List<JsonNode>> state, Transaction input, @Nullable Transaction output) {
            Effect<Map<JsonNode, List<JsonNode>>, Transaction> effect = applyTransaction(state, input);
            return output == null || output.equals(effect.result()) ? effect.after() : null;
        }
    }

    @Test
    @Tag("extended")
    void serializability_checker_agrees_with_exhaustive_search() {
        int invalid = 0;
        for (long seed = 0; seed < 5_000; seed++) {
            Randomness random = Randomness.of(seed, "transactions");
            List<Operation<Transaction, Transaction>> history = randomHistory(random, 4, 10, 0.1);
            if (random.chance(0.7)) {
                RandomHistories.corruptOneResult(
                        random, history, call -> truncateReads(Objects.requireNonNull(call.output())));
            }

            boolean expected = new LinearizabilityChecker<>(new SequentialListModel())
                    .check(history)
                    .isLinearizable();

            assertThat(SerializabilityChecker.check(history).isLinearizable())
                    .as(() -> "transactions: " + history)
                    .isEqualTo(expected);
            invalid += expected ? 0 : 1;
        }
        assertThat(invalid).isBetween(500, 4_500);
    }

    @Test
    @Tag("extended")
    void valid_history_of_20000_transactions_passes() {
        assertThat(SerializabilityChecker.check(randomHistory(Randomness.of(1, "transactions"), 20, 20_000, 0.05))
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
    void each_anomaly_is_reported_by_its_standard_name(String name, String first, String second) throws IOException {
        String history = String.join(
                "\n",
                historyLine("invoke", 1, first),
                historyLine("invoke", 2, second),
                historyLine("ok", 1, first),
                historyLine("ok", 2, second),
                historyLine("invoke", 3, "[[\"r\",\"x\",null]]"));

        Verdict verdict = HistoryModel.TRANSACTIONS
                .check(new BufferedReader(new StringReader(history)))
                .verdict();

        assertThat(verdict)
                .isInstanceOfSatisfying(
                        Verdict.NotLinearizable.class,
                        invalid -> assertThat(invalid.explanation()).startsWith(name));
    }

    private static String historyLine(String type, int process, String value) {
        return "{\"type\":\"" + type + "\",\"process\":" + process + ",\"value\":" + value + "}";
    }

    private static List<Operation<Transaction, Transaction>> randomHistory(
            Randomness random, int clients, int calls, double unknownOutcomeRate) {
        AtomicInteger value = new AtomicInteger();
        return RandomHistories.generateLinearizableHistory(
                random,
                clients,
                calls,
                unknownOutcomeRate,
                Map.of(),
                state -> randomTransaction(random, value),
                SerializabilityCheckerTest::applyTransaction);
    }

    private static Transaction randomTransaction(Randomness random, AtomicInteger value) {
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

    private static Effect<Map<JsonNode, List<JsonNode>>, Transaction> applyTransaction(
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
    private static Transaction truncateReads(Transaction response) {
        List<Step> steps = new ArrayList<>();
        for (Step step : response.steps()) {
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
