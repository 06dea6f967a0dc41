package io.fairlead.bench.measure;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The resource usage of a process during an interval.
 *
 * @param pid the process ID
 * @param userMicros the user CPU time
 * @param systemMicros the system CPU time
 * @param residentBytes the resident memory at the end
 * @param peakResidentBytes the peak resident memory since the process started
 */
public record ProcessSample(long pid, long userMicros, long systemMicros, long residentBytes, long peakResidentBytes) {
    /** Returns the sum of user and system CPU time. */
    public long cpuMicros() {
        return userMicros + systemMicros;
    }

    /** Reads the current resource usage of each process. */
    public static List<ProcessUsage> readUsages(List<Long> pids) throws IOException {
        List<ProcessUsage> usages = new ArrayList<>(pids.size());
        for (long pid : pids) {
            usages.add(ProcessUsage.readForPid(pid));
        }
        return usages;
    }

    /** The differences between two {@linkplain #readUsages samples} of the same processes. */
    public static List<ProcessSample> usageBetween(
            List<Long> pids, List<ProcessUsage> before, List<ProcessUsage> after) {
        List<ProcessSample> samples = new ArrayList<>(pids.size());
        for (int i = 0; i < pids.size(); i++) {
            ProcessUsage from = before.get(i);
            ProcessUsage to = after.get(i);
            samples.add(new ProcessSample(
                    pids.get(i),
                    to.userMicros() - from.userMicros(),
                    to.systemMicros() - from.systemMicros(),
                    to.residentBytes(),
                    to.peakResidentBytes()));
        }
        return samples;
    }
}
