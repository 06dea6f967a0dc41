package io.fairlead.server.transport;

import io.fairlead.server.HostPort;
import io.fairlead.server.StartException;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.streams.Pipe;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TCP proxy of {@code etcd gateway}. It gives client connections to the endpoints in turn. An endpoint that has
 * failed recently is tried only after all others.
 *
 * <p><b>Threads:</b> one event loop; {@link #close} any.
 */
public final class TcpGateway implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TcpGateway.class);
    private static final int CONNECT_MILLIS = 5_000;

    private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    private final NetClient dialer = vertx.createNetClient(
            new NetClientOptions().setConnectTimeout(CONNECT_MILLIS).setTcpKeepAlive(true));
    private final List<HostPort> endpoints;
    private final long retryNanos;
    private final Map<HostPort, Long> failedAtNanos = new HashMap<>();

    private TcpGateway(List<HostPort> endpoints, Duration retryDelay) {
        this.endpoints = new ArrayList<>(endpoints);
        this.retryNanos = retryDelay.toNanos();
    }

    /**
     * Starts to listen.
     *
     * @throws StartException if the address cannot be used, or is one of the endpoints
     */
    public static TcpGateway open(HostPort listen, List<HostPort> endpoints, Duration retryDelay) {
        endpoints.forEach(endpoint -> requireOtherAddress(endpoint, listen));
        TcpGateway gateway = new TcpGateway(endpoints, retryDelay);
        try {
            int port = gateway.vertx
                    .createNetServer(new NetServerOptions().setTcpKeepAlive(true))
                    .connectHandler(gateway::accept)
                    .listen(listen.port(), listen.host().isEmpty() ? "0.0.0.0" : listen.host())
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join()
                    .actualPort();
            LOG.info(
                    "ready to proxy client requests: address={} endpoints={}",
                    new HostPort(false, listen.host(), port),
                    endpoints);
            return gateway;
        } catch (CompletionException e) {
            gateway.close();
            throw new StartException("cannot listen on " + listen + ": " + e.getMessage(), e);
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
        long now = System.nanoTime();
        failedAtNanos.values().removeIf(failed -> now - failed >= retryNanos);
        List<HostPort> candidates = endpoints.stream()
                .sorted(Comparator.comparing(failedAtNanos::containsKey))
                .toList();
        Collections.rotate(endpoints, -1 - endpoints.indexOf(candidates.get(0)));
        // The pipe exists before the connection, so that it notices a client that disconnects meanwhile.
        connect(client, client.pipe(), candidates.iterator());
    }

    private void connect(NetSocket client, Pipe<Buffer> requests, Iterator<HostPort> candidates) {
        if (!candidates.hasNext()) {
            requests.close();
            client.close();
            return;
        }
        HostPort endpoint = candidates.next();
        dialer.connect(endpoint.port(), endpoint.host())
                .onSuccess(member -> {
                    failedAtNanos.remove(endpoint);
                    requests.to(member).onComplete(done -> member.close());
                    member.pipeTo(client).onComplete(done -> client.close());
                })
                .onFailure(failure -> {
                    if (failedAtNanos.put(endpoint, System.nanoTime()) == null) {
                        LOG.warn("deactivated endpoint: address={} cause={}", endpoint, failure.getMessage());
                    }
                    connect(client, requests, candidates);
                });
    }

    @Override
    public void close() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }
}
