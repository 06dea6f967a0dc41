package io.fairlead.chaos.mutants;

import io.fairlead.chaos.firststart.FirstStartCheck;
import java.util.function.LongFunction;

/** Runs one seed of the simulation of first starts. See {@link SeedRunner}. */
public final class FirstStartRunner implements LongFunction<String> {
    /** Called through reflection by {@link SeedRunner#loadRunner}. */
    public FirstStartRunner() {}

    @Override
    public String apply(long seed) {
        return FirstStartCheck.simulate(seed).orElse("");
    }
}
