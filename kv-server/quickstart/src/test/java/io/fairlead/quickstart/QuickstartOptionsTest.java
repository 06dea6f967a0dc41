package io.fairlead.quickstart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the parsing of the arguments of {@code ./quickstart}. */
class QuickstartOptionsTest {
    private static QuickstartOptions parseOptions(String commandLine) {
        return QuickstartOptions.parse(List.of(commandLine.split(" ")));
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
    void demo_option_takes_an_optional_demo_name(String commandLine, boolean isClean, QuickstartOptions.DemoKind demo) {
        assertThat(parseOptions(commandLine)).isEqualTo(new QuickstartOptions(isClean, demo));
    }

    @ParameterizedTest
    @CsvSource({
        "--demo registy, unknown demo 'registy'",
        "--demo registry registry, unknown option 'registry'",
        "registry, unknown option 'registry'",
        "--clena, unknown option '--clena'",
    })
    void unknown_argument_is_rejected_with_usage(String commandLine, String problem) {
        assertThatThrownBy(() -> parseOptions(commandLine))
                .hasMessageStartingWith(problem + "\nusage: ./quickstart [--clean] [--demo [registry]]\n");
    }

    @Test
    void no_demo_is_selected_by_default() {
        assertThat(QuickstartOptions.parse(List.of()))
                .isEqualTo(new QuickstartOptions(false, QuickstartOptions.DemoKind.NONE));
    }
}
