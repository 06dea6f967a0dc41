package io.fairlead.chaos.real;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.PriorityQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the schedule of calls at 200 per second, in virtual time. */
class PacerTest {
    private static final long MILLI = 1_000_000;

    private final Pacer pacer = new Pacer(200);

    @ParameterizedTest
    @CsvSource({"0, 2000", "31, 2000", "99, 2000", "200, 1000"})
    void default_clients_reach_the_rate_while_calls_take_less_than_100_ms(long latencyMillis, int expectedCalls) {
        PriorityQueue<Long> freeAt = new PriorityQueue<>(Collections.nCopies(ExperimentPlan.clientsFor(200, 1), 0L));
        int calls = 0;
        while (true) {
            long now = freeAt.remove();
            long start = Math.max(now, pacer.reserve(now));
            if (start >= 10_000 * MILLI) {
                break;
            }
            calls++;
            freeAt.add(start + latencyMillis * MILLI);
        }
        assertThat(calls).isEqualTo(expectedCalls);
    }

    @Test
    void backlog_is_limited_to_one_second_and_ends_with_its_phase() {
        assertThat(pacer.reserve(60_000 * MILLI)).isEqualTo(59_000 * MILLI);

        pacer.dropBacklog(60_000 * MILLI);
        assertThat(pacer.reserve(60_000 * MILLI)).isEqualTo(60_000 * MILLI);
        assertThat(pacer.reserve(60_000 * MILLI)).isEqualTo(60_005 * MILLI);
    }
}
