package io.fairlead.api;

import static io.fairlead.api.ExportingModule.ROOT;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The manual, the READMEs and the examples use no name that an {@code api.txt} marks as deprecated. */
class DeprecatedNamesInManualTest {
    /** The simple name of the type, and the name of the member if the line has one. */
    private static final Pattern SIGNATURE = Pattern.compile("^[\\w.$]*[.$](\\w+)(?:#(\\w+)| )");

    @Test
    void manual_and_examples_use_no_deprecated_name() throws IOException {
        List<String> signatures = new ArrayList<>();
        for (ExportingModule module : ExportingModule.all()) {
            signatures.addAll(Files.readAllLines(module.signatureList()));
        }
        Pattern deprecatedUse = usesOfDeprecatedNames(signatures);

        List<String> uses = new ArrayList<>();
        for (Path file : manualAndExamples()) {
            deprecatedUse
                    .matcher(Files.readString(file))
                    .results()
                    .forEach(use -> uses.add(ROOT.relativize(file) + ": " + use.group()));
        }

        assertThat(uses)
                .as("deprecated names; their Javadoc names the replacement")
                .isEmpty();
    }

    @Test
    void ordinary_words_count_only_as_calls_and_shared_names_only_with_their_type() {
        Pattern deprecatedUse = usesOfDeprecatedNames(List.of(
                "a.OldType class @Deprecated",
                "a.Config#oldName(): int @Deprecated",
                "a.Config#word(): int @Deprecated",
                "a.Config#shared(): int @Deprecated",
                "a.Other#shared(): int"));

        assertThat(List.of("an OldType", "set oldName", "config.word()", "`word()`", "Config::word", "Config.shared"))
                .allMatch(deprecatedUse.asPredicate());
        assertThat(List.of("a word", "oldNames", "other.shared()")).noneMatch(deprecatedUse.asPredicate());
    }

    private static Pattern usesOfDeprecatedNames(List<String> signatures) {
        Set<String> qualified = new HashSet<>();
        Set<String> deprecated = new HashSet<>();
        Set<String> current = new HashSet<>();
        for (String line : signatures) {
            Matcher signature = SIGNATURE.matcher(line);
            if (!signature.find()) {
                continue;
            }
            String type = signature.group(1);
            String name = signature.group(2) == null ? type : signature.group(2);
            if (line.endsWith(Signatures.DEPRECATED)) {
                deprecated.add(name);
                qualified.add(type + "[.#]" + name + "\\b");
            } else {
                current.add(name);
            }
        }
        deprecated.removeAll(current);
        deprecated.removeIf(name -> name.length() <= 3); // Many other APIs have methods such as set() or in().
        return Pattern.compile(
                Stream.concat(qualified.stream(), deprecated.stream().map(DeprecatedNamesInManualTest::useOf))
                        .collect(joining("|", "\\b(?=\\w)(?:", ")")));
    }

    /** A name that is a single word also occurs in prose and in other APIs, so only a call of it counts. */
    private static String useOf(String name) {
        return name.matches("[a-z]+") ? "(?<=[.`])" + name + "\\(|(?<=::)" + name + "\\b" : name + "\\b";
    }

    private static List<Path> manualAndExamples() throws IOException {
        try (Stream<Path> files = sourceFiles(ROOT.resolve("docs"))) {
            return Stream.concat(Stream.of("README.md", "README.zh-CN.md").map(ROOT::resolve), files)
                    .filter(file -> file.toString().endsWith(".md")
                            || (file.startsWith(ROOT.resolve("docs/examples"))
                                    && file.toString().endsWith(".java")))
                    .toList();
        }
    }

    /** Lists the files below a path. It does not enter build output, which other modules change at the same time. */
    private static Stream<Path> sourceFiles(Path path) {
        if (Stream.of("target", "node_modules", ".git").anyMatch(path::endsWith)) {
            return Stream.empty();
        }
        String[] names = Files.isSymbolicLink(path) ? null : path.toFile().list();
        return names == null ? Stream.of(path) : Stream.of(names).flatMap(name -> sourceFiles(path.resolve(name)));
    }
}
