package io.fairlead.cli.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the data files of the comparison. */
final class Script {
    static final Path DIRECTORY = Path.of("src/test/resources/compatibility");
    private static final Pattern ALTERNATIVES = Pattern.compile("<([^<> |]*\\|[^<> ]*)>");

    private Script() {}

    /** Returns the lines of a file, without comments and empty lines. */
    static List<String> lines(String file) throws IOException {
        return Files.readAllLines(DIRECTORY.resolve(file)).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
    }

    /** Returns the steps of a script, with its loops and alternatives expanded. */
    static List<String> steps(String file) throws IOException {
        List<String> lines = lines(file);
        List<String> steps = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (line.startsWith("for ")) {
                List<String> words = List.of(line.split(" ", -1));
                for (String value : words.subList(3, words.size())) {
                    lines.stream()
                            .skip(i + 1L)
                            .takeWhile(inner -> inner.startsWith(" "))
                            .forEach(inner -> expand(inner.strip().replace("$" + words.get(1), value), steps));
                }
            } else if (!line.startsWith(" ")) {
                expand(line, steps);
            }
        }
        return steps;
    }

    private static void expand(String line, List<String> steps) {
        Matcher found = ALTERNATIVES.matcher(line);
        if (!found.find()) {
            steps.add(line);
            return;
        }
        for (String one : found.group(1).split("\\|", -1)) {
            expand(line.substring(0, found.start()) + one + line.substring(found.end()), steps);
        }
    }
}
