package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ThrottleTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final VirtualWorker clock = new VirtualWorker();
    private final Throttle throttle = new Throttle(1000, clock);

    @Test
    void bandwidth_reservation_waits_for_earlier_reservations() {
        assertThat(throttle.reserveBytes(1000)).isZero();
        assertThat(throttle.reserveBytes(500)).isEqualTo(SECOND);
        assertThat(throttle.reserveBytes(1)).isEqualTo(3 * SECOND / 2);
        clock.advanceTime(SECOND);
        assertThat(throttle.reserveBytes(1000)).isEqualTo(SECOND / 2 + SECOND / 1000);
    }

    @Test
    void unused_bandwidth_does_not_accumulate() {
        throttle.reserveBytes(1000);
        clock.advanceTime(60 * SECOND);
        assertThat(throttle.backlogNanos()).isZero();
        assertThat(throttle.reserveBytes(1000)).isZero();
        assertThat(throttle.reserveBytes(1000)).isEqualTo(SECOND);
    }
}
