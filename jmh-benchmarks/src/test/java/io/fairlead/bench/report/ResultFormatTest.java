package io.fairlead.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ResultFormatTest {
    @Test
    void values_are_rounded_and_written_on_one_line() throws IOException {
        List<Object> values = List.of(1.23456, 7.0, 7L, Double.NaN, true, "a \"b\"", Duration.ofSeconds(1));

        assertThat(ResultFormat.toJson(values)).isEqualTo("[1.235, 7, 7, null, true, \"a \\\"b\\\"\", \"PT1S\"]\n");
    }

    @Test
    void nested_values_are_indented() throws IOException {
        assertThat(ResultFormat.toJson(Map.of("runs", List.of(Map.of("gaps", List.of(1, 2)), Map.of(), List.of()))))
                .isEqualTo("""
                {
                  "runs": [
                    {
                      "gaps": [1, 2]
                    },
                    {},
                    []
                  ]
                }
                """);
    }
}
