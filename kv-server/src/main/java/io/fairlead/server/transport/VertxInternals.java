package io.fairlead.server.transport;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.impl.transports.EpollTransport;
import io.vertx.core.impl.transports.NioTransport;
import io.vertx.core.impl.transports.TransportInternal;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.buffer.BufferInternal;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.impl.ConnectionBase;
import io.vertx.core.transport.Transport;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The only user of Vert.x's {@code impl} and {@code internal} packages, which any release of Vert.x may change. */
public final class VertxInternals {
    private VertxInternals() {}

    /** The connection of a request. */
    public static Channel channel(HttpServerRequest request) {
        return ((ConnectionBase) request.connection()).channel();
    }

    /** The place of Vert.x's own handler in the pipeline of a connection. */
    static ChannelHandlerContext handlerContext(HttpConnection connection) {
        return ((ConnectionBase) connection).channelHandlerContext();
    }

    static EventLoop eventLoop(Context context) {
        return ((ContextInternal) context).nettyEventLoop();
    }

    static EventLoopGroup eventLoops(Vertx vertx) {
        return ((VertxInternal) vertx).nettyEventLoopGroup();
    }

    /** Does not copy the bytes. */
    static Buffer wrap(ByteBuf bytes) {
        return BufferInternal.buffer(bytes);
    }

    /** A transport that gives each listening socket a handler, because Vert.x offers no other access to new connections. */
    static Transport transport(Function<NetServerOptions, ChannelHandler> acceptHandler) {
        @Nullable Transport epoll = Transport.EPOLL;
        if (epoll != null && epoll.available()) {
            return new TransportInternal(epoll.name(), true, null, new EpollTransport() {
                @Override
                public void configure(NetServerOptions options, boolean domainSocket, ServerBootstrap bootstrap) {
                    super.configure(options, domainSocket, bootstrap);
                    bootstrap.handler(acceptHandler.apply(options));
                }
            });
        }
        return new TransportInternal(Transport.NIO.name(), true, null, new NioTransport() {
            @Override
            public void configure(NetServerOptions options, boolean domainSocket, ServerBootstrap bootstrap) {
                super.configure(options, domainSocket, bootstrap);
                bootstrap.handler(acceptHandler.apply(options));
            }
        });
    }
}
