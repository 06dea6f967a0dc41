package io.fairlead.bench.measure;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The cumulative resource usage of a Linux process.
 *
 * @param userMicros the user CPU time, with a resolution of 10 ms
 * @param systemMicros the system CPU time
 * @param residentBytes the current resident memory
 * @param peakResidentBytes the peak resident memory
 */
public record ProcessUsage(long userMicros, long systemMicros, long residentBytes, long peakResidentBytes) {
    /** Microseconds per clock tick of {@code /proc}: USER_HZ is 100 on every Linux that Java runs on. */
    static final long MICROS_PER_TICK = 10_000;

    private static final Path PROC = Path.of("/proc");

    /** Returns the sum of user and system CPU time. */
    public long cpuMicros() {
        return userMicros + systemMicros;
    }

    /**
     * Reads the usage of a process.
     *
     * @throws IOException if there is no such process
     */
    public static ProcessUsage readForPid(long pid) throws IOException {
        Path directory = PROC.resolve(Long.toString(pid));
        return parse(readProcFile(directory.resolve("stat")), readProcFile(directory.resolve("status")));
    }

    private static String readProcFile(Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1);
    }

    /**
     * Parses the contents of {@code /proc/PID/stat} and {@code /proc/PID/status}.
     *
     * @throws IllegalArgumentException if they do not have the format of proc(5)
     */
    static ProcessUsage parse(String stat, String status) {
        // The second field is the command's name in parentheses, which may itself contain blanks and parentheses.
        int afterName = stat.lastIndexOf(')');
        if (afterName < 0) {
            throw new IllegalArgumentException("no command name in stat: " + stat);
        }
        String[] fields = stat.substring(afterName + 1).strip().split(" ", -1);
        if (fields.length < 13) {
            throw new IllegalArgumentException("stat is too short: " + stat);
        }
        // The array starts at field 3 of the stat file; utime is field 14 and stime is field 15.
        long user = Long.parseLong(fields[11]) * MICROS_PER_TICK;
        long system = Long.parseLong(fields[12]) * MICROS_PER_TICK;
        return new ProcessUsage(user, system, parseMemoryBytes(status, "VmRSS:"), parseMemoryBytes(status, "VmHWM:"));
    }

    private static long parseMemoryBytes(String status, String key) {
        for (String line : status.split("\n", -1)) {
            if (line.startsWith(key)) {
                String value = line.substring(key.length()).strip();
                return Long.parseLong(value.substring(0, value.indexOf(' '))) << 10;
            }
        }
        return 0; // A kernel thread or a zombie has no memory.
    }
}
