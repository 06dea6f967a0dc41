package io.fairlead.chaos.mutants;

import io.fairlead.chaos.FailureReport;
import io.fairlead.chaos.Scenario;
import io.fairlead.chaos.kv.StoreSimulation;
import java.util.function.LongFunction;

/** Runs one seed of the key-value simulation. See {@link SeedRunner}. */
public final class StoreRunner implements LongFunction<String> {
    /** Called through reflection by {@link SeedRunner#loadRunner}. */
    public StoreRunner() {}

    @Override
    public String apply(long seed) {
        return StoreSimulation.run(Scenario.of(seed), false)
                .failure()
                .map(FailureReport::summary)
                .orElse("");
    }
}
