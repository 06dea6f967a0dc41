package io.fairlead.server.bootstrap;

import io.fairlead.server.ServerConfig;
import io.fairlead.server.adapter.etcd.gateway.Gateway;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.transport.DedicatedPorts;
import io.fairlead.server.transport.HttpDispatcher;
import io.fairlead.server.transport.HttpRouter;
import io.fairlead.server.transport.OpsEndpoints;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Assigns HTTP routes to ports: the client ports serve all routes, and dedicated ports serve a subset. */
final class HttpPortRouting {
    private final ServerConfig config;
    private final OpsEndpoints opsEndpoints;
    private final Gateway gateway;
    private final Function<WebRoutes, HttpDispatcher> dispatchers;
    private final WebRoutes routes;

    HttpPortRouting(
            ServerConfig config,
            OpsEndpoints opsEndpoints,
            Gateway gateway,
            WebRoutes routes,
            Function<WebRoutes, HttpDispatcher> dispatchers) {
        this.config = config;
        this.opsEndpoints = opsEndpoints;
        this.gateway = gateway;
        this.dispatchers = dispatchers;
        this.routes = routes;
    }

    private HttpRouter newRouter() {
        return new HttpRouter(opsEndpoints);
    }

    /** The router for the client ports, with all routes. */
    HttpRouter clientPortRouter() {
        return newRouter().route(routes.roots(), dispatchers.apply(routes)).route(gatewayRoots(), gateway);
    }

    private List<String> gatewayRoots() {
        return config.clients().hasJsonGateway() ? Gateway.ROOTS : List.of();
    }

    /** The HTTP ports that adapters have registered. */
    DedicatedPorts[] dedicatedPorts(AdapterPorts adapterPorts) {
        return adapterPorts.httpPorts().stream()
                .map(port -> new DedicatedPorts(config.onClientHosts(port.port()), routerOf(port)))
                .toArray(DedicatedPorts[]::new);
    }

    private HttpRouter routerOf(AdapterPorts.HttpPort port) {
        if (port.onlyRoot().isPresent()) {
            return newRouter().route(List.of(port.onlyRoot().get()), dispatchers.apply(routes));
        }
        WebRoutes all = new WebRoutes();
        Stream.concat(routes.all().stream(), port.ownRoutes().all().stream())
                .forEach(route -> all.with(route.policy()).add(route.method(), route.template(), route.handler()));
        return newRouter().route(all.roots(), dispatchers.apply(all)).route(gatewayRoots(), gateway);
    }
}
