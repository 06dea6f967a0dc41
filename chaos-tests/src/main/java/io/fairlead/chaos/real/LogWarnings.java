package io.fairlead.chaos.real;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Counts the warnings and errors in a member's log, because the logs of a successful run are deleted. */
final class LogWarnings {
    private static final Pattern LINE = Pattern.compile("^\\S+ (?:WARN|ERROR) +([^:;=]{1,70})");
    private static final int MOST_FREQUENT = 3;

    private LogWarnings() {}

    static String summarize(Path log) throws IOException {
        Map<String, Long> counts;
        // A killed member can leave an incomplete character, which this charset accepts.
        try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
            counts = lines.map(LINE::matcher)
                    .filter(Matcher::find)
                    .collect(Collectors.groupingBy(
                            line -> line.group(1).replaceAll("\\d+", "N"), Collectors.counting()));
        }
        return "warnings and errors in " + log.getFileName() + ": "
                + counts.values().stream().mapToLong(count -> count).sum()
                + counts.entrySet().stream()
                        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                        .limit(MOST_FREQUENT)
                        .map(each -> "; " + each.getValue() + " x " + each.getKey())
                        .collect(Collectors.joining());
    }
}
