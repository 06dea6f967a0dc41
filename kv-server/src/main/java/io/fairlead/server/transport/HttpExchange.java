package io.fairlead.server.transport;

import static java.util.Objects.requireNonNull;

import io.fairlead.kv.KvError;
import io.fairlead.kv.auth.Need;
import io.fairlead.server.api.http.BasicAuthenticator;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.OutcomeHeaders;
import io.fairlead.server.api.http.RequestFields;
import io.fairlead.server.api.http.RoutePolicy;
import io.fairlead.server.api.http.ScopePrefix;
import io.fairlead.server.api.http.SessionCookie;
import io.fairlead.server.api.http.StaleParameter;
import io.fairlead.server.api.http.Warnings;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes.Match;
import io.fairlead.server.auth.AuthException;
import io.fairlead.server.common.Failures;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.StaleReads;
import io.fairlead.server.rpc.Tracer;
import io.vertx.core.Context;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One routed HTTP request: it authenticates the caller, reads the body, calls the handler and sends the response.
 * Nothing is decompressed or parsed for a caller that the route's policy does not admit.
 *
 * <p><b>Threads:</b> the connection's event loop.
 */
final class HttpExchange {
    private final HttpDispatcher dispatcher;
    private final HttpServerRequest request;
    private final QueryFields query;
    private final Match match;
    private final RoutePolicy policy;
    private final Context context;
    private final HttpBodyReader reader;
    private final HttpResponseWriter writer;
    private final WaitAccount waitAccount;
    private final HttpCaller caller;
    private final Tracer.Span span;
    private final Warnings warnings = new Warnings();
    private @Nullable String password;
    private @Nullable SseStream events;
    private StaleReads.@Nullable Reader staleReader;
    private boolean hasResponse;

    HttpExchange(HttpDispatcher dispatcher, HttpServerRequest request, Match match, Context context) {
        this.dispatcher = dispatcher;
        this.request = request;
        this.query = QueryFields.forRoute(request);
        this.match = match;
        this.policy = match.route().policy();
        this.context = context;
        ClientMemory memory = dispatcher.memory();
        this.reader = new HttpBodyReader(
                request,
                context,
                memory.requests(),
                Math.max(dispatcher.maxBytes(), policy.bodyBytes().applyAsInt(dispatcher.replica())));
        this.writer = new HttpResponseWriter(request, context, memory);
        this.waitAccount = new WaitAccount(memory.budget(), reader::release);
        this.caller = new HttpCaller(
                match.route().method() + " " + match.route().template(),
                match.route().protocol(),
                request,
                writer.unread(),
                waitAccount::reserve);
        this.span = dispatcher.tracer().begin(caller.call(), caller);
    }

    void begin() {
        request.response().closeHandler(closed -> onClosed());
        request.response().exceptionHandler(failure -> onClosed());
        request.exceptionHandler(failure -> onClosed());
        CompletionStage<byte[]> body = reader.read();
        var unused = body.exceptionally(failure -> {
            fail(failure);
            return new byte[0];
        });
        step(this::checkPassword, token -> {
            if (token != null) {
                caller.setToken(token);
            }
            step(this::admit, admitted -> {
                if (reader.expectsBody() && "100-continue".equalsIgnoreCase(request.getHeader("expect"))) {
                    request.response().writeContinue();
                }
                step(() -> body, sent -> step(() -> reader.decode(sent), plain -> handleWhenReady(plain, admitted)));
            });
        });
    }

    /** Returns the token for a password or from the protocol's own place; null if the caller's stays. */
    private CompletionStage<@Nullable String> checkPassword() {
        Duration maxAge = policy.maxStaleness().apply(query);
        if (!maxAge.isZero()) {
            staleReader = dispatcher.replica().staleReads().reader(caller, maxAge);
        }
        String authorization = HttpCaller.authorization(request);
        if (authorization == null || !BasicAuthenticator.isBasic(authorization)) {
            return CompletableFuture.<@Nullable String>completedFuture(
                    policy.token().apply(query, new MultiMapFields(request.headers())));
        }
        if ("cross-site".equals(request.getHeader("sec-fetch-site"))) {
            throw new WebException(403, "cross-site requests with Basic authentication are not allowed");
        }
        password = authorization;
        return dispatcher
                .authenticator()
                .authenticate(effectiveCaller(), authorization)
                .<@Nullable String>thenApply(token -> token);
    }

    private Caller effectiveCaller() {
        return staleReader == null ? caller : staleReader;
    }

    /** Fails unless the route's policy admits the caller. The result is the maximum size of its body. */
    private CompletionStage<Integer> admit() {
        boolean isForAll = policy.access() == RoutePolicy.Access.EVERYBODY;
        if ((isForAll && (!reader.expectsBody() || dispatcher.replica().allows(caller, Need.USER)))
                || (policy.access() == RoutePolicy.Access.USERS_WITH_FORM_CREDENTIALS && hasFormOnly())) {
            return CompletableFuture.completedFuture(Integer.MAX_VALUE);
        }
        if (isForAll) {
            TransportLimits.ANONYMOUS_BODY.check(HttpBodyReader.announcedLength(request));
            return CompletableFuture.completedFuture(TransportLimits.ANONYMOUS_BODY.maxInt());
        }
        return dispatcher.replica().require(effectiveCaller(), Need.USER).thenApply(any -> Integer.MAX_VALUE);
    }

    /** Whether the request has no token, but a form or a query that may contain credentials. */
    private boolean hasFormOnly() {
        String type = request.getHeader("content-type");
        return caller.token().isEmpty()
                && (query.get("username") != null
                        || (HttpBodyReader.announcedLength(request) != 0 && (type == null || type.contains("form"))));
    }

    private void handleWhenReady(byte[] body, int maxBytes) {
        if (request.method() == HttpMethod.GET || staleReader != null) {
            handle(body, maxBytes);
        } else {
            // Some requests need no leader. The others report its absence in the terms of their protocol.
            step(
                    () -> dispatcher
                            .replica()
                            .admission()
                            .awaitInitialFeatureLevel()
                            .handle((any, noLeader) -> {
                                caller.setFeatureLevelFailure(noLeader);
                                return body;
                            }),
                    same -> handle(same, maxBytes));
        }
    }

    private void handle(byte[] body, int maxBytes) {
        WebRequest webRequest = new WebRequest(
                request.method().name(),
                ScopePrefix.strip(requireNonNull(request.path())),
                match.parameters(),
                query,
                new MultiMapFields(request.headers()),
                HttpBody.of(body),
                effectiveCaller(),
                warnings);
        Supplier<CompletionStage<WebResponse>> handler =
                () -> match.route().handler().handle(webRequest);
        step(
                () -> {
                    if (body.length > maxBytes) {
                        TransportLimits.ANONYMOUS_BODY.check(body.length);
                    }
                    // Parsing a large body would keep the event loop from all other clients.
                    return body.length <= WorkerPools.INLINE_BYTES
                            ? handler.get()
                            : WorkerPools.costly(body.length, handler).thenCompose(Function.identity());
                },
                this::respond);
    }

    /** Runs {@code next} on the event loop with the result of {@code work}, or responds with its failure. */
    private <T extends @Nullable Object> void step(Supplier<CompletionStage<T>> work, Consumer<T> next) {
        CompletableFuture<T> stage;
        try {
            stage = work.get().toCompletableFuture();
            if (stage.isDone() && !hasResponse) { // Most steps do not wait.
                next.accept(stage.join());
                return;
            }
        } catch (RuntimeException e) {
            fail(e);
            return;
        }
        var unused = stage.whenComplete((result, failure) -> {
            Runnable continuation = () -> {
                if (failure != null) {
                    fail(failure);
                } else if (!hasResponse) {
                    next.accept(result);
                }
            };
            if (VertxInternals.eventLoop(context).inEventLoop()) {
                continuation.run();
            } else {
                context.runOnContext(now -> continuation.run());
            }
        });
    }

    private void fail(Throwable failure) {
        if (!hasResponse) {
            Throwable cause = Failures.unwrap(failure);
            if (password != null
                    && cause instanceof AuthException denied
                    && denied.reason() != KvError.PERMISSION_DENIED) {
                dispatcher.authenticator().invalidate(password);
            }
            respond(policy.errors().apply(cause));
        }
    }

    private void respond(WebResponse ofLastStep) {
        if (ofLastStep.events() != null) {
            try {
                waitAccount.reserve(0);
            } catch (LimitExceededException e) {
                caller.cancel(); // Closes the watch that the route has opened for the stream.
                fail(e);
                return;
            }
        }
        hasResponse = true;
        if (password != null && ofLastStep.status() == 401) {
            dispatcher.authenticator().invalidate(password);
        }
        WebResponse response = OutcomeHeaders.ofRequest(request.method().name(), caller.hasWritten(), ofLastStep);
        response = warnings.addTo(response);
        Long age = staleReader == null ? null : staleReader.staleSeconds().orElse(null);
        if (age != null) {
            response = response.withHeader(StaleParameter.HEADER, age.toString());
        }
        span.end(Integer.toString(response.status()), response.status() >= 500);
        if (reader.expectsBody()) {
            response = abandonBody(response);
        }
        reader.discard();
        if (request.response().ended() || request.response().closed()) {
            onClosed();
        } else if (response.events() == null) {
            writer.whenClosed(waitAccount::close);
            if (response.content().source() == null) {
                caller.markCompleted();
            } else {
                writer.retain(caller.versionRead());
            }
            writer.write(
                    isScriptRequest() ? response.withoutHeader("www-authenticate") : response,
                    failure -> writer.write(policy.errors().apply(failure), never -> {}));
        } else {
            HttpResponseWriter.writeHead(request.response(), response);
            events = new SseStream(request.response(), context, writer.unread(), this::onClosed);
            response.events().accept(events);
        }
    }

    /** Gives a client that is still sending the time to see the response, and then ends its request. */
    private WebResponse abandonBody(WebResponse response) {
        boolean isHttp2 = request.version() == HttpVersion.HTTP_2;
        boolean isSending = response.status() != 408 && request.getHeader("expect") == null;
        long millis = TimeUnit.SECONDS.toMillis(isSending ? TransportLimits.BODY_SECONDS.max() : 1);
        long timer = context.owner().setTimer(millis, id -> {
            if (isHttp2) {
                request.response().reset();
            } else {
                writer.disconnect();
            }
        });
        request.endHandler(end -> context.owner().cancelTimer(timer));
        return isHttp2 || (isSending && response.status() != 413)
                ? response
                : response.withHeader("connection", "close");
    }

    /** Detects requests by scripts. They have their own sign-in form; WWW-Authenticate would open the browser's dialog. */
    private boolean isScriptRequest() {
        String mode = request.getHeader("sec-fetch-mode");
        return mode == null ? SessionCookie.isFromConsole(request::getHeader) : !mode.equals("navigate");
    }

    private void onClosed() {
        if (!hasResponse && reader.expectsBody()) {
            hasResponse = true;
            span.end("499", false);
            reader.discard();
        }
        waitAccount.close();
        if (events != null) {
            events.stopKeepAlive();
        }
        caller.cancel();
        writer.close();
    }

    /** Adapts Vert.x headers. */
    private record MultiMapFields(MultiMap map) implements RequestFields {
        @Override
        public @Nullable String get(String name) {
            return map.get(name);
        }

        @Override
        public List<Map.Entry<String, String>> all() {
            return map.entries();
        }
    }
}
