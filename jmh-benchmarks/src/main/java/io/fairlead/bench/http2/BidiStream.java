package io.fairlead.bench.http2;

import io.fairlead.bench.load.Call;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/** A long-lived bidirectional gRPC stream on one connection. */
abstract class BidiStream {
    /** The size of the prefix before every gRPC message: a compression flag and a length. */
    static final int PREFIX_BYTES = 5;

    final int id;
    private ByteBuf partialMessage = Unpooled.EMPTY_BUFFER;
    private int received;

    BidiStream(int id) {
        this.id = id;
    }

    /** Registers the call that waits for the response to the next request. */
    abstract void registerCall(Call call);

    /** Handles the complete message between the given buffer offsets. */
    abstract void onMessage(ByteBuf in, int from, int to);

    /** Fails all pending calls when the stream ends. */
    abstract void onEnd(String reason);

    /** Returns whether a request that was sent before {@code limit} is still waiting for its response. */
    abstract boolean hasOverdueRequest(long limit);

    /**
     * Handles the payload of a DATA frame. It can hold several messages, of which the first and last may be incomplete.
     */
    final void onData(ByteBuf in, int from, int to) {
        received += to - from;
        if (partialMessage.isReadable()) {
            ByteBuf whole = partialMessage.writeBytes(in, from, to - from);
            int read = dispatchMessages(whole, whole.readerIndex(), whole.writerIndex());
            whole.readerIndex(read);
            whole.discardSomeReadBytes();
        } else {
            int read = dispatchMessages(in, from, to);
            if (read < to) {
                partialMessage = Unpooled.buffer(Math.max(256, 2 * (to - read))).writeBytes(in, read, to - read);
            }
        }
    }

    /** Dispatches all complete messages, and returns the offset of the remaining bytes. */
    private int dispatchMessages(ByteBuf in, int from, int to) {
        int at = from;
        while (to - at >= PREFIX_BYTES) {
            int end = at + PREFIX_BYTES + in.getInt(at + 1);
            if (end > to) {
                break;
            }
            onMessage(in, at + PREFIX_BYTES, end);
            at = end;
        }
        return at;
    }

    /** Returns and resets the count of received bytes if it exceeds the threshold. Otherwise returns 0. */
    final int takeByteCountForWindowUpdate(int threshold) {
        int taken = received > threshold ? received : 0;
        received -= taken;
        return taken;
    }
}
