package io.fairlead.server.transport;

import io.fairlead.server.limits.MemoryBudget;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.vertx.core.impl.transports.EpollTransport;
import io.vertx.core.impl.transports.NioTransport;
import io.vertx.core.impl.transports.TransportInternal;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.transport.Transport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sees each accepted connection before it has any handler, and applies the {@link ConnectionLimiter}. */
@Sharable
final class AcceptHandler extends ChannelInboundHandlerAdapter {
    private final Consumer<Channel> onAdmitted;

    AcceptHandler(Consumer<Channel> onAdmitted) {
        this.onAdmitted = onAdmitted;
    }

    /** Returns a Vert.x transport with this handler, because Vert.x offers no other access to new connections. */
    static Transport transport(MemoryBudget budget) {
        @Nullable Transport epoll = Transport.EPOLL;
        if (epoll != null && epoll.available()) {
            return new TransportInternal(epoll.name(), true, null, new EpollTransport() {
                @Override
                public void configure(NetServerOptions options, boolean domainSocket, ServerBootstrap bootstrap) {
                    super.configure(options, domainSocket, bootstrap);
                    bootstrap.handler(forHttp(options, budget));
                }
            });
        }
        return new TransportInternal(Transport.NIO.name(), true, null, new NioTransport() {
            @Override
            public void configure(NetServerOptions options, boolean domainSocket, ServerBootstrap bootstrap) {
                super.configure(options, domainSocket, bootstrap);
                bootstrap.handler(forHttp(options, budget));
            }
        });
    }

    /** A TLS connection gets its guard after the handshake, which has its own timeout. */
    private static AcceptHandler forHttp(NetServerOptions options, MemoryBudget budget) {
        return new AcceptHandler(connection -> {
            if (!options.isSsl()) {
                ConnectionGuard.of(connection, budget);
                connection.pipeline().addFirst(new TlsDetector(FixedSslEngineOptions.contextOf(options)));
            }
        });
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        Channel connection = (Channel) message;
        if (ConnectionLimiter.PROCESS.admit(connection)) {
            onAdmitted.accept(connection);
            context.fireChannelRead(connection);
        } else {
            ConnectionLimiter.close(connection);
        }
    }
}
