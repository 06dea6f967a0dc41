package io.fairlead.server.bootstrap;

import io.fairlead.server.ServerConfig;
import io.fairlead.server.adapter.spi.AdapterHost;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.tls.TlsPort;
import io.fairlead.server.transport.SocketServer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The ports and shutdown actions that a member's adapters have registered. It is filled while the member starts. */
public final class AdapterPorts implements AdapterHost, AutoCloseable {
    private final Optional<TlsPort> tls;
    private final boolean needsCertificates;
    private final List<SocketServer> socketServers = new ArrayList<>();
    private final List<HttpPort> httpPorts = new ArrayList<>();
    private final List<Runnable> shutdownActions = new ArrayList<>();

    /** An HTTP port for the routes below {@code onlyRoot}, or for all routes and {@code ownRoutes}. */
    record HttpPort(int port, Optional<String> onlyRoot, WebRoutes ownRoutes) {}

    /** Creates an empty set of ports; {@code tls} is that of the client ports. */
    public AdapterPorts(ServerConfig config, Optional<TlsPort> tls) {
        this.tls = tls;
        needsCertificates = config.encryption().clients().needsCertificates();
    }

    @Override
    public void serveOnly(int port, String root) {
        httpPorts.add(new HttpPort(port, Optional.of(root), new WebRoutes()));
    }

    @Override
    public void serveWithAllApis(int port, WebRoutes routes) {
        httpPorts.add(new HttpPort(port, Optional.empty(), routes));
    }

    @Override
    public SocketServer socketServer(String protocol, boolean usesTls) {
        SocketServer server =
                new SocketServer(protocol, usesTls ? tls : Optional.empty(), usesTls && needsCertificates);
        socketServers.add(server);
        return server;
    }

    @Override
    public void beforeShutdown(Runnable action) {
        shutdownActions.add(action);
    }

    /** All TCP ports of the member, with those of the adapters that have started. */
    Set<Integer> allPorts(ServerConfig config) {
        Set<Integer> ports = new HashSet<>();
        Stream.of(config.listenClients(), config.listenPeers(), config.listenMetrics())
                .flatMap(List::stream)
                .forEach(url -> ports.add(url.port()));
        httpPorts.forEach(http -> ports.add(http.port()));
        socketServers.forEach(server -> ports.addAll(server.ports()));
        return ports;
    }

    List<HttpPort> httpPorts() {
        return httpPorts;
    }

    /** Tells the adapters that the member stops, so that they keep the registrations of clients that will reconnect. */
    public void prepareShutdown() {
        shutdownActions.forEach(Runnable::run);
    }

    /** Blocks the event loops of the socket servers, to simulate a process pause. */
    public void stall(CompletableFuture<?> until) {
        socketServers.forEach(server -> server.loop().execute(until::join));
    }

    /** Prepares the shutdown and closes the socket servers. The HTTP ports close with the client ports. */
    @Override
    public void close() {
        prepareShutdown();
        socketServers.forEach(SocketServer::close);
    }
}
