package io.fairlead.quickstart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the parsing of the arguments of {@code ./quickstart}. */
class QuickstartOptionsTest {
    private static QuickstartOptions options(String typed) {
        return QuickstartOptions.parse(List.of(typed.split(" ")));
    }

    @ParameterizedTest
    @CsvSource({
        "--clean, true, NONE",
        "--demo, false, STORE",
        "--demo --clean, true, STORE",
        "--demo registry, false, REGISTRY",
        "--clean --demo registry, true, REGISTRY",
        "--demo registry --clean, true, REGISTRY",
    })
    void a_tour_is_named_behind_demo(String typed, boolean isClean, QuickstartOptions.DemoKind tour) {
        assertThat(options(typed)).isEqualTo(new QuickstartOptions(isClean, tour));
    }

    @ParameterizedTest
    @CsvSource({
        "--demo registy, unknown demo 'registy'",
        "--demo registry registry, unknown option 'registry'",
        "registry, unknown option 'registry'",
        "--clena, unknown option '--clena'",
    })
    void a_wrong_word_is_named_and_all_right_ones_are_said(String typed, String problem) {
        assertThatThrownBy(() -> options(typed))
                .hasMessageStartingWith(problem + "\nusage: ./quickstart [--clean] [--demo [registry]]\n");
    }

    @Test
    void without_options_the_members_run_on() {
        assertThat(QuickstartOptions.parse(List.of()))
                .isEqualTo(new QuickstartOptions(false, QuickstartOptions.DemoKind.NONE));
    }
}
