package io.fairlead.server.replica;

import java.util.concurrent.CompletionStage;

/** The old versions of documents, which give way when a namespace needs their space. */
public interface OldVersions {
    /** {@return the number of bytes that {@link #delete} can free} */
    CompletionStage<Long> bytes(String namespace);

    /** Deletes old versions until the documents of a namespace take at most {@code maxBytes}; none if that is impossible. */
    CompletionStage<?> delete(String namespace, long maxBytes);
}
