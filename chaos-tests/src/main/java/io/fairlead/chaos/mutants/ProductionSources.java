package io.fairlead.chaos.mutants;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Holds production source files in memory and applies injected bugs to them. The files on disk are never modified. */
public final class ProductionSources {
    private static final Path PACKAGES = Path.of("src/main/java");
    private static final Pattern TOKEN = Pattern.compile("\\w+|\\S");
    private static final Pattern BODY = Pattern.compile("\\s*(throws\\s+[\\w\\s,.]+)?\\{");

    private final Map<Path, String> texts = new TreeMap<>(Comparator.comparing(Path::toString));

    private ProductionSources() {}

    /** Reads the sources of raft-core. The working directory must be that of a sibling module. */
    static ProductionSources read() {
        return readModules(List.of(Path.of("../raft-core")));
    }

    /** Reads the main sources of the given modules. */
    public static ProductionSources readModules(List<Path> modules) {
        ProductionSources sources = new ProductionSources();
        for (Path module : modules) {
            try (Stream<Path> files = Files.walk(module.resolve(PACKAGES))) {
                for (Path file :
                        files.filter(ProductionSources::isClassSourceFile).toList()) {
                    sources.texts.put(file, Files.readString(file));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return sources;
    }

    private static boolean isClassSourceFile(Path file) {
        String name = String.valueOf(file.getFileName());
        return name.endsWith(".java") && !name.endsWith("-info.java");
    }

    /** Applies a bug's edits, and returns the changed source text by class name. */
    public Map<String, String> applyBug(Bug bug) {
        Map<Path, String> changed = new TreeMap<>(Comparator.comparing(Path::toString));
        for (Bug.Edit edit : bug.edits()) {
            SourceRange range = locateEdit(bug, edit, changed);
            String text = changed.getOrDefault(range.file, texts.getOrDefault(range.file, ""));
            changed.put(range.file, text.substring(0, range.from) + edit.replacement() + text.substring(range.to));
        }
        Map<String, String> byClass = new TreeMap<>();
        changed.forEach((file, text) -> byClass.put(classNameOf(file), text));
        return byClass;
    }

    private static String classNameOf(Path file) {
        String path = file.toString();
        int from = path.lastIndexOf(PACKAGES.toString()) + PACKAGES.toString().length() + 1;
        return path.substring(from, path.length() - ".java".length()).replace(File.separatorChar, '.');
    }

    private record SourceRange(Path file, int from, int to) {}

    private SourceRange locateEdit(Bug bug, Bug.Edit edit, Map<Path, String> changed) {
        List<SourceRange> matches = new ArrayList<>();
        Pattern pattern = whitespaceInsensitivePattern(edit.original());
        texts.forEach((file, text) ->
                findMatchesInMethodBody(file, changed.getOrDefault(file, text), edit.method(), pattern, matches));
        if (matches.size() != 1) {
            throw new AssertionError("bug " + bug.id() + " no longer matches the sources: method '" + edit.method()
                    + "' must have exactly one occurrence, but has " + matches.size() + " of:\n" + edit.original()
                    + "Update the bug in its .bugs file to match the current code.");
        }
        return matches.get(0);
    }

    private static void findMatchesInMethodBody(
            Path file, String text, String method, Pattern pattern, List<SourceRange> matches) {
        if (!text.contains(method)) {
            return; // Most files end here, and the regular expression is far slower.
        }
        Matcher name = Pattern.compile("\\b" + method + "\\s*\\(").matcher(text);
        while (name.find()) {
            int afterParameters = findClosingBracket(text, name.end() - 1, '(', ')') + 1;
            Matcher body = BODY.matcher(text).region(afterParameters, text.length());
            if (body.lookingAt()) {
                Matcher found = pattern.matcher(text)
                        .region(body.end() - 1, findClosingBracket(text, body.end() - 1, '{', '}'));
                while (found.find()) {
                    matches.add(new SourceRange(file, found.start(), found.end()));
                }
            }
        }
    }

    private static int findClosingBracket(String text, int from, char open, char close) {
        int depth = 0;
        for (int i = from; i < text.length(); i++) {
            char c = text.charAt(i);
            depth += c == open ? 1 : c == close ? -1 : 0;
            if (depth == 0) {
                return i;
            }
        }
        return text.length() - 1;
    }

    private static Pattern whitespaceInsensitivePattern(String snippet) {
        StringBuilder regex = new StringBuilder();
        Matcher tokens = TOKEN.matcher(snippet);
        boolean afterWord = false;
        while (tokens.find()) {
            String token = tokens.group();
            boolean word = Character.isLetterOrDigit(token.charAt(0)) || token.charAt(0) == '_';
            if (regex.length() > 0) {
                regex.append(afterWord && word ? "\\s+" : "\\s*");
            }
            regex.append(Pattern.quote(token));
            afterWord = word;
        }
        return Pattern.compile(regex.toString());
    }
}
