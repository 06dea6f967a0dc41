package io.fairlead.chaos.cli;

import io.fairlead.chaos.SimulationResult;
import io.fairlead.chaos.faults.FaultKind;
import io.fairlead.chaos.join.StepCoverage;
import java.io.PrintStream;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Accumulates the statistics of many simulation runs. Thread-safe. */
final class SimulationTotals {
    private static final long PROGRESS_NANOS = 10_000_000_000L;

    private final long startedAt = System.nanoTime();
    private final Map<FaultKind, Long> faults = new EnumMap<>(FaultKind.class);
    private final StepCoverage stepCoverage = new StepCoverage();
    private final Map<String, Long> counts = new TreeMap<>();
    private long lastProgress = startedAt;
    private long seeds;
    private int failures;
    private long virtualNanos;
    private long events;
    private long checks;
    private long acknowledged;

    synchronized void add(SimulationResult result) {
        seeds++;
        virtualNanos += result.virtualNanos();
        events += result.events();
        checks += result.checks();
        acknowledged += result.acknowledged();
        result.faults().forEach((kind, count) -> faults.merge(kind, count, Long::sum));
        if (result.failure().isPresent()) {
            failures++;
        }
        long now = System.nanoTime();
        if (now - lastProgress > PROGRESS_NANOS) {
            lastProgress = now;
            System.out.printf("%d seeds, %.1f simulated hours, %d failed%n", seeds, virtualNanos / 3.6e12, failures);
        }
    }

    synchronized void count(String what, long times) {
        counts.merge(what, times, Long::sum);
    }

    StepCoverage stepCoverage() {
        return stepCoverage;
    }

    synchronized void addFailure() {
        failures++;
    }

    synchronized int failures() {
        return failures;
    }

    synchronized void print(PrintStream out) {
        double wall = (System.nanoTime() - startedAt) / 1e9;
        stepCoverage.print(out);
        counts.forEach((what, times) -> out.printf("%,9d %s%n", times, what));
        out.printf("seeds            %,d%n", seeds);
        out.printf("failed           %,d%n", failures);
        out.printf("simulated        %,.2f cluster-hours%n", virtualNanos / 3.6e12);
        out.printf("events           %,d%n", events);
        out.printf("invariant checks %,d%n", checks);
        out.printf("calls completed  %,d%n", acknowledged);
        out.printf(
                "faults           %,d: %s%n",
                faults.values().stream().mapToLong(Long::longValue).sum(),
                faults.entrySet().stream()
                        .map(entry -> entry.getKey() + " " + entry.getValue())
                        .collect(Collectors.joining(", ")));
        out.printf(
                "wall time        %.1f s, %,.0f events/s, %,.0f x real time%n",
                wall, events / wall, virtualNanos / 1e9 / wall);
    }
}
