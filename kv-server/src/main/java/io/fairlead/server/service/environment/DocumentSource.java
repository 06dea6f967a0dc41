package io.fairlead.server.service.environment;

import io.fairlead.server.service.configcenter.DocumentId;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The documents that an import or a clone brings. Their content is read when it is needed, since it may not fit into memory. */
interface DocumentSource {
    /** The documents, in the order in which they are written. */
    List<IncomingDocument> documents();

    /** Returns the content of some of them. May be called again for the same ones. */
    CompletionStage<List<String>> contents(List<IncomingDocument> batch);

    /** The published document that one is a copy of; null if it comes from elsewhere. */
    default @Nullable DocumentId originOf(IncomingDocument document) {
        return null;
    }

    /** What the source has but does not bring, each with the reason. */
    default List<String> ignored() {
        return List.of();
    }
}
