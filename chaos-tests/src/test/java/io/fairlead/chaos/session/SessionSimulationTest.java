package io.fairlead.chaos.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.chaos.FailureReport;
import io.fairlead.chaos.FreshSeeds;
import io.fairlead.chaos.Scenario;
import io.fairlead.chaos.SimulationResult;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Simulates clients with sessions under all faults, and runs each seed twice. {@code -Dsessions.seeds=N} sets the
 * number of seeds and {@code -Dsessions.start=S} the first. Use {@code chaos-tests/bin/chaos simulate --store sessions}
 * to investigate a failing seed.
 */
@Tag("extended")
class SessionSimulationTest {
    private static final int SEEDS = Integer.getInteger("sessions.seeds", 60);
    private static final int FRESH_SEEDS = Integer.getInteger("sessions.fresh", 10);
    private static final long START = Long.getLong("sessions.start", 4_000_000);

    @Test
    void every_command_of_a_session_takes_effect_once() {
        runSeedRangeTwice(START, SEEDS);
    }

    @Test
    void new_random_seeds_pass() {
        long start = FreshSeeds.start();
        System.out.printf("simulating sessions from a fresh seed on: -Dsessions.start=%d%n", start);
        runSeedRangeTwice(start, FRESH_SEEDS);
    }

    /**
     * Runs seeds that cover these cases.
     *
     * <ul>
     *   <li>4000035: a snapshot that cannot be published must be closed.
     *   <li>300040208: a client with long pauses must fetch its result in time.
     *   <li>2000002549, 2000003107: a new command reuses the sequence number of a rejected one, which the group has
     *       already discarded.
     *   <li>2000008824: a client's sleep and timeout exceed the cluster's recovery time.
     *   <li>2000101124, 2000104599: a member that takes a snapshot must not delete one that it has just fetched.
     *   <li>2000100397: a voter's quorum depends on a lost disk, without the leader knowing.
     *   <li>2000105507: the idle phase starts while the leader is being removed.
     * </ul>
     */
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(
            longs = {
                4_000_035,
                300_040_208,
                2_000_002_549,
                2_000_003_107,
                2_000_008_824,
                2_000_101_124,
                2_000_104_599,
                2_000_100_397,
                2_000_105_507
            })
    void previously_failing_seeds_pass(long seed) {
        runTwiceAndCompare(seed);
    }

    private static void runSeedRangeTwice(long start, int seeds) {
        LongStream.range(start, start + seeds).parallel().forEach(SessionSimulationTest::runTwiceAndCompare);
    }

    private static void runTwiceAndCompare(long seed) {
        SimulationResult first = SessionSimulation.run(Scenario.of(seed), false);
        assertThat(first.failure().map(FailureReport::text).orElse(""))
                .as("seed %d, with sessions", seed)
                .isEmpty();
        assertThat(SessionSimulation.run(Scenario.of(seed), false).hash())
                .as("events of seed %d, run twice", seed)
                .isEqualTo(first.hash());
    }
}
