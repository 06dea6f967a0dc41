package io.fairlead.chaos.mutants;

import io.fairlead.chaos.FailureReport;
import io.fairlead.chaos.Scenario;
import io.fairlead.chaos.session.SessionSimulation;
import java.util.function.LongFunction;

/** Runs one seed of the simulation with client sessions. See {@link SeedRunner}. */
public final class SessionRunner implements LongFunction<String> {
    /** The profile name with which a {@code .bugs} file selects this simulation. */
    static final String PROFILE = "SESSIONS";

    /** Called through reflection by {@link SeedRunner#loadRunner}. */
    public SessionRunner() {}

    @Override
    public String apply(long seed) {
        return SessionSimulation.run(Scenario.of(seed), false)
                .failure()
                .map(FailureReport::summary)
                .orElse("");
    }
}
