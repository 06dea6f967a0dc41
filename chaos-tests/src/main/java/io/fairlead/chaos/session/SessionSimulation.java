package io.fairlead.chaos.session;

import io.fairlead.chaos.Scenario;
import io.fairlead.chaos.Simulation;
import io.fairlead.chaos.SimulationResult;

/** Runs scenarios with clients that have sessions. <b>Threads:</b> any. */
public final class SessionSimulation {
    /** The option of {@code chaos simulate} that selects this simulation. */
    public static final String OPTION = " --store sessions";

    private SessionSimulation() {}

    /**
     * Runs a scenario; {@code echo} prints every event. In addition to Raft's invariants, it reports these failures:
     * I15, a command took effect twice or after it was rejected; I16, two session tables differ; X3, a reported outcome
     * is false; X5, a retry got a different result; X6, a result was discarded before the client received it.
     */
    public static SimulationResult run(Scenario scenario, boolean echo) {
        boolean mayLoseDisks =
                scenario.plan().kinds().stream().anyMatch(kind -> kind.id().startsWith("loss"));
        return Simulation.run(
                scenario, SessionClients.createSimulationSubject(scenario.seed(), scenario.load(), mayLoseDisks), echo);
    }
}
