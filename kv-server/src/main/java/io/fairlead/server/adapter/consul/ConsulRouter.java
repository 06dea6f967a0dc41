package io.fairlead.server.adapter.consul;

import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebHandler;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Replica;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The only way to add a Consul route. A handler gets no request for another datacenter and none with {@link
 * UnsupportedInput}, and its failures become Consul's error responses.
 */
final class ConsulRouter {
    private final WebRoutes routes;
    private final TokenlessReads tokenless;
    private final String datacenter;
    private final boolean isNamed;
    private final @Nullable Supplier<CompletionStage<?>> consequences;

    /** Handles a request that has a JSON body. */
    interface JsonHandler {
        CompletionStage<WebResponse> handle(WebRequest request, JsonBody body);
    }

    /** Unless the operator has named the datacenter, the cluster serves whichever name its clients use. */
    ConsulRouter(WebRoutes table, Replica replica, String datacenter, boolean isNamed) {
        this(table.with(ConsulResponses.POLICY), new TokenlessReads(replica), datacenter, isNamed, null);
    }

    private ConsulRouter(
            WebRoutes routes,
            TokenlessReads tokenless,
            String datacenter,
            boolean isNamed,
            @Nullable Supplier<CompletionStage<?>> consequences) {
        this.routes = routes;
        this.tokenless = tokenless;
        this.consequences = consequences;
        this.datacenter = datacenter;
        this.isNamed = isNamed;
    }

    /** Returns a router whose writes are answered only after their consequences have taken effect. */
    ConsulRouter awaiting(Supplier<CompletionStage<?>> newConsequences) {
        return new ConsulRouter(routes, tokenless, datacenter, isNamed, newConsequences);
    }

    String datacenter() {
        return datacenter;
    }

    /**
     * Adds a route.
     *
     * @param path the template below {@code /v1}
     * @param implemented those of {@link UnsupportedInput}'s query parameters that the handler implements
     */
    ConsulRouter add(String method, String path, WebHandler handler, String... implemented) {
        Set<String> refused = UnsupportedInput.parametersOf(path, Set.of(implemented));
        // A report that a check passes or warns ends nothing, and must not wait for the failures of others.
        Supplier<CompletionStage<?>> awaited =
                method.equals("GET") || path.matches("/agent/check/(pass|warn)/.*") ? null : consequences;
        boolean refusesNamespace = hasNoNamespaces(path);
        WebHandler open = method.equals("GET") ? tokenless.open(path, datacenter, handler) : null;
        WebHandler chosen = open == null ? handler : open;
        WebRoutes table = open == null ? routes : routes.forEverybody();
        table.add(method, ConsulRoutes.ROOT + path, request -> {
            CompletionStage<WebResponse> response;
            try {
                UnsupportedInput.check(request, refused);
                if (refusesNamespace) {
                    ConsulNamespaces.refuse(request);
                }
                requireLocal(request, path, request.query().find("dc").orElse(""));
                requireLocal(request, path, request.query().find("datacenter").orElse(""));
                response = chosen.handle(request);
                if (awaited != null) {
                    response = response.thenCompose(done -> awaited.get().thenApply(any -> done));
                }
            } catch (RuntimeException e) {
                response = CompletableFuture.failedFuture(e);
            }
            return response.exceptionally(ConsulResponses::error);
        });
        return this;
    }

    /** Like {@link #add}, for a route with a JSON body. A large body is parsed off the event loop. */
    ConsulRouter addJson(String method, String path, JsonHandler handler, String... implemented) {
        boolean refusesNamespace = hasNoNamespaces(path);
        WebHandler parsing = request -> {
            JsonBody body = JsonBody.parse(request.body(), request.warnings());
            UnsupportedInput.check(body);
            if (refusesNamespace) {
                ConsulNamespaces.refuse(body);
            }
            requireLocal(
                    request,
                    path,
                    body.json().isObject() ? body.get("Datacenter").text() : "");
            return handler.handle(request, body);
        };
        return add(
                method,
                path,
                request -> WorkerPools.parse(request.body().plain().length, () -> parsing.handle(request))
                        .thenCompose(response -> response),
                implemented);
    }

    private static boolean hasNoNamespaces(String path) {
        return path.matches("/(kv/|session/|import).*");
    }

    /** Consul's agents answer some routes themselves, whichever datacenter a client is configured for. */
    private void requireLocal(WebRequest request, String path, String requested) {
        boolean isAnsweredByAgent = path.startsWith("/agent/") || path.equals("/catalog/datacenters");
        if (!requested.isEmpty() && !requested.equals(datacenter) && !isAnsweredByAgent) {
            if (isNamed) {
                throw new WebException(500, "No path to datacenter");
            }
            request.warnings()
                    .add("the datacenter '" + requested + "' was taken to be this cluster; set --consul-datacenter");
        }
    }
}
