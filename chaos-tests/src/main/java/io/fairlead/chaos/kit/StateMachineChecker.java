package io.fairlead.chaos.kit;

import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.invariant.SafetyViolation;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Checks the state machines under test against the test's rules, and stops the run at the first violation. */
final class StateMachineChecker<M extends StateMachine<R>, R> {
    private final Simulated<M, R> simulated;
    private final Map<Long, Object> states = new HashMap<>();
    private final DivergenceFinder<M, R> divergenceFinder;
    private @Nullable SimCluster<R> cluster;

    StateMachineChecker(Simulated<M, R> simulated) {
        this.simulated = simulated;
        this.divergenceFinder = new DivergenceFinder<>(simulated);
    }

    void attachTo(SimCluster<R> watched) {
        cluster = watched;
    }

    /** Records commands that a member applies, so that a divergence can be diagnosed later. */
    void recordCommands(List<Command> commands) {
        commands.forEach(divergenceFinder::recordCommand);
    }

    /**
     * Checks a state machine that has applied the log up to {@code index}, and compares it with the other members at
     * that index.
     */
    void checkRulesAndCompareState(long member, M machine, long index) {
        checkRules("K1", member, machine, simulated.rules());
        Object state = simulated.stateOf(machine);
        Object first = state == null ? null : states.putIfAbsent(index, state);
        if (first != null && !first.equals(state)) {
            reportFailure(new SafetyViolation(
                    "K2",
                    "equal logs make equal states",
                    "at index " + index + ", member " + member + " has " + state + " but another has " + first
                            + divergenceFinder.describeDivergence()));
        }
    }

    void checkFinalState(long member, M machine) {
        checkRules("K3", member, machine, simulated.finalRules());
    }

    private void checkRules(String id, long member, M machine, List<Simulated.Rule<M>> rules) {
        for (Simulated.Rule<M> rule : rules) {
            if (!rule.holds().test(machine)) {
                reportFailure(new SafetyViolation(id, rule.name(), "violated on member " + member + ": " + machine));
            }
        }
    }

    void reportFailure(Throwable reason) {
        SimCluster<R> watched = cluster;
        if (watched != null) {
            watched.reportFailure(reason);
        }
    }
}
