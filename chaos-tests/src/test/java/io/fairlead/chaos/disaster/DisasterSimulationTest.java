package io.fairlead.chaos.disaster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.chaos.disaster.DisasterSimulation.Outcome;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs disaster recovery simulations. {@code -Ddisasters=N} sets the number of seeds, {@code -Dstart=S} sets the first
 * seed, and {@code -Decho=true} prints every event.
 */
@Tag("extended")
class DisasterSimulationTest {
    private static final int SEEDS = Integer.getInteger("disasters", 100);
    private static final long START = Long.getLong("start", 0);

    @Test
    void cluster_recovers_from_a_survivor_and_rejects_old_members() {
        long recovered = 0;
        long lost = 0;
        long returned = 0;
        for (long seed = START; seed < START + SEEDS; seed++) {
            Outcome outcome = DisasterSimulation.run(seed, Boolean.getBoolean("echo"));
            assertThat(outcome.failure()).isEmpty();
            recovered += outcome.recovered() ? 1 : 0;
            lost += outcome.lost();
            returned += outcome.returned();
        }
        System.out.printf(
                "%d of %d recovered, %d writes lost, %d old members restarted%n", recovered, SEEDS, lost, returned);
        assertThat(recovered).as("runs that recovered from a survivor").isGreaterThan(SEEDS / 2);
    }
}
