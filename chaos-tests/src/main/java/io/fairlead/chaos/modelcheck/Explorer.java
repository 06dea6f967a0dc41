package io.fairlead.chaos.modelcheck;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;

/**
 * A model checker. It visits every state that a small cluster of real consensus cores can reach within given bounds,
 * and checks the safety properties of figure 3 of the Raft paper in each. Cores are deterministic, so each state is
 * expanded only once.
 *
 * <p><b>Threads:</b> one.
 */
public final class Explorer {
    private final Bounds bounds;
    private final VisitedStates visited = new VisitedStates();
    private final ArrayDeque<ClusterState> unexpanded = new ArrayDeque<>();
    private long steps;

    /**
     * The result of model checking.
     *
     * @param states the number of distinct states visited
     * @param steps the number of transitions executed
     * @param complete whether all states within the bounds were visited
     * @param violation the first violated property, and the steps that lead to it
     */
    public record Result(long states, long steps, boolean complete, Optional<String> violation) {}

    /** Thrown when a safety property is violated. The message lists the steps that lead to the violation. */
    static final class Violation extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Violation(ClusterState.Path path, Throwable cause) {
            super(cause + "\n  " + String.join("\n  ", path.describeActions()), cause);
        }
    }

    /** Creates a model checker for the given bounds. */
    public Explorer(Bounds bounds) {
        this.bounds = bounds;
    }

    /** Explores depth-first until all states are visited, {@code maxStates} is reached, or a property is violated. */
    public Result explore(long maxStates) {
        ClusterState first = ClusterState.initial(bounds);
        visited.add(first.fingerprint());
        unexpanded.add(first);
        try {
            while (!unexpanded.isEmpty() && visited.size() < maxStates) {
                expandState(unexpanded.removeLast());
            }
        } catch (Violation violation) {
            return new Result(visited.size(), steps, false, Optional.of(String.valueOf(violation.getMessage())));
        }
        return new Result(visited.size(), steps, unexpanded.isEmpty(), Optional.empty());
    }

    private void expandState(ClusterState state) {
        List<Action> actions = state.enabledActions();
        for (Action action : actions) {
            ClusterState next = state.stateAfterAction(action);
            steps++;
            if (visited.add(next.fingerprint())) {
                unexpanded.addLast(next);
            }
        }
    }
}
