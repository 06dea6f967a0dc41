package io.fairlead.chaos.mutants;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One change that PIT has made to a class of the library.
 *
 * @param code the file with the changed class
 */
record Mutant(String type, int line, String description, Path code) {
    private static final Pattern LISTED = Pattern.compile(
            "status='(?:SURVIVED|NO_COVERAGE)'.*?<mutatedClass>(.*?)</.*?<mutatedMethod>(.*?)</.*?<lineNumber>(.*?)</"
                    + ".*?<mutator>(.*?)</.*?<index>(.*?)</",
            Pattern.DOTALL);
    private static final Pattern DETAILS = Pattern.compile(
            "clazz=(.*?), method=(.*?), .*?indexes=\\[(\\d+).*?\\], mutator=(.*?)\\].*?lineNumber=(.*?), description=(.*?),"
                    + " testsInOrder",
            Pattern.DOTALL);

    /** Reads the mutants that no unit test killed from PIT's reports. */
    static List<Mutant> readSurvivors(Path reports) throws IOException {
        Set<List<String>> survivors = LISTED.matcher(Files.readString(reports.resolve("mutations.xml")))
                .results()
                .map(each ->
                        List.of(each.group(1), unescapeXml(each.group(2)), each.group(5), each.group(4), each.group(3)))
                .collect(Collectors.toSet());
        List<Mutant> found = new ArrayList<>();
        for (Path file : findFiles(reports.resolve("export"), "details.txt")) {
            Matcher details = DETAILS.matcher(Files.readString(file));
            if (details.find()
                    && survivors.contains(List.of(
                            details.group(1),
                            details.group(2),
                            details.group(3),
                            details.group(4),
                            details.group(5)))) {
                Path code = findFiles(file.resolveSibling("."), ".class").get(0);
                found.add(new Mutant(details.group(1), Integer.parseInt(details.group(5)), details.group(6), code));
            }
        }
        return found;
    }

    private static List<Path> findFiles(Path directory, String ending) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(ending))
                    .sorted()
                    .toList();
        }
    }

    private static String unescapeXml(String xml) {
        return xml.replace("&#60;", "<")
                .replace("&#62;", ">")
                .replace("&lt;", "<")
                .replace("&gt;", ">");
    }

    @Override
    public String toString() {
        return type + ":" + line + " " + description;
    }
}
