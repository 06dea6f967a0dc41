package io.fairlead.server.service.configcenter;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.EnumFeature;
import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.MalformedRecords;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Encodes documents and versions as store values. The format is JSON, so that any key-value client can read it. */
final class DocumentCodec {
    private static final ObjectMapper JSON = Json.builder()
            .enable(EnumFeature.WRITE_ENUMS_TO_LOWERCASE)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .defaultPropertyInclusion(JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, null))
            .build();

    static {
        // The parser keeps thousands of field names for later calls, including unknown ones.
        JSON.getFactory()
                .setStreamReadConstraints(
                        StreamReadConstraints.builder().maxNameLength(256).build());
    }

    private DocumentCodec() {}

    static ByteString encode(Object value) {
        try {
            return ByteString.copyFrom(JSON.writeValueAsBytes(value));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot serialize the document record", e);
        }
    }

    /** Decodes a document; null if the value is not one. */
    static @Nullable Document decodeDocument(ByteString value) {
        return decode(value, Document.class);
    }

    /** Decodes a version; null if the value is not one. */
    static @Nullable DocumentVersion decodeVersion(ByteString value) {
        return decode(value, DocumentVersion.class);
    }

    /** Decodes the entry of a document; null, after reporting it, if it is malformed. */
    static @Nullable Document readDocument(KeyValue entry) {
        Document document = decodeDocument(entry.getValue());
        if (document == null) {
            report("document", entry, "the value is not in the format of the config center");
        }
        return document;
    }

    /** Returns the document that the key of an entry names; empty, after reporting it, if there is none. */
    static Optional<DocumentId> readId(KeyValue entry) {
        Optional<DocumentId> id = ConfigKeys.parseDocumentId(entry.getKey());
        if (id.isEmpty()) {
            report("document", entry, "the key does not name a group and a document");
        }
        return id;
    }

    /** Decodes an entry of a document's history; empty, after reporting it, if it is malformed. */
    static Optional<DocumentVersion> readVersion(DocumentId id, KeyValue entry) {
        DocumentVersion version = decodeVersion(entry.getValue());
        if (version == null || !ConfigKeys.versionKey(id, version.number()).equals(entry.getKey())) {
            report("document version", entry, "the value is not a version with the number in the key");
            return Optional.empty();
        }
        return Optional.of(version);
    }

    /** The parser's own message is not reported, because it may quote a secret. */
    static void report(String kind, KeyValue entry, String cause) {
        MalformedRecords.report(kind, entry.getKey(), entry.getModRevision(), cause);
    }

    private static <T> @Nullable T decode(ByteString value, Class<T> type) {
        try {
            return JSON.readValue(value.newInput(), type);
        } catch (IOException e) {
            return null;
        }
    }
}
