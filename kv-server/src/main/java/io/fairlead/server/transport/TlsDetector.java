package io.fairlead.server.transport;

import io.fairlead.server.tls.TlsPort;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslContext;
import io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recognizes a TLS handshake in the first read of a connection to a plaintext port. If the port also has an {@code
 * https://} URL, the connection continues with TLS. Otherwise it is closed with a warning: the HTTP parser would not
 * reject the handshake reliably, so the client would hang.
 */
final class TlsDetector extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(TlsDetector.class);
    /** The record type with which every TLS handshake starts, and no HTTP request. */
    private static final byte HANDSHAKE = 0x16;

    private final @Nullable SslContext tls;

    TlsDetector(@Nullable SslContext tls) {
        this.tls = tls;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (!(message instanceof ByteBuf in && in.isReadable() && in.getByte(in.readerIndex()) == HANDSHAKE)) {
            ctx.pipeline().remove(this);
            ctx.fireChannelRead(message);
        } else if (tls != null) {
            ctx.pipeline().replace(this, "ssl", tls.newHandler(ctx.alloc(), TlsPort.HANDSHAKES));
            ctx.fireChannelRead(message);
        } else {
            ReferenceCountUtil.release(message);
            LOG.warn(
                    "rejected connection on client endpoint: TLS handshake with a client failed: remote={}"
                            + " cause=the client uses TLS, but port {}"
                            + " does not: connect with http://, or use https:// for this port in"
                            + " --listen-client-urls",
                    ctx.channel().remoteAddress() instanceof InetSocketAddress remote
                            ? remote.getAddress().getHostAddress()
                            : ctx.channel().remoteAddress(),
                    ctx.channel().localAddress() instanceof InetSocketAddress local ? local.getPort() : 0);
            ChannelFuture unused = ctx.close();
        }
    }
}
