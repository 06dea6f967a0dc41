package io.fairlead.store.client;

import com.google.protobuf.MessageLite;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Stream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One call on a {@link GrpcConnection}. It splits the response into messages. <b>Threads:</b> the event loop. */
abstract class GrpcCall {
    static final int PREFIX_BYTES = 5;
    private static final int MAX_MESSAGE_BYTES = 32 << 20;

    final String path;

    /** The first request. */
    final MessageLite request;

    /** Null until the call has started. */
    @Nullable Http2Stream stream;

    /** The further requests that were sent before the call has started. */
    final List<MessageLite> backlog = new ArrayList<>(0);

    /** Its ID on a session stream; 0 if it has a stream to itself. */
    long id;

    /** While this is set, the server gets no window for more data. */
    boolean isPaused;

    private ByteBuffer pending = ByteBuffer.allocate(PREFIX_BYTES);
    private boolean hasPrefix;

    GrpcCall(String path, MessageLite request) {
        this.path = path;
        this.request = request;
    }

    abstract boolean isStreaming();

    /** Returns whether the call changes data, so that its response is worth waiting for after a change of servers. */
    boolean writes() {
        return false;
    }

    /** Returns whether the caller recovers from an unknown outcome by itself, as locks and leases do. */
    boolean isRecoverable() {
        return false;
    }

    /** Returns whether the call overtakes those that wait, so that a burst cannot cost a lease or a watch. */
    boolean isUrgent() {
        return true;
    }

    /** Returns whether nobody waits for the call any longer. */
    boolean isCancelled() {
        return false;
    }

    abstract void onMessage(byte[] message) throws IOException;

    /** Called last, unless a unary call has got its response. */
    abstract void onFailed(CallStatus status);

    /** Consumes data up to the end of the next message, and returns that; null if it is not complete yet. */
    final byte @Nullable [] read(ByteBuf data) throws IOException {
        while (true) {
            int count = Math.min(pending.remaining(), data.readableBytes());
            data.readBytes(pending.array(), pending.position(), count);
            if (pending.position(pending.position() + count).hasRemaining()) {
                return null;
            }
            hasPrefix = !hasPrefix;
            if (!hasPrefix) {
                byte[] message = pending.array();
                pending = ByteBuffer.allocate(PREFIX_BYTES);
                return message;
            }
            int length = pending.getInt(1);
            if (pending.get(0) != 0 || length < 0 || length > MAX_MESSAGE_BYTES) {
                throw new IOException(
                        "the response is not an uncompressed gRPC message of at most " + MAX_MESSAGE_BYTES + " bytes");
            }
            pending = ByteBuffer.allocate(length);
        }
    }
}
