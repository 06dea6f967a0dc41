package io.fairlead.chaos.mutants;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Records how an injected bug was detected in the last run of {@link Survey}.
 *
 * @param seed the first seed that detected the bug
 * @param runs the number of seeds of the bug's profile that were tried, starting at seed 0
 * @param detectedBy the invariant that was violated
 */
record Detection(long seed, int runs, String detectedBy) {
    private static final Path FILE = Path.of("src/test/resources/mutants/found.txt");
    private static final String HEADER =
            "# Written by Survey: bug, the first seed that finds it, the number of seeds tried, the check that failed.";

    /** Reads the recorded detections, by bug ID. */
    static Map<String, Detection> readAll() {
        Map<String, Detection> findings = new TreeMap<>();
        try {
            for (String line : Files.readAllLines(FILE)) {
                if (!line.startsWith("#")) {
                    String[] words = line.trim().split("\\s+", 4);
                    findings.put(
                            words[0], new Detection(Long.parseLong(words[1]), Integer.parseInt(words[2]), words[3]));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return findings;
    }

    static void writeAll(Map<String, Detection> findings) {
        List<String> lines = new ArrayList<>(List.of(HEADER));
        findings.forEach((id, finding) ->
                lines.add(String.format("%-32s %6d %4d %s", id, finding.seed, finding.runs, finding.detectedBy)));
        try {
            Files.write(FILE, lines);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
