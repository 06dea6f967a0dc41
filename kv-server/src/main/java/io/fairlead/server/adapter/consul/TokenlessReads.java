package io.fairlead.server.adapter.consul;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.kv.KvError;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.server.api.http.WebHandler;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.auth.AuthException;
import io.fairlead.server.common.Failures;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.LongPoll;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Responds to a caller without a token whose read was refused, as Consul does with {@code default_policy = "deny"}: the
 * status is public, and lists are empty. Health indicators such as that of Spring Cloud Consul depend on this. The empty
 * responses are constants, so they reveal nothing.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 */
final class TokenlessReads {
    private static final Logger LOG = LoggerFactory.getLogger(TokenlessReads.class);
    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The index of all empty responses. Any content that the caller may see later has a higher one. */
    private static final long INDEX = 1;

    /** Nothing wakes a query when its caller gets a permission, and anyone can send one, so it waits only briefly. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(10);

    /** Health indicators request this without their token, so it is no sign of a missing one. */
    private static final String SERVICE_NAMES = "/catalog/services";

    private static final Map<String, String> EMPTY_BODIES = Map.ofEntries(
            Map.entry("/agent/checks", "{}"),
            Map.entry("/agent/members", "[]"),
            Map.entry("/agent/services", "{}"),
            Map.entry("/catalog/node/{name}", "null"),
            Map.entry("/catalog/node-services/{name}", "{\"Node\":null,\"Services\":null}"),
            Map.entry("/catalog/nodes", "[]"),
            Map.entry("/catalog/service/{name}", "[]"),
            Map.entry(SERVICE_NAMES, "{}"),
            Map.entry("/health/checks/{name}", "[]"),
            Map.entry("/health/node/{name}", "[]"),
            Map.entry("/health/service/{name}", "[]"),
            Map.entry("/health/state/{state}", "[]"),
            Map.entry("/session/info/{id}", "[]"),
            Map.entry("/session/list", "[]"),
            Map.entry("/session/node/{name}", "[]"));

    private final Replica replica;
    private final AtomicLong nextLogNanos;

    TokenlessReads(Replica replica) {
        this.replica = replica;
        this.nextLogNanos = new AtomicLong(replica.nanoTime());
    }

    /** Returns the handler of a GET route for all callers; null if the route always needs credentials. */
    @Nullable WebHandler open(String path, String datacenter, WebHandler handler) {
        WebHandler fallback = switch (path) {
            case "/status/leader", "/status/peers" -> request -> handler.handle(asServer(request));
            case "/catalog/datacenters" ->
                request -> ConsulResponses.json(ConsulCatalogJson.array().add(datacenter))
                        .toFuture();
            case "/kv/{key*}" -> this::emptyTree;
            default ->
                EMPTY_BODIES.containsKey(path)
                        ? request -> respond(
                                request, WebResponse.json(200, EMPTY_BODIES.get(path)), !path.equals(SERVICE_NAMES))
                        : null;
        };
        return fallback == null ? null : request -> handle(request, handler, fallback);
    }

    private CompletionStage<WebResponse> handle(WebRequest request, WebHandler handler, WebHandler fallback) {
        Caller caller = request.caller();
        // A member that has not caught up refuses all callers, even if authentication turns out to be disabled.
        boolean mayFallBack = caller.token().isEmpty() && replica.hasCaughtUp();
        CompletionStage<WebResponse> response =
                replica.require(caller, Need.USER).thenCompose(allowed -> handler.handle(request));
        return !mayFallBack
                ? response
                : response.exceptionallyCompose(failure ->
                        lacksCredentials(caller, Failures.unwrap(failure)) ? fallback.handle(request) : response);
    }

    /** A certificate that names no user may be there only because the port requires one. */
    private boolean lacksCredentials(Caller caller, Throwable failure) {
        return failure instanceof AuthException refused
                && (refused.reason() == KvError.USER_EMPTY
                        || (refused.reason() == KvError.PERMISSION_DENIED && replica.rights(caller) == Rights.NONE));
    }

    private static WebRequest asServer(WebRequest request) {
        return new WebRequest(
                request.method(),
                request.path(),
                request.parameters(),
                request.query(),
                request.headers(),
                request.body(),
                Caller.SERVER,
                request.warnings());
    }

    /** Only lists of keys are filtered. A single key is refused. */
    private CompletionStage<WebResponse> emptyTree(WebRequest request) {
        boolean isKeysOnly = request.query().get("keys") != null;
        if (!isKeysOnly && request.query().get("recurse") == null) {
            return CompletableFuture.failedFuture(new AuthException(KvError.USER_EMPTY));
        }
        boolean isRoot = isKeysOnly && request.parameter("key").isEmpty();
        return respond(request, isRoot ? WebResponse.json(200, "[]") : WebResponse.empty(404), true);
    }

    private CompletionStage<WebResponse> respond(WebRequest request, WebResponse empty, boolean isLogged) {
        BlockingQueryOptions options = BlockingQueryOptions.of(request);
        request.warnings().add("the result is empty, because the request has no token");
        if (isLogged) {
            log(request);
        }
        Duration wait = options.timeout().compareTo(MAX_WAIT) < 0 ? options.timeout() : MAX_WAIT;
        CompletionStage<?> waited = options.index() != INDEX
                ? completedFuture(true)
                : LongPoll.start(replica.staleReads().quorum(), request.caller(), wait, () -> true)
                        .awaitChange(waiter -> () -> {});
        return waited.thenApply(any -> QueryMeta.of(replica, Freshness.LOCAL)
                .addTo(empty.withHeader("X-Consul-Index", Long.toString(INDEX))
                        .withHeader(ConsulResponses.FILTERED, "true")));
    }

    private void log(WebRequest request) {
        long now = replica.nanoTime();
        long due = nextLogNanos.get();
        if (now - due >= 0 && nextLogNanos.compareAndSet(due, now + LOG_INTERVAL_NANOS)) {
            LOG.warn(
                    "Consul request without a token got an empty result; give the client a token, or set an anonymous"
                            + " role: client={} path={}",
                    request.caller().address(),
                    request.path());
        }
    }
}
