package io.fairlead.chaos;

import io.fairlead.chaos.faults.Fault;
import io.fairlead.chaos.faults.FaultKind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Reduces a fault plan to a small subset that causes the same failure (delta debugging). It first removes whole kinds
 * of fault, and then smaller and smaller parts of the rest. A candidate is accepted only if it violates the same
 * invariant.
 *
 * <p><b>Threads:</b> not thread-safe.
 */
public final class Shrinker {
    private final Scenario scenario;
    private final String id;
    private final Function<Scenario, SimulationResult> runner;
    private final long deadline;
    private List<Integer> kept;
    private SimulationResult smallest;
    private int runs;

    /**
     * The result of shrinking.
     *
     * @param scenario the scenario with the reduced fault plan
     * @param result the failed run of that scenario
     * @param runs the number of runs that shrinking took
     */
    public record Shrunk(Scenario scenario, SimulationResult result, int runs) {}

    private Shrinker(
            Scenario scenario,
            SimulationResult failed,
            String id,
            Function<Scenario, SimulationResult> runner,
            long deadline) {
        this.scenario = scenario;
        this.smallest = failed;
        this.id = id;
        this.runner = runner;
        this.deadline = deadline;
        this.kept = scenario.plan().faults().stream().map(Fault::number).toList();
    }

    /**
     * Shrinks the fault plan of a failed scenario. No new run starts after {@code budgetNanos} of real time.
     *
     * @param scenario the scenario that failed
     * @param failed the result of its run
     * @param runner runs a candidate scenario
     * @param budgetNanos the time limit, in real time; when it expires, the best result so far is returned
     * @return the smallest set of faults found that causes the same failure
     * @throws IllegalArgumentException if {@code failed} contains no failure
     */
    public static Shrunk shrink(
            Scenario scenario, SimulationResult failed, Function<Scenario, SimulationResult> runner, long budgetNanos) {
        String id = failed.failure()
                .map(FailureReport::id)
                .orElseThrow(() -> new IllegalArgumentException("seed " + scenario.seed() + " did not fail"));
        Shrinker shrinker = new Shrinker(scenario, failed, id, runner, System.nanoTime() + budgetNanos);
        shrinker.removeFaultKinds();
        shrinker.removeFaultRanges();
        return new Shrunk(shrinker.scenarioWithFaults(shrinker.kept), shrinker.smallest, shrinker.runs);
    }

    private Scenario scenarioWithFaults(List<Integer> numbers) {
        return scenario.withPlan(scenario.plan().keeping(numbers));
    }

    /** Runs the scenario with only the given faults. If the same check fails, keeps that subset and returns true. */
    private boolean keepFaultSubsetIfStillFailing(List<Integer> numbers) {
        if (numbers.size() == kept.size() || System.nanoTime() - deadline > 0) {
            return false;
        }
        runs++;
        SimulationResult result = runner.apply(scenarioWithFaults(numbers));
        boolean sameFailure =
                result.failure().filter(failure -> failure.id().equals(id)).isPresent();
        if (sameFailure) {
            kept = numbers;
            smallest = result;
        }
        return sameFailure;
    }

    private void removeFaultKinds() {
        for (FaultKind kind : scenario.plan().kinds()) {
            List<Integer> others = scenario.plan().faults().stream()
                    .filter(fault -> fault.kind() != kind)
                    .map(Fault::number)
                    .filter(kept::contains)
                    .toList();
            keepFaultSubsetIfStillFailing(others);
        }
    }

    private void removeFaultRanges() {
        int pieces = 2;
        while (!kept.isEmpty() && System.nanoTime() - deadline < 0) {
            int length = Math.max(1, (kept.size() + pieces - 1) / pieces);
            if (removeOneFaultRange(length)) {
                pieces = Math.max(2, pieces - 1);
            } else if (length == 1) {
                return;
            } else {
                pieces *= 2;
            }
        }
    }

    private boolean removeOneFaultRange(int length) {
        for (int from = 0; from < kept.size(); from += length) {
            List<Integer> others = new ArrayList<>(kept);
            others.subList(from, Math.min(kept.size(), from + length)).clear();
            if (keepFaultSubsetIfStillFailing(others)) {
                return true;
            }
        }
        return false;
    }
}
