package io.fairlead.server.replica;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Records that give way when their namespace needs the space, such as old versions of documents. */
public interface ReclaimableSpace {
    /** Frees nothing. */
    ReclaimableSpace NONE = new ReclaimableSpace() {
        @Override
        public CompletionStage<Long> bytes(String namespace) {
            return CompletableFuture.completedFuture(0L);
        }

        @Override
        public CompletionStage<?> delete(String namespace, long maxBytes) {
            return CompletableFuture.completedFuture(true);
        }
    };

    /** {@return the number of bytes that {@link #delete} can free} */
    CompletionStage<Long> bytes(String namespace);

    /** Deletes records so that the documents of a namespace take at most {@code maxBytes}, if it can. */
    CompletionStage<?> delete(String namespace, long maxBytes);
}
