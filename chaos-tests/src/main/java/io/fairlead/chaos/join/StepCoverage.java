package io.fairlead.chaos.join;

import java.io.PrintStream;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Counts, over many runs, how often each step was reached and was hit by a crash. <b>Threads:</b> thread-safe. */
@SuppressWarnings("EnumOrdinal") // The counters are updated at every step, so they are arrays.
public final class StepCoverage {
    /** The counters of one step, by the ordinal of the member's role. */
    static final class Counts {
        final long[] reached = new long[Role.values().length];
        final long[] crashed = new long[Role.values().length];
    }

    private final Map<String, Counts> steps = new TreeMap<>();
    private final Map<String, Long> outcomes = new TreeMap<>();

    /** Creates empty counters. */
    public StepCoverage() {}

    synchronized void addStep(String step, Counts ofRun) {
        Counts total = steps.computeIfAbsent(step, any -> new Counts());
        for (int role = 0; role < total.reached.length; role++) {
            total.reached[role] += ofRun.reached[role];
            total.crashed[role] += ofRun.crashed[role];
        }
    }

    synchronized void addOutcome(String outcome) {
        outcomes.merge(outcome, 1L, Long::sum);
    }

    synchronized long outcomeCount(String outcome) {
        return outcomes.getOrDefault(outcome, 0L);
    }

    synchronized long crashCount(Role role) {
        return steps.values().stream()
                .mapToLong(counts -> counts.crashed[role.ordinal()])
                .sum();
    }

    /** Prints a table of the steps, and the outcomes of calls. Prints nothing if no step was counted. */
    public synchronized void print(PrintStream out) {
        if (steps.isEmpty()) {
            return;
        }
        out.printf("%-62s", "crashes/times reached, by step and role");
        for (Role role : Role.values()) {
            out.printf(" %15s", role);
        }
        out.println();
        steps.forEach((step, counts) -> {
            out.printf("%-62s", step);
            for (int role = 0; role < counts.reached.length; role++) {
                out.printf(
                        " %15s", counts.reached[role] == 0 ? "-" : counts.crashed[role] + "/" + counts.reached[role]);
            }
            out.println();
        });
        outcomes.forEach((outcome, count) -> out.printf("%-62s %,15d%n", outcome, count));
        long hit = steps.values().stream()
                .filter(counts -> Arrays.stream(counts.crashed).sum() > 0)
                .count();
        out.printf("steps            %d, of which %d had a crash%n", steps.size(), hit);
        out.printf(
                "crashes at steps %,d%n",
                Stream.of(Role.values()).mapToLong(this::crashCount).sum());
    }
}
