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
    private static final List<String> PROBE_BASES =
            List.of("/v1/console/health", "/v2/console/health", "/v3/console/health", "/v3/admin/core/state");

    void addTo(NacosHttpApi api) {
        NacosHttpApi open = api.forEverybody();
        for (String path : List.of("/v1/auth/login", "/v1/auth/users/login", "/v3/auth/user/login")) {
            open.add("POST", path, request -> login(api.authenticator(), request));
        }
        for (String base : PROBE_BASES) {
            open.addResultRoutes("GET", NacosServerRoutes::ok, base + "/liveness")
                    .addResultRoutes("GET", this::readiness, base + "/readiness");
        }
        // The maintainer client of Nacos 3.0 asks for readiness below /ops.
        open.addResultRoutes("GET", this::readiness, "/v3/admin/core/ops/readiness")
                .addResultRoutes(
                        "GET",
                        request -> completedFuture(unreadyReason(replica)
                                .map(problem -> "DOWN:" + problem)
                                .orElse("UP")),
                        "/v1/cs/health")
                .add(
                        "GET",
                        "/actuator/health",
                        request -> actuator(unreadyReason(replica).isEmpty()))
                .add(
                        "GET",
                        "/actuator/health/readiness",
                        request -> actuator(unreadyReason(replica).isEmpty()))
                .add("GET", "/actuator/health/liveness", request -> actuator(true))
                .addResultRoutes("GET", this::state, "/v1/console/server/state", "/v3/admin/core/state")
                .add(
                        "GET",
                        "/v3/console/server/state",
                        request -> state(request).thenApply(NacosHttpApi::jsonResponse));
    }

    /** Tools choose their API by the version, so it is that of the Nacos release which the request is written for. */
    private CompletionStage<ObjectNode> state(NacosHttpRequest request) {
        String isEnabled = String.valueOf(replica.accounts().isEnabled());
        return completedFuture(NacosHttpApi.object()
                .put("version", request.version() == 3 ? "3.0.3" : "2.5.1")
                .put("standalone_mode", "cluster")
                .put("startup_mode", "cluster")
                .putNull("function_mode")
                .put("auth_enabled", isEnabled)
                .put("login_page_enabled", isEnabled)
                .put("auth_system_type", "nacos")
                .put("auth_admin_request", "false"));
    }

    private static CompletionStage<WebResponse> actuator(boolean isUp) {
        return completedFuture(WebResponse.json(
                isUp ? 200 : 503,
                NacosHttpApi.object().put("status", isUp ? "UP" : "DOWN").toString()));
    }

    private static CompletionStage<String> ok(NacosHttpRequest request) {
        return completedFuture(request.version() == 1 ? "OK" : "ok");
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

    private CompletionStage<String> readiness(NacosHttpRequest request) {
        return unreadyReason(replica)
                .<CompletionStage<String>>map(problem -> failedFuture(new WebException(503, problem)))
                .orElseGet(() -> ok(request));
    }

    /** Why writes are rejected, if they are. */
    static Optional<String> unreadyReason(Replica replica) {
        return replica.raftStatus().hasLeader()
                ? replica.alarms().stream().findFirst().map(alarm -> "ALARM " + alarm)
                : Optional.of("the cluster has no leader");
    }
}
