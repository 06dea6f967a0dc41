package io.fairlead.cli.kvctl.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Durations in kvctl's options and output. */
class GoDurationConverterTest {
    private final GoDurationConverter converter = new GoDurationConverter();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0s",
                "7ns",
                "1.5µs",
                "500ms",
                "59.9s",
                "1m0s",
                "1m0.5s",
                "1m0.000005s",
                "1m0.000000001s",
                "1m30s",
                "25h0m1.25s"
            })
    void durations_are_formatted_in_go_syntax(String text) {
        assertThat(GoDurationConverter.format(converter.convert(text))).isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource({"1d, PT24H", "2 minutes, PT2M"})
    void durations_accept_days_and_spelled_out_units(String text, Duration expected) {
        assertThat(converter.convert(text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0", "5", "-5s", "5x"})
    void rejects_bare_numbers_negative_values_and_unknown_units(String text) {
        assertThatThrownBy(() -> converter.convert(text)).hasMessageContaining("5s, 1m30s or 500ms");
    }
}
