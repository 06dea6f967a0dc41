package io.fairlead.chaos.mutants;

import io.fairlead.chaos.cluster.CompactionSimulation;
import java.util.function.LongFunction;

/** Runs one seed of the simulation with crashes during compaction and snapshot installation. See {@link SeedRunner}. */
public final class CompactionRunner implements LongFunction<String> {
    /** The profile name with which a {@code .bugs} file selects this simulation. */
    static final String PROFILE = "COMPACTION";

    /** Called through reflection by {@link SeedRunner#loadRunner}. */
    public CompactionRunner() {}

    @Override
    public String apply(long seed) {
        try {
            CompactionSimulation.run(seed);
            return "";
        } catch (AssertionError violation) {
            return String.valueOf(violation.getMessage());
        }
    }
}
