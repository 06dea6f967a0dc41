package io.fairlead.server.service.configcenter;

import io.fairlead.kv.proto.KeyValue;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state of a document at one revision.
 *
 * @param id the document
 * @param document the published document; null if there is none
 * @param revision the store revision
 * @param isMalformed whether there is no document because its record cannot be read
 */
public record DocumentSnapshot(DocumentId id, @Nullable Document document, long revision, boolean isMalformed) {
    /** Decodes a store entry, such as one of a backup; empty if its key names no document. */
    public static Optional<DocumentSnapshot> decode(KeyValue entry) {
        Document document = DocumentCodec.decodeDocument(entry.getValue());
        return ConfigKeys.parseDocumentId(entry.getKey())
                .map(id -> new DocumentSnapshot(id, document, entry.getModRevision(), document == null));
    }

    /** Decodes a store entry without its content; empty if it is malformed. */
    static Optional<DocumentSnapshot> summaryOf(KeyValue entry) {
        return DocumentCodec.readId(entry)
                .flatMap(id -> Optional.ofNullable(DocumentCodec.readDocument(entry))
                        .map(document ->
                                new DocumentSnapshot(id, document.withoutContent(), entry.getModRevision(), false)));
    }

    /** {@return an estimate of the heap that this snapshot uses} */
    public long heapBytes() {
        return id.heapBytes() + (document == null ? 0 : document.heapBytes());
    }

    /** {@return whether there is a document} */
    public boolean isPublished() {
        return document != null;
    }

    /**
     * {@return the published document}
     *
     * @throws ConfigException if there is none
     */
    public Document requireDocument() {
        if (document == null) {
            throw isMalformed ? ConfigException.malformed(id.name()) : ConfigException.notFound(id);
        }
        return document;
    }

    /**
     * {@return the version to serve to a client}
     *
     * @throws ConfigException if the document is not published
     */
    public DocumentVersion forClient(ConfigClient client) {
        return requireDocument().forClient(id, client);
    }

    DocumentSnapshot withoutContent() {
        return document == null ? this : new DocumentSnapshot(id, document.withoutContent(), revision, false);
    }
}
