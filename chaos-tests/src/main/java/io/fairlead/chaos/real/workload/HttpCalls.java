package io.fairlead.chaos.real.workload;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fairlead.chaos.real.ClientSession;
import io.fairlead.chaos.real.GatewayClient;
import io.fairlead.chaos.real.Member;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;

/** Sends plain HTTP requests to members on behalf of workloads. Thread-safe. */
final class HttpCalls {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final ObjectMapper JSON = new ObjectMapper();

    private HttpCalls() {}

    /**
     * Sends a request to the session's assigned member.
     *
     * @param headers alternating header names and values
     * @return the response; the future fails on a 5xx status, because the outcome is then unknown
     */
    static CompletableFuture<HttpResponse<String>> send(
            ClientSession session, String method, String path, String body, String... headers) {
        GatewayClient gateway = session.assignedMember().gateway();
        return newRequest(session.assignedMember(), path)
                .thenCompose(request -> {
                    request.header("Content-Type", "application/json").method(method, BodyPublishers.ofString(body));
                    if (headers.length > 0) {
                        request.headers(headers);
                    }
                    return gateway.httpClient().sendAsync(request.build(), BodyHandlers.ofString());
                })
                .thenCompose(response -> {
                    gateway.discardExpiredToken(response);
                    return response.statusCode() < 500
                            ? CompletableFuture.completedFuture(response)
                            : CompletableFuture.failedFuture(unexpectedStatus(response));
                });
    }

    /** Creates a request builder with the authentication header that the API at the given path expects. */
    private static CompletableFuture<HttpRequest.Builder> newRequest(Member member, String path) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(member.clientUrl() + path)).timeout(TIMEOUT);
        String user = member.gateway().user();
        try {
            if (user.isEmpty()) {
                return CompletableFuture.completedFuture(request);
            } else if (path.startsWith("/v3/")) {
                request.header("Authorization", member.gateway().getOrFetchToken());
            } else if (path.startsWith("/nacos/")) {
                request.header("accessToken", member.gateway().getOrFetchToken());
            } else {
                request.header("Authorization", "Basic " + SetWorkload.base64(user + ":" + user));
            }
            return CompletableFuture.completedFuture(request);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Ends self-preservation, as an operator does who knows that the instances are dead. This has no effect unless the
     * registry reports it as active, so an instance that stays for another reason is still detected. A failure is
     * ignored, because callers repeat this.
     */
    static void endSelfPreservation(ClientSession session) {
        var unused = send(session, "DELETE", "/registry/v1/brake", "")
                .handle((response, failure) -> true)
                .join();
    }

    static IllegalStateException unexpectedStatus(HttpResponse<String> response) {
        return new IllegalStateException("HTTP " + response.statusCode() + " " + response.body());
    }

    /** Returns false for the status 404, and throws for other errors. */
    static boolean isFound(HttpResponse<String> response) {
        if (response.statusCode() >= 300 && response.statusCode() != 404) {
            throw unexpectedStatus(response);
        }
        return response.statusCode() != 404;
    }

    /** Returns the body, and throws for any error. */
    static String requireSuccessBody(HttpResponse<String> response) {
        if (!isFound(response)) {
            throw unexpectedStatus(response);
        }
        return response.body();
    }

    /**
     * Calls an etcd method through the JSON gateway of the session's assigned member.
     *
     * @param method the path without the {@code /v3/} prefix
     * @return the response; the future fails on an error status
     */
    static CompletableFuture<JsonNode> callGateway(ClientSession session, String method, String body) {
        return send(session, "POST", "/v3/" + method, body)
                .thenApply(response -> parseJson(requireSuccessBody(response)));
    }

    /** Calls a streaming etcd method, and passes each response to the subscriber as one line. */
    static void streamFromGateway(Member member, String method, String body, Flow.Subscriber<String> lines) {
        var unused = newRequest(member, "/v3/" + method)
                .thenCompose(request -> member.gateway()
                        .httpClient()
                        .sendAsync(
                                request.POST(BodyPublishers.ofString(body)).build(),
                                BodyHandlers.fromLineSubscriber(lines)))
                .whenComplete((response, failure) -> {
                    if (failure != null) {
                        lines.onError(failure);
                    }
                });
    }

    static JsonNode parseJson(String text) {
        try {
            return JSON.readTree(text);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("invalid JSON: " + text, e);
        }
    }
}
