package io.fairlead.server.transport;

import io.fairlead.server.api.http.WebErrors;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.limits.Limit;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.limits.MemoryBudget;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;

/**
 * The first handler of every HTTP request on every port. It rejects a request whose URL or headers cannot be used, and
 * charges the memory budget for large HTTP/1 headers.
 *
 * <p><b>Threads:</b> event loops.
 */
record RequestHeads(MemoryBudget budget, Handler<HttpServerRequest> next) implements Handler<HttpServerRequest> {
    /** Smaller headers are part of what a connection is assumed to cost. */
    private static final int FREE_HEAD_BYTES = 12 << 10;

    private static final int SWITCHING_PROTOCOLS = 101;

    /** The heap that the URL and the headers of a request take. */
    static long cost(HttpServerRequest request) {
        return 2L * String.valueOf(request.uri()).length()
                + ConnectionGuard.headerBytes(request.headers())
                + (long) request.headers().size() * ConnectionGuard.FIELD_OVERHEAD_BYTES;
    }

    @Override
    public void handle(HttpServerRequest request) {
        if (request.version() != HttpVersion.HTTP_2 && !admitHttp1(request)) {
            return;
        }
        String query = request.query();
        try {
            if (query != null) {
                TransportLimits.QUERY_PARAMETERS.check(
                        query.chars().filter(c -> c == '&').count());
                var unused = QueryFields.of(request);
            }
        } catch (LimitExceededException | WebException e) {
            respond(request, WebErrors.of(e));
            return;
        }
        next.handle(request);
    }

    private boolean admitHttp1(HttpServerRequest request) {
        Channel channel = VertxInternals.channel(request);
        ConnectionGuard guard = ConnectionGuard.of(channel, budget);
        guard.onRequestStarted();
        long cost = cost(request);

        request.response().bodyEndHandler(ended -> {
            if (request.response().getStatusCode() != SWITCHING_PROTOCOLS) {
                channel.eventLoop().execute(guard::onRequestEnded);
            }
        });
        if (cost > FREE_HEAD_BYTES) {
            try {
                guard.reserveForLargeHead(cost);
            } catch (LimitExceededException e) {
                respondAndClose(request, WebErrors.of(e));
                return false;
            }
        }
        return true;
    }

    /** Responds to a request that the HTTP/1 decoder has rejected. */
    static void rejectInvalid(HttpServerRequest request) {
        Throwable cause = request.decoderResult().cause();
        respondAndClose(
                request,
                cause instanceof TooLongHttpLineException
                        ? tooLarge(414, TransportLimits.REQUEST_LINE)
                        : cause instanceof TooLongHttpHeaderException
                                ? tooLarge(431, TransportLimits.HEADERS)
                                : WebErrors.of(400, "the request is not valid HTTP"));
    }

    private static WebResponse tooLarge(int status, Limit limit) {
        return WebErrors.of(status, limit.tooLarge(limit.maxText()).getMessage());
    }

    private static void respondAndClose(HttpServerRequest request, WebResponse error) {
        respond(request, error.withHeader("connection", "close"));
        request.connection().close();
    }

    /** Sends a short response that no handler has produced. */
    static void respond(HttpServerRequest request, WebResponse error) {
        HttpResponseWriter.writeHead(request.response(), error);
        request.response().end(Buffer.buffer(error.content().plain()));
    }
}
