package io.fairlead.cli.compatibility;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Finds what a program that was written for the release would notice. New fields are allowed. */
final class Comparison {
    private static final String MISSING = "(missing)";
    private static final Pattern WORD = Pattern.compile("\\w+");

    private Comparison() {}

    /** A line of {@code corrections.txt}: patterns for the step, the field and its new value. */
    private record Correction(String step, String field, String value) {
        static Correction parse(String line) {
            String[] parts = line.split(" \\| ", -1);
            if (parts.length != 3) {
                throw new IllegalArgumentException("expected STEP | FIELD | NEW VALUE: " + line);
            }
            return new Correction(parts[0], parts[1], parts[2]);
        }

        boolean allows(String changedStep, String changedField, String newValue) {
            return changedStep.matches(step) && changedField.matches(field) && newValue.matches("(?s)" + value);
        }
    }

    /** An error message may become more detailed, for example by listing a new field. */
    private static boolean addsWords(String old, String now) {
        List<String> missing = new ArrayList<>(
                WORD.matcher(old).results().map(MatchResult::group).toList());
        boolean hadWords = !missing.isEmpty();
        WORD.matcher(now).results().forEach(word -> {
            if (missing.indexOf(word.group()) == 0) {
                missing.remove(0);
            }
        });
        return hadWords && missing.isEmpty();
    }

    static List<String> problems(Recording release, Recording current, List<String> correctionLines) {
        List<Correction> corrections =
                correctionLines.stream().map(Correction::parse).toList();
        Set<Correction> unused = new LinkedHashSet<>(corrections);
        List<String> problems = new ArrayList<>();
        release.uncovered().forEach(operation -> problems.add("no script calls " + operation));
        release.surprises().forEach(step -> problems.add("the release does not do what the script expects: " + step));
        release.steps().forEach((step, before) -> {
            Map<String, String> after = current.steps().getOrDefault(step, Map.of());
            if (after.containsKey("exception")) {
                problems.add(step + ": " + after.get("exception"));
            }
            before.forEach((field, old) -> {
                String now = after.getOrDefault(field, MISSING);
                if (!now.equals(old) && !(field.matches("(body/)?error") && addsWords(old, now))) {
                    corrections.stream()
                            .filter(correction -> correction.allows(step, field, now))
                            .findFirst()
                            .ifPresentOrElse(
                                    unused::remove,
                                    () -> problems.add(step + ": " + field + " was " + old + ", is " + now));
                }
            });
        });
        unused.forEach(correction -> problems.add("no difference needs " + correction));
        return problems;
    }
}
