package io.fairlead.raft.netty;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.concurrent.ThreadFactory;

/** The socket implementation: epoll where it is available, otherwise the JDK's NIO. */
enum IoBackend {
    /** Linux epoll, which also supports kernel timeouts for unresponsive peers. */
    EPOLL(EpollSocketChannel.class, EpollServerSocketChannel.class),
    /** The JDK's selectors, which are available on every platform. */
    NIO(NioSocketChannel.class, NioServerSocketChannel.class);

    /** Uses the deprecated option name for compatibility with Netty 4.1, which Spring Boot 3 depends on. */
    @SuppressWarnings("deprecation")
    static final ChannelOption<RecvByteBufAllocator> RECEIVE_ALLOCATOR = ChannelOption.RCVBUF_ALLOCATOR;

    private static final int KEEPALIVE_PROBES = 3;

    private final Class<? extends Channel> channel;
    private final Class<? extends ServerChannel> serverChannel;

    IoBackend(Class<? extends Channel> channel, Class<? extends ServerChannel> serverChannel) {
        this.channel = channel;
        this.serverChannel = serverChannel;
    }

    /** Returns epoll if it is allowed and available, otherwise NIO. */
    static IoBackend selectAvailable(boolean nativeAllowed) {
        return nativeAllowed && Epoll.isAvailable() ? EPOLL : NIO;
    }

    /** Creates the event loops. Uses deprecated classes for compatibility with Netty 4.1. */
    @SuppressWarnings("deprecation")
    EventLoopGroup createEventLoops(int count, ThreadFactory threads) {
        return this == EPOLL ? new EpollEventLoopGroup(count, threads) : new NioEventLoopGroup(count, threads);
    }

    /** The address of a Unix socket, in the type that this implementation requires. */
    SocketAddress unixSocketAddress(String path) {
        return this == EPOLL ? new DomainSocketAddress(path) : UnixDomainSocketAddress.of(path);
    }

    /** Sets the channel type and socket options for an outbound connection. */
    void configureSocketOptions(Bootstrap bootstrap, Address address, long deadPeerMillis) {
        if (address.isUnixSocket()) {
            bootstrap.channel(this == EPOLL ? EpollDomainSocketChannel.class : NioDomainSocketChannel.class);
            return;
        }
        bootstrap.channel(channel).option(ChannelOption.TCP_NODELAY, true).option(ChannelOption.SO_KEEPALIVE, true);
        if (this == EPOLL) {
            int seconds = keepaliveSeconds(deadPeerMillis);
            bootstrap
                    .option(EpollChannelOption.TCP_USER_TIMEOUT, (int) deadPeerMillis)
                    .option(EpollChannelOption.TCP_KEEPIDLE, seconds)
                    .option(EpollChannelOption.TCP_KEEPINTVL, seconds)
                    .option(EpollChannelOption.TCP_KEEPCNT, KEEPALIVE_PROBES);
        }
    }

    /** Sets the channel type and socket options for a listening socket and its connections. */
    void configureSocketOptions(ServerBootstrap bootstrap, Address address, long deadPeerMillis) {
        if (address.isUnixSocket()) {
            bootstrap.channel(
                    this == EPOLL ? EpollServerDomainSocketChannel.class : NioServerDomainSocketChannel.class);
            return;
        }
        bootstrap
                .channel(serverChannel)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true);
        if (this == EPOLL) {
            int seconds = keepaliveSeconds(deadPeerMillis);
            bootstrap
                    .childOption(EpollChannelOption.TCP_USER_TIMEOUT, (int) deadPeerMillis)
                    .childOption(EpollChannelOption.TCP_KEEPIDLE, seconds)
                    .childOption(EpollChannelOption.TCP_KEEPINTVL, seconds)
                    .childOption(EpollChannelOption.TCP_KEEPCNT, KEEPALIVE_PROBES);
        }
    }

    private static int keepaliveSeconds(long deadPeerMillis) {
        return (int) Math.max(1, deadPeerMillis / 1000);
    }
}
