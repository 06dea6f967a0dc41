package io.fairlead.raft.netty;

import io.fairlead.raft.netty.codec.Hello;
import io.fairlead.raft.netty.codec.HelloReply;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.UnresolvedAddressException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Listens for inbound connections, and keeps one connection per peer and lane. */
@SuppressWarnings("FutureReturnValueIgnored") // Netty futures can be ignored: a failed operation closes the channel.
final class Acceptor {
    /** Is notified on an event loop when a peer connects or disconnects. */
    interface Listener {
        /** Called when a member has connected. */
        void onConnected(Hello hello);

        /** Called when the last inbound connection of a member has closed. */
        void onDisconnected(long memberId);
    }

    private record Key(long memberId, Lane lane) {}

    private static final Logger LOG = LoggerFactory.getLogger(Acceptor.class);
    private static final int MAX_READ_BYTES = 64 << 10;
    /**
     * The limit on connections that have not completed the handshake, which includes calls. Without it, any client
     * could use up the file descriptors that the Raft log needs.
     */
    static final int MAX_PENDING_HANDSHAKES = 128;

    private final TransportContext context;
    private final HandshakeResponder responder;
    private final Listener listener;
    private final Map<Key, Channel> connections = new ConcurrentHashMap<>();
    /** The connections whose handshake has not succeeded, the oldest first. Guarded by itself. */
    private final Set<Channel> pendingHandshakes = new LinkedHashSet<>();

    private final List<Channel> servers = new CopyOnWriteArrayList<>();

    Acceptor(TransportContext context, HandshakeResponder responder, Listener listener) {
        this.responder = responder;
        this.context = context;
        this.listener = listener;
    }

    /**
     * Starts to listen on all addresses.
     *
     * @return the addresses, with their actual ports
     * @throws UncheckedIOException if an address cannot be used, saying which and why
     */
    List<Address> listen(EventLoopGroup loops) {
        try {
            return Address.parseAll(context.config().listenAddress()).stream()
                    .map(address -> listen(loops, address))
                    .toList();
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private Address listen(EventLoopGroup loops, Address address) {
        NettyTransportConfig config = context.config();
        Acceptor self = this;
        ServerBootstrap bootstrap = new ServerBootstrap().group(loops);
        context.io()
                .configureSocketOptions(
                        bootstrap, address, config.deadPeerTimeout().toMillis());
        bootstrap
                .childOption(
                        IoBackend.RECEIVE_ALLOCATOR,
                        new AdaptiveRecvByteBufAllocator(1 << 10, 16 << 10, MAX_READ_BYTES))
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        limitPendingHandshakes(channel);
                        channel.pipeline()
                                .addLast(new TlsMismatchHandler(config.tls().isPresent()));
                        config.tls().ifPresent(tls -> addTls(channel, tls.newServerHandler(channel)));
                        channel.pipeline().addLast(new InboundConnection.Handler(context, self, responder));
                    }
                });
        ChannelFuture bound = bootstrap
                .bind(
                        address.isUnixSocket()
                                ? context.io().unixSocketAddress(address.host())
                                : new InetSocketAddress(address.host(), address.port()))
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            Throwable cause = bound.cause();
            throw new UncheckedIOException(
                    "cannot listen for peers on " + address + ": " + describeBindFailure(cause),
                    cause instanceof IOException io ? io : new IOException(cause));
        }
        servers.add(bound.channel());
        return bound.channel().localAddress() instanceof InetSocketAddress local ? Address.of(local) : address;
    }

    private static String describeBindFailure(Throwable cause) {
        String message = String.valueOf(cause.getMessage());
        if (cause instanceof UnresolvedAddressException) {
            return "unknown host; specify an address of this machine";
        }
        return message
                + (message.contains("assign requested address")
                        ? ": specify an address of this machine, or 0.0.0.0 for all interfaces"
                        : ": stop the process that uses the port, or choose another address");
    }

    void onHandshakeRejected(Hello hello, SocketAddress remote, HelloReply reply) {
        context.counters().handshakesRefusedHere.increment();
        if (context.logSuppressor().recordOccurrence(logSuppressionKey(hello.memberId()), System.nanoTime())) {
            LOG.warn(
                    "rejected a connection from a peer: peer={} remote={} code={} reason={}",
                    hello.memberId(),
                    remote,
                    reply.refusal(),
                    reply.reason());
        }
    }

    /**
     * Tracks a new connection. If too many have not completed the handshake, closes the oldest, so that a member can
     * always connect.
     */
    private void limitPendingHandshakes(Channel channel) {
        Channel oldest = null;
        synchronized (pendingHandshakes) {
            pendingHandshakes.add(channel);
            if (pendingHandshakes.size() > MAX_PENDING_HANDSHAKES) {
                oldest = pendingHandshakes.iterator().next();
                pendingHandshakes.remove(oldest);
            }
        }
        channel.closeFuture().addListener(closed -> removePendingHandshake(channel));
        if (oldest != null) {
            oldest.close();
        }
    }

    private void removePendingHandshake(Channel channel) {
        synchronized (pendingHandshakes) {
            pendingHandshakes.remove(channel);
        }
    }

    /** Registers an accepted connection, and closes the peer's previous connection for the same lane. */
    void onHandshakeAccepted(Hello hello, Channel channel) {
        removePendingHandshake(channel);
        context.counters().accepted.increment();
        context.logSuppressor().reset(logSuppressionKey(hello.memberId()));
        Channel older = connections.put(new Key(hello.memberId(), Lane.of(hello.lane())), channel);
        if (older != null) {
            older.close();
        }
        listener.onConnected(hello);
    }

    void onClosed(Hello hello, Channel channel) {
        boolean current = connections.remove(new Key(hello.memberId(), Lane.of(hello.lane())), channel);
        if (current && connections.keySet().stream().noneMatch(key -> key.memberId() == hello.memberId())) {
            listener.onDisconnected(hello.memberId());
        }
    }

    /** Returns the number of open inbound peer connections. */
    int openConnectionCount() {
        return connections.size();
    }

    /** Stops listening, and closes the connections of all peers. */
    void close() {
        servers.forEach(Channel::close);
        connections.values().forEach(Channel::close);
    }

    private static String logSuppressionKey(long memberId) {
        return "refused here " + memberId;
    }

    private static void addTls(Channel channel, SslHandler handler) {
        if (!(handler.engine() instanceof ReferenceCountedOpenSslEngine)) {
            channel.pipeline().addLast(new HeapInputHandler());
        }
        channel.pipeline().addLast(handler);
    }
}
