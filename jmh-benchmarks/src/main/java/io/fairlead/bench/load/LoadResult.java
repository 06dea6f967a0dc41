package io.fairlead.bench.load;

import io.fairlead.bench.measure.ProcessSample;
import java.util.List;
import java.util.Map;

/**
 * The result of a load run.
 *
 * @param plan the run's parameters
 * @param completed the number of requests that succeeded during the measurement
 * @param measuredNanos the duration of the measurement
 * @param recorder the latencies and errors
 * @param processes the resource usage of the measured processes
 * @param threads the CPU time of each measured process by thread type, in microseconds
 * @param ownCpuMicros the CPU time of the load generator
 * @param watchStats the statistics of the watch events
 * @param drainTimedOut whether requests were still in flight when the final wait timed out
 */
public record LoadResult(
        LoadPlan plan,
        long completed,
        long measuredNanos,
        Recorder recorder,
        List<ProcessSample> processes,
        List<Map<String, Long>> threads,
        long ownCpuMicros,
        Watchers.WatchStats watchStats,
        boolean drainTimedOut) {
    /** Returns the number of successful requests per second. */
    public double opsPerSecond() {
        return completed * 1e9 / measuredNanos;
    }

    /** Returns the total CPU time of the measured processes per successful request, in microseconds. */
    public double cpuMicrosPerOp() {
        return averagePerOperation(
                processes.stream().mapToLong(ProcessSample::cpuMicros).sum());
    }

    /** Divides a total by the number of successful requests. Returns NaN if none succeeded. */
    public double averagePerOperation(long micros) {
        return completed == 0 ? Double.NaN : (double) micros / completed;
    }
}
