package io.fairlead.server.service.environment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.server.api.http.WebException;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.service.configcenter.ConfigCenter;
import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.configcenter.ConfigLimits;
import io.fairlead.server.service.configcenter.DecodedText;
import io.fairlead.server.service.configcenter.DocumentDetails;
import io.fairlead.server.service.configcenter.DocumentDraft;
import io.fairlead.server.service.configcenter.DocumentId;
import java.nio.charset.Charset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads a Nacos export: a zip of {@code GROUP/dataId} files and their {@linkplain ArchiveMetadata metadata}. An archive
 * that was packed again may have enclosing folders and files of the operating system.
 *
 * <p><b>Threads:</b> one step at a time, on a worker pool.
 */
final class ArchiveReader implements DocumentSource {
    /** How much one step checks before it lets other work run. */
    private static final int BYTES_PER_STEP = 256 << 10;

    private final ZipDirectory zip;
    private final LongConsumer memory;
    private final Deque<File> unchecked = new ArrayDeque<>();
    private final Map<DocumentId, ZipDirectory.Entry> entries = new HashMap<>();
    private final List<IncomingDocument> documents = new ArrayList<>();
    private final List<String> ignored = new ArrayList<>();
    private long unpackedBytes;

    record File(ZipDirectory.Entry entry, DocumentId id, String type, Map<String, String> details) {}

    /** {@code memory} reserves the heap that the reader is about to keep. */
    ArchiveReader(byte[] archive, LongConsumer memory) {
        this.zip = new ZipDirectory(archive);
        this.memory = memory;
    }

    /** Lists and checks the documents, which are to go into {@code namespace}; only those of a group, if one is given. */
    CompletionStage<DocumentSource> open(ConfigCenter center, String namespace, Optional<String> group) {
        return step(() -> list(namespace, group)).thenCompose(any -> checkRest(center));
    }

    private CompletionStage<DocumentSource> checkRest(ConfigCenter center) {
        return unchecked.isEmpty()
                ? completedFuture(this)
                : step(() -> checkSome(center)).thenCompose(any -> checkRest(center));
    }

    /** A small archive can be as much work as a large one. */
    private static <T> CompletionStage<T> step(Supplier<T> work) {
        return WorkerPools.costly(ArchiveLimits.METADATA.max(), work);
    }

    /** Finds the files of the documents without unpacking them. */
    Collection<File> list(String namespace, Optional<String> group) {
        List<ZipDirectory.Entry> files = new ArrayList<>();
        List<ZipDirectory.Entry> metadataFiles = new ArrayList<>();
        zip.forEach(entry -> {
            memory.accept(256 + 4L * entry.path().length());
            unpackedBytes += entry.size();
            ArchiveLimits.BYTES.check(unpackedBytes);
            String name = lastNames(entry, 1);
            if (name.equals(ArchiveMetadata.FILE) || name.equals(ArchiveMetadata.OLD_FILE)) {
                metadataFiles.add(entry);
            } else if (!ArchiveMetadata.RESERVED_NAME.matcher(name).matches()) {
                files.add(entry);
            }
        });
        if (metadataFiles.stream().map(ArchiveReader::folderOf).distinct().count() > 1) {
            throw ConfigException.invalid("the archive has several exports, such as "
                    + metadataFiles.get(0).path() + " and "
                    + metadataFiles.get(metadataFiles.size() - 1).path() + "; import them one by one");
        }
        Map<String, ArchiveMetadata.Item> described = new LinkedHashMap<>();
        Map<String, String> applications = new HashMap<>();
        long metadataBytes = 0;
        for (ZipDirectory.Entry entry : metadataFiles) {
            metadataBytes += entry.size();
            ArchiveLimits.METADATA.check(metadataBytes);
            memory.accept(6L * entry.size());
            if (entry.path().endsWith(ArchiveMetadata.FILE)) {
                described.putAll(
                        naming(entry, () -> ArchiveMetadata.parse(decode(entry).text())));
            } else {
                applications.putAll(naming(
                        entry, () -> ArchiveMetadata.parseOld(decode(entry).text())));
            }
        }
        // The metadata shows where the export begins. Without it, the last folder of each file is its group.
        Optional<String> root = metadataFiles.stream().findFirst().map(ArchiveReader::folderOf);
        if (root.isEmpty()) {
            requireOneRoot(files);
        }
        for (ZipDirectory.Entry entry : files) {
            String path = lastNames(entry, 2);
            ArchiveMetadata.Item item = described.remove(path);
            if (!path.contains("/")
                    || (item == null && root.isPresent() && !entry.path().equals(root.get() + path))) {
                ignored.add(entry.path() + ": not named GROUP/dataId");
            } else {
                add(naming(entry, () -> toFile(entry, namespace, item, applications)), group);
            }
        }
        described
                .keySet()
                .forEach(path -> ignored.add(path + ": listed in " + ArchiveMetadata.FILE + ", but has no file"));
        if (unchecked.isEmpty()) {
            throw ConfigException.invalid("invalid Nacos export: expected a zip archive with files named "
                    + group.orElse("GROUP") + "/dataId" + (ignored.isEmpty() ? "" : "; " + ignored.get(0)));
        }
        return unchecked;
    }

    /** Otherwise a subfolder would become a group, or two environments would be merged. */
    private static void requireOneRoot(List<ZipDirectory.Entry> files) {
        Map<String, String> examples = new LinkedHashMap<>();
        for (ZipDirectory.Entry entry : files) {
            String path = entry.path();
            if (path.contains("/")) {
                examples.putIfAbsent(
                        path.substring(0, path.length() - lastNames(entry, 2).length()), path);
            }
            if (examples.size() > 1) {
                throw ConfigException.invalid("cannot tell the groups of " + String.join(" and ", examples.values())
                        + ": all files must be named GROUP/dataId within one folder");
            }
        }
    }

    private void add(File file, Optional<String> group) {
        if (!group.orElse(file.id.group()).equals(file.id.group())) {
            return;
        }
        ZipDirectory.Entry other = entries.put(file.id, file.entry);
        if (other != null) {
            throw ConfigException.invalid("the archive has the document " + file.id.path() + " twice, as "
                    + other.path() + " and " + file.entry.path() + "; remove one of them");
        }
        unchecked.add(file);
    }

    private static File toFile(
            ZipDirectory.Entry entry,
            String namespace,
            ArchiveMetadata.@Nullable Item item,
            Map<String, String> applications) {
        if (item != null) {
            return new File(entry, new DocumentId(namespace, item.group(), item.name()), item.type(), item.details());
        }
        String path = lastNames(entry, 2);
        // Names in most other code pages are valid GBK too, but consist of its rare characters.
        if (entry.isGuessed() && !Charset.forName("GB2312").newEncoder().canEncode(path)) {
            throw ConfigException.invalid("the name is neither in UTF-8 nor common Chinese in GBK;"
                    + " pack the archive with UTF-8 names, for example with 7-Zip and the parameter cu=on");
        }
        String[] names = path.split("/", 2);
        DocumentId id = new DocumentId(namespace, names[0], names[1]);
        String application = applications.getOrDefault(ArchiveMetadata.oldKey(id), "");
        ConfigLimits.DETAIL.check(application.length());
        return new File(
                entry, id, "", application.isEmpty() ? Map.of() : Map.of(DocumentDetails.APPLICATION, application));
    }

    private static String lastNames(ZipDirectory.Entry entry, int count) {
        List<String> names = List.of(entry.path().split("/", -1));
        return String.join("/", names.subList(Math.max(0, names.size() - count), names.size()));
    }

    private static String folderOf(ZipDirectory.Entry entry) {
        return entry.path().substring(0, entry.path().lastIndexOf('/') + 1);
    }

    private boolean checkSome(ConfigCenter center) {
        for (long bytes = 0; bytes < BYTES_PER_STEP && !unchecked.isEmpty(); ) {
            File file = unchecked.remove();
            bytes += 256L + file.entry.size();
            IncomingDocument document = naming(file.entry, () -> check(center, file));
            memory.accept(document.heapBytes());
            documents.add(document);
        }
        return true;
    }

    private IncomingDocument check(ConfigCenter center, File file) {
        center.checkLength(file.entry.size() / 2); // UTF-16 shrinks to half when it is stored.
        DecodedText decoded = decode(file.entry);
        center.checkLength(decoded.text());
        DocumentDraft draft = DocumentDraft.unchecked(NacosTypes.storedType(file.id, file.type), decoded.text());
        List<String> notes = new ArrayList<>();
        if (!decoded.charset().equals(UTF_8)) {
            notes.add("converted from " + decoded.charset().name());
        }
        // Nacos accepts any content, and the applications that used it must get the same.
        center.syntaxProblem(draft).ifPresent(problem -> notes.add("accepted, but fails the syntax check: " + problem));
        return new IncomingDocument(
                file.id,
                draft.type(),
                draft.md5(),
                draft.content().length(),
                NacosTypes.withDeclaredType(file.details, file.type),
                notes);
    }

    /** Plain UTF-8 is preserved byte for byte, so that the digests that clients hold still match. */
    DecodedText decode(ZipDirectory.Entry entry) {
        byte[] file = zip.read(entry);
        String text = new String(file, UTF_8);
        return Arrays.equals(file, text.getBytes(UTF_8)) && !text.startsWith("\uFEFF") && text.indexOf(0) < 0
                ? new DecodedText(text, UTF_8)
                : DecodedText.read(file, "");
    }

    /** Adds the name of a file to the failure of reading it. */
    private static <T> T naming(ZipDirectory.Entry entry, Supplier<T> reader) {
        try {
            return reader.get();
        } catch (ConfigException e) {
            throw ConfigException.invalid(entry.path() + ": " + e.getMessage());
        } catch (LimitExceededException e) {
            throw e.isTemporary() ? e : new WebException(413, entry.path() + ": " + e.getMessage());
        }
    }

    @Override
    public List<IncomingDocument> documents() {
        return documents;
    }

    @Override
    public List<String> ignored() {
        return ignored;
    }

    @Override
    public CompletionStage<List<String>> contents(List<IncomingDocument> batch) {
        return CompletableFuture.supplyAsync(
                () -> batch.stream()
                        .map(one ->
                                decode(requireNonNull(entries.get(one.id()))).text())
                        .toList(),
                WorkerPools.RENDER);
    }
}
