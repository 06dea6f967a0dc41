package io.fairlead.chaos.mutants;

import io.fairlead.chaos.cluster.CompactionSimulation;
import java.util.function.LongFunction;

/** Like {@link Hunt}, with crashes during compaction and snapshot installation. */
public final class CompactionHunt implements LongFunction<String> {
    /** The name in the {@code hunt} line of a bug. */
    static final String PROFILE = "COMPACTION";

    /** Called by {@link Hunt#in}. */
    public CompactionHunt() {}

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
