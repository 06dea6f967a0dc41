package io.fairlead.bench.measure;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the garbage collection pauses and the live heap of another JVM. */
public final class JvmMemory {
    private static final Pattern PAUSE = Pattern.compile("Pause .* (\\d+[.,]\\d+)ms$", Pattern.MULTILINE);
    private static final Pattern TOTAL = Pattern.compile("^Total +\\d+ +(\\d+)", Pattern.MULTILINE);

    private JvmMemory() {}

    /** The pauses in the output of {@code -Xlog:gc}, in microseconds. */
    public static long[] parseGcPauseMicros(String log) {
        return PAUSE.matcher(log)
                .results()
                .mapToLong(pause ->
                        Math.round(1000 * Double.parseDouble(pause.group(1).replace(',', '.'))))
                .toArray();
    }

    /** The size of the reachable objects. This pauses the process for a full collection. */
    public static long measureLiveHeapBytes(long pid) throws IOException {
        Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
        Process process = new ProcessBuilder(jcmd.toString(), Long.toString(pid), "GC.class_histogram")
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Matcher total = TOTAL.matcher(output);
        if (!total.find()) {
            throw new IOException("jcmd printed no histogram: " + output);
        }
        return Long.parseLong(total.group(1));
    }
}
