package io.fairlead.chaos.real.store;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.history.HistoryModel;
import io.fairlead.chaos.real.ClientSession;
import io.fairlead.chaos.real.Condition;
import io.fairlead.chaos.real.HistoryRecorder;
import io.fairlead.chaos.real.Member;
import io.fairlead.chaos.real.NotAppliedException;
import io.fairlead.chaos.real.Workload;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/** The base class of workloads that call a {@link StoreApplication}. Requests and responses are history lines. */
abstract class StoreWorkload implements Workload {
    /** Longer than the store's request timeout, so that the history has the store's own report of the outcome. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration PROGRESS_TIMEOUT = Duration.ofMinutes(1);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final TypeReference<Map<String, Object>> FIELDS = new TypeReference<>() {};

    final String endpoint;
    private final HistoryModel model;
    private final AtomicLong notApplied = new AtomicLong();
    private final AtomicLong unknown = new AtomicLong();
    private final Queue<String> problems = new ConcurrentLinkedQueue<>();

    StoreWorkload(String endpoint, HistoryModel model) {
        this.endpoint = endpoint;
        this.model = model;
    }

    /** Makes a call and records it. Returns empty if it fails. */
    final Optional<JsonNode> call(ClientSession session, Member member, Map<String, ?> fields)
            throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create(member.clientUrl() + "/" + endpoint + "/" + fields.get("f")))
                .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(fields)))
                .build();
        return session.callAndRecord(
                fields, () -> send(member, request), response -> JSON.convertValue(response, FIELDS), CALL_TIMEOUT);
    }

    private CompletableFuture<JsonNode> send(Member member, HttpRequest request) {
        return member.gateway()
                .httpClient()
                .sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .exceptionally(failure -> {
                    throw failure.getCause() instanceof ConnectException
                            ? new NotAppliedException(member + " is down")
                            : new CompletionException(failure);
                })
                .thenApply(response -> parse(member, response));
    }

    private JsonNode parse(Member member, HttpResponse<String> response) {
        try {
            switch (response.statusCode()) {
                case StoreApplication.OK -> {
                    return JSON.readTree(response.body());
                }
                case StoreApplication.NOT_APPLIED -> {
                    notApplied.incrementAndGet();
                    throw new NotAppliedException(response.body());
                }
                case StoreApplication.OUTCOME_UNKNOWN -> unknown.incrementAndGet();
                default -> problems.add("unexpected exception on " + member + ": " + response.body());
            }
            throw new IOException(response.body());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Fails the workload unless a step on the healthy cluster succeeds eventually. Does nothing after a failure. */
    final void requireProgress(String problem, Condition step) throws InterruptedException {
        if (problems.isEmpty() && !step.awaitTrue(PROGRESS_TIMEOUT)) {
            problems.add(problem);
        }
    }

    /** Fails the workload. */
    final void reportProblem(String problem) {
        problems.add(problem);
    }

    /** Requires that a call succeeds on each application. */
    final void callEveryApplication(ClientSession session, Map<String, ?> fields) throws InterruptedException {
        for (Member member : session.cluster().applications()) {
            requireProgress(
                    member + " keeps failing " + fields,
                    () -> call(session, member, fields).isPresent());
        }
    }

    @Override
    public Verdict checkHistory(HistoryRecorder recorder) throws IOException {
        Verdict verdict = recorder.checkHistory(model);
        return problems.isEmpty() || verdict instanceof Verdict.NotLinearizable
                ? verdict
                : new Verdict.NotLinearizable(problems.element());
    }

    @Override
    public List<String> measurements() {
        return List.of(reportedFailures());
    }

    final String reportedFailures() {
        return "store-" + endpoint + ": the store reported " + notApplied + " calls as not applied, " + unknown
                + " as unknown";
    }
}
