package io.fairlead.server.adapter.rest;

import io.fairlead.server.api.http.BodySource;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.replica.PagedScan;
import io.fairlead.server.service.configcenter.DocumentSnapshot;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Writes the list of documents page by page, as the client reads it. */
final class DocumentListSource implements BodySource {
    private final PagedScan<DocumentSnapshot> scan;
    private boolean hasStarted;
    private boolean hasDocuments;

    DocumentListSource(PagedScan<DocumentSnapshot> scan) {
        this.scan = scan;
    }

    /** Reads the first page, so that its failure becomes the response. Only a longer list is streamed. */
    CompletionStage<WebResponse> toResponse() {
        return next().thenApply(first -> {
            if (first.isLast()) {
                return RegistryJson.response(HttpBody.of(first.bytes()));
            }
            Deque<Chunk> unsent = new ArrayDeque<>(List.of(first));
            return RegistryJson.response(HttpBody.streamed(
                    () -> unsent.isEmpty() ? next() : CompletableFuture.completedFuture(unsent.remove())));
        });
    }

    @Override
    public CompletionStage<Chunk> next() {
        return scan.next().thenApply(this::render);
    }

    private Chunk render(PagedScan.Page<DocumentSnapshot> page) {
        StringBuilder text =
                new StringBuilder(hasStarted ? "" : "{\"revision\":" + page.revision() + ",\"documents\":[");
        hasStarted = true;
        for (DocumentSnapshot document : page.items()) {
            text.append(hasDocuments ? "," : "").append(ConfigJson.of(document));
            hasDocuments = true;
        }
        text.append(page.isLast() ? "]}\n" : "");
        return new Chunk(text.toString().getBytes(StandardCharsets.UTF_8), page.isLast());
    }
}
