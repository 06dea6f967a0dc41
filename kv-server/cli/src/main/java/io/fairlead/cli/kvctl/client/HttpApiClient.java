package io.fairlead.cli.kvctl.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.common.Sleeps;
import io.fairlead.server.api.http.StaleParameter;
import io.fairlead.server.common.Json;
import io.fairlead.server.rpc.Code;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/**
 * Calls Fairlead's own HTTP endpoints, which etcd does not have.
 *
 * <p><b>Threads:</b> any for repeatable requests. {@link #staleSeconds} and {@link #hasUnknownOutcome} need a single one.
 */
public final class HttpApiClient {
    private static final String JSON = "application/json";
    private static final String EVENTS = "text/event-stream";
    private static final long RETRY_PAUSE_MILLIS = 200;
    private static final long STREAM_PROBE_MILLIS = 5_000;
    private static final Duration LONG_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration BATCH_TIMEOUT = Duration.ofSeconds(30);

    private final ClusterClient.Config config;
    private final Map<Endpoint, HttpClient> clients = new ConcurrentHashMap<>();
    private boolean hasUnknownOutcome;
    private Optional<String> staleSeconds = Optional.empty();

    @SuppressWarnings("ArrayRecordComponent") // Requests are never compared or hashed.
    private record Request(
            String method, String path, byte[] body, String type, Duration timeout, BodyHandler<String> handler) {}

    public HttpApiClient(ClusterClient.Config config) {
        this.config = config;
    }

    /** Encodes a segment of a path, or a value in a query. */
    public static String urlEncode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** Returns the JSON response of the first member that serves the path, or empty if none does, as with etcd. */
    public Optional<JsonNode> getJsonIfSupported(String path) {
        for (Endpoint endpoint : endpoints()) {
            try {
                HttpResponse<String> response = sendToEndpoint(endpoint, jsonRequest("GET", path, null));
                if (response.statusCode() == 401 || response.statusCode() == 403) {
                    throw new CallException(endpoint, Code.PERMISSION_DENIED, "permission denied", true);
                }
                JsonNode page = parseJsonBody(response);
                if (response.statusCode() == 200 && !page.isMissingNode()) {
                    config.failover().prefer(endpoint);
                    return Optional.of(page);
                }
            } catch (IOException e) {
                // Try the next endpoint.
            }
        }
        return Optional.empty();
    }

    /**
     * Sends a request that is safe to repeat. Every member is tried once. Members that respond but are unavailable, as
     * during an election, are tried again until the command timeout.
     *
     * @return the body of the response; a missing node if it has none
     * @throws CallException if a member rejects the request, or none completes it
     */
    public JsonNode send(String method, String path, @Nullable JsonNode body) {
        return parseJsonBody(send(jsonRequest(method, path, body), true));
    }

    /**
     * Like {@link #send}, for a request that may take minutes.
     *
     * @param isRepeatable false to fail as soon as an attempt may have been applied
     */
    public JsonNode sendWithLongTimeout(String method, String path, byte[] body, boolean isRepeatable) {
        return parseJsonBody(send(
                new Request(method, path, body, "application/zip", longTimeout(), HttpResponse.BodyHandlers.ofString()),
                isRepeatable));
    }

    /** Posts a text, with retries, and returns the text of the response. */
    public String postText(String path, String text) {
        return send(
                        new Request(
                                "POST",
                                path,
                                text.getBytes(StandardCharsets.UTF_8),
                                "text/plain",
                                config.timeout(),
                                HttpResponse.BodyHandlers.ofString()),
                        true)
                .body();
    }

    /** Posts one batch of binary data, with retries. The timeout is long enough to outlast an election under load. */
    public JsonNode postBytes(String path, byte[] body) {
        Duration timeout = config.timeout().compareTo(BATCH_TIMEOUT) > 0 ? config.timeout() : BATCH_TIMEOUT;
        Request request = new Request(
                "POST", path, body, "application/octet-stream", timeout, HttpResponse.BodyHandlers.ofString());
        return parseJsonBody(send(request, true, timeout));
    }

    /** Writes a response body to an existing file, or returns it as text if {@code file} is null. */
    public String download(String path, @Nullable Path file) {
        BodyHandler<String> handler = info -> file == null || info.statusCode() != 200
                ? BodySubscribers.ofString(StandardCharsets.UTF_8)
                : BodySubscribers.mapping(
                        BodySubscribers.ofFile(file, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING),
                        written -> "");
        return send(new Request("GET", path, new byte[0], "", longTimeout(), handler), true)
                .body();
    }

    /**
     * Streams the registry events after a revision, and fails over between members. Never returns normally.
     *
     * @param path the request path, which must already have a query string
     * @throws CallException if a member rejects the request
     */
    public void streamEvents(String path, long revision, Consumer<JsonNode> listener) {
        ServerSentEventParser events = new ServerSentEventParser(revision, listener);
        BodyHandler<String> handler = info -> info.statusCode() == 200
                ? BodySubscribers.fromLineSubscriber(events, any -> "", StandardCharsets.UTF_8, null)
                : BodySubscribers.ofString(StandardCharsets.UTF_8);
        for (; ; config.failover().preferNext()) {
            Endpoint endpoint = endpoints().get(0);
            try {
                HttpResponse<String> response = sendToEndpoint(
                        endpoint,
                        new Request(
                                "GET",
                                path + "&from=" + (events.lastId() + 1),
                                new byte[0],
                                EVENTS,
                                config.timeout(),
                                handler));
                if (response.statusCode() != 200 && !isUnavailable(response)) {
                    throw toCallException(endpoint, response);
                }
            } catch (IOException e) {
                config.debugLog().accept(endpoint + ": " + describeIoFailure(e));
            }
            Sleeps.sleepMillis(RETRY_PAUSE_MILLIS);
        }
    }

    /**
     * Returns the endpoints in the order to try them. The first request looks for a healthy member, because one that
     * hangs or is cut off would hold it for its whole timeout, and leave the outcome of a write unknown.
     */
    private List<Endpoint> endpoints() {
        if (config.failover().isUndecided()) {
            for (Endpoint endpoint : config.endpoints()) {
                try {
                    boolean isHealthy =
                            !isUnavailable(probe(endpoint, "/health?exclude=NOSPACE", config.dialTimeout()));
                    config.failover().prefer(endpoint);
                    if (isHealthy) {
                        break;
                    }
                } catch (IOException e) {
                    config.debugLog().accept(endpoint + ": " + describeIoFailure(e));
                }
            }
        }
        return config.failover().order();
    }

    private HttpResponse<String> probe(Endpoint endpoint, String path, Duration timeout) throws IOException {
        return sendToEndpoint(
                endpoint,
                new Request("GET", path, new byte[0], "", timeout, HttpResponse.BodyHandlers.ofString()),
                Optional.empty());
    }

    private Duration longTimeout() {
        return config.timeout().compareTo(LONG_TIMEOUT) > 0 ? config.timeout() : LONG_TIMEOUT;
    }

    private Request jsonRequest(String method, String path, @Nullable JsonNode body) {
        byte[] bytes = body == null ? new byte[0] : body.toString().getBytes(StandardCharsets.UTF_8);
        return new Request(method, path, bytes, JSON, config.timeout(), HttpResponse.BodyHandlers.ofString());
    }

    private HttpResponse<String> send(Request request, boolean isRepeatable) {
        return send(request, isRepeatable, config.timeout());
    }

    private HttpResponse<String> send(Request request, boolean isRepeatable, Duration retryTime) {
        long deadline = System.nanoTime() + retryTime.toNanos();
        hasUnknownOutcome = false;
        while (true) {
            CallException unavailable = null;
            CallException unreachable = null;
            List<CallException> failures = new ArrayList<>();
            List<Endpoint> queue = endpoints();
            for (int i = 0; i < queue.size(); i++) {
                Endpoint endpoint = queue.get(i);
                try {
                    HttpResponse<String> response = sendToEndpoint(endpoint, request);
                    if (response.statusCode() / 100 == 2) {
                        config.failover().prefer(endpoint);
                        staleSeconds = response.headers().firstValue(StaleParameter.HEADER);
                        return response;
                    }
                    if (!isUnavailable(response)) {
                        throw toCallException(endpoint, response);
                    }
                    hasUnknownOutcome |= response.statusCode() != 503;
                    unavailable = toCallException(endpoint, response);
                    failures.add(unavailable);
                    if (hasUnknownOutcome && !isRepeatable) {
                        throw unavailable;
                    }
                } catch (IOException e) {
                    boolean wasSent = !(e instanceof ConnectException
                            || e instanceof UnknownHostException
                            || e instanceof HttpConnectTimeoutException
                            || e instanceof SSLHandshakeException);
                    hasUnknownOutcome |= wasSent;
                    unreachable = new CallException(endpoint, Code.UNAVAILABLE, describeIoFailure(e), wasSent);
                    failures.add(unreachable);
                    if (wasSent && !isRepeatable) {
                        throw unreachable;
                    }
                    if (e instanceof HttpTimeoutException) {
                        config.failover().repeatSoleEndpoint(queue);
                    }
                }
            }
            if (unavailable == null || deadline - System.nanoTime() <= 0) {
                throw Objects.requireNonNull(unavailable == null ? unreachable : unavailable)
                        .among(failures);
            }
            Sleeps.sleepMillis(RETRY_PAUSE_MILLIS);
        }
    }

    /** Returns the age of the last response if it was read without a quorum. */
    public Optional<String> staleSeconds() {
        return staleSeconds;
    }

    /** Returns whether an attempt of the last {@link #send} failed in a way that leaves open whether it was applied. */
    public boolean hasUnknownOutcome() {
        return hasUnknownOutcome;
    }

    /**
     * Returns whether the response is a retryable server error. Status 507 is not: it reports a full store or an
     * exceeded limit.
     */
    private static boolean isUnavailable(HttpResponse<String> response) {
        return response.statusCode() >= 500 && response.statusCode() != 507;
    }

    private static CallException toCallException(Endpoint endpoint, HttpResponse<String> response) {
        int status = response.statusCode();
        String error = parseJsonBody(response).path("error").asText("");
        if (status == 404
                && (error.isEmpty() || error.startsWith("path not found") || error.startsWith("no such endpoint"))) {
            return new CallException(
                    endpoint,
                    Code.UNIMPLEMENTED,
                    "the endpoint does not support this command: it is etcd, or an older release of Fairlead",
                    true);
        }
        return new CallException(
                endpoint,
                isUnavailable(response)
                        ? Code.UNAVAILABLE
                        : switch (status) {
                            case 404 -> Code.NOT_FOUND;
                            case 413 -> Code.RESOURCE_EXHAUSTED;
                            default -> Code.UNKNOWN;
                        },
                error.isEmpty() ? "HTTP status " + status : error,
                true);
    }

    private static String describeIoFailure(IOException failure) {
        if (failure instanceof HttpTimeoutException) {
            return "no response";
        }
        if (failure instanceof UnknownHostException) {
            return "unknown host";
        }
        if (failure instanceof ConnectException) {
            return Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                            .anyMatch(UnresolvedAddressException.class::isInstance)
                    ? "unknown host"
                    : "connection refused";
        }
        return failure instanceof SSLException
                ? MemberConnection.describeFailure(failure)
                : "the connection was closed without a response: the member may have stopped, or require TLS";
    }

    private static JsonNode parseJsonBody(HttpResponse<String> response) {
        try {
            return Json.MAPPER.readTree(response.body());
        } catch (JsonProcessingException e) {
            return MissingNode.getInstance();
        }
    }

    private HttpResponse<String> sendToEndpoint(Endpoint endpoint, Request call) throws IOException {
        return sendToEndpoint(endpoint, call, config.authorization());
    }

    private HttpResponse<String> sendToEndpoint(Endpoint endpoint, Request call, Optional<String> authorization)
            throws IOException {
        URI address = URI.create((config.tls().usesTls(endpoint) ? "https://" : "http://") + endpoint.httpHost() + ":"
                + endpoint.port() + call.path);
        HttpRequest.Builder request = HttpRequest.newBuilder(address).timeout(call.timeout);
        if (call.body.length == 0) {
            request.method(call.method, BodyPublishers.noBody());
        } else {
            request.method(call.method, BodyPublishers.ofByteArray(call.body)).header("Content-Type", call.type);
        }
        if (call.type.equals(EVENTS) || call.type.equals(JSON)) {
            request.header("Accept", call.type);
        }
        authorization.ifPresent(value -> request.header("Authorization", value));
        config.debugLog().accept(call.method + " " + call.path + " at " + endpoint);
        try {
            HttpClient client = clients.computeIfAbsent(
                    endpoint, any -> newClient(config.tls().sslContextFor(endpoint)));
            BodyProgress body = new BodyProgress(call.handler);
            return awaitEnd(endpoint, call, body, client.sendAsync(request.build(), body));
        } catch (IOException e) {
            clients.remove(endpoint); // The next attempt has a new connection, and the current TLS files.
            throw e;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandException(CommandException.INTERRUPTED, "interrupted");
        }
    }

    /** A stream without events looks like a member that hangs, so the member is probed while the stream is open. */
    private HttpResponse<String> awaitEnd(
            Endpoint endpoint, Request call, BodyProgress body, Future<HttpResponse<String>> stream)
            throws IOException, InterruptedException {
        boolean isStream = call.type.equals(EVENTS);
        Duration maxStall = call.timeout.equals(config.timeout()) ? call.timeout : BATCH_TIMEOUT;
        try {
            while (true) {
                try {
                    return stream.get(isStream ? STREAM_PROBE_MILLIS : RETRY_PAUSE_MILLIS, TimeUnit.MILLISECONDS);
                } catch (TimeoutException e) {
                    if (isStream) {
                        var unused = probe(endpoint, "/version", config.timeout());
                    } else if (body.hasStalledFor(maxStall)) {
                        throw new HttpTimeoutException("the response has stalled");
                    }
                }
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e);
        } finally {
            stream.cancel(true);
        }
    }

    private HttpClient newClient(@Nullable SslContext tls) {
        HttpClient.Builder client = HttpClient.newBuilder().connectTimeout(config.dialTimeout());
        if (tls instanceof JdkSslContext java) {
            client.sslContext(java.context());
        } else if (tls == null) {
            client.version(HttpClient.Version.HTTP_1_1); // An upgrade to HTTP/2 is not worth it for one request.
        }
        return client.build();
    }
}
