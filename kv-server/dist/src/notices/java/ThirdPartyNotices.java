import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Writes the third-party notices for the jars of a class path. The build runs this source file directly: {@code java
 * ThirdPartyNotices.java CHECKOUT OUTPUT_FILE CLASS_PATH}.
 */
public final class ThirdPartyNotices {
    private static final String SOURCES = "kv-server/dist/src/notices";
    private static final Pattern OWN_JAR = Pattern.compile("(fairlead|kv|raft)-.*");
    private static final Pattern LICENSE_FILE =
            Pattern.compile("(?i)(.*/)?([^/]*-)?(LICEN[CS]E|NOTICE|COPYING)(\\.(txt|md))?");
    private static final String RULE = "\n" + "=".repeat(79) + "\n";
    private static final String INTRODUCTION = """
            Third-party notices

            This package contains or depends on the libraries below. Their license and
            notice texts follow the list. The source code of each Java library is published
            with it in Maven Central, as a jar with the classifier "sources".
            """;

    /** A row of libraries.txt. */
    private record Library(Pattern artifact, String name, String license, List<String> texts) {
        static Library parse(String row) {
            String[] columns = row.split(" +\\|( +|$)", -1);
            List<String> texts = columns[3].isEmpty() ? List.of() : List.of(columns[3].split(" +"));
            return new Library(Pattern.compile(columns[0]), columns[1], columns[2], texts);
        }

        boolean includes(String jarName) {
            return artifact.matcher(jarName.replaceFirst("-\\d.*", "")).matches();
        }
    }

    private final Path checkout;
    private final List<Library> libraries;
    private final Map<String, List<String>> jarsByHeading = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    /** Many libraries have the same text, which is written once. */
    private final Map<String, Set<String>> ownersByText = new LinkedHashMap<>();

    private ThirdPartyNotices(Path checkout) throws IOException {
        this.checkout = checkout;
        this.libraries = Files.readAllLines(checkout.resolve(SOURCES).resolve("libraries.txt")).stream()
                .filter(row -> !row.isBlank() && !row.startsWith("#"))
                .map(Library::parse)
                .toList();
    }

    public static void main(String[] arguments) throws IOException {
        ThirdPartyNotices notices = new ThirdPartyNotices(Path.of(arguments[0]));
        Map<String, Path> jars = new TreeMap<>();
        Stream.of(arguments[2].split(File.pathSeparator))
                .filter(entry -> entry.endsWith(".jar"))
                .map(Path::of)
                .forEach(jar -> jars.put(jar.getFileName().toString(), jar));
        for (Path jar : jars.values()) {
            notices.add(jar);
        }
        Path output = Path.of(arguments[1]).toAbsolutePath();
        Files.createDirectories(output.getParent());
        String text = notices.format();
        // A newer file would make the build compress its jars again.
        if (!Files.exists(output) || !Files.readString(output).equals(text)) {
            Files.writeString(output, text);
        }
    }

    private void add(Path jar) throws IOException {
        String name = jar.getFileName().toString();
        Optional<Library> match =
                libraries.stream().filter(each -> each.includes(name)).findFirst();
        if (match.isEmpty() && OWN_JAR.matcher(name).matches()) {
            return;
        }
        Library library = match.orElseThrow(() -> new IllegalStateException(
                "the license of " + name + " is unknown: add a row to " + SOURCES + "/libraries.txt"));
        jarsByHeading
                .computeIfAbsent(library.name() + "\n  License: " + library.license(), heading -> new ArrayList<>())
                .add(name);
        for (String text : library.texts()) {
            Path file =
                    checkout.resolve(text.equals("Apache-2.0") ? "LICENSE" : SOURCES + "/licenses/" + text + ".txt");
            addText(Files.readString(file), library.name() + " (" + text + ")");
        }
        if (!addTextsInside(jar, library) && library.texts().isEmpty()) {
            throw new IllegalStateException(
                    name + " contains no license text: name one in " + SOURCES + "/libraries.txt");
        }
    }

    /** Returns whether the jar has any license or notice file. */
    private boolean addTextsInside(Path jar, Library library) throws IOException {
        boolean found = false;
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            Map<String, ZipEntry> entries = new TreeMap<>();
            Collections.list(zip.entries()).forEach(entry -> entries.put(entry.getName(), entry));
            for (ZipEntry entry : entries.values()) {
                boolean isOwnLicense = entry.getName().equals("META-INF/LICENSE")
                        && OWN_JAR.matcher(jar.getFileName().toString()).matches();
                if (LICENSE_FILE.matcher(entry.getName()).matches() && !isOwnLicense) {
                    try (InputStream in = zip.getInputStream(entry)) {
                        String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
                        addText(text, library.name() + " (" + entry.getName() + ")");
                    }
                    found = true;
                }
            }
        }
        return found;
    }

    private void addText(String text, String owner) {
        String normalized = text.replace("\r\n", "\n").replaceFirst("^\n+", "").stripTrailing();
        ownersByText.computeIfAbsent(normalized, key -> new LinkedHashSet<>()).add(owner);
    }

    private String format() {
        StringBuilder out = new StringBuilder(INTRODUCTION);
        jarsByHeading.forEach((heading, jars) -> {
            out.append('\n').append(heading).append('\n');
            jars.forEach(jar -> out.append("  ").append(jar).append('\n'));
        });
        ownersByText.forEach((text, owners) -> out.append(RULE)
                .append(String.join("\n", owners))
                .append(RULE)
                .append('\n')
                .append(text)
                .append('\n'));
        return out.toString();
    }
}
