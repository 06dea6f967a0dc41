package io.fairlead.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Measures the simulator's speed. Warns below 70% of the target, and fails below 10%. */
@EnabledIfSystemProperty(
        named = "speed",
        matches = "true",
        disabledReason = "needs an idle machine: -Dspeed -Dtest.jvm=")
@Tag("extended")
class SimulationSpeedTest {
    private static final double TARGET_EVENTS_PER_SECOND = 1_000_000;
    private static final double TARGET_SPEEDUP = 1_000;
    private static final double WARN_BELOW = 0.7;
    private static final double FAIL_BELOW = 0.1;

    @Test
    void simulation_speed_on_one_core_is_at_least_10_percent_of_target() {
        SimulationSpeed speed =
                SimulationSpeed.measure(seed -> Scenario.moderate(seed, 5, 50), TimeUnit.SECONDS.toNanos(20), 5);
        System.out.println("simulator: " + speed);
        double share = Math.min(speed.eventsPerSecond() / TARGET_EVENTS_PER_SECOND, speed.speedup() / TARGET_SPEEDUP);
        if (share < WARN_BELOW) {
            System.out.println(
                    "WARNING: the simulator is slow; the target is 1,000,000 events/s and 1,000 x real time");
        }
        assertThat(share).as("fraction of the target speed: " + speed).isGreaterThan(FAIL_BELOW);
    }
}
