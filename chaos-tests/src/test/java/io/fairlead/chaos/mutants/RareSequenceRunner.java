package io.fairlead.chaos.mutants;

import io.fairlead.chaos.cluster.RareSequenceSimulation;
import java.util.function.LongFunction;

/** Runs one seed of the simulation that withholds messages to produce rare event sequences. See {@link SeedRunner}. */
public final class RareSequenceRunner implements LongFunction<String> {
    /** The profile name with which a {@code .bugs} file selects this simulation. */
    static final String PROFILE = "SEQUENCES";

    /** Called through reflection by {@link SeedRunner#loadRunner}. */
    public RareSequenceRunner() {}

    @Override
    public String apply(long seed) {
        try {
            RareSequenceSimulation.run(seed);
            return "";
        } catch (AssertionError violation) {
            return String.valueOf(violation.getMessage());
        }
    }
}
