package io.fairlead.chaos.registry;

import static io.fairlead.chaos.registry.RunContext.MILLIS;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.fairlead.chaos.sim.Randomness;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.RequestFields;
import io.fairlead.server.api.http.ScopePrefix;
import io.fairlead.server.api.http.WebErrors;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.replica.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Carries requests to the route handlers of the servers. Clients reach every server that runs, also one that is cut off from its peers. */
final class HttpCalls {
    private static final long TIMEOUT = 2_500 * MILLIS;
    private static final Pattern UNEXPECTED_FAILURE = Pattern.compile("internal error|java\\.\\w+\\.");

    /** The full format of Eureka waits for the times of heartbeats on a real timer, so lookups use the compact one. */
    private static final RequestFields HEADERS = new FieldList(List.of(
            Map.entry("content-type", "application/json"),
            Map.entry("accept", "application/json"),
            Map.entry("x-eureka-accept", "compact")));

    private final RunContext run;
    private final Servers servers;
    private final Randomness random;
    private final String token;
    private int pending;
    private long responseCount;
    private long unknownOutcomeCount;

    /** {@code token} authenticates all requests; it may be empty. */
    HttpCalls(RunContext run, Servers servers, String token) {
        this.token = token;
        this.run = run;
        this.servers = servers;
        random = run.newRandomStream("http");
    }

    /** Sends a request to a random running server. The callback is called once, asynchronously. */
    void send(Request request, Consumer<Response> callback) {
        List<SimulatedServer> running = servers.runningServers();
        send(running.isEmpty() ? null : random.pick(running), request, callback);
    }

    void send(@Nullable SimulatedServer server, Request request, Consumer<Response> callback) {
        Call call = new Call(request, callback);
        if (server != null) {
            run.cluster().trace().recordEvent(server.id(), "receives request:", request);
            run.schedule(randomLatency(), () -> server.eventLoop().execute(() -> call.executeOnServer(server)));
        }
    }

    private long randomLatency() {
        return random.logUniform(MILLIS / 20, 3 * MILLIS);
    }

    int pendingCount() {
        return pending;
    }

    long responseCount() {
        return responseCount;
    }

    long unknownOutcomeCount() {
        return unknownOutcomeCount;
    }

    private final class Call implements Caller {
        private final Request request;
        private final Consumer<Response> callback;
        private final long sentAt = run.now();
        private final Worker.Timer timeout;
        private Runnable onCancelled = () -> {};
        private boolean hasEnded;

        Call(Request request, Consumer<Response> callback) {
            this.request = request;
            this.callback = callback;
            pending++;
            timeout = run.schedule(TIMEOUT, () -> {
                deliverResponse(new Response(0, "", sentAt));
                onCancelled.run();
            });
        }

        void executeOnServer(SimulatedServer server) {
            var unused = CompletableFuture.completedFuture(server.routes())
                    .thenCompose(this::invokeRouteHandler)
                    .exceptionally(WebErrors::of)
                    .thenAccept(response -> {
                        if (server.isRunning()) {
                            String body = new String(response.content().plain(), UTF_8);
                            run.schedule(
                                    randomLatency(),
                                    () -> deliverResponse(new Response(response.status(), body, sentAt)));
                        }
                    });
        }

        private CompletionStage<WebResponse> invokeRouteHandler(WebRoutes routes) {
            String[] target = request.target().split("\\?", 2);
            String path = ScopePrefix.strip(target[0]);
            WebRoutes.Match found =
                    ScopePrefix.addTo(routes.find(request.method(), path).orElseThrow(), target[0]);
            return found.route()
                    .handler()
                    .handle(new WebRequest(
                            request.method(),
                            path,
                            found.parameters(),
                            FieldList.parseQueryString(target.length == 1 ? "" : target[1]),
                            HEADERS,
                            HttpBody.of(request.body().replace('\'', '"')),
                            this));
        }

        private void deliverResponse(Response response) {
            if (hasEnded) {
                return;
            }
            hasEnded = true;
            timeout.cancel();
            pending--;
            responseCount += response.isOutcomeUnknown() ? 0 : 1;
            unknownOutcomeCount += response.isOutcomeUnknown() ? 1 : 0;
            run.cluster()
                    .scheduler()
                    .addToHash(31L * response.status() + response.body().length());
            run.cluster().trace().recordEvent(0, "response:", Map.entry(request, response));
            if (response.status() == 400
                    || UNEXPECTED_FAILURE.matcher(response.body()).find()) {
                run.reportViolation(Rule.R0, request + " got " + response);
            }
            callback.accept(response);
        }

        @Override
        public String token() {
            return token;
        }

        @Override
        public String address() {
            return "192.0.2.1:1";
        }

        @Override
        public boolean isCancelled() {
            return hasEnded;
        }

        @Override
        public void whenCancelled(Runnable action) {
            if (hasEnded) {
                action.run();
            } else {
                onCancelled = action;
            }
        }
    }

    private record FieldList(List<Map.Entry<String, String>> all) implements RequestFields {
        static FieldList parseQueryString(String query) {
            List<Map.Entry<String, String>> fields = new ArrayList<>();
            for (String field : query.isEmpty() ? new String[0] : query.split("&", -1)) {
                String[] parts = field.split("=", 2);
                fields.add(Map.entry(parts[0], parts.length == 1 ? "" : parts[1]));
            }
            return new FieldList(fields);
        }

        @Override
        public @Nullable String get(String name) {
            for (Map.Entry<String, String> field : all) {
                if (field.getKey().equals(name)) {
                    return field.getValue();
                }
            }
            return null;
        }
    }
}
