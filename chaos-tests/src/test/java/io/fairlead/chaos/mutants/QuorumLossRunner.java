package io.fairlead.chaos.mutants;

import io.fairlead.chaos.disaster.DisasterSimulation;
import java.util.function.LongFunction;

/** Runs one seed of the quorum-loss simulation. See {@link SeedRunner}. */
public final class QuorumLossRunner implements LongFunction<String> {
    /** The profile name with which a {@code .bugs} file selects this simulation. */
    static final String PROFILE = "DISASTERS";

    /** Called through reflection by {@link SeedRunner#loadRunner}. */
    public QuorumLossRunner() {}

    @Override
    public String apply(long seed) {
        return DisasterSimulation.run(seed, false).failure().lines().findFirst().orElse("");
    }
}
