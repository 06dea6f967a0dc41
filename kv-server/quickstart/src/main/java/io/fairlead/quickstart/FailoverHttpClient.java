package io.fairlead.quickstart;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends HTTP requests to the member that responded last, and to the others in turn if it fails.
 *
 * <p><b>Threads:</b> any; calls block.
 */
final class FailoverHttpClient {
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final Duration DEFAULT_REQUEST_TIMEOUT = Duration.ofSeconds(5);
    private static final long RETRY_SECONDS = 15;
    private static final long PAUSE_NANOS = 50_000_000;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<URI> members;
    private final Duration requestTimeout;
    private volatile int preferred;

    FailoverHttpClient(List<URI> members) {
        this(members, DEFAULT_REQUEST_TIMEOUT);
    }

    FailoverHttpClient(List<URI> members, Duration requestTimeout) {
        this.members = members;
        this.requestTimeout = requestTimeout;
    }

    /** The HTTP status and JSON body of a member's response. */
    record Response(int status, JsonNode body) {
        boolean isFailure() {
            return status >= 500;
        }
    }

    /** Tries each member at most once, until one responds with a status below 500. */
    Response request(String method, String path, String body) throws IOException {
        int first = preferred;
        for (int tries = 1; ; tries++) {
            int member = (first + tries - 1) % members.size();
            try {
                Response response = send(members.get(member), method, path, body);
                if (!response.isFailure() || tries == members.size()) {
                    preferred = member;
                    return response;
                }
            } catch (IOException e) {
                if (tries == members.size()) {
                    throw e;
                }
            }
        }
    }

    /** Retries a request for long enough to outlast a leader election. The request must be idempotent. */
    Response requestWithRetry(String method, String path, String body) throws IOException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(RETRY_SECONDS);
        while (true) {
            IOException failure;
            try {
                Response response = request(method, path, body);
                if (!response.isFailure()) {
                    return response;
                }
                failure = new IOException(method + " " + path + " failed: " + response);
            } catch (IOException e) {
                failure = e;
            }
            if (System.nanoTime() > deadline || Thread.currentThread().isInterrupted()) {
                throw failure;
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private Response send(URI member, String method, String path, String body) throws IOException {
        HttpRequest request = HttpRequest.newBuilder(member.resolve(path))
                .timeout(requestTimeout)
                .header("Accept", "application/json")
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        try {
            HttpResponse<byte[]> response = http.send(request, HttpResponse.BodyHandlers.ofByteArray());
            return new Response(response.statusCode(), MAPPER.readTree(response.body()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
