package io.fairlead.chaos.mutants;

import io.fairlead.chaos.FailureReport;
import io.fairlead.chaos.Scenario;
import io.fairlead.chaos.join.JoinSimulation;
import io.fairlead.chaos.join.StepCoverage;
import java.util.function.LongFunction;

/** Runs one seed of the simulation of joins. See {@link SeedRunner}. */
public final class JoinRunner implements LongFunction<String> {
    /** Called through reflection by {@link SeedRunner#loadRunner}. */
    public JoinRunner() {}

    @Override
    public String apply(long seed) {
        return JoinSimulation.run(
                        JoinSimulation.generateScenario(seed, Scenario.Limits.NONE), false, new StepCoverage())
                .failure()
                .map(FailureReport::summary)
                .orElse("");
    }
}
