package io.fairlead.server.adapter.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.limits.Limit;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.configcenter.ContentType;
import io.fairlead.server.service.configcenter.DocumentDraft;
import io.fairlead.server.service.configcenter.DocumentId;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.CollectionEndEvent;
import org.yaml.snakeyaml.events.CollectionStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.ScalarEvent;

/**
 * Reads an export from the Nacos console: a zip of {@code GROUP/dataId} files. Newer exports list the types in
 * {@code .metadata.yml}. Only one file is unpacked at a time: {@link #parse} checks and lists all of them, and an
 * instance then reads those that are published.
 */
final class ExportZipParser {
    private static final String METADATA = ".metadata.yml";

    private final ZipInputStream zip;
    private int position = -1;
    private long unpackedBytes;

    /**
     * A document of an export.
     *
     * @param position the index of its file in the archive
     * @param type the type that the export states; empty if none
     */
    record Item(int position, DocumentId id, String type, String md5, int length) {}

    ExportZipParser(byte[] archive) {
        zip = new ZipInputStream(new ByteArrayInputStream(archive));
    }

    /** Returns all documents in the order of their files, or throws a {@link WebException} that names the problem. */
    static List<Item> parse(byte[] archive, String namespace) {
        ExportZipParser parser = new ExportZipParser(archive);
        try {
            return parser.list(namespace);
        } catch (LimitExceededException e) {
            throw new WebException(413, e.getMessage());
        } catch (ConfigException e) {
            throw new WebException(400, String.valueOf(e.getMessage()));
        } catch (IOException | IllegalArgumentException e) {
            throw new WebException(400, "cannot read the zip archive: " + e.getMessage());
        } finally {
            parser.close();
        }
    }

    private List<Item> list(String namespace) throws IOException {
        Map<DocumentId, Item> items = new LinkedHashMap<>();
        Map<String, String> types = new HashMap<>();
        long metadataBytes = 0;
        for (ZipEntry entry = nextEntry(); entry != null; entry = nextEntry()) {
            // A repacked archive may have an enclosing folder and operating system files.
            String[] parts = entry.getName().split("[/\\\\]", -1);
            String last = parts[parts.length - 1];
            if (last.equals(METADATA)) {
                byte[] file = read(NacosLimits.IMPORT_METADATA);
                metadataBytes += file.length;
                NacosLimits.IMPORT_METADATA.check(metadataBytes);
                readTypes(file, types);
            } else if (parts.length >= 2 && !last.matches("\\._.*|\\.DS_Store|\\.meta\\.yml|")) {
                DocumentId id = new DocumentId(namespace, parts[parts.length - 2], last);
                items.remove(id);
                String text = readText(id);
                items.put(
                        id,
                        new Item(
                                position,
                                id,
                                "",
                                DocumentDraft.of(ContentType.TEXT, text).md5(),
                                text.length()));
            } else {
                unpackedBytes += zip.skip(NacosLimits.IMPORT_BYTES.max() - unpackedBytes + 1);
                NacosLimits.IMPORT_BYTES.check(unpackedBytes);
            }
        }
        if (items.isEmpty()) {
            throw new WebException(400, "invalid Nacos export: expected a zip archive with files named GROUP/dataId");
        }
        return items.values().stream()
                .map(item -> new Item(
                        item.position,
                        item.id,
                        types.getOrDefault(item.id.group() + "/" + item.id.name(), ""),
                        item.md5,
                        item.length))
                .toList();
    }

    /** Unpacks a document that {@link #parse} has listed. It must follow the one that was unpacked before. Slow. */
    String read(Item item) {
        try {
            while (position < item.position) {
                nextEntry();
            }
            return readText(item.id);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Frees the native memory of the decompressor. */
    void close() {
        try {
            zip.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private @Nullable ZipEntry nextEntry() throws IOException {
        ZipEntry entry = zip.getNextEntry();
        if (entry != null) {
            position++;
            NacosLimits.IMPORT_FILES.check(position + 1L);
        }
        return entry;
    }

    private byte[] read(Limit limit) throws IOException {
        byte[] file = zip.readNBytes(limit.maxInt() + 1);
        limit.check(file.length);
        unpackedBytes += file.length;
        NacosLimits.IMPORT_BYTES.check(unpackedBytes);
        return file;
    }

    /** Valid UTF-8 is preserved byte for byte, so that the digests that clients hold still match. */
    private String readText(DocumentId id) throws IOException {
        try {
            byte[] file = read(NacosLimits.IMPORT_DOCUMENT);
            return ByteString.copyFrom(file).isValidUtf8()
                    ? new String(file, UTF_8)
                    : DocumentDraft.ofFile(ContentType.TEXT, file, "").content();
        } catch (ConfigException | LimitExceededException e) {
            throw new WebException(
                    e instanceof ConfigException ? 400 : 413, id.group() + "/" + id.name() + ": " + e.getMessage());
        }
    }

    /** Reads {@code metadata: [{group, dataId, type}]} by events, because a YAML tree is 100 times as large as its text. */
    private static void readTypes(byte[] file, Map<String, String> types) {
        checkLines(file);
        Map<String, String> fields = new HashMap<>();
        String key = null;
        int depth = 0;
        try {
            for (Event event : new Yaml(new SafeConstructor(new LoaderOptions()))
                    .parse(new StringReader(new String(file, UTF_8)))) {
                if (event instanceof ScalarEvent scalar && depth == 3 && key == null) {
                    key = scalar.getValue();
                    continue;
                }
                if (event instanceof ScalarEvent scalar && key != null && key.matches("group|dataId|type")) {
                    fields.put(key, scalar.getValue());
                } else if (event instanceof CollectionStartEvent) {
                    NacosLimits.IMPORT_METADATA_DEPTH.check(++depth);
                } else if (event instanceof CollectionEndEvent && --depth == 2) {
                    String type = fields.getOrDefault("type", "");
                    types.put(fields.get("group") + "/" + fields.get("dataId"), type.matches("null|~") ? "" : type);
                    NacosLimits.IMPORT_FILES.check(types.size());
                    fields.clear();
                }
                key = null;
            }
        } catch (YAMLException | IllegalArgumentException e) {
            throw new WebException(400, "cannot parse " + METADATA + ": " + e.getMessage());
        }
    }

    /** The time that the YAML scanner takes is quadratic in the length of a line. */
    private static void checkLines(byte[] file) {
        int length = 0;
        for (byte each : file) {
            length = each == '\n' ? 0 : length + 1;
            NacosLimits.IMPORT_METADATA_LINE.check(length);
        }
    }
}
