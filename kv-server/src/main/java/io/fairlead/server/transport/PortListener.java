package io.fairlead.server.transport;

import io.fairlead.server.ClientRules;
import io.fairlead.server.ServerConfig.HostPortUrl;
import io.fairlead.server.limits.CallerExecutor;
import io.fairlead.server.limits.MemoryBudget;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listens on the client ports for one event loop. Vert.x distributes the connections of an address round-robin if each
 * loop has its own listener.
 *
 * <p><b>Threads:</b> its event loop; {@link #shutdown} any, once it is open.
 */
final class PortListener implements Deployable {
    private static final Logger LOG = LoggerFactory.getLogger(PortListener.class);

    /** Effectively unlimited. etcd uses the maximum unsigned value, which some clients miscount. */
    private static final long MAX_STREAMS = 0x7FFF_FFFFL;
    /** How much of a request a client may send before memory is reserved for the rest. */
    static final int STREAM_WINDOW_BYTES = 64 << 10;
    /** Added to the window after the reservation, so that a large request needs few round trips. */
    static final int LONG_REQUEST_WINDOW_BYTES = 1 << 20;
    /** Large, so that stalled streams never block the others. Memory is bounded per stream instead. */
    private static final int CONNECTION_WINDOW_BYTES = 1 << 30;
    /** The lower bound for both the keep-alive interval and the keep-alive timeout. */
    private static final Duration MIN_KEEP_ALIVE = Duration.ofSeconds(1);

    private static final int TCP_PROBE_SECONDS = 30;

    private final List<HostPortUrl> addresses;
    private final ClientRules rules;
    private final Optional<ClientTls> tls;
    private final TrustedProxies proxies;
    private final GrpcDispatcher grpc;
    private final Handler<HttpServerRequest> http;
    private final List<DedicatedPorts> dedicatedPorts;
    private final boolean logsPorts;
    private final List<HttpServer> servers = new ArrayList<>();

    /** {@code http} handles all requests other than gRPC; {@code dedicatedPorts} have their own handlers. */
    PortListener(
            List<HostPortUrl> addresses,
            ClientRules rules,
            Optional<ClientTls> tls,
            TrustedProxies proxies,
            GrpcDispatcher grpc,
            Handler<HttpServerRequest> http,
            List<DedicatedPorts> dedicatedPorts,
            boolean logsPorts) {
        this.logsPorts = logsPorts;
        this.addresses = addresses;
        this.rules = rules;
        this.tls = tls;
        this.proxies = proxies;
        this.grpc = grpc;
        this.http = http;
        this.dedicatedPorts = dedicatedPorts;
    }

    @Override
    public Future<?> deploy(Context context) {
        CallerExecutor.bind(VertxInternals.eventLoop(context));
        Vertx vertx = context.owner();
        List<Future<HttpServer>> opened = new ArrayList<>();
        for (HostPortUrl address : addresses) {
            if (!address.isSecure() || !hasBothSchemes(address)) {
                opened.add(listen(vertx, address, http, true));
            }
        }
        for (DedicatedPorts side : dedicatedPorts) {
            for (HostPortUrl address : side.addresses()) {
                if (address.port() != 0 && addresses.contains(address)) {
                    continue; // The client port serves these too; two servers would alternate.
                }
                if (address.port() != 0
                        && dedicatedPorts.stream()
                                        .filter(any -> any.addresses().contains(address))
                                        .count()
                                > 1) {
                    return Future.failedFuture("port " + address.port()
                            + " is given to two options, such as --listen-metrics-urls and --eureka-port");
                }
                opened.add(listen(vertx, address, side.handler(), false));
            }
        }
        return Future.all(opened);
    }

    private boolean hasBothSchemes(HostPortUrl address) {
        return address.port() != 0
                && addresses.contains(address)
                && addresses.contains(new HostPortUrl(address.host(), address.port(), !address.isSecure()));
    }

    private Future<HttpServer> listen(
            Vertx vertx, HostPortUrl address, Handler<HttpServerRequest> handler, boolean servesGrpc) {
        HttpServer server = vertx.createHttpServer(options(address))
                .connectionHandler(connection -> initConnection(connection, address, servesGrpc))
                .exceptionHandler(PortListener::onClientError)
                .invalidRequestHandler(RequestHeads::rejectInvalid)
                .requestHandler(new RequestHeads(grpc.memory().budget(), handler));
        servers.add(server);
        if (address.isUnixSocket()) {
            return server.listen(SocketAddress.domainSocketAddress(address.host()));
        }
        if (address.port() != 0) {
            return server.listen(address.port(), address.host());
        }
        // Vert.x gives all loops the same free port if they ask for the same negative one.
        return server.listen(-servers.size(), address.host()).onSuccess(bound -> {
            if (logsPorts) {
                LOG.info(
                        "listening on a port that the system chose: address={} serves={}",
                        new HostPortUrl(address.host(), bound.actualPort()),
                        servesGrpc ? "clients" : "metrics");
            }
        });
    }

    /**
     * RST_STREAM flood protection is off: a cancelled call costs less than a completed one, and clients cancel in bulk.
     */
    private HttpServerOptions options(HostPortUrl address) {
        HttpServerOptions options = new HttpServerOptions()
                .setTcpNoDelay(true)
                .setTcpKeepAlive(true)
                .setReusePort(false)
                .setPerFrameWebSocketCompressionSupported(false) // the decompressed size is unbounded
                .setPerMessageWebSocketCompressionSupported(false)
                .setMaxInitialLineLength(TransportLimits.REQUEST_LINE.maxInt())
                .setMaxHeaderSize(TransportLimits.HEADERS.maxInt())
                .setHttp2RstFloodMaxRstFramePerWindow(0)
                .setHttp2ConnectionWindowSize(CONNECTION_WINDOW_BYTES)
                .setInitialSettings(new Http2Settings()
                        .setMaxConcurrentStreams(Math.min(rules.maxConcurrentStreams(), MAX_STREAMS))
                        .setMaxHeaderListSize(TransportLimits.HTTP2_HEADERS.max())
                        .setInitialWindowSize(STREAM_WINDOW_BYTES));
        if (address.isSecure()) {
            tls.orElseThrow().configure(options);
        } else if (hasBothSchemes(address)) {
            tls.orElseThrow().configureOptional(options);
        }
        return options;
    }

    /** Sets up error handling, certificate authentication, keep-alive, gRPC and the guards on a new connection. */
    private void initConnection(HttpConnection connection, HostPortUrl address, boolean servesGrpc) {
        connection.exceptionHandler(PortListener::onClientError);
        ChannelHandlerContext context = VertxInternals.handlerContext(connection);
        Channel channel = context.channel();
        proxies.initConnection(channel);
        tls.ifPresent(own -> own.initConnection(channel));
        // A connection that is reset during its first headers is reported when it is already closed.
        if (channel.isOpen()) {
            channel.config().setOption(EpollChannelOption.TCP_KEEPIDLE, TCP_PROBE_SECONDS);
            channel.config().setOption(EpollChannelOption.TCP_KEEPINTVL, TCP_PROBE_SECONDS);
        }
        MemoryBudget budget = grpc.memory().budget();
        ConnectionGuard guard = ConnectionGuard.of(channel, budget);
        if (!(context.handler() instanceof Http2ConnectionHandler http2)) {
            guard.observeHttp1(!address.isSecure());
            return;
        }
        if (!rules.keepAliveInterval().isZero()) {
            KeepAliveHandler.install(
                    context,
                    http2,
                    atLeastASecond(rules.keepAliveInterval()),
                    atLeastASecond(rules.keepAliveTimeout()));
        }
        if (servesGrpc) {
            GrpcConnection.install(context, http2, grpc);
        }
        QueueingFlowController.install(http2.connection());
        Http2Guard.install(context, http2, guard, budget); // Last, so that it sees the frames first.
    }

    private static Duration atLeastASecond(Duration duration) {
        return duration.compareTo(MIN_KEEP_ALIVE) < 0 ? MIN_KEEP_ALIVE : duration;
    }

    /** Logs at debug level, because a client's connection failure is not a server error. */
    private static void onClientError(Throwable failure) {
        Http2Guard.countIfHeadersTooLarge(failure);
        LOG.debug("a client's connection failed", failure);
    }

    /**
     * Stops accepting connections and calls. Completes when the calls in flight have ended or the timeout has passed.
     */
    Future<?> shutdown(Duration timeout) {
        return Future.join(servers.stream()
                .map(server -> server.shutdown(timeout.toMillis(), TimeUnit.MILLISECONDS))
                .toList());
    }
}
