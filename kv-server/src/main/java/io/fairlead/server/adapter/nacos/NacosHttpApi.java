package io.fairlead.server.adapter.nacos;

import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.auth.Need;
import io.fairlead.server.adapter.shared.ConfigErrors;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.api.http.BasicAuthenticator;
import io.fairlead.server.api.http.FormFields;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.OutcomeHeaders;
import io.fairlead.server.api.http.RequestFields;
import io.fairlead.server.api.http.RoutePolicy;
import io.fairlead.server.api.http.WebErrors;
import io.fairlead.server.api.http.WebHandler;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.common.Failures;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.configcenter.ConfigException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Applies Nacos's HTTP conventions to routes: path prefixes, authentication, and result and error formats. */
record NacosHttpApi(WebRoutes routes, BasicAuthenticator authenticator, Replica replica, Need need) {
    static final String ROOT = "/nacos";
    static final String JSON = WebResponse.JSON + ";charset=UTF-8";

    private static final int MAX_ERROR_CHARACTERS = 1_000;
    private static final Set<String> PUBLISHING_PATHS = Set.of(
            "/v1/cs/configs",
            "/v2/cs/config",
            "/v3/admin/cs/config",
            "/v3/admin/cs/config/import",
            "/v3/console/cs/config",
            "/v3/console/cs/config/import");

    /**
     * What is also served without {@code /nacos}, as gateways and the console port of Nacos 3 do. The other paths below
     * {@code /v1}, {@code /v2} and {@code /v3} belong to Consul and etcd.
     */
    private static final List<String> WITHOUT_ROOT = List.of(
            "/actuator",
            "/v1/auth",
            "/v1/console",
            "/v1/core",
            "/v1/cs",
            "/v1/ns",
            "/v2/console",
            "/v2/core",
            "/v2/cs",
            "/v2/ns",
            "/v3/admin",
            "/v3/auth/user/login",
            "/v3/client",
            "/v3/console");

    /** What a client needs to start with its configuration. None of these routes writes. */
    private static final Set<String> WITH_STALE_READS = Set.of(
            "GET /v1/cs/configs",
            "GET /v2/cs/config",
            "GET /v3/client/cs/config",
            "POST /v1/cs/configs/listener",
            "POST /v1/auth/login",
            "POST /v1/auth/users/login",
            "POST /v3/auth/user/login");

    /** Returns a view that adds routes which need no credentials. */
    NacosHttpApi forEverybody() {
        return new NacosHttpApi(routes, authenticator, replica, Need.NOTHING);
    }

    /** Returns a view that adds routes which only root may call. */
    NacosHttpApi forRoot() {
        return new NacosHttpApi(routes, authenticator, replica, Need.ROOT);
    }

    private boolean isOpen() {
        return need.equals(Need.NOTHING);
    }

    /** Makes all requests for Nacos' paths that have no route fail in Nacos' form. */
    void claimPaths() {
        routes.claim(ROOT, UnsupportedEndpoints::respond);
        WITHOUT_ROOT.forEach(prefix -> routes.claim(prefix, UnsupportedEndpoints::respond));
    }

    /** Adds a route. The path is given without {@code /nacos}. */
    NacosHttpApi add(String method, String path, Function<NacosHttpRequest, CompletionStage<WebResponse>> handler) {
        boolean isV1 = path.startsWith("/v1/");
        RoutePolicy policy = RoutePolicy.DEFAULT.withErrors(failure -> errorResponse(failure, isV1));
        WebRoutes table = routes.with(
                isOpen()
                        ? policy.withAccess(RoutePolicy.Access.EVERYBODY)
                        : policy.withAccess(RoutePolicy.Access.USERS_WITH_FORM_CREDENTIALS)
                                .withToken(NacosHttpApi::findToken));
        if (WITH_STALE_READS.contains(method + " " + path)) {
            table = table.withStaleReads(replica.staleReads().defaultMaxAge());
        }
        if (method.equals("POST") && PUBLISHING_PATHS.contains(path)) {
            table = table.forDocuments();
        }
        WebHandler webHandler = request -> WorkerPools.parse(
                        request.body().plain().length,
                        () -> new NacosHttpRequest(
                                path,
                                new FormFields(request),
                                request.headers(),
                                request.caller(),
                                hasJson(path, request) ? request.body() : HttpBody.NONE))
                .thenCompose(this::authenticate)
                .thenCompose(handler)
                .exceptionally(policy.errors());
        table.add(method, ROOT + path, webHandler);
        if (WITHOUT_ROOT.stream().anyMatch(prefix -> (path + "/").startsWith(prefix + "/"))) {
            table.add(method, path, webHandler);
        }
        return this;
    }

    private static boolean hasJson(String path, WebRequest request) {
        return path.endsWith("/clone")
                || request.query().isEnabled("clone")
                || request.headers().find("content-type").orElse("").contains("json");
    }

    /** Adds routes that share a handler. Its result is returned bare in v1 and in an envelope in later versions. */
    NacosHttpApi addResultRoutes(
            String method, Function<NacosHttpRequest, CompletionStage<?>> handler, String... paths) {
        for (String path : paths) {
            add(
                    method,
                    path,
                    call -> handler.apply(call).thenApply(result -> {
                        if (!path.startsWith("/v1/")) {
                            return jsonResponse(envelope(0, "success", result));
                        }
                        return result instanceof String text ? WebResponse.text(200, text) : jsonResponse(result);
                    }));
        }
        return this;
    }

    /** Like {@link #addResultRoutes}, for the routes of v1 that have an envelope, in which success has the code 200. */
    NacosHttpApi addRestResultRoutes(
            String method, Function<NacosHttpRequest, CompletionStage<?>> handler, String... paths) {
        return addResultRoutes(
                method,
                call -> handler.apply(call)
                        .thenApply(result ->
                                call.version() == 1 ? envelope(200, "", result).putNull("message") : result),
                paths);
    }

    static ObjectNode object() {
        return Json.MAPPER.createObjectNode();
    }

    static ObjectNode envelope(int code, String message, @Nullable Object data) {
        return object().put("code", code).put("message", message).putPOJO("data", data);
    }

    static WebResponse jsonResponse(Object json) {
        return WebResponse.of(200, JSON, JsonStream.of(json).renderer().toBody());
    }

    static @Nullable String findToken(RequestFields query, RequestFields headers) {
        return headers.find("accessToken")
                .filter(TokenCaller::isToken)
                .or(() -> query.find("accessToken").filter(TokenCaller::isToken))
                .orElse(null);
    }

    CompletionStage<NacosHttpRequest> authenticate(NacosHttpRequest call) {
        if (isOpen()) {
            return completedFuture(call);
        }
        String token = requireNonNullElse(findToken(call.form(), call.headers()), "");
        // In the routes for users and roles, these parameters name the user that is changed.
        return (token.isEmpty() && !call.path().contains("/auth/")
                        ? passwordOf(call).toToken(authenticator, replica, call.caller())
                        : completedFuture(token))
                .thenApply(effectiveToken -> call.withCaller(TokenCaller.of(call.caller(), effectiveToken)))
                .thenCompose(known -> replica.require(known.caller(), need).thenApply(any -> known));
    }

    static NacosPassword passwordOf(NacosHttpRequest call) {
        return new NacosPassword(
                call.param("username"), requireNonNullElse(call.form().get("password"), ""));
    }

    /** The HTTP status of a failure, also used as the error code over gRPC. Clients log in again after a 403. */
    static int statusOf(Throwable cause) {
        if (cause instanceof NacosError.Failure known) {
            return known.status;
        }
        if (cause instanceof ConfigException known) {
            return ConfigErrors.status(known);
        }
        int status = cause instanceof IllegalArgumentException
                ? 400
                : WebErrors.of(cause).status();
        return status == 401 ? 403 : status;
    }

    /** The text of a failure. It is cut, because a parser may quote its input. */
    static String messageOf(Throwable cause) {
        String message = cause.getMessage() == null ? cause.toString() : cause.getMessage();
        return message.length() > MAX_ERROR_CHARACTERS ? message.substring(0, MAX_ERROR_CHARACTERS) + "..." : message;
    }

    /** Version 1 sends plain text. Later versions send a code, its fixed summary, and the text as the data. */
    static WebResponse errorResponse(Throwable failure, boolean isPlain) {
        Throwable cause = Failures.unwrap(failure);
        int status = statusOf(cause);
        String message = messageOf(cause);
        NacosError error = cause instanceof NacosError.Failure known ? known.error : NacosError.ofStatus(status);
        WebResponse response = isPlain
                ? WebResponse.text(status, message)
                : WebResponse.json(
                        status,
                        envelope(error.code, error.summary, null)
                                .put("data", message)
                                .toString());
        return OutcomeHeaders.of(cause, response);
    }
}
