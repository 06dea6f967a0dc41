package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.KvError;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.ApiToken;
import io.fairlead.kv.proto.Session.EndReason;
import io.fairlead.kv.proto.User;
import io.fairlead.server.adapter.spi.AdapterContext;
import io.fairlead.server.api.http.SessionCookie;
import io.fairlead.server.api.http.WebErrors;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.auth.ApiTokens;
import io.fairlead.server.auth.AuthException;
import io.fairlead.server.auth.NoTokenException;
import io.fairlead.server.common.Failures;
import io.fairlead.server.common.option.Option;
import io.fairlead.server.common.option.OptionValues;
import io.fairlead.server.common.option.ValueType;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.access.Sessions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The routes that start, describe and end sign-in sessions. */
final class SessionRoutes {
    static final Option TTL = Option.of(
            "session-ttl", ValueType.DURATION, "12h", "Lifetime of a sign-in to the console or with kvctl login.");

    private static final String OWN = "/auth/v1/session";
    private static final String OF_USER = "/auth/v1/users/{user}/sessions";

    private final AdapterContext context;
    private final Replica replica;
    private final Duration ttl;
    private final Sessions sessions;
    private final SessionCookie cookie;

    SessionRoutes(AdapterContext context) {
        this.context = context;
        this.replica = context.replica();
        this.ttl = context.options().duration(TTL);
        this.sessions = new Sessions(replica, context.clock(), ttl);
        this.cookie = SessionCookie.of(context.config().clusterId(), context.options());
    }

    static void validate(OptionValues values, List<String> problems) {
        SessionCookie.validate(values, problems);
        if (values.duration(TTL).toSeconds() < 1 || values.duration(TTL).compareTo(Duration.ofDays(365)) > 0) {
            problems.add("--" + TTL.label() + " is " + values.text(TTL) + ", must be 1s to 365d");
        }
    }

    Sessions sessions() {
        return sessions;
    }

    void addTo(WebRoutes routes) {
        routes.forEverybody()
                .add("POST", OWN, this::signIn)
                .add("GET", OWN, this::describe)
                .add("DELETE", OWN, this::signOut);
        routes.add("GET", OF_USER, this::list).add("DELETE", OF_USER, this::endAll);
    }

    private CompletionStage<WebResponse> signIn(WebRequest request) {
        return new RequestBodies(replica).parse(request, body -> {
            RegistryJson.rejectUnknownFields(body, List.of("name", "password"));
            if (!body.path("password").isTextual()
                    || (body.hasNonNull("name") && !body.get("name").isTextual())) {
                throw new WebException(400, "'name' and 'password' must be strings; 'password' is required");
            }
            String value = ApiTokens.generate();
            return context.authenticator()
                    .verifiedRecord(
                            request.caller(),
                            body.path("name").asText(""),
                            body.get("password").asText())
                    .thenCompose(verified -> sessions.openVerified(request.caller(), verified, value))
                    .thenApply(session -> signedIn(request, session, value))
                    .exceptionallyCompose(failure -> CompletableFuture.failedFuture(explain(Failures.unwrap(failure))));
        });
    }

    private static Throwable explain(Throwable cause) {
        if (cause instanceof AuthException denied && denied.reason() == KvError.AUTH_NOT_ENABLED) {
            return new WebException(409, "authentication is not enabled, so no sign-in is needed");
        }
        if (cause instanceof RefusedException refused && refused.reason() == KvError.NOT_CAPABLE) {
            return new WebException(409, String.valueOf(refused.getMessage()));
        }
        return cause instanceof NoTokenException || cause instanceof AuthException
                ? new WebException(401, "authentication failed: invalid name, password or token")
                : cause;
    }

    /** The response to a sign-in. The console gets the secret only in a cookie, which its scripts cannot read. */
    WebResponse signedIn(WebRequest request, User session, String value) {
        ObjectNode json = json(session.getApiToken());
        if (!SessionCookie.isFromConsole(request.headers()::get)) {
            json.put("token", value);
        }
        return withCookie(request, respond(json), value, ttl.plus(Sessions.REMEMBERED));
    }

    private WebResponse withCookie(WebRequest request, WebResponse response, String value, Duration lifetime) {
        String origin = request.headers().get(SessionCookie.ORIGIN_HEADER);
        return origin != null && SessionCookie.isFromConsole(request.headers()::get)
                ? response.withHeader("set-cookie", cookie.write(origin, value, lifetime))
                : response;
    }

    /** Needs a quorum only if this member does not know the caller's token, because it may be lagging. */
    private CompletionStage<Optional<User>> sessionOf(Caller caller) {
        return replica.read(
                caller,
                Need.NOTHING,
                Replica.Freshness.LOCAL,
                Replica.Length.SHORT,
                store -> Optional.ofNullable(ApiTokens.find(caller.token(), store.accounts()))
                        .filter(record -> record.getApiToken().hasSession()));
    }

    private CompletionStage<WebResponse> describe(WebRequest request) {
        Caller caller = request.caller();
        return sessionOf(caller)
                .thenApply(found -> respond(found.map(session -> state(caller, session.getApiToken()))
                        .orElseGet(() -> inactive(caller.token().isEmpty() ? "none" : "unknown"))));
    }

    private ObjectNode state(Caller caller, ApiToken token) {
        EndReason reason = token.getSession().getEndReason();
        if (reason == EndReason.NOT_ENDED && replica.user(caller).isEmpty()) {
            reason = EndReason.EXPIRED;
        }
        return reason == EndReason.NOT_ENDED
                ? json(token)
                : inactive(reason.name().toLowerCase(Locale.ROOT));
    }

    /** The browser forgets the session even if the cluster cannot end it, because the user may leave the computer. */
    private CompletionStage<WebResponse> signOut(WebRequest request) {
        return sessionOf(request.caller())
                .thenCompose(found -> found.isEmpty()
                        ? WebResponse.empty(204).toFuture()
                        : sessions.end(found.get(), EndReason.SIGNED_OUT).thenApply(done -> WebResponse.empty(204)))
                .exceptionally(WebErrors::of)
                .thenApply(response -> withCookie(request, response, "", Duration.ZERO));
    }

    private CompletionStage<WebResponse> list(WebRequest request) {
        return sessions.list(request.caller(), request.parameter("user")).thenApply(all -> {
            ObjectNode json = RegistryJson.object();
            json.putArray("sessions")
                    .addAll(all.stream().map(SessionRoutes::json).toList());
            return respond(json);
        });
    }

    private CompletionStage<WebResponse> endAll(WebRequest request) {
        return list(request) // A misspelled name must not look like a success.
                .thenCompose(exists ->
                        sessions.endAll(request.caller(), request.parameter("user"), EndReason.ENDED_BY_ADMINISTRATOR))
                .thenApply(done -> WebResponse.empty(204));
    }

    private static ObjectNode json(ApiToken token) {
        return RegistryJson.object()
                .put("state", "active")
                .put("user", token.getUser())
                .put("address", token.getSession().getAddress())
                .put("created", Instant.ofEpochMilli(token.getCreatedMillis()).toString())
                .put("expires", Instant.ofEpochMilli(token.getExpiresMillis()).toString());
    }

    private static ObjectNode inactive(String state) {
        return RegistryJson.object().put("state", state);
    }

    /** Returns a response about credentials, which no cache may keep. */
    static WebResponse respond(ObjectNode json) {
        return WebResponse.json(200, json.toString()).withHeader("cache-control", "no-store");
    }
}
