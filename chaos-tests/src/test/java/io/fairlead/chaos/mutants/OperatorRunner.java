package io.fairlead.chaos.mutants;

import io.fairlead.chaos.FailureReport;
import io.fairlead.chaos.operations.OperatorPlan;
import io.fairlead.chaos.operations.OperatorSimulation;
import java.util.function.LongFunction;

/** Runs one seed of the simulation of operators' faults. See {@link SeedRunner}. */
public final class OperatorRunner implements LongFunction<String> {
    /** Called through reflection by {@link SeedRunner#loadRunner}. */
    public OperatorRunner() {}

    @Override
    public String apply(long seed) {
        return OperatorSimulation.run(OperatorPlan.of(seed))
                .failure()
                .map(FailureReport::summary)
                .orElse("");
    }
}
