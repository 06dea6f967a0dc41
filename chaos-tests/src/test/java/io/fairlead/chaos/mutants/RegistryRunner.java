package io.fairlead.chaos.mutants;

import io.fairlead.chaos.FailureReport;
import io.fairlead.chaos.Scenario;
import io.fairlead.chaos.registry.RegistrySimulation;
import java.util.function.LongFunction;

/** Runs one seed of the registry simulation. See {@link SeedRunner}. */
public final class RegistryRunner implements LongFunction<String> {
    /** Called through reflection by {@link SeedRunner#loadRunner}. */
    public RegistryRunner() {}

    @Override
    public String apply(long seed) {
        return RegistrySimulation.run(RegistrySimulation.generateScenario(seed, Scenario.Limits.NONE), false)
                .failure()
                .map(FailureReport::summary)
                .orElse("");
    }
}
