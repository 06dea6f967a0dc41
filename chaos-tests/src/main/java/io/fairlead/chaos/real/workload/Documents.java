package io.fairlead.chaos.real.workload;

import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.history.HistoryModel;
import io.fairlead.chaos.real.Journal;
import io.fairlead.chaos.real.Session;
import io.fairlead.chaos.real.Workload;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Publishes and reads configuration documents, including conditional updates that fail after a concurrent change. */
final class Documents implements Workload {
    private static final int DOCUMENTS = 5;
    private static final int CALLS_OF_DOCUMENTS = 1_000;
    private static final int CONFLICT = 409;

    private final AtomicLong calls = new AtomicLong();

    @Override
    public void work(Session session) throws Exception {
        while (session.goesOn()) {
            long call = calls.incrementAndGet();
            String name = "d"
                    + (call / CALLS_OF_DOCUMENTS * DOCUMENTS + session.random().nextInt(DOCUMENTS));
            switch (session.random().nextInt(4)) {
                case 0 ->
                    session.call(
                            Map.of("f", "write", "key", name, "value", Long.toString(call)),
                            () -> publish(session, name, Long.toString(call)),
                            answer -> Map.of());
                case 1 -> {
                    Optional<HttpResponse<String>> there = read(session, name);
                    if (there.isPresent() && there.get().statusCode() == 200) {
                        edit(session, name, there.get(), call);
                    }
                }
                default -> read(session, name);
            }
        }
    }

    /** Publishes a document, and retries if it conflicts with a concurrent publication. */
    private static CompletableFuture<HttpResponse<String>> publish(Session session, String name, String text) {
        return done("PUT", session, name, text)
                .thenCompose(answer -> answer.statusCode() == CONFLICT
                        ? publish(session, name, text)
                        : CompletableFuture.completedFuture(answer));
    }

    private static CompletableFuture<HttpResponse<String>> done(
            String method, Session session, String name, String body, String... headers) {
        return Http.send(session, method, "/config/v1/documents/" + name, body, headers)
                .thenApply(answer -> {
                    int status = answer.statusCode();
                    if (status != 200 && status != 404 && status != CONFLICT) {
                        throw new IllegalStateException(answer + " " + answer.body());
                    }
                    return answer;
                });
    }

    private static Optional<HttpResponse<String>> read(Session session, String name) throws Exception {
        return session.call(
                Map.of("f", "read", "key", name),
                () -> done("GET", session, name, ""),
                answer -> Collections.<String, @Nullable Object>singletonMap(
                        "value", answer.statusCode() == 200 ? answer.body() : null));
    }

    private static void edit(Session session, String name, HttpResponse<String> known, long value) throws Exception {
        String version = known.headers().firstValue("etag").orElse("");
        session.call(
                Map.of("f", "cas", "key", name, "expected", known.body(), "value", Long.toString(value)),
                () -> done("PUT", session, name, Long.toString(value), "If-Match", version),
                answer -> Map.of("done", answer.statusCode() == 200));
    }

    @Override
    public String checkName() {
        return "linearizability";
    }

    @Override
    public Verdict judge(Journal journal) throws IOException {
        return journal.judge(HistoryModel.REGISTER);
    }
}
