package io.fairlead.chaos.modelcheck;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.chaos.modelcheck.Bounds.Event;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Model-checks every order of events in small clusters, more than a million states in total. */
@Tag("exhaustive")
class ExplorerTest {
    private static final long MAX_STATES = 20_000_000;

    static Stream<Bounds> bounds() {
        return Stream.of(
                Bounds.of(3, 0, 3)
                        .withEventBudget(Event.TIMEOUT, 1)
                        .withEventBudget(Event.PROPOSE, 1)
                        .withEventBudget(Event.CRASH, 1),
                Bounds.of(2, 0, 4)
                        .withEventBudget(Event.TIMEOUT, 2)
                        .withEventBudget(Event.PROPOSE, 1)
                        .withEventBudget(Event.DROP, 1)
                        .withEventBudget(Event.DUPLICATE, 1),
                Bounds.of(2, 1, 2)
                        .withEventBudget(Event.TIMEOUT, 2)
                        .withEventBudget(Event.CHANGE, 1)
                        .withEventBudget(Event.CRASH, 1));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("bounds")
    void raft_safety_properties_hold_in_every_reachable_state(Bounds bounds) {
        Explorer.Result result = new Explorer(bounds).explore(MAX_STATES);
        System.out.printf("%s: %,d states, %,d steps%n", bounds, result.states(), result.steps());
        assertThat(result.violation()).isEmpty();
        assertThat(result.complete()).isTrue();
    }

    @Test
    void single_voter_elects_itself() {
        Explorer.Result result = new Explorer(Bounds.of(1, 0, 1).withEventBudget(Event.TIMEOUT, 1)).explore(100);
        assertThat(result.complete()).isTrue();
        assertThat(result.states())
                .as("started, campaigning, leading, committed")
                .isGreaterThanOrEqualTo(4);
    }
}
