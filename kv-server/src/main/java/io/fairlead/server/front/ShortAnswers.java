package io.fairlead.server.front;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2HeadersEncoder;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.ArrayList;
import java.util.List;

/**
 * The calls of a connection that were answered well in one turn, each with one short message. Those for which the client's windows have
 * room leave in one buffer, past Netty's flow controller, which is only told what they have taken: a place in its line and a buffer
 * for each are a twentieth of what a read costs. All others get in line.
 *
 * <p><b>Threads:</b> the connection's event loop.
 */
final class ShortAnswers {
    /** Fits into the least frame that a client may ask for. */
    static final int MAX_BYTES = 8 << 10;

    private final Http2ConnectionHandler http2;
    private final ChannelHandlerContext context;
    private final Http2HeadersEncoder encoder;
    private final List<Outbox> answered = new ArrayList<>();

    ShortAnswers(Http2ConnectionHandler http2, ChannelHandlerContext context, Http2HeadersEncoder encoder) {
        this.http2 = http2;
        this.context = context;
        this.encoder = encoder;
    }

    /** Takes a stream of which nothing has left yet, and on which nothing will follow. */
    void add(Outbox outbox) {
        answered.add(outbox);
    }

    /** Headers are encoded only now: they must leave in the order in which they have changed the table of headers. */
    void write() {
        if (answered.isEmpty()) {
            return;
        }
        Http2RemoteFlowController controller = http2.encoder().flowController();
        Http2Stream connection = http2.connection().connectionStream();
        long room =
                Math.min(controller.windowSize(connection), context.channel().bytesBeforeUnwritable());
        List<Outbox> leaving = new ArrayList<>(answered.size());
        int bytes = 0;
        for (Outbox outbox : answered) {
            if (outbox.size() <= room - bytes && outbox.mayLeaveWhole()) {
                leaving.add(outbox);
                bytes += outbox.size();
            } else {
                outbox.getInLine();
            }
        }
        answered.clear();
        if (leaving.isEmpty()) {
            return;
        }
        ByteBuf out = context.alloc().ioBuffer(bytes + leaving.size() * Outbox.FRAMES_ROOM);
        try {
            controller.incrementWindowSize(connection, -bytes);
            HeaderBlocks blocks = new HeaderBlocks(encoder);
            for (Outbox outbox : leaving) {
                outbox.writeWhole(out, blocks);
            }
        } catch (Http2Exception e) {
            out.release();
            ChannelFuture unused = context.close(); // Its table of headers is no longer the client's.
            return;
        }
        ChannelFuture written = context.write(out);
        for (Outbox outbox : leaving) {
            outbox.close(written);
        }
    }
}
