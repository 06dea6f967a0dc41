package io.fairlead.cli.compatibility;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Hides what differs between two runs of one build, as {@code varying.txt} and the options of a step describe it. */
final class Masks {
    private final Pattern fields;
    private final Pattern texts;
    private final Map<String, String> placeholders = new LinkedHashMap<>();

    Masks() throws IOException {
        fields = Pattern.compile("/(" + rules("field ") + ")$");
        texts = Pattern.compile(rules("text "));
    }

    private static String rules(String kind) throws IOException {
        return Script.lines("varying.txt").stream()
                .filter(line -> line.startsWith(kind))
                .map(line -> "(?:" + line.substring(kind.length()) + ")")
                .collect(Collectors.joining("|"));
    }

    /** Shows a value by its name from now on, unless it is so short that it can occur by chance. */
    void name(String value, String name) {
        if (value.length() >= 8) {
            placeholders.put(value, name);
        }
    }

    Map<String, String> apply(Step step, Result result) {
        List<Pattern> ignored =
                step.values("ignore").stream().map(Pattern::compile).toList();
        Map<String, String> masked = new LinkedHashMap<>();
        result.fields.forEach((path, value) -> {
            if (ignored.stream().noneMatch(pattern -> pattern.matcher(path).matches())) {
                masked.put(named(path), mask(step, fields.matcher(path).find() ? typeOf(value) : value));
            }
        });
        return masked;
    }

    private static String typeOf(String value) {
        if (value.matches("0|-1|null|unset|true|false|object|array of \\d+")) {
            return value;
        }
        return value.startsWith("\"") ? "\"*\"" : "*";
    }

    private String named(String text) {
        String result = text;
        for (var placeholder : placeholders.entrySet()) {
            result = result.replace(placeholder.getKey(), placeholder.getValue());
        }
        return result;
    }

    private String mask(Step step, String value) {
        String text = texts.matcher(named(value)).replaceAll("*");
        for (String mask : step.values("mask")) {
            text = text.replaceAll(mask, "*");
        }
        // The widths of a table's columns depend on the hidden values.
        return text.equals(value) ? text : text.replaceAll(" +", " ").replaceAll("-{4,}", "---");
    }
}
