package io.fairlead.chaos.history;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.fairlead.chaos.check.LinearizabilityChecker;
import io.fairlead.chaos.check.Operation;
import io.fairlead.chaos.check.RandomHistories;
import io.fairlead.chaos.check.RandomHistories.Effect;
import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.history.RevisionStoreModel.Function;
import io.fairlead.chaos.history.RevisionStoreModel.Input;
import io.fairlead.chaos.history.RevisionStoreModel.Response;
import io.fairlead.chaos.history.RevisionStoreModel.State;
import io.fairlead.chaos.history.RevisionStoreModel.Version;
import io.fairlead.chaos.sim.Randomness;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RevisionStoreModelTest {
    private static final RevisionStoreModel STORE = new RevisionStoreModel();

    @Test
    void revision_checker_agrees_with_exhaustive_search() {
        int invalid = 0;
        for (long seed = 0; seed < 5_000; seed++) {
            Randomness random = Randomness.of(seed, "revisions");
            List<Operation<Input, Response>> history = randomHistory(random, 4, 14, 0.2);
            if (random.chance(0.6)) {
                RandomHistories.corruptOneResult(
                        random, history, call -> corruptResponse(random, Objects.requireNonNull(call.output())));
            }

            boolean expected = new LinearizabilityChecker<>(RandomHistories.withoutOptimizations(STORE))
                    .check(history)
                    .isLinearizable();

            assertThat(new LinearizabilityChecker<>(STORE).check(history).isLinearizable())
                    .as(() -> "calls: " + history)
                    .isEqualTo(expected);
            assertThat(RevisionChecker.check(history).isLinearizable())
                    .as(() -> "in the order of revisions: " + history)
                    .isEqualTo(expected);
            invalid += expected ? 0 : 1;
        }
        assertThat(invalid).isBetween(500, 4_500);
    }

    @Test
    void long_history_is_linearized_by_revision_order() {
        List<Operation<Input, Response>> history = randomHistory(Randomness.of(1, "revisions"), 50, 50_000, 0.02);

        Verdict verdict = new LinearizabilityChecker<>(STORE, 1).checkInOrder(RevisionOrder.sortByRevision(history));

        assertThat(verdict).isInstanceOf(Verdict.Linearizable.class);
    }

    @Test
    @Tag("extended")
    void stale_read_is_detected_in_long_history() {
        List<Operation<Input, Response>> history = randomHistory(Randomness.of(1, "revisions"), 50, 50_000, 0.02);
        Operation<Input, Response> read = history.stream()
                .filter(call -> call.input().function() == Function.GET && call.output() != null)
                .skip(5_000)
                .findFirst()
                .orElseThrow();
        Response response = Objects.requireNonNull(read.output());
        Operation<Input, Response> stale = new Operation<>(
                read.process(),
                read.input(),
                new Response(response.revision() - 100, true, Version.NONE),
                read.outcome(),
                read.invokedAt(),
                read.returnedAt());
        history.set(history.indexOf(read), stale);

        assertThat(RevisionChecker.check(history))
                .isInstanceOfSatisfying(
                        Verdict.NotLinearizable.class,
                        invalid -> assertThat(invalid.evidence().orElseThrow().breaking())
                                .isEqualTo(stale));
    }

    private static List<Operation<Input, Response>> randomHistory(
            Randomness random, int clients, int calls, double unknownOutcomeRate) {
        return RandomHistories.generateLinearizableHistory(
                random,
                clients,
                calls,
                unknownOutcomeRate,
                STORE.initial(),
                state -> randomRequest(random, state),
                RevisionStoreModelTest::applyRequest);
    }

    private static Input randomRequest(Randomness random, State state) {
        IntNode key = IntNode.valueOf(random.between(1, 3));
        IntNode value = IntNode.valueOf(random.between(1, 1_000_000));
        return switch (random.pick(List.of(Function.values()))) {
            case GET -> new Input(Function.GET, key, NullNode.getInstance(), 0);
            case PUT -> new Input(Function.PUT, key, value, 0);
            case DELETE -> new Input(Function.DELETE, key, NullNode.getInstance(), 0);
            case CAS -> {
                long written = state.versionOf(key).modified();
                yield new Input(Function.CAS, key, value, random.chance(0.7) ? written : Math.max(0, written - 1));
            }
        };
    }

    private static Effect<State, Response> applyRequest(State state, Input input) {
        State after = Objects.requireNonNull(STORE.step(state, input, null));
        boolean read = input.function() == Function.GET;
        Version found = read ? state.versionOf(input.key()) : Version.NONE;
        return new Effect<>(after, new Response(after.revision(), read || after != state, found));
    }

    private static Response corruptResponse(Randomness random, Response response) {
        long revision = Math.max(1, response.revision() + random.between(-1, 1));
        return random.chance(0.5)
                ? new Response(revision, response.done(), response.found())
                : new Response(response.revision(), response.done(), Version.NONE);
    }
}
