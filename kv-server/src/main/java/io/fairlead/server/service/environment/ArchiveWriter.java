package io.fairlead.server.service.environment;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fairlead.server.api.http.BodySource;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.configcenter.DocumentScanner;
import io.fairlead.server.service.configcenter.DocumentSummary;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Writes listed documents as a Nacos export, as fast as the client reads it. If the client disconnects, the compressor
 * is freed when it is collected.
 */
public final class ArchiveWriter implements BodySource {
    private static final int DOCUMENTS_PER_CHUNK = 200;

    /** The compressor, and the content of a chunk. */
    private static final int WORKING_BYTES = 512 << 10;

    private static final DateTimeFormatter FILE_TIME =
            DateTimeFormatter.ofPattern("yyyyMMddHHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** The two versions of Nacos' format. */
    public enum Format {
        /** Without types, descriptions and tags. Every version of Nacos reads it. */
        V1,
        /** With types, descriptions and tags. */
        V2
    }

    private final Function<List<DocumentSummary>, CompletionStage<List<String>>> reader;
    private final List<DocumentSummary> documents;
    private final Format format;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ZipOutputStream zip = new ZipOutputStream(out);
    private int written;
    private int described;
    private boolean hasMetadata;

    private ArchiveWriter(
            Function<List<DocumentSummary>, CompletionStage<List<String>>> reader,
            List<DocumentSummary> documents,
            Format format) {
        this.reader = reader;
        this.documents = documents;
        this.format = format;
    }

    /** Responds with the archive of documents that were listed for {@code caller}. */
    public static WebResponse toResponse(
            DocumentScanner scanner, Caller caller, List<DocumentSummary> documents, Format format) {
        Set<String> paths = new HashSet<>();
        for (DocumentSummary document : documents) {
            if (!paths.add(pathOf(document))) {
                throw ConfigException.invalid(
                        "two namespaces have " + document.id().path() + "; export them one by one");
            }
            if (format == Format.V1 && !pathOf(document).equals(document.id().path())) {
                throw ConfigException.invalid("version 1 of the archive format cannot hold the name "
                        + document.id().path() + "; export version 2");
            }
        }
        // The zip's directory keeps each name again.
        caller.reserveForWait(WORKING_BYTES
                + documents.stream()
                        .mapToLong(one -> one.heapBytes() + one.id().heapBytes())
                        .sum());
        Caller owner = scanner.replica().ownerOf(caller); // The login token may expire during the download.
        ArchiveWriter writer = new ArchiveWriter(batch -> scanner.contents(owner, batch), documents, format);
        return WebResponse.of(200, "application/zip", HttpBody.streamed(writer))
                .withHeader(
                        "Content-Disposition",
                        "attachment;filename=nacos_config_export_" + FILE_TIME.format(Instant.now()) + ".zip")
                .withHeader("x-config-documents", Integer.toString(documents.size()));
    }

    private static String pathOf(DocumentSummary document) {
        return ArchiveMetadata.pathOf(document.id().group(), document.id().name());
    }

    @Override
    public CompletionStage<Chunk> next() {
        int start = written;
        long length = 0;
        while (written < documents.size() && written - start < DOCUMENTS_PER_CHUNK && length < CHUNK_BYTES) {
            length += documents.get(written++).length();
        }
        List<DocumentSummary> batch = documents.subList(start, written);
        return reader.apply(batch).thenApplyAsync(contents -> write(batch, contents), WorkerPools.RENDER);
    }

    private Chunk write(List<DocumentSummary> batch, List<String> contents) {
        try {
            for (int i = 0; i < batch.size(); i++) {
                ZipEntry entry = new ZipEntry(pathOf(batch.get(i)));
                entry.setTime(batch.get(i).version().time());
                zip.putNextEntry(entry);
                zip.write(contents.get(i).getBytes(UTF_8));
            }
            if (batch.isEmpty() && described < documents.size()) {
                describeSome();
            }
            boolean isLast = described == documents.size();
            if (isLast) {
                zip.close();
            }
            Chunk chunk = new Chunk(out.toByteArray(), isLast);
            out.reset();
            return chunk;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Nacos rejects a metadata file without entries, so the file begins with the first one. */
    private void describeSome() throws IOException {
        List<DocumentSummary> batch =
                documents.subList(described, Math.min(documents.size(), described + DOCUMENTS_PER_CHUNK));
        described += batch.size();
        String text = format == Format.V2
                ? (hasMetadata ? "" : "metadata:\n") + ArchiveMetadata.format(batch)
                : batch.stream().map(ArchiveMetadata::formatOld).collect(Collectors.joining());
        if (!text.isEmpty()) {
            if (!hasMetadata) {
                zip.putNextEntry(new ZipEntry(format == Format.V2 ? ArchiveMetadata.FILE : ArchiveMetadata.OLD_FILE));
                hasMetadata = true;
            }
            zip.write(text.getBytes(UTF_8));
        }
    }
}
