package io.fairlead.chaos.mutants;

import io.fairlead.chaos.FailureReport;
import io.fairlead.chaos.Simulation;
import java.util.function.LongFunction;

/**
 * Simulates one seed inside a {@link MutantClassLoader}. Returns the first line of the failure report, or an empty string if
 * the seed passes.
 */
public final class SeedRunner implements LongFunction<String> {
    /** Called through reflection by {@link #loadRunner}. */
    public SeedRunner() {}

    @Override
    public String apply(long seed) {
        return Simulation.run(seed).failure().map(FailureReport::summary).orElse("");
    }

    /** Instantiates a runner class in the given class loader, so that it uses the mutated library. */
    @SuppressWarnings("unchecked") // Both class loaders share the JDK's LongFunction.
    static LongFunction<String> loadRunner(MutantClassLoader library, Class<?> runnerClass) {
        try {
            return (LongFunction<String>)
                    library.loadClass(runnerClass.getName()).getConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
