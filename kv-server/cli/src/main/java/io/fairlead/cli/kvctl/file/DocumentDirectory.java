package io.fairlead.cli.kvctl.file;

import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.configcenter.DecodedText;
import io.fairlead.server.service.configcenter.DocumentDetails;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.environment.ArchiveMetadata;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the files {@code NAME} and {@code GROUP/NAME} of a directory as documents, and collects all problems. */
public final class DocumentDirectory {
    /** What repositories, editors and operating systems add. A {@code license.yml} is configuration. */
    private static final Pattern NOT_CONFIGURATION = Pattern.compile(
            "\\..*|.*~|#.*#|.*\\.(md|adoc|rst|bak|orig|rej|swp)|((?i:readme)|LICEN[CS]E|NOTICE|CHANGELOG)(\\.txt)?"
                    + "|CODEOWNERS|Makefile|Jenkinsfile|Thumbs\\.db|desktop\\.ini|__MACOSX");

    /** The largest document that a server can allow, in UTF-16. */
    private static final int MAX_FILE_BYTES = 16 << 20;

    /** A document. {@code type} and {@code details} are empty unless the metadata of an export states them. */
    public record Entry(String file, DocumentId id, String content, String type, Map<String, String> details) {}

    private final SourceFile source;
    private final String namespace;
    private final @Nullable String group;
    private final Predicate<String> exclusions;
    private final GitCheckout checkout;
    private final String pathInCheckout;
    private final Map<String, ArchiveMetadata.Item> metadata = new HashMap<>();
    private final Map<String, String> applications = new HashMap<>();
    private final Map<DocumentId, Entry> documents = new LinkedHashMap<>();
    private final List<String> ignored = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();

    /**
     * Reads a directory.
     *
     * @param group the only group to read: its subdirectory, or else the directory itself
     * @param exclusions matches the names and relative paths to ignore
     */
    public DocumentDirectory(SourceFile source, String namespace, @Nullable String group, Predicate<String> exclusions)
            throws IOException {
        this.source = source;
        this.namespace = namespace;
        this.group = group;
        this.exclusions = exclusions;
        this.checkout = GitCheckout.of(source.path(), source.notes());
        this.pathInCheckout = checkout.root()
                .relativize(source.path().toRealPath())
                .toString()
                .replace(File.separatorChar, '/');
        readMetadata(ArchiveMetadata.FILE, text -> metadata.putAll(ArchiveMetadata.parse(text)));
        readMetadata(ArchiveMetadata.OLD_FILE, text -> applications.putAll(ArchiveMetadata.parseOld(text)));
        List<String> names = list(source.path());
        if (group != null
                && names.contains(group)
                && Files.isDirectory(source.path().resolve(group))) {
            visit(group);
        } else {
            names.forEach(this::visit);
        }
    }

    public Map<DocumentId, Entry> documents() {
        return documents;
    }

    public List<String> ignored() {
        return ignored;
    }

    public List<String> problems() {
        return problems;
    }

    /** Returns a path that is the same in every checkout; empty at the top of one, and outside Git. */
    public String pathInCheckout() {
        return pathInCheckout;
    }

    /** Returns whether a file is in a Git checkout but was never added, as are the leftovers of a merge. */
    public boolean isUntracked(Entry entry) {
        return checkout.untracked().contains(entry.file);
    }

    /** Returns whether a file for this document would be ignored, so that its absence is no reason to delete it. */
    public boolean ignores(DocumentId id) {
        return excludes(id) || ignored.contains(id.group());
    }

    /** Like {@link #ignores}, but only by name, and not because the subdirectory of the group is empty. */
    public boolean excludes(DocumentId id) {
        return Stream.of(id.group(), id.path(), id.name()).anyMatch(this::isIgnored);
    }

    private boolean isIgnored(String path) {
        String name = path.substring(path.lastIndexOf('/') + 1);
        return exclusions.test(path)
                || exclusions.test(name)
                || checkout.ignored().contains(path)
                || (NOT_CONFIGURATION.matcher(name).matches() && !metadata.containsKey(path));
    }

    private void readMetadata(String name, Consumer<String> parser) {
        Path file = source.path().resolve(name);
        try {
            if (Files.exists(file)) {
                parser.accept(readText(file, ""));
            }
        } catch (IOException | ConfigException | LimitExceededException e) {
            addProblem(name, e);
        }
    }

    private void visit(String path) {
        Path file = source.path().resolve(path);
        try {
            if (isIgnored(path)) {
                if (!path.startsWith(".git")
                        && !path.equals(ArchiveMetadata.FILE)
                        && !path.equals(ArchiveMetadata.OLD_FILE)) {
                    ignored.add(path);
                }
            } else if (Files.isDirectory(file)) {
                visitGroup(path, list(file));
            } else {
                add(path, readText(file, source.charset()));
            }
        } catch (IOException | UncheckedIOException | ConfigException e) {
            addProblem(path, e);
        }
    }

    private void visitGroup(String path, List<String> names) throws IOException {
        if (names.stream().allMatch(name -> isIgnored(path + "/" + name))) {
            ignored.add(path); // It may be a submodule that is not checked out, so its group is kept.
        } else if (path.contains("/")) {
            throw new IOException("a group cannot have subdirectories; name the files NAME or GROUP/NAME");
        } else if (group != null && !group.equals(path)) {
            throw new IOException("a subdirectory is a group, but --group is " + group);
        } else {
            names.forEach(name -> visit(path + "/" + name));
        }
    }

    private void add(String path, String content) throws IOException {
        ArchiveMetadata.Item item = metadata.get(path);
        Entry entry;
        if (item != null) {
            entry = new Entry(
                    path, new DocumentId(namespace, item.group(), item.name()), content, item.type(), item.details());
        } else {
            int slash = path.indexOf('/');
            DocumentId id = new DocumentId(
                    namespace,
                    slash < 0 ? Objects.requireNonNullElse(group, DocumentId.DEFAULT_GROUP) : path.substring(0, slash),
                    path.substring(slash + 1));
            String application = applications.get(ArchiveMetadata.oldKey(id));
            entry = new Entry(
                    path,
                    id,
                    content,
                    "",
                    application == null ? Map.of() : Map.of(DocumentDetails.APPLICATION, application));
        }
        Entry other = documents.putIfAbsent(entry.id, entry);
        if (other != null) {
            throw new IOException("the same document as " + other.file + "; remove one of them");
        }
    }

    private String readText(Path file, String charset) throws IOException {
        if (Files.isSymbolicLink(file) && !Files.exists(file)) {
            throw new IOException("broken symbolic link to " + Files.readSymbolicLink(file));
        }
        if (!checkout.contains(file)) {
            throw new IOException("a symbolic link leads outside the working files of " + checkout.root());
        }
        if (!Files.isRegularFile(file)) {
            throw new IOException("not a regular file");
        }
        if (Files.size(file) > MAX_FILE_BYTES) {
            throw new IOException("too large for a document: " + Files.size(file) + " bytes");
        }
        DecodedText decoded = DecodedText.read(Files.readAllBytes(file), charset);
        if (charset.isEmpty() && !decoded.charset().equals(StandardCharsets.UTF_8)) {
            source.notes().accept("Reading " + file + " as " + decoded.charset() + ".");
        }
        return decoded.text();
    }

    private static List<String> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .sorted()
                    .toList();
        }
    }

    private void addProblem(String path, Exception cause) {
        problems.add(path + ": " + (cause instanceof IOException io ? FileErrors.describe(io) : cause.getMessage()));
    }
}
