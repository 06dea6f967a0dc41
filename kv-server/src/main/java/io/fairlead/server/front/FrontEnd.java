package io.fairlead.server.front;

import io.fairlead.server.ClientRules;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.ServerConfig.HostPortUrl;
import io.fairlead.server.StartException;
import io.fairlead.server.tls.TlsPort;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.internal.VertxInternal;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerOptions;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The client ports: gRPC and HTTP/1.1 on one socket, told apart by what the client speaks. */
public final class FrontEnd implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FrontEnd.class);
    static final int MAX_LOOPS = 4;
    private static final long START_SECONDS = 30;

    /** How long calls may take to end when the server stops, and streams that would not end by themselves. */
    private static final Duration CALLS_END = Duration.ofSeconds(5);

    private static final Duration STREAMS_END = Duration.ofMillis(500);
    private static final long STOP_SECONDS = 7;

    private final Vertx vertx;
    private final GrpcDoor grpcDoor;
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private final AtomicBoolean isClosed = new AtomicBoolean();

    private FrontEnd(Vertx vertx, GrpcDoor grpcDoor) {
        this.vertx = vertx;
        this.grpcDoor = grpcDoor;
    }

    /**
     * Opens the ports.
     *
     * @param tls encrypts the ports that want it
     * @param pages serves what is no gRPC call
     * @param metrics serves the ports that are for metrics only
     * @param doors further ports, each for one kind of clients
     * @throws StartException if one cannot be opened
     */
    public static FrontEnd open(
            ServerConfig config,
            Optional<TlsPort> tls,
            GrpcDoor grpcDoor,
            Handler<HttpServerRequest> pages,
            Handler<HttpServerRequest> metrics,
            SidePorts... doors) {
        Optional<ClientTls> clients = tls.map(
                port -> new ClientTls(port, config.encryption().clients().needsCertificates()));
        return open(
                loops(),
                config.listenClients(),
                config.clients(),
                clients,
                grpcDoor,
                pages,
                new SidePorts(config.listenMetrics(), metrics),
                doors);
    }

    /** Plain ports, with as many event loops as the largest machine has. */
    static FrontEnd open(List<HostPortUrl> addresses, GrpcDoor grpcDoor, Handler<HttpServerRequest> pages) {
        return open(
                MAX_LOOPS,
                addresses,
                ClientRules.DEFAULTS,
                Optional.empty(),
                grpcDoor,
                pages,
                new SidePorts(List.of(), pages));
    }

    private static FrontEnd open(
            int loops,
            List<HostPortUrl> addresses,
            ClientRules rules,
            Optional<ClientTls> tls,
            GrpcDoor grpcDoor,
            Handler<HttpServerRequest> pages,
            SidePorts metrics,
            SidePorts... doors) {
        Vertx vertx = PlainPorts.watched(Vertx.builder()
                        .with(new VertxOptions().setPreferNativeTransport(true).setEventLoopPoolSize(loops)))
                .build();
        GrpcServer grpcWeb = GrpcServer.server(
                        vertx, new GrpcServerOptions().setMaxMessageSize(grpcDoor.maxMessageBytes()))
                .callHandler(grpcDoor);
        FrontEnd frontEnd = new FrontEnd(vertx, grpcDoor);
        Handler<HttpServerRequest> http =
                HostCheck.before(rules.allowedHosts(), request -> dispatch(request, grpcWeb, pages));
        List<SidePorts> sides = new ArrayList<>(List.of(metrics));
        for (SidePorts door : doors) {
            sides.add(new SidePorts(door.places(), HostCheck.before(rules.allowedHosts(), door.pages())));
        }
        Future<String> opened = vertx.deployVerticle(
                () -> frontEnd.add(new Listener(addresses, rules, tls, grpcDoor, http, sides)),
                new DeploymentOptions().setInstances(loops));
        try {
            opened.toCompletionStage().toCompletableFuture().get(START_SECONDS, TimeUnit.SECONDS);
            return frontEnd;
        } catch (ExecutionException | TimeoutException e) {
            frontEnd.close();
            Throwable cause = e.getCause() == null ? e : e.getCause();
            List<HostPortUrl> others =
                    sides.stream().flatMap(side -> side.places().stream()).toList();
            throw new StartException(
                    "cannot listen for clients on " + addresses + (others.isEmpty() ? "" : " and " + others) + ": "
                            + cause.getMessage()
                            + (cause instanceof UnknownHostException
                                            || String.valueOf(cause.getMessage())
                                                    .contains("assign requested address")
                                    ? ": name an address of this machine, or 0.0.0.0 for all, with --listen-client-urls"
                                    : ": stop what uses the port, or choose another with --listen-client-urls"),
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            frontEnd.close();
            throw new StartException("interrupted while opening the client port", e);
        }
    }

    /** How many event loops share the connections: half of the cores are left to consensus, log and store, and fewer loops wake less. */
    static int loops() {
        return Math.max(1, Math.min(MAX_LOOPS, Runtime.getRuntime().availableProcessors() / 2));
    }

    private Listener add(Listener listener) {
        listeners.add(listener);
        return listener;
    }

    private static void dispatch(HttpServerRequest request, GrpcServer grpcWeb, Handler<HttpServerRequest> pages) {
        String type = request.getHeader("content-type");
        if (type != null && type.startsWith("application/grpc")) {
            grpcWeb.handle(request);
        } else {
            pages.handle(request);
        }
    }

    /** Has all event loops wait, as if the process did not run: connections stay, and nobody is answered. */
    public void stall(CompletableFuture<?> until) {
        ((VertxInternal) vertx).nettyEventLoopGroup().forEach(loop -> loop.execute(until::join));
    }

    /** Breaks all connections. */
    public void kill() {
        if (!isClosed.getAndSet(true)) {
            await(vertx.close());
        }
    }

    /** Tells clients to go elsewhere, lets their calls end, and closes what is left. */
    @Override
    public void close() {
        if (isClosed.getAndSet(true)) {
            return;
        }
        long timer = vertx.setTimer(STREAMS_END.toMillis(), id -> grpcDoor.endStreams());
        Future<?> stopped = Future.join(listeners.stream()
                        .map(listener -> listener.shutdown(CALLS_END))
                        .toList())
                .eventually(() -> {
                    vertx.cancelTimer(timer);
                    return vertx.close();
                });
        await(stopped);
    }

    private static void await(Future<?> stopped) {
        try {
            stopped.toCompletionStage().toCompletableFuture().get(STOP_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("the client ports did not close cleanly", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
