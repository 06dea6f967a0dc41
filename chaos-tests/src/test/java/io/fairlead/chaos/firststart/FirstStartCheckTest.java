package io.fairlead.chaos.firststart;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the first-start decisions of the server and the store against the operator's faults. */
public class FirstStartCheckTest {
    /** {@code FirstStartMutantsTest} shows that these seeds find each bug in {@code first-start.bugs}. */
    public static final int SEEDS = 2600;

    /** The setup with a backup is large, and has the same steps as that with a password. */
    static List<String> setups() {
        return FirstStartCheck.setups().stream()
                .filter(setup -> !setup.equals("server-backup"))
                .toList();
    }

    @Test
    @Tag("extended")
    void seeds_break_no_rule() {
        assertThat(FirstStartCheck.simulate(0, SEEDS)).isEmpty();
    }

    @Test
    void first_seeds_break_no_rule() {
        assertThat(FirstStartCheck.simulate(0, 150)).isEmpty();
    }

    @Tag("extended")
    @ParameterizedTest
    @MethodSource("setups")
    void no_state_with_one_fault_breaks_a_rule(String setup) {
        FirstStartCheck.Result result = FirstStartCheck.explore(setup, 1, 1_000_000);

        assertThat(result.violation()).isEmpty();
        assertThat(result.isComplete()).isTrue();
    }
}
