package io.fairlead.server.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the duration syntax, and the range of values that each parse method accepts. */
class DurationsTest {
    @ParameterizedTest
    @CsvSource({
        "1h30m, PT90M",
        "30m1h, PT90M",
        "500ms, PT0.5S",
        "1.001s, PT1.001S",
        ".5h, PT30M",
        "1.s, PT1S",
        "1us1µs1μs1ns, PT0.000003001S",
        "1.9ns, PT0.000000001S",
        "' 5s ', PT5S",
        "５s, PT5S",
        "0s, PT0S",
        "1d, PT24H",
        "1D2H3M4S, PT26H3M4S",
        "'1,5s', PT1.5S",
        "+5m, PT5M",
        "1h 30m, PT90M",
        "2 Days 1 hour, PT49H",
        "1 min 2 minutes 3 secs 1 second, PT3M4S",
        "1ds1hs1ss, PT25H1S"
    })
    void all_methods_accept_the_same_forms(String text, Duration expected) {
        assertThat(Durations.parse(text)).contains(expected);
        assertThat(Durations.parseUnsigned(text)).contains(expected);
        assertThat(Durations.parseSigned(text)).contains(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " ",
                "5",
                "s",
                ".s",
                "1h30",
                "1w",
                "1.2.3s",
                "1e3s",
                "1 000s",
                "1,000ms",
                "5s!",
                "x5s",
                "--5s",
                "PT5S",
                "9223372036854775808s"
            })
    void all_methods_reject_invalid_text(String text) {
        assertThat(Durations.parse(text)).isEmpty();
        assertThat(Durations.parseUnsigned(text)).isEmpty();
        assertThat(Durations.parseSigned(text)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"-5m", "-0s", "-0.5s", "-1h30m", "1h-30m"})
    void only_parse_signed_accepts_a_minus_sign_and_reads_it_as_java_does(String text) {
        assertThat(Durations.parseSigned(text)).contains(Duration.parse("PT" + text));
        assertThat(Durations.parseUnsigned(text)).isEmpty();
        assertThat(Durations.parse(text)).isEmpty();
    }

    @Test
    void zero_without_a_unit_is_accepted_only_by_the_plain_parse_method() {
        assertThat(Durations.parse("00")).contains(Duration.ZERO);
        assertThat(Durations.parseUnsigned("0")).isEmpty();
        assertThat(Durations.parseSigned("0")).isEmpty();
    }

    @Test
    void nanosecond_overflow_is_rejected_only_by_the_plain_parse_method() {
        assertThat(Durations.parse("9223372036854775807ns")).contains(Duration.ofNanos(Long.MAX_VALUE));
        assertThat(Durations.parse("365000d")).isEmpty();
        assertThat(Durations.parseUnsigned("365000d")).contains(Duration.ofDays(365_000));
    }

    @Test
    void very_long_number_is_rejected() {
        assertThat(Durations.parse("0." + "1".repeat(1_000_000) + "s")).isEmpty();
    }
}
