package io.fairlead.server.bootstrap;

import io.fairlead.server.ServerConfig;
import io.fairlead.server.adapter.etcd.gateway.Gateway;
import io.fairlead.server.api.http.BasicAuthenticator;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.rpc.Tracer;
import io.fairlead.server.transport.DedicatedPorts;
import io.fairlead.server.transport.HttpDispatcher;
import io.fairlead.server.transport.HttpRouter;
import io.fairlead.server.transport.OpsEndpoints;
import java.util.List;
import java.util.stream.Stream;

/** Assigns HTTP routes to ports: the client ports serve all routes, and dedicated ports serve a subset. */
final class HttpPortRouting {
    private final ServerConfig config;
    private final OpsEndpoints opsEndpoints;
    private final Gateway gateway;
    private final BasicAuthenticator authenticator;
    private final WebRoutes routes;
    private final Tracer tracer;

    HttpPortRouting(
            ServerConfig config,
            OpsEndpoints opsEndpoints,
            Gateway gateway,
            BasicAuthenticator authenticator,
            WebRoutes routes,
            Tracer tracer) {
        this.config = config;
        this.opsEndpoints = opsEndpoints;
        this.gateway = gateway;
        this.authenticator = authenticator;
        this.routes = routes;
        this.tracer = tracer;
    }

    private HttpRouter newRouter() {
        return new HttpRouter(opsEndpoints);
    }

    private HttpDispatcher newDispatcher(WebRoutes served) {
        return new HttpDispatcher(served, authenticator, config.maxMessageBytes(), tracer);
    }

    /** The router for the client ports, with all routes. */
    HttpRouter clientPortRouter() {
        return newRouter().route(routes.roots(), newDispatcher(routes)).route(gatewayRoots(), gateway);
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
            return newRouter().route(List.of(port.onlyRoot().get()), newDispatcher(routes));
        }
        WebRoutes all = new WebRoutes();
        Stream.concat(routes.all().stream(), port.ownRoutes().all().stream())
                .forEach(route -> all.with(route.policy()).add(route.method(), route.template(), route.handler()));
        return newRouter().route(all.roots(), newDispatcher(all)).route(gatewayRoots(), gateway);
    }
}
