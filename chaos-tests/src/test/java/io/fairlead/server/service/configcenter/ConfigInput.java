package io.fairlead.server.service.configcenter;

import com.google.protobuf.ByteString;
import io.fairlead.chaos.input.Decoder;
import io.fairlead.server.limits.LimitExceededException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Fuzz targets for published configuration documents, and for their stored records, which any authorized client can
 * write directly.
 */
public final class ConfigInput {
    private ConfigInput() {}

    /** Returns fuzz targets for each document format, and for stored keys and values. */
    public static List<Decoder> decoders() {
        List<Decoder> decoders = new ArrayList<>(List.of(
                documentFuzzTarget(
                        ContentType.YAML,
                        "servers: &all\n  - {host: a, port: 1}\n  - host: b\nothers: *all\n---\ntext: |\n  one\n  two\n"),
                documentFuzzTarget(
                        ContentType.JSON, "{\"servers\":[{\"host\":\"a\",\"port\":1e3}],\"on\":true,\"none\":null}"),
                documentFuzzTarget(
                        ContentType.TOML, "[servers.a]\nport = 1\ntimes = [2026-01-31T10:32:00Z]\n[[all]]\nx = 'y'\n"),
                documentFuzzTarget(ContentType.PROPERTIES, "# C:\\users\na.b=\\u0041 c\\\n  d\nlong : x\n"),
                documentFuzzTarget(ContentType.TEXT, "\uFEFFGrüße, 你好\r\n\tnoch eine\n")));
        DocumentVersion version = DocumentVersion.of(
                3, DocumentVersion.Action.PUBLISHED, new Author("ann", "", ""), ContentType.TEXT, "x", null);
        decoders.add(new Decoder(
                "config: documents in the store",
                List.of(DocumentCodec.encode(new Document(version, null)).toByteArray()),
                ConfigException.class,
                json -> {
                    Document document = DocumentCodec.decodeDocument(ByteString.copyFrom(json));
                    return document == null
                            ? null
                            : DocumentCodec.encode(document).toByteArray();
                }));
        decoders.add(new Decoder(
                "config: keys in the store",
                List.of(ConfigKeys.documentKey(new DocumentId("public", "a/b", "orders.yaml"))
                        .toByteArray()),
                ReflectiveOperationException.class, // Never thrown: invalid keys are skipped.
                key -> {
                    Optional<DocumentId> id = ConfigKeys.parseDocumentId(ByteString.copyFrom(key));
                    return id.map(document -> ConfigKeys.documentKey(document).toByteArray())
                            .orElse(null);
                }));
        return decoders;
    }

    private static Decoder documentFuzzTarget(ContentType type, String sample) {
        return Decoder.withTextSamples(
                "config: " + type.label(),
                ConfigException.class,
                input -> {
                    try {
                        var unused = DocumentDraft.unchecked(type, DecodedText.read(input, ""))
                                .checked();
                    } catch (LimitExceededException e) {
                        throw ConfigException.invalid(e.getMessage());
                    }
                    return null;
                },
                sample);
    }
}
