package io.fairlead.server.transport;

import io.fairlead.server.ClientRules;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.ServerConfig.HostPortUrl;
import io.fairlead.server.StartException;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.tls.TlsPort;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpServerRequest;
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

/**
 * The server for the client ports. It serves gRPC and HTTP/1.1 on the same socket and detects which one a client uses.
 */
public final class TransportServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TransportServer.class);
    static final int MAX_LOOPS = 4;
    private static final long START_SECONDS = 30;

    /** Shutdown grace periods: for calls in flight, and for streams, which do not end by themselves. */
    private static final Duration CALL_GRACE_PERIOD = Duration.ofSeconds(5);

    private static final Duration STREAM_GRACE_PERIOD = Duration.ofMillis(500);
    private static final long STOP_SECONDS = 7;

    private final Vertx vertx;
    private final GrpcDispatcher grpcDispatcher;
    private final List<PortListener> listeners = new CopyOnWriteArrayList<>();
    private final AtomicBoolean isClosed = new AtomicBoolean();

    private TransportServer(Vertx vertx, GrpcDispatcher grpcDispatcher) {
        this.vertx = vertx;
        this.grpcDispatcher = grpcDispatcher;
    }

    /**
     * Opens the ports.
     *
     * @param tls the TLS configuration for secure ports
     * @param httpHandler handles all requests other than gRPC
     * @param metrics handles requests on the metrics-only ports
     * @param adapterPorts additional ports, each for one protocol adapter
     * @throws StartException if a port cannot be opened
     */
    public static TransportServer open(
            ServerConfig config,
            Optional<TlsPort> tls,
            BrowserPolicy browsers,
            TrustedProxies proxies,
            GrpcDispatcher grpcDispatcher,
            Handler<HttpServerRequest> httpHandler,
            Handler<HttpServerRequest> metrics,
            DedicatedPorts... adapterPorts) {
        Optional<ClientTls> clients = tls.map(
                port -> new ClientTls(port, config.encryption().clients().needsCertificates()));
        return open(
                loops(),
                config.listenClients(),
                config.clients(),
                clients,
                browsers,
                proxies,
                grpcDispatcher,
                httpHandler,
                new DedicatedPorts(config.listenMetrics(), metrics),
                adapterPorts);
    }

    /** Opens plaintext ports with the maximum number of event loops. */
    static TransportServer open(
            List<HostPortUrl> addresses, GrpcDispatcher grpcDispatcher, Handler<HttpServerRequest> httpHandler) {
        return open(
                MAX_LOOPS,
                addresses,
                ClientRules.DEFAULTS,
                Optional.empty(),
                BrowserPolicy.OPEN,
                TrustedProxies.NONE,
                grpcDispatcher,
                httpHandler,
                new DedicatedPorts(List.of(), httpHandler));
    }

    private static TransportServer open(
            int loops,
            List<HostPortUrl> addresses,
            ClientRules rules,
            Optional<ClientTls> tls,
            BrowserPolicy browsers,
            TrustedProxies proxies,
            GrpcDispatcher grpcDispatcher,
            Handler<HttpServerRequest> httpHandler,
            DedicatedPorts metrics,
            DedicatedPorts... adapterPorts) {
        MemoryBudget budget = grpcDispatcher.memory().budget();
        Vertx vertx = Vertx.builder()
                .with(new VertxOptions().setPreferNativeTransport(true).setEventLoopPoolSize(loops))
                .withTransport(VertxInternals.transport(options -> AcceptHandler.forHttp(options, budget)))
                .build();
        TransportServer server = new TransportServer(vertx, grpcDispatcher);
        Handler<HttpServerRequest> http = browsers.protect(request -> dispatch(request, grpcDispatcher, httpHandler));
        List<DedicatedPorts> dedicatedPorts = new ArrayList<>();
        dedicatedPorts.add(new DedicatedPorts(metrics.addresses(), browsers.protectMetrics(metrics.handler())));
        for (DedicatedPorts ports : adapterPorts) {
            dedicatedPorts.add(new DedicatedPorts(ports.addresses(), browsers.protect(ports.handler())));
        }
        Future<String> opened = vertx.deployVerticle(
                () -> server.add(new PortListener(
                        addresses,
                        rules,
                        tls,
                        proxies,
                        grpcDispatcher,
                        http,
                        dedicatedPorts,
                        server.listeners.isEmpty())),
                new DeploymentOptions().setInstances(loops));
        try {
            opened.toCompletionStage().toCompletableFuture().get(START_SECONDS, TimeUnit.SECONDS);
            return server;
        } catch (ExecutionException | TimeoutException e) {
            server.close();
            Throwable cause = e.getCause() == null ? e : e.getCause();
            List<HostPortUrl> others = dedicatedPorts.stream()
                    .flatMap(side -> side.addresses().stream())
                    .toList();
            throw new StartException(
                    "cannot listen for clients on " + addresses + (others.isEmpty() ? "" : " and " + others) + ": "
                            + cause.getMessage()
                            + (cause instanceof UnknownHostException
                                            || String.valueOf(cause.getMessage())
                                                    .contains("assign requested address")
                                    ? ": set --listen-client-urls to an address of this machine, or to 0.0.0.0 for all"
                                            + " interfaces"
                                    : ": stop the process that uses the port, or choose another port with"
                                            + " --listen-client-urls or with the option that sets it"),
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            server.close();
            throw new StartException("interrupted while opening the client port", e);
        }
    }

    /**
     * Returns the number of event loops. Half of the cores are left for consensus, the log and the store, and fewer
     * loops need fewer wake-ups.
     */
    static int loops() {
        return Math.max(1, Math.min(MAX_LOOPS, Runtime.getRuntime().availableProcessors() / 2));
    }

    private PortListener add(PortListener listener) {
        listeners.add(listener);
        return listener;
    }

    private static void dispatch(
            HttpServerRequest request, GrpcDispatcher grpc, Handler<HttpServerRequest> httpHandler) {
        String type = request.getHeader("content-type");
        if (type != null && type.startsWith("application/grpc")) {
            grpc.handleWeb(request, type);
        } else {
            httpHandler.handle(request);
        }
    }

    /** Blocks all event loops to simulate a process pause: connections stay open, but get no responses. */
    public void stall(CompletableFuture<?> until) {
        VertxInternals.eventLoops(vertx).forEach(loop -> loop.execute(until::join));
    }

    /** Closes all connections immediately. */
    public void kill() {
        if (!isClosed.getAndSet(true)) {
            await(vertx.close());
        }
    }

    /**
     * Shuts down gracefully: notifies clients, waits for calls in flight, and then closes the remaining connections.
     */
    @Override
    public void close() {
        close(() -> {});
    }

    /** Like {@link #close()}. Runs {@code endWaits} once the ports are closing, so that those clients do not return here. */
    public void close(Runnable endWaits) {
        if (isClosed.getAndSet(true)) {
            return;
        }
        long timer = vertx.setTimer(STREAM_GRACE_PERIOD.toMillis(), id -> grpcDispatcher.endStreams());
        Future<?> stopped = Future.join(listeners.stream()
                        .map(listener -> listener.shutdown(CALL_GRACE_PERIOD))
                        .toList())
                .eventually(() -> {
                    vertx.cancelTimer(timer);
                    return vertx.close();
                });
        endWaits.run();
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
