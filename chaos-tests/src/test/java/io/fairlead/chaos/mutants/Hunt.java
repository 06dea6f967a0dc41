package io.fairlead.chaos.mutants;

import io.fairlead.chaos.FailureReport;
import io.fairlead.chaos.Simulation;
import java.util.function.LongFunction;

/**
 * Simulates one seed inside a {@link BuggyLibrary}. Returns the first line of the failure report, or an empty string if
 * the seed passes.
 */
public final class Hunt implements LongFunction<String> {
    /** Called through reflection by {@link #in}. */
    public Hunt() {}

    @Override
    public String apply(long seed) {
        return Simulation.run(seed).failure().map(FailureReport::what).orElse("");
    }

    /** Instantiates a runner class in the given class loader, so that it uses the mutated library. */
    @SuppressWarnings("unchecked") // Both class loaders share the JDK's LongFunction.
    static LongFunction<String> in(BuggyLibrary library, Class<?> hunt) {
        try {
            return (LongFunction<String>)
                    library.loadClass(hunt.getName()).getConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
