package io.fairlead.server.transport;

import io.fairlead.server.ServerConfig.HostPortUrl;
import io.fairlead.server.StartException;
import io.fairlead.server.tls.TlsPort;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A TCP and UDP server for a non-HTTP protocol. It has a single dedicated event loop, so the adapter can confine its
 * state to that thread.
 */
public final class SocketServer implements AutoCloseable {
    private final boolean hasEpoll = Epoll.isAvailable();
    private final String option;
    private final EventLoopGroup group;
    private final ChannelGroup channels = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE, true);
    private final Optional<TlsPort> tls;
    private final boolean clientCertAuth;

    /**
     * Creates a server with no open ports.
     *
     * @param protocol names the thread and the option {@code --PROTOCOL-port}
     * @param tls the TLS configuration for secure ports
     * @param clientCertAuth whether client certificates identify users
     */
    public SocketServer(String protocol, Optional<TlsPort> tls, boolean clientCertAuth) {
        this.option = "--" + protocol + "-port";
        this.tls = tls;
        this.clientCertAuth = clientCertAuth;
        group = new MultiThreadIoEventLoopGroup(
                1,
                new DefaultThreadFactory(protocol),
                hasEpoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
    }

    /** Returns the TCP ports on which it listens. */
    public List<Integer> ports() {
        return channels.stream()
                .filter(ServerSocketChannel.class::isInstance)
                .map(channel -> ((ServerSocketChannel) channel).localAddress().getPort())
                .toList();
    }

    /** Returns the event loop. */
    public ScheduledExecutorService loop() {
        return group.next();
    }

    /** Returns the user name in the client's certificate, or an empty string. */
    public static String commonName(Channel channel) {
        return ClientCertificate.commonName(channel);
    }

    /**
     * Listens for TCP connections, to which {@code initializer} adds handlers. Throws {@link StartException} on
     * failure.
     */
    public void listen(HostPortUrl address, Consumer<Channel> initializer) {
        Optional<SslContext> context = tls.filter(any -> address.isSecure()).map(TlsPort::forClients);
        awaitBind(
                address,
                new ServerBootstrap()
                        .group(group)
                        .channel(hasEpoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
                        .handler(new AcceptHandler(connection -> {}))
                        .childHandler(new ChannelInitializer<>() {
                            @Override
                            protected void initChannel(Channel channel) {
                                channels.add(channel);
                                context.ifPresent(own -> channel.pipeline().addLast(own.newHandler(channel.alloc())));
                                if (!clientCertAuth) {
                                    ClientCertificate.ignore(channel);
                                }
                                channel.pipeline().addLast(new UseReporter());
                                initializer.accept(channel);
                            }
                        })
                        .bind(address.host(), address.port()));
    }

    /** Keeps a connection from being replaced at the connection limit once its client has sent something. */
    private static final class UseReporter extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ConnectionLimiter.of(context.channel()).setIdle(false);
            context.pipeline().remove(this);
            context.fireChannelRead(message);
        }
    }

    /** Listens for UDP datagrams. Throws {@link StartException} on failure. */
    public void listenUdp(HostPortUrl address, ChannelHandler handler) {
        awaitBind(
                address,
                new Bootstrap()
                        .group(group)
                        .channel(hasEpoll ? EpollDatagramChannel.class : NioDatagramChannel.class)
                        .handler(handler)
                        .bind(address.host(), address.port()));
    }

    private void awaitBind(HostPortUrl address, ChannelFuture binding) {
        Throwable cause = binding.awaitUninterruptibly().cause();
        if (cause != null) {
            throw new StartException(
                    "cannot listen on " + address + ": " + cause.getMessage()
                            + ": stop the process that uses the port, or choose another port with " + option,
                    cause);
        }
        channels.add(binding.channel());
    }

    /** Closes all ports and connections. */
    @Override
    public void close() {
        // An event loop that is shut down while it runs a task can end without closing its channels.
        var ignored = channels.close();
        var unused = group.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
    }
}
