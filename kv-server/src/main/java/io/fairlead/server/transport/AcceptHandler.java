package io.fairlead.server.transport;

import io.fairlead.server.limits.MemoryBudget;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.vertx.core.net.NetServerOptions;
import java.util.function.Consumer;

/** Sees each accepted connection before it has any handler, and applies the {@link ConnectionLimiter}. */
@Sharable
final class AcceptHandler extends ChannelInboundHandlerAdapter {
    private final Consumer<Channel> onAdmitted;

    AcceptHandler(Consumer<Channel> onAdmitted) {
        this.onAdmitted = onAdmitted;
    }

    /** A TLS connection gets its guard after the handshake, which has its own timeout. */
    static AcceptHandler forHttp(NetServerOptions options, MemoryBudget budget) {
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
