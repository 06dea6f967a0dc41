package io.fairlead.server.adapter.nacos;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.api.http.BasicAuthenticator;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.replica.Replica;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Nacos HTTP routes for login and server health. */
record NacosServerRoutes(Replica replica, Duration tokenTtl) {
    void addTo(NacosHttpApi api) {
        NacosHttpApi open = api.forEverybody();
        for (String path : List.of("/v1/auth/login", "/v1/auth/users/login", "/v3/auth/user/login")) {
            open.add("POST", path, request -> login(api.authenticator(), request));
        }
        open.addResultRoutes("GET", request -> completedFuture(status()), "/v1/ns/operator/metrics")
                .addResultRoutes(
                        "GET",
                        request -> completedFuture("OK"),
                        "/v1/console/health/liveness",
                        "/v3/admin/core/state/liveness")
                .addResultRoutes(
                        "GET", request -> readiness(), "/v1/console/health/readiness", "/v3/admin/core/state/readiness")
                .addResultRoutes(
                        "GET",
                        request -> completedFuture(
                                NacosHttpApi.object().put("version", "2.5.1").put("standalone_mode", "cluster")),
                        "/v1/console/server/state");
    }

    /** Reports half the real token TTL, because clients refresh only shortly before the reported expiry. */
    private CompletionStage<WebResponse> login(BasicAuthenticator authenticator, NacosHttpRequest request) {
        String password = NacosHttpApi.passwordOf(request).basicHeader();
        authenticator.invalidate(password);
        return authenticator
                .authenticate(request.caller(), password)
                .thenApply(token -> NacosHttpApi.jsonResponse(NacosHttpApi.object()
                        .put("accessToken", token.isEmpty() ? TokenCaller.ANONYMOUS_TOKEN : token)
                        .put("tokenTtl", Math.max(1, tokenTtl.toSeconds() / 2))
                        .put(
                                "globalAdmin",
                                replica.rights(TokenCaller.of(request.caller(), token))
                                        .isRoot())
                        .put("username", request.param("username"))));
    }

    private CompletionStage<String> readiness() {
        return unreadyReason()
                .<CompletionStage<String>>map(problem -> failedFuture(new WebException(503, problem)))
                .orElseGet(() -> completedFuture("OK"));
    }

    private ObjectNode status() {
        return unreadyReason()
                .map(problem -> NacosHttpApi.object().put("status", "DOWN").put("reason", problem))
                .orElseGet(() -> NacosHttpApi.object().put("status", "UP"));
    }

    /** Why writes are rejected, if they are. */
    private Optional<String> unreadyReason() {
        return replica.standing().hasLeader()
                ? replica.alarms().stream().findFirst().map(alarm -> "ALARM " + alarm)
                : Optional.of("the cluster has no leader");
    }
}
