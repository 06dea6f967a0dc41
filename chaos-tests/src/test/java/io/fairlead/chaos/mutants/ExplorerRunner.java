package io.fairlead.chaos.mutants;

import io.fairlead.chaos.modelcheck.Bounds;
import io.fairlead.chaos.modelcheck.Bounds.Event;
import io.fairlead.chaos.modelcheck.Explorer;
import java.util.function.LongFunction;

/**
 * Explores a given number of states inside a {@link MutantClassLoader}. Returns the violation, or an empty string if there
 * is none.
 */
public final class ExplorerRunner implements LongFunction<String> {
    /** Called through reflection by {@link SeedRunner#loadRunner}. */
    public ExplorerRunner() {}

    @Override
    public String apply(long states) {
        Bounds bounds = Bounds.of(3, 0, 3)
                .withEventBudget(Event.TIMEOUT, 2)
                .withEventBudget(Event.PROPOSE, 1)
                .withEventBudget(Event.CRASH, 1);
        return new Explorer(bounds).explore(states).violation().orElse("");
    }
}
