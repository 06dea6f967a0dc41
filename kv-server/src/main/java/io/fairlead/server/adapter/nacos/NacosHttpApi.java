package io.fairlead.server.adapter.nacos;

import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.auth.Need;
import io.fairlead.server.api.http.BasicAuthenticator;
import io.fairlead.server.api.http.FormFields;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.OutcomeHeaders;
import io.fairlead.server.api.http.RequestFields;
import io.fairlead.server.api.http.RoutePolicy;
import io.fairlead.server.api.http.WebErrors;
import io.fairlead.server.api.http.WebHandler;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.common.Failures;
import io.fairlead.server.common.Json;
import io.fairlead.server.service.configcenter.ConfigException;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Applies Nacos's HTTP conventions to routes: path prefixes, authentication, and result and error formats. */
record NacosHttpApi(WebRoutes routes, BasicAuthenticator authenticator, NacosAccess access, boolean isOpen) {
    static final String ROOT = "/nacos";
    static final String JSON = WebResponse.JSON + ";charset=UTF-8";

    private static final int MAX_ERROR_CHARACTERS = 1_000;
    private static final Set<String> PUBLISHING_PATHS = Set.of("/v1/cs/configs", "/v2/cs/config");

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
        return new NacosHttpApi(routes, authenticator, access, true);
    }

    /** Adds a route. Routes of v1 are also served without {@code /nacos}, as gateways mount them. */
    NacosHttpApi add(String method, String path, Function<NacosHttpRequest, CompletionStage<WebResponse>> handler) {
        boolean isV1 = path.startsWith("/v1/");
        RoutePolicy policy = RoutePolicy.DEFAULT.withErrors(failure -> errorResponse(failure, isV1));
        WebRoutes table = routes.with(
                isOpen
                        ? policy.withAccess(RoutePolicy.Access.EVERYBODY)
                        : policy.withAccess(RoutePolicy.Access.USERS_WITH_FORM_CREDENTIALS)
                                .withToken(NacosHttpApi::findToken));
        if (WITH_STALE_READS.contains(method + " " + path)) {
            table = table.withStaleReads(access.replica().staleReads().defaultMaxAge());
        }
        if (method.equals("POST") && PUBLISHING_PATHS.contains(path)) {
            table = table.forDocuments();
        }
        WebHandler webHandler = request -> NacosAccess.parse(
                        request.body().plain().length,
                        () -> new NacosHttpRequest(
                                new FormFields(request),
                                request.headers(),
                                request.caller(),
                                request.query().isEnabled("clone") ? request.body() : HttpBody.NONE))
                .thenCompose(this::authenticate)
                .thenCompose(handler)
                .exceptionally(policy.errors());
        table.add(method, ROOT + path, webHandler);
        if (isV1) {
            table.add(method, path, webHandler);
        }
        return this;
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

    static ObjectNode object() {
        return Json.MAPPER.createObjectNode();
    }

    static ObjectNode envelope(int code, String message, @Nullable Object data) {
        return object().put("code", code).put("message", message).putPOJO("data", data);
    }

    static WebResponse jsonResponse(Object json) {
        return WebResponse.of(200, JSON, JsonRenderer.toBody(json));
    }

    static @Nullable String findToken(RequestFields query, RequestFields headers) {
        return headers.find("accessToken")
                .filter(TokenCaller::isToken)
                .or(() -> query.find("accessToken").filter(TokenCaller::isToken))
                .orElse(null);
    }

    private CompletionStage<NacosHttpRequest> authenticate(NacosHttpRequest call) {
        if (isOpen) {
            return completedFuture(call);
        }
        String token = requireNonNullElse(findToken(call.form(), call.headers()), "");
        return (token.isEmpty()
                        ? passwordOf(call).toToken(authenticator, access.replica(), call.caller())
                        : completedFuture(token))
                .thenApply(effectiveToken -> new NacosHttpRequest(
                        call.form(), call.headers(), TokenCaller.of(call.caller(), effectiveToken), call.json()))
                .thenCompose(known -> access.require(known.caller(), Need.USER).thenApply(any -> known));
    }

    static NacosPassword passwordOf(NacosHttpRequest call) {
        return new NacosPassword(
                call.param("username"), requireNonNullElse(call.form().get("password"), ""));
    }

    /** The HTTP status of a failure, also used as the error code over gRPC. Clients log in again after a 403. */
    static int statusOf(Throwable cause) {
        if (cause instanceof ConfigException known) {
            return switch (known.reason()) {
                case INVALID -> 400;
                case NOT_FOUND -> 404;
                case CONFLICT -> 409;
            };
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

    static WebResponse errorResponse(Throwable failure, boolean isPlain) {
        Throwable cause = Failures.unwrap(failure);
        int status = statusOf(cause);
        String message = messageOf(cause);
        int code = switch (status) {
            case 400 -> 10000;
            case 403 -> 10001;
            case 404 -> 20004;
            case 409 -> 20005;
            default -> 30000;
        };
        WebResponse response = isPlain
                ? WebResponse.text(status, message)
                : WebResponse.json(status, envelope(code, message, null).toString());
        return OutcomeHeaders.of(cause, response);
    }
}
