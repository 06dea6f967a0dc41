package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests how the limit on messages in flight to a follower adapts to its response times. */
class InflightsTest {
    private static final int LIMIT = 64;
    private static final long FAST_ROUND_TRIP = 1_000;

    private final Inflights window = new Inflights(LIMIT, 10_000);
    private long lastIndex;
    private long now;

    private void addMessagesToWindow(int messages) {
        for (int i = 0; i < messages; i++) {
            window.add(++lastIndex, 1, now);
        }
    }

    private void fillWindow() {
        while (!window.isFull()) {
            addMessagesToWindow(1);
        }
    }

    /** Acknowledges all messages in flight, in order, after a round trip of {@code nanos}. */
    private void acknowledgeAll(long nanos) {
        now += nanos;
        for (long index = lastIndex - window.count() + 1; index <= lastIndex; index++) {
            window.releaseUpTo(index, now);
        }
    }

    @Test
    void in_flight_window_is_full_at_the_byte_limit() {
        window.add(1, 9_999, now);
        assertThat(window.isFull()).isFalse();
        window.add(2, 1, now);
        assertThat(window.isFull()).isTrue();
    }

    @Test
    void saturated_in_flight_window_grows_to_its_limit() {
        for (int round = 0; round < 100; round++) {
            fillWindow();
            acknowledgeAll(FAST_ROUND_TRIP);
        }
        assertThat(window.windowSize()).isEqualTo(LIMIT);
        fillWindow();
        assertThat(window.count()).isEqualTo(LIMIT);
    }

    @Test
    void unsaturated_in_flight_window_keeps_its_size() {
        int before = window.windowSize();
        for (int round = 0; round < 100; round++) {
            addMessagesToWindow(before - 1);
            acknowledgeAll(FAST_ROUND_TRIP);
        }
        assertThat(window.windowSize()).isEqualTo(before);
    }

    @Test
    void in_flight_window_is_halved_once_per_round_of_slow_responses() {
        for (int round = 0; round < 100; round++) {
            fillWindow();
            acknowledgeAll(FAST_ROUND_TRIP);
        }
        fillWindow();
        acknowledgeAll(10 * FAST_ROUND_TRIP);
        assertThat(window.windowSize()).isEqualTo(LIMIT / 2);

        fillWindow();
        acknowledgeAll(10 * FAST_ROUND_TRIP);
        assertThat(window.windowSize()).as("after a second slow round").isEqualTo(LIMIT / 4);
    }

    @Test
    void duplicate_acknowledgment_does_not_shrink_the_in_flight_window() {
        int before = window.windowSize();
        addMessagesToWindow(1);
        acknowledgeAll(FAST_ROUND_TRIP);
        addMessagesToWindow(2);
        window.releaseUpTo(lastIndex - 2, now);
        acknowledgeAll(FAST_ROUND_TRIP);
        assertThat(window.windowSize()).isEqualTo(before);
    }
}
