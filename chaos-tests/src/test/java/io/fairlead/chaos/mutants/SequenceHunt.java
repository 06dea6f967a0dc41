package io.fairlead.chaos.mutants;

import io.fairlead.chaos.cluster.RareSequenceSimulation;
import java.util.function.LongFunction;

/** Like {@link Hunt}, with withheld messages. */
public final class SequenceHunt implements LongFunction<String> {
    /** The name in the {@code hunt} line of a bug. */
    static final String PROFILE = "SEQUENCES";

    /** Called by {@link Hunt#in}. */
    public SequenceHunt() {}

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
