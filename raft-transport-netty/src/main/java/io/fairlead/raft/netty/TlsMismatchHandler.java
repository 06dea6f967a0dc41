package io.fairlead.raft.netty;

import io.fairlead.raft.netty.codec.Wire;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/**
 * Sends a few bytes of this port's protocol if only one side of an inbound connection uses TLS. The next handler closes
 * such a connection, and without these bytes the other side could not tell why.
 */
@SuppressWarnings("FutureReturnValueIgnored") // The connection is closed in any case.
final class TlsMismatchHandler extends ChannelInboundHandlerAdapter {
    private static final byte TLS_HANDSHAKE_RECORD = 0x16;
    private static final byte[] UNEXPECTED_MESSAGE_ALERT = {0x15, 3, 3, 0, 2, 2, 10};

    private final boolean usesTls;

    TlsMismatchHandler(boolean usesTls) {
        this.usesTls = usesTls;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf in = (ByteBuf) message;
        byte first = in.getByte(in.readerIndex());
        if (usesTls && first == (byte) (Wire.MAGIC >> 24)) {
            ctx.writeAndFlush(ctx.alloc().ioBuffer().writeBytes(UNEXPECTED_MESSAGE_ALERT));
        } else if (!usesTls && first == TLS_HANDSHAKE_RECORD) {
            ctx.writeAndFlush(ctx.alloc().ioBuffer().writeInt(Wire.MAGIC).writeZero(Wire.HEADER_BYTES));
        }
        ctx.pipeline().remove(this);
        ctx.fireChannelRead(in);
    }
}
