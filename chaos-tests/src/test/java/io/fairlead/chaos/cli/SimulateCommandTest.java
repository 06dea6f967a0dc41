package io.fairlead.chaos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class SimulateCommandTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--faults=net      | unknown fault net; valid faults are ",
                "--nodes=x         | --nodes must be a number or a range, such as 3 or 3..5, not x",
                "--nodes=9         | the number of voters must be a range within 1 to 7, not 9 to 9",
                "--nodes=5..3      | the number of voters must be a range within 1 to 7, not 5 to 3",
                "--seeds=0         | --seeds, --threads and --max-failures must be at least 1",
                "--threads=0       | --seeds, --threads and --max-failures must be at least 1",
                "--max-failures=-1 | --seeds, --threads and --max-failures must be at least 1",
            })
    void invalid_option_prints_one_line_error_without_stack_trace(String option, String expectedMessage) {
        StringWriter errors = new StringWriter();
        int status = new CommandLine(new SimulateCommand())
                .setErr(new PrintWriter(errors, true))
                .execute(option);
        assertThat(status).isEqualTo(2);
        assertThat(errors.toString().lines().findFirst())
                .hasValueSatisfying(line -> assertThat(line).startsWith(expectedMessage));
        assertThat(errors.toString()).doesNotContain("\tat ");
    }
}
