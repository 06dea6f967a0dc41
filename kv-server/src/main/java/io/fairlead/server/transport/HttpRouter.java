package io.fairlead.server.transport;

import io.fairlead.server.api.http.ScopePrefix;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpServerRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Routes the non-gRPC requests on a client port by the start of their path.
 *
 * <p><b>Threads:</b> filled before the first request; read by any.
 */
public final class HttpRouter implements Handler<HttpServerRequest> {
    private final Handler<HttpServerRequest> fallback;
    private final Map<String, Handler<HttpServerRequest>> byRoot = new HashMap<>();
    private int maxSegments = 1;

    /** Creates a router that passes unmatched requests to {@code fallback}. */
    public HttpRouter(Handler<HttpServerRequest> fallback) {
        this.fallback = fallback;
    }

    /**
     * Routes paths that start with one of {@code roots} to {@code handler}; v3 matches {@code /v3/...}. A root may have
     * several segments, and the longest one that matches wins.
     */
    public HttpRouter route(List<String> roots, Handler<HttpServerRequest> handler) {
        for (String root : roots) {
            byRoot.put(root, handler);
            maxSegments = Math.max(maxSegments, root.split("/", -1).length);
        }
        return this;
    }

    @Override
    public void handle(HttpServerRequest request) {
        String path = request.path();
        handlerOf(path == null || path.isEmpty() ? "/" : ScopePrefix.strip(path))
                .handle(request);
    }

    private Handler<HttpServerRequest> handlerOf(String path) {
        if (OpsEndpoints.isRedirected(path)) {
            return fallback;
        }
        Handler<HttpServerRequest> handler = fallback;
        for (int segments = 0, end = 0; segments < maxSegments && end >= 0; segments++) {
            end = path.indexOf('/', end + 1);
            handler = byRoot.getOrDefault(path.substring(1, end < 0 ? path.length() : end), handler);
        }
        return handler;
    }
}
