package io.fairlead.server.service.configcenter;

import static java.util.Objects.requireNonNull;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The published state of a document.
 *
 * @param current the version for clients outside the gray release
 * @param gray the version for clients that match its rule; null if there is no gray release
 */
public record Document(DocumentVersion current, @Nullable DocumentVersion gray) {
    /** Checks that there is a current version. */
    public Document {
        requireNonNull(current, "current"); // may be missing in JSON that another client wrote
    }

    /** {@return the gray release, if there is one} */
    public Optional<DocumentVersion> grayRelease() {
        return Optional.ofNullable(gray);
    }

    /** {@return the version to serve to a client} */
    public DocumentVersion forClient(DocumentId id, ConfigClient client) {
        return grayRelease()
                .filter(release -> release.rule() != null && release.rule().matches(client, id))
                .orElse(current);
    }

    /** {@return the version of the gray release; 0 if there is none} */
    public long grayNumber() {
        return gray == null ? 0 : gray.number();
    }

    long heapBytes() {
        return current.heapBytes() + (gray == null ? 0 : gray.heapBytes());
    }

    /** {@return a copy without content, for listings} */
    Document withoutContent() {
        return new Document(
                current.withoutContent(),
                grayRelease().map(DocumentVersion::withoutContent).orElse(null));
    }
}
