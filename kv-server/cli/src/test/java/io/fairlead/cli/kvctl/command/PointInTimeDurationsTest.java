package io.fairlead.cli.kvctl.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Points in time that are given as a duration before now. */
class PointInTimeDurationsTest {
    private static final Clock CLOCK = Clock.fixed(Instant.parse("2026-01-31T14:00:00Z"), ZoneOffset.UTC);

    @ParameterizedTest
    @CsvSource({"500ms, PT0.5S", "500 ms ago, PT0.5S", "1.5h, PT90M", "999999999d, P999999999D"})
    void duration_is_subtracted_from_now(String text, Duration expected) {
        assertThat(new PointInTime(text).toInstant(CLOCK))
                .isEqualTo(CLOCK.instant().minus(expected));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0 ago", "5 ago", "-5m", "-5m ago", "1000000000d", "1000000000s ago"})
    void rejects_bare_numbers_negative_values_and_numbers_of_ten_digits(String text) {
        assertThatThrownBy(() -> new PointInTime(text).toInstant(CLOCK)).hasMessageContaining("'10 minutes ago'");
    }
}
