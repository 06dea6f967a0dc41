package io.fairlead.chaos.kv;

import io.fairlead.chaos.Scenario;
import io.fairlead.chaos.Simulation;
import io.fairlead.chaos.SimulationResult;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Runs scenarios with the key-value store instead of a map. <b>Threads:</b> any. */
public final class StoreSimulation {
    /** The option of {@code chaos simulate} that selects this simulation. */
    public static final String OPTION = " --store kv";

    private StoreSimulation() {}

    /**
     * Runs a scenario; {@code echo} prints every event. In addition to Raft's invariants, it reports these failures:
     * S1, a result differs from the model's; S2, a command took effect twice or after it was rejected; S3, a history is
     * not linearizable; S4, two stores differ; S5, a store recovered the wrong state; S6, a watcher missed an event;
     * S7, a renewed lease expired early; S8, a lease expired late.
     */
    public static SimulationResult run(Scenario scenario, boolean echo) {
        try (ModelledStoreFactory stores = new ModelledStoreFactory(scenario.seed())) {
            return Simulation.run(scenario, stores.createSimulationSubject(scenario.load()), echo);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create or delete the directory for the stores", e);
        }
    }
}
