package io.fairlead.server.adapter.springconfig;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A document that a location stands for. Slashes in the names of documents take the place of directories.
 *
 * @param name the name of the document
 * @param extension the extension that selects the parser
 * @param isProfileSpecific whether the name ends with a profile
 * @param isRequired whether an import names this very document and is not optional
 */
record ImportedFile(String name, String extension, boolean isProfileSpecific, boolean isRequired) {
    /** Later ones take precedence. */
    private static final List<String> EXTENSIONS = List.of("yaml", "yml", "xml", "properties");

    private static final Pattern FILE = Pattern.compile(
            "(?is)(?<root>.*)(?:\\[\\.(?<hint>ya?ml|xml|properties)]|\\.(?<extension>ya?ml|xml|properties))");

    /** Config Server leaves out what it finds outside its repository. */
    private static final Pattern EXTERNAL = Pattern.compile("(?s)(/|[a-zA-Z][a-zA-Z0-9*]*:).*");

    private static final Pattern NEEDS_NO_EXTENSION = Pattern.compile("(?s)(configserver|configtree|env):.*|.*/");

    /** The documents of some applications in a directory, lowest precedence first. */
    static List<ImportedFile> inDirectory(String directory, List<String> applications, String profile) {
        List<ImportedFile> files = new ArrayList<>();
        for (String application : applications) {
            for (String extension : EXTENSIONS) {
                String name = directory + application + suffix(profile) + "." + extension;
                files.add(new ImportedFile(name, extension, !profile.isEmpty(), false));
            }
        }
        return files;
    }

    /**
     * The documents for one location of {@code spring.config.import}, lowest precedence first.
     *
     * @param importer the name of the importing document, to which the location is relative
     * @param profile the profile whose variants are wanted; empty for the documents without a profile
     * @throws IllegalArgumentException if the location is not supported
     */
    static List<ImportedFile> at(
            String location, boolean isOptional, String importer, List<String> applications, String profile) {
        String path = location.replaceFirst("^resource:", "");
        Matcher file = FILE.matcher(path);
        if (!file.matches() && !isOptional && !NEEDS_NO_EXTENSION.matcher(path).matches()) {
            throw new IllegalArgumentException(
                    "it must end with .properties, .yml, .yaml, .xml or a slash, or begin with optional:");
        }
        if (EXTERNAL.matcher(path).matches()) {
            return List.of();
        }
        if (path.contains("*")) {
            throw new IllegalArgumentException("wildcards are not supported; name each document");
        }
        String directory = importer.substring(0, importer.lastIndexOf('/') + 1);
        if (!file.matches()) {
            return path.endsWith("/") ? inDirectory(normalize(directory + path), applications, profile) : List.of();
        }
        String hint = file.group("hint");
        String extension = hint == null ? file.group("extension") : hint;
        String name =
                normalize(directory + file.group("root")) + suffix(profile) + (hint == null ? "." + extension : "");
        return List.of(new ImportedFile(
                name, extension.toLowerCase(Locale.ROOT), !profile.isEmpty(), !isOptional && profile.isEmpty()));
    }

    private static String suffix(String profile) {
        return profile.isEmpty() ? "" : "-" + profile;
    }

    private static String normalize(String path) {
        Deque<String> segments = new ArrayDeque<>();
        for (String segment : path.split("/+", -1)) {
            if (segment.equals("..")
                    && !segments.isEmpty()
                    && !segments.getLast().equals("..")) {
                segments.removeLast();
            } else if (!segment.equals(".")) {
                segments.add(segment);
            }
        }
        return String.join("/", segments);
    }
}
