package io.fairlead.server.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes connections that start a TLS handshake on a plaintext port, and logs a warning. The HTTP parser would not
 * reject the handshake reliably, so the client would hang. It inspects the first read, and then removes itself.
 */
final class TlsOnPlaintextDetector extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(TlsOnPlaintextDetector.class);
    /** The first two bytes of every TLS handshake: the record type and the major version. */
    private static final int HANDSHAKE = 0x1603;

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (message instanceof ByteBuf in
                && in.readableBytes() > 1
                && in.getUnsignedShort(in.readerIndex()) == HANDSHAKE) {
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
            return;
        }
        ctx.pipeline().remove(this);
        ctx.fireChannelRead(message);
    }
}
