package io.fairlead.server.transport;

import io.fairlead.server.HostPort;
import io.fairlead.server.StartException;
import io.fairlead.server.tls.KeyFiles;
import io.fairlead.server.tls.OptionFile;
import io.fairlead.server.tls.TlsPort;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.TrustOptions;
import io.vertx.core.streams.Pipe;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A TCP proxy for clients that have only one address. It gives their connections to the ready endpoints in turn, and
 * tries the others only after these. It does not read the traffic, so TLS and credentials pass through unchanged.
 *
 * <p><b>Threads:</b> one event loop; {@link #close} any.
 */
public final class TcpGateway implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TcpGateway.class);
    private static final int CONNECT_MILLIS = 5_000;

    /** Connections stay for this many check intervals on a failed endpoint while another one is usable. */
    private static final int MAX_FAILED_INTERVALS = 3;

    private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    private final NetClient dialer = vertx.createNetClient(
            new NetClientOptions().setConnectTimeout(CONNECT_MILLIS).setTcpKeepAlive(true));
    private final List<Backend> backends = new ArrayList<>();

    /**
     * What a gateway serves.
     *
     * @param readinessEndpoints for each endpoint, the address of its {@code /readyz}
     * @param retryDelay the longest time between checks of an endpoint that rejects them
     * @param certificate the client certificate for the checks
     * @param authorities verify the members in the checks, if given. A check sends no credentials, and clients verify members themselves
     */
    public record Config(
            HostPort listen,
            List<HostPort> endpoints,
            List<HostPort> readinessEndpoints,
            Duration retryDelay,
            KeyFiles certificate,
            OptionFile authorities) {}

    /** An endpoint and the client connections that it serves. */
    private static final class Backend {
        final GatewayEndpoint endpoint;
        final Set<Link> links = new HashSet<>();
        int failedIntervals;

        Backend(GatewayEndpoint endpoint) {
            this.endpoint = endpoint;
        }
    }

    private record Link(NetSocket client, NetSocket member) {
        void close() {
            client.close();
            member.close();
        }
    }

    private TcpGateway() {}

    /**
     * Checks all endpoints once, and starts to listen.
     *
     * @throws StartException if the address cannot be used, or is one of the endpoints
     */
    public static TcpGateway open(Config config) {
        HostPort listen = config.listen();
        config.endpoints().forEach(endpoint -> requireOtherAddress(endpoint, listen));
        HttpClientOptions checks = checkOptions(config);
        TcpGateway gateway = new TcpGateway();
        try {
            gateway.vertx
                    .deployVerticle(context -> gateway.start(config, checks))
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join();
            return gateway;
        } catch (CompletionException e) {
            gateway.close();
            throw new StartException("cannot listen on " + listen + ": " + e.getMessage(), e);
        }
    }

    private static HttpClientOptions checkOptions(Config config) {
        HttpClientOptions options = new HttpClientOptions().setConnectTimeout(CONNECT_MILLIS);
        if (config.certificate().areSet()) {
            options.setKeyCertOptions(KeyCertOptions.wrap(TlsPort.keyManagerOf(config.certificate())));
        }
        return config.authorities().isSet()
                ? options.setTrustOptions(TrustOptions.wrap(TlsPort.trustManagerOf(config.authorities())))
                : options.setTrustAll(true).setVerifyHost(false);
    }

    private Future<?> start(Config config, HttpClientOptions checks) {
        HttpClient http = vertx.createHttpClient(checks);
        for (int i = 0; i < config.endpoints().size(); i++) {
            backends.add(new Backend(new GatewayEndpoint(
                    vertx,
                    http,
                    config.endpoints().get(i),
                    config.readinessEndpoints().get(i),
                    config.retryDelay())));
        }
        leaveFailedEndpoints();
        HostPort listen = config.listen();
        return Future.all(backends.stream()
                        .map(backend -> backend.endpoint.start())
                        .toList())
                .compose(checked -> vertx.createNetServer(new NetServerOptions().setTcpKeepAlive(true))
                        .connectHandler(this::accept)
                        .listen(listen.port(), listen.host().isEmpty() ? "0.0.0.0" : listen.host()))
                .onSuccess(server -> LOG.info(
                        "ready to proxy client requests: address={} endpoints={}",
                        new HostPort(false, listen.host(), server.actualPort()),
                        config.endpoints()));
    }

    /** Clients reuse a connection even after errors, so only closing it moves them. */
    private void leaveFailedEndpoints() {
        vertx.setTimer(GatewayEndpoint.CHECK_INTERVAL_MILLIS, id -> leaveFailedEndpoints());
        boolean hasAlternative = backends.stream().anyMatch(backend -> backend.endpoint.isUsable());
        for (Backend backend : backends) {
            backend.failedIntervals = hasAlternative && backend.endpoint.hasFailed() ? backend.failedIntervals + 1 : 0;
            if (backend.failedIntervals > MAX_FAILED_INTERVALS && !backend.links.isEmpty()) {
                LOG.warn(
                        "closing the connections to an endpoint that is not ready: address={} connections={}",
                        backend.endpoint.address(),
                        backend.links.size());
                List.copyOf(backend.links).forEach(Link::close);
                backend.links.clear();
            }
        }
    }

    /** A gateway that connects to itself would do so until it has no file descriptors left. */
    private static void requireOtherAddress(HostPort endpoint, HostPort listen) {
        if (endpoint.port() != listen.port()) {
            return;
        }
        try {
            for (InetAddress address : InetAddress.getAllByName(endpoint.host())) {
                boolean isOwn = address.isAnyLocalAddress()
                        || (listen.isWildcard()
                                ? address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null
                                : List.of(InetAddress.getAllByName(listen.host()))
                                        .contains(address));
                if (isOwn) {
                    throw new StartException("the endpoint " + endpoint + " is the gateway's own address " + listen);
                }
            }
        } catch (IOException e) {
            throw new StartException("cannot resolve " + endpoint + " or " + listen + ": " + e.getMessage(), e);
        }
    }

    private void accept(NetSocket client) {
        client.pause();
        List<Backend> candidates = backends.stream()
                .sorted(Comparator.comparing(backend -> backend.endpoint.state()))
                .toList();
        Collections.rotate(backends, -1 - backends.indexOf(candidates.get(0)));
        // The pipe exists before the connection, so that it notices a client that disconnects meanwhile.
        connect(client, client.pipe(), candidates.iterator());
    }

    private void connect(NetSocket client, Pipe<Buffer> requests, Iterator<Backend> candidates) {
        if (!candidates.hasNext()) {
            requests.close();
            client.close();
            return;
        }
        Backend backend = candidates.next();
        HostPort endpoint = backend.endpoint.address();
        dialer.connect(endpoint.port(), endpoint.host())
                .onSuccess(member -> {
                    Link link = new Link(client, member);
                    backend.links.add(link);
                    member.closeHandler(closed -> backend.links.remove(link));
                    requests.to(member).onComplete(done -> member.close());
                    member.pipeTo(client).onComplete(done -> client.close());
                })
                .onFailure(failure -> {
                    backend.endpoint.markUnreachable(failure);
                    connect(client, requests, candidates);
                });
    }

    @Override
    public void close() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }
}
