package io.fairlead.chaos.cli;

import io.fairlead.chaos.Scenario;
import io.fairlead.chaos.Simulation;
import io.fairlead.chaos.SimulationResult;
import io.fairlead.chaos.join.JoinSimulation;
import io.fairlead.chaos.kv.StoreSimulation;
import io.fairlead.chaos.operations.OperatorPlan;
import io.fairlead.chaos.operations.OperatorSimulation;
import io.fairlead.chaos.registry.RegistrySimulation;
import io.fairlead.chaos.session.SessionSimulation;

/** The state machines that a simulated cluster can replicate. */
enum StoreKind {
    MAP(""),
    KV(StoreSimulation.OPTION),
    REGISTRY(RegistrySimulation.OPTION),
    SESSIONS(SessionSimulation.OPTION),
    JOINS(JoinSimulation.OPTION),
    OPERATIONS(OperatorSimulation.OPTION);

    private final String option;

    StoreKind(String option) {
        this.option = option;
    }

    /** Returns the command-line option that selects this state machine, with a leading space. */
    String commandLineOption() {
        return option;
    }

    /** Returns the scenario generated from a seed. */
    Scenario scenarioForSeed(long seed, Scenario.Limits limits) {
        return switch (this) {
            case REGISTRY -> RegistrySimulation.generateScenario(seed, limits);
            case JOINS -> JoinSimulation.generateScenario(seed, limits);
            default -> Scenario.of(seed, limits);
        };
    }

    SimulationResult runSimulation(Scenario scenario, boolean echo) {
        return runSimulation(scenario, echo, new SimulationTotals());
    }

    SimulationResult runSimulation(Scenario scenario, boolean echo, SimulationTotals totals) {
        return switch (this) {
            case MAP -> Simulation.run(scenario, echo);
            case KV -> StoreSimulation.run(scenario, echo);
            case REGISTRY -> RegistrySimulation.run(scenario, echo, totals::count);
            case JOINS -> JoinSimulation.run(scenario, echo, totals.stepCoverage());
            case OPERATIONS -> OperatorSimulation.run(OperatorPlan.of(scenario.seed()), echo, (what, count) -> {});
            case SESSIONS -> SessionSimulation.run(scenario, echo);
        };
    }
}
