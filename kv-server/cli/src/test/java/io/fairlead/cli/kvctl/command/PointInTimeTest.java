package io.fairlead.cli.kvctl.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the parsing of absolute and relative times. */
class PointInTimeTest {
    /** A clock fixed at 15:00 in Berlin, which is 14:00 UTC. */
    private static final Clock CLOCK = Clock.fixed(Instant.parse("2026-01-31T14:00:00Z"), ZoneId.of("Europe/Berlin"));

    @ParameterizedTest
    @CsvSource({
        "10 minutes ago, 2026-01-31T13:50:00Z",
        "90s, 2026-01-31T13:58:30Z",
        "1h 30m ago, 2026-01-31T12:30:00Z",
        "2 Days ago, 2026-01-29T14:00:00Z",
        "14:30, 2026-01-31T13:30:00Z",
        "15:30, 2026-01-30T14:30:00Z",
        "2026-01-30, 2026-01-29T23:00:00Z",
        "2026-01-30 08:15, 2026-01-30T07:15:00Z",
        "2026-01-30T08:15:00Z, 2026-01-30T08:15:00Z",
        "2026-01-30T08:15:00+02:00, 2026-01-30T06:15:00Z"
    })
    void absolute_and_relative_times_are_parsed(String text, Instant expected) {
        assertThat(new PointInTime(text).toInstant(CLOCK)).isEqualTo(expected);
    }

    @Test
    void time_of_yesterday_is_local_time_across_a_daylight_saving_change() {
        Clock afterChange = Clock.fixed(Instant.parse("2026-03-29T10:00:00Z"), CLOCK.getZone());

        assertThat(new PointInTime("14:30").toInstant(afterChange)).isEqualTo("2026-03-28T13:30:00Z");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "ago", "yesterday", "10 parsecs ago", "5 minutes or so", "25:00", "-1"})
    void invalid_time_is_rejected_with_examples(String text) {
        assertThatThrownBy(() -> new PointInTime(text).toInstant(CLOCK)).hasMessageContaining("'10 minutes ago'");
    }
}
