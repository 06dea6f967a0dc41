package io.fairlead.chaos.real.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.chaos.check.Verdict;
import java.util.List;
import org.junit.jupiter.api.Test;

class HoldCheckerTest {
    private static Verdict checkHandover(Hold.End end, String nextMember, long nextToken, long nextFrom) {
        return new HoldChecker(List.of(
                        new Hold("a", nextMember, nextToken, nextFrom, 300, Hold.End.OPEN),
                        new Hold("other", "n3", 1, 150, 250, Hold.End.OPEN),
                        new Hold("a", "n1", 5, 100, 200, end)))
                .check();
    }

    @Test
    void a_holder_that_is_told_in_time_passes() {
        assertThat(checkHandover(Hold.End.TOLD, "n2", 6, 201)).isInstanceOf(Verdict.Linearizable.class);
    }

    @Test
    void an_overlap_fails_however_the_first_holder_ends() {
        for (Hold.End end : Hold.End.values()) {
            assertThat(checkHandover(end, "n2", 6, 199)).isInstanceOf(Verdict.NotLinearizable.class);
        }
    }

    @Test
    void a_token_that_does_not_increase_fails() {
        assertThat(checkHandover(Hold.End.TOLD, "n2", 5, 201)).isInstanceOf(Verdict.NotLinearizable.class);
        assertThat(checkHandover(Hold.End.TOLD, "n2", 4, 201)).isInstanceOf(Verdict.NotLinearizable.class);
    }

    @Test
    void a_run_is_undecided_unless_a_running_holder_loses_to_another_member() {
        assertThat(List.of(
                        new HoldChecker(List.of()).check(),
                        checkHandover(Hold.End.RELEASED, "n2", 6, 201),
                        checkHandover(Hold.End.PAUSED, "n2", 6, 201),
                        checkHandover(Hold.End.TOLD, "n1", 6, 201)))
                .hasOnlyElementsOfType(Verdict.Unknown.class);
    }
}
