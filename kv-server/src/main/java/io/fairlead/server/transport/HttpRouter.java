package io.fairlead.server.transport;

import io.vertx.core.Handler;
import io.vertx.core.http.HttpServerRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Routes the non-gRPC requests on a client port by their first path segment.
 *
 * <p><b>Threads:</b> filled before the first request; read by any.
 */
public final class HttpRouter implements Handler<HttpServerRequest> {
    private final Handler<HttpServerRequest> fallback;
    private final Map<String, Handler<HttpServerRequest>> byRoot = new HashMap<>();

    /** Creates a router that passes unmatched requests to {@code fallback}. */
    public HttpRouter(Handler<HttpServerRequest> fallback) {
        this.fallback = fallback;
    }

    /** Routes paths whose first segment is one of {@code roots} to {@code handler}; v3 matches {@code /v3/...}. */
    public HttpRouter route(List<String> roots, Handler<HttpServerRequest> handler) {
        roots.forEach(root -> byRoot.put(root, handler));
        return this;
    }

    @Override
    public void handle(HttpServerRequest request) {
        byRoot.getOrDefault(root(request.path()), fallback).handle(request);
    }

    private static String root(@org.jspecify.annotations.Nullable String path) {
        if (path == null || path.isEmpty()) {
            return "";
        }
        int end = path.indexOf('/', 1);
        return path.substring(1, end < 0 ? path.length() : end);
    }
}
