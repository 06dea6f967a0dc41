package io.fairlead.bench.measure;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads the CPU time of a process by thread type. */
public final class ThreadUsage {
    private ThreadUsage() {}

    /**
     * Returns the CPU time in microseconds by thread name, ignoring numbers in the names. The kernel has a resolution
     * of 10 ms and truncates names to 15 characters.
     */
    public static Map<String, Long> readCpuTimeByThreadName(long pid) throws IOException {
        Map<String, Long> byKind = new TreeMap<>();
        try (Stream<Path> tasks = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
            for (Path task : tasks.toList()) {
                try {
                    String stat = new String(Files.readAllBytes(task.resolve("stat")), StandardCharsets.ISO_8859_1);
                    byKind.merge(
                            normalizedThreadName(stat),
                            ProcessUsage.parse(stat, "").cpuMicros(),
                            Long::sum);
                } catch (NoSuchFileException e) {
                    // The thread has exited since the directory was listed.
                }
            }
        }
        return byKind;
    }

    /**
     * Extracts the thread name from a {@code stat} file, and replaces its numbers so that all threads of a pool have
     * the same name.
     */
    static String normalizedThreadName(String stat) {
        String name = stat.substring(stat.indexOf('(') + 1, stat.lastIndexOf(')'));
        return name.replaceAll("[0-9]+", "N");
    }

    /** Reads the CPU time by thread type for each process. */
    public static List<Map<String, Long>> readUsages(List<Long> pids) throws IOException {
        Map<Long, Map<String, Long>> all = new LinkedHashMap<>();
        for (long pid : pids) {
            all.put(pid, readCpuTimeByThreadName(pid));
        }
        return List.copyOf(all.values());
    }

    /** Returns the CPU time between two readings by thread type, in descending order. */
    public static Map<String, Long> usageBetween(Map<String, Long> before, Map<String, Long> after) {
        Map<String, Long> result = new LinkedHashMap<>();
        after.entrySet().stream()
                .map(entry -> Map.entry(entry.getKey(), entry.getValue() - before.getOrDefault(entry.getKey(), 0L)))
                .filter(entry -> entry.getValue() > 0)
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .forEach(entry -> result.put(entry.getKey(), entry.getValue()));
        return result;
    }
}
