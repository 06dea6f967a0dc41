package io.fairlead.chaos;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/**
 * The speed of the simulator on one core, measured in intervals of one second of CPU time. The values are those of the
 * median interval. Other load on the machine, shared caches and changes of clock speed slow down some intervals. The
 * fastest interval shows by how much.
 *
 * @param eventsPerSecond events per CPU second
 * @param speedup simulated cluster-seconds per CPU second
 * @param callsPerVirtualSecond acknowledged client requests per second of virtual time
 * @param bestSpeedup {@code speedup} of the fastest interval
 */
public record SimulationSpeed(
        double eventsPerSecond, double speedup, double callsPerVirtualSecond, double bestSpeedup) {
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final long SECOND = 1_000_000_000;

    /** The amount of work that was simulated in one second of CPU time. */
    private record Sample(double events, double virtualSeconds, double calls) {}

    /**
     * Measures the speed by running seeds on the calling thread, starting at seed 0.
     *
     * @param scenarios returns the scenario of a seed
     * @param warmUpNanos the CPU time for JIT warm-up, which is not measured
     * @param seconds the CPU time to measure, 1 or more
     * @return the measured speed
     * @throws IllegalStateException if a seed fails
     */
    public static SimulationSpeed measure(LongFunction<Scenario> scenarios, long warmUpNanos, int seconds) {
        Iterator<SimulationResult> runs = LongStream.iterate(0, seed -> seed + 1)
                .mapToObj(seed -> runScenarioOrThrow(scenarios.apply(seed)))
                .iterator();
        measureSample(runs, warmUpNanos);
        List<Sample> samples = new ArrayList<>();
        for (int i = 0; i < seconds; i++) {
            samples.add(measureSample(runs, SECOND));
        }
        samples.sort(Comparator.comparingDouble(Sample::virtualSeconds));
        Sample middle = samples.get(seconds / 2);
        return new SimulationSpeed(
                middle.events,
                middle.virtualSeconds,
                middle.calls / middle.virtualSeconds,
                samples.get(seconds - 1).virtualSeconds);
    }

    private static Sample measureSample(Iterator<SimulationResult> runs, long nanos) {
        long startedAt = THREADS.getCurrentThreadCpuTime();
        double events = 0;
        double virtualSeconds = 0;
        double calls = 0;
        double used = 0;
        while (used * SECOND < nanos) {
            SimulationResult result = runs.next();
            events += result.events();
            virtualSeconds += (double) result.virtualNanos() / SECOND;
            calls += result.acknowledged();
            used = (double) (THREADS.getCurrentThreadCpuTime() - startedAt) / SECOND;
        }
        return new Sample(events / used, virtualSeconds / used, calls / used);
    }

    private static SimulationResult runScenarioOrThrow(Scenario scenario) {
        SimulationResult result = Simulation.run(scenario, false);
        result.failure().ifPresent(failure -> {
            throw new IllegalStateException(failure.text());
        });
        return result;
    }

    @Override
    public String toString() {
        return String.format(
                "%,.0f events/s, %,.0f x real time on one core (at best %,.0f), at %,.0f calls per virtual second",
                eventsPerSecond, speedup, bestSpeedup, callsPerVirtualSecond);
    }

    /**
     * @return the same as the new name
     * @deprecated Use {@link #speedup()}.
     */
    @Deprecated
    public double realTimes() {
        return speedup;
    }

    /**
     * @return the same as the new name
     * @deprecated Use {@link #bestSpeedup()}.
     */
    @Deprecated
    public double bestRealTimes() {
        return bestSpeedup;
    }
}
