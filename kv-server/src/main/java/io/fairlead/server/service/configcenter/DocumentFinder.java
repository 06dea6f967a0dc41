package io.fairlead.server.service.configcenter;

import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.PagedScan;
import io.fairlead.server.replica.Replica;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Finds a published document by its text, among those that a caller may read. <b>Threads:</b> any. */
public record DocumentFinder(Replica replica, ConfigCenter center) {
    /**
     * Returns the first result of {@code mapper} for a document whose current version or gray release contains a text.
     * The mapper runs on a thread that allows long reads.
     */
    public <T> CompletionStage<Optional<T>> findFirst(
            Caller caller, String text, Function<DocumentId, Optional<T>> mapper) {
        return center.namespaces(caller)
                .thenCompose(names -> first(names.iterator(), namespace -> scan(caller, namespace, text, mapper)));
    }

    private <T> PagedScan<T> scan(
            Caller caller, String namespace, String text, Function<DocumentId, Optional<T>> mapper) {
        DocumentScope scope = new DocumentScope(namespace, Optional.empty(), Optional.empty());
        return new PagedScan<>(
                replica,
                caller,
                scope.range(),
                scope::need,
                0,
                entry -> Optional.ofNullable(DocumentCodec.readDocument(entry))
                        .filter(document -> document.current().content().contains(text)
                                || document.grayRelease()
                                        .filter(gray -> gray.content().contains(text))
                                        .isPresent())
                        .flatMap(document -> DocumentCodec.readId(entry))
                        .flatMap(mapper));
    }

    private static <T> CompletionStage<Optional<T>> first(
            Iterator<String> namespaces, Function<String, PagedScan<T>> scans) {
        return namespaces.hasNext()
                ? first(scans.apply(namespaces.next()))
                        .thenCompose(found ->
                                found.isPresent() ? CompletableFuture.completedFuture(found) : first(namespaces, scans))
                : CompletableFuture.completedFuture(Optional.empty());
    }

    private static <T> CompletionStage<Optional<T>> first(PagedScan<T> scan) {
        return scan.next()
                .thenCompose(page -> page.items().isEmpty() && !page.isLast()
                        ? first(scan)
                        : CompletableFuture.completedFuture(
                                page.items().stream().findFirst()));
    }
}
