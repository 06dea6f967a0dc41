package io.fairlead.chaos.real.workload;

import io.fairlead.chaos.history.HistoryModel;
import io.fairlead.chaos.real.ClientSession;
import java.net.http.HttpResponse;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Publishes and reads configuration documents, including conditional updates that fail after a concurrent change. */
final class ConfigurationWorkload extends ModelWorkload {
    private static final int DOCUMENTS = 5;
    private static final int CALLS_PER_ROTATION = 1_000;
    private static final int CONFLICT = 409;

    private final AtomicLong calls = new AtomicLong();

    ConfigurationWorkload() {
        super(HistoryModel.REGISTER, "linearizability");
    }

    @Override
    public void runClient(ClientSession session) throws Exception {
        while (session.isRunning()) {
            long call = calls.incrementAndGet();
            String name = "d"
                    + (call / CALLS_PER_ROTATION * DOCUMENTS + session.random().nextInt(DOCUMENTS));
            switch (session.random().nextInt(4)) {
                case 0 ->
                    session.callAndRecord(
                            Map.of("f", "write", "key", name, "value", Long.toString(call)),
                            () -> publishDocument(session, name, Long.toString(call)),
                            response -> Map.of());
                case 1 -> {
                    Optional<HttpResponse<String>> current = readDocument(session, name);
                    if (current.isPresent() && current.get().statusCode() == 200) {
                        compareAndSet(session, name, current.get(), call);
                    }
                }
                default -> readDocument(session, name);
            }
        }
    }

    /** Publishes a document, and retries if it conflicts with a concurrent publication. */
    private static CompletableFuture<HttpResponse<String>> publishDocument(
            ClientSession session, String name, String text) {
        return sendDocumentRequest("PUT", session, name, text)
                .thenCompose(response -> response.statusCode() == CONFLICT
                        ? publishDocument(session, name, text)
                        : CompletableFuture.completedFuture(response));
    }

    private static CompletableFuture<HttpResponse<String>> sendDocumentRequest(
            String method, ClientSession session, String name, String body, String... headers) {
        return HttpCalls.send(session, method, "/config/v1/documents/" + name, body, headers)
                .thenApply(response -> {
                    int status = response.statusCode();
                    if (status != 200 && status != 404 && status != CONFLICT) {
                        throw HttpCalls.unexpectedStatus(response);
                    }
                    return response;
                });
    }

    private static Optional<HttpResponse<String>> readDocument(ClientSession session, String name) throws Exception {
        return session.callAndRecord(
                Map.of("f", "read", "key", name),
                () -> sendDocumentRequest("GET", session, name, ""),
                response -> Collections.<String, @Nullable Object>singletonMap(
                        "value", response.statusCode() == 200 ? response.body() : null));
    }

    private static void compareAndSet(ClientSession session, String name, HttpResponse<String> known, long value)
            throws Exception {
        String version = known.headers().firstValue("etag").orElse("");
        session.callAndRecord(
                Map.of("f", "cas", "key", name, "expected", known.body(), "value", Long.toString(value)),
                () -> sendDocumentRequest("PUT", session, name, Long.toString(value), "If-Match", version),
                response -> Map.of("done", response.statusCode() == 200));
    }

    @Override
    public Set<String> requiredOperations() {
        return Set.of("read", "write", "cas");
    }
}
