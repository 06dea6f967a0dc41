package io.fairlead.chaos.mutants;

import io.fairlead.chaos.disaster.DisasterSimulation;
import java.util.function.LongFunction;

/** Runs one seed of the quorum-loss simulation. See {@link Hunt}. */
public final class DisasterHunt implements LongFunction<String> {
    /** The profile name with which a {@code .bugs} file selects this simulation. */
    static final String PROFILE = "DISASTERS";

    /** Called through reflection by {@link Hunt#in}. */
    public DisasterHunt() {}

    @Override
    public String apply(long seed) {
        return DisasterSimulation.run(seed, false).failure().lines().findFirst().orElse("");
    }
}
