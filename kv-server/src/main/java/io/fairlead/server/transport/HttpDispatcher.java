package io.fairlead.server.transport;

import static java.util.Objects.requireNonNull;

import io.fairlead.server.api.http.BasicAuthenticator;
import io.fairlead.server.api.http.ScopePrefix;
import io.fairlead.server.api.http.WebErrors;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.api.http.WebRoutes.Match;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.rpc.Tracer;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;

/**
 * Dispatches HTTP requests to the handlers in {@link WebRoutes}. <b>Threads:</b> event loops.
 *
 * @param routes the routes that are served
 * @param replica authenticates callers
 * @param authenticator authenticates clients that send a password with each request
 * @param memory accounts for requests and responses
 * @param maxBytes the maximum request body size
 * @param tracer traces all routed requests
 */
public record HttpDispatcher(
        WebRoutes routes,
        Replica replica,
        BasicAuthenticator authenticator,
        ClientMemory memory,
        int maxBytes,
        Tracer tracer)
        implements Handler<HttpServerRequest> {
    private static final int MAX_QUOTED_PATH_LENGTH = 512;

    @Override
    public void handle(HttpServerRequest request) {
        String sentPath = requireNonNull(request.path());
        String path = ScopePrefix.strip(sentPath);
        String method = request.method().name();
        Match match;
        try {
            Match found = routes.find(method, path).orElse(null);
            match = found == null ? null : ScopePrefix.addTo(found, sentPath);
        } catch (WebException e) {
            RequestHeads.respond(request, WebErrors.of(e));
            return;
        }
        if (match != null) {
            new HttpExchange(this, request, match, requireNonNull(Vertx.currentContext())).begin();
        } else {
            RequestHeads.respond(request, routes.missing(method, path).orElseGet(() -> noRoute(method, path)));
        }
    }

    private WebResponse noRoute(String method, String path) {
        String allowed = String.join(", ", routes.methods(path));
        String quoted = path.substring(0, Math.min(path.length(), MAX_QUOTED_PATH_LENGTH));
        return allowed.isEmpty()
                ? WebErrors.of(404, "no such endpoint: " + quoted)
                : WebErrors.of(405, "method " + method + " is not allowed for " + quoted + "; use " + allowed)
                        .withHeader("allow", allowed);
    }
}
