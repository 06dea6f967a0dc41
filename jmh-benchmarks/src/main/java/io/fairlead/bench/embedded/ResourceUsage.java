package io.fairlead.bench.embedded;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * A sample of this JVM's cumulative resource usage.
 *
 * @param nanoTime the time of the sample
 * @param cpuNanos the CPU time of the process
 * @param allocatedBytes the bytes that live threads have allocated
 * @param gcMillis the time spent in garbage collection
 * @param threadCpuNanos the CPU time by thread name, ignoring numbers in the names
 */
record ResourceUsage(
        long nanoTime, long cpuNanos, long allocatedBytes, long gcMillis, Map<String, Long> threadCpuNanos) {
    static ResourceUsage sampleCurrentUsage() {
        OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        long cpu = system.getProcessCpuTime();
        long[] ids = threads.getAllThreadIds();
        long allocated = 0;
        for (long bytes : threads.getThreadAllocatedBytes(ids)) {
            allocated += Math.max(0, bytes);
        }
        long[] times = threads.getThreadCpuTime(ids);
        ThreadInfo[] infos = threads.getThreadInfo(ids);
        Map<String, Long> byKind = new HashMap<>();
        for (int i = 0; i < ids.length; i++) {
            if (infos[i] != null && times[i] > 0) {
                byKind.merge(normalizeThreadName(infos[i].getThreadName()), times[i], Long::sum);
            }
        }
        long gc = 0;
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            gc += Math.max(0, collector.getCollectionTime());
        }
        return new ResourceUsage(System.nanoTime(), cpu, allocated, gc, byKind);
    }

    /** Replaces the numbers in a thread name, so that all threads of a pool have the same name. */
    static String normalizeThreadName(String name) {
        return name.replaceAll("[0-9]+", "N");
    }

    /**
     * Returns the CPU time per thread type since {@code earlier}. The rest of the process's CPU time is listed as
     * {@code (jvm)}.
     */
    Map<String, Long> threadCpuNanosSince(ResourceUsage earlier) {
        Map<String, Long> result = new TreeMap<>();
        long known = 0;
        for (Map.Entry<String, Long> entry : threadCpuNanos.entrySet()) {
            long used = entry.getValue() - earlier.threadCpuNanos.getOrDefault(entry.getKey(), 0L);
            if (used > 0) {
                result.put(entry.getKey(), used);
                known += used;
            }
        }
        result.put("(jvm)", Math.max(0, cpuNanos - earlier.cpuNanos - known));
        return result;
    }
}
