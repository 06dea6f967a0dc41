package io.fairlead.server.service.configcenter;

/**
 * A published document without its content.
 *
 * @param id the document
 * @param version the version for clients outside a gray release
 * @param length the number of characters of its content
 * @param hasGray whether the document has a gray release
 * @param revision the store revision at which it was listed
 */
public record DocumentSummary(DocumentId id, DocumentVersion version, int length, boolean hasGray, long revision) {
    /** {@return the summary of a published document} */
    public static DocumentSummary of(DocumentSnapshot snapshot) {
        Document document = snapshot.requireDocument();
        return new DocumentSummary(
                snapshot.id(),
                document.current().withoutContent(),
                document.current().content().length(),
                document.gray() != null,
                snapshot.revision());
    }

    /** {@return an estimate of the heap that this summary uses} */
    public long heapBytes() {
        return id.heapBytes() + version.heapBytes();
    }
}
