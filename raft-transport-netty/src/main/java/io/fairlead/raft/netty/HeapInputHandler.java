package io.fairlead.raft.netty;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/**
 * Copies large reads to the heap before the JDK's TLS engine gets them. It decrypts an array in one call, but gives a
 * direct buffer to a native provider in small pieces, which that has to collect again.
 */
final class HeapInputHandler extends ChannelInboundHandlerAdapter {
    private static final int MIN_BYTES = 4 << 10;

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (message instanceof ByteBuf in && in.isDirect() && in.readableBytes() >= MIN_BYTES) {
            ByteBuf copy;
            try {
                copy = ctx.alloc().heapBuffer(in.readableBytes()).writeBytes(in);
            } finally {
                in.release();
            }
            ctx.fireChannelRead(copy);
        } else {
            ctx.fireChannelRead(message);
        }
    }
}
