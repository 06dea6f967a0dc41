package io.fairlead.server.transport;

import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.RpcError;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reassembles the gRPC messages of one call. A frame can hold several messages, and a message can span many frames.
 *
 * <p><b>Threads:</b> the connection's event loop.
 *
 * <p><b>Memory:</b> grows with the bytes received, not with the length that the client declares.
 */
final class MessageReader {
    /** The message prefix: a compression flag and a four-byte length. */
    static final int PREFIX_BYTES = 5;

    private static final int INITIAL_CAPACITY = 1024;
    private static final byte[] EMPTY = {};

    private int maxMessageBytes;
    private int prefixBytes;
    private byte compressed;
    private int length;
    private byte[] message = EMPTY;
    private int messageBytes;
    private @Nullable RpcError error;

    MessageReader(int maxMessageBytes) {
        this.maxMessageBytes = maxMessageBytes;
    }

    void setMaxMessageBytes(int bytes) {
        maxMessageBytes = bytes;
    }

    /**
     * Consumes the bytes of {@code data} that belong to the next message.
     *
     * @return an array whose first {@link #length} bytes are the message; null if it is incomplete or there is an
     *     {@link #error}
     */
    byte @Nullable [] read(ByteBuf data) {
        if (prefixBytes < PREFIX_BYTES && !readPrefix(data)) {
            return null;
        }
        int bytes = Math.min(length - messageBytes, data.readableBytes());
        int size = messageBytes + bytes;
        if (size > message.length) {
            int capacity = size == length ? length : Math.max(Math.max(size, INITIAL_CAPACITY), 2 * message.length);
            message = Arrays.copyOf(message, Math.min(length, capacity));
        }
        data.readBytes(message, messageBytes, bytes);
        messageBytes = size;
        if (size < length) {
            return null;
        }
        byte[] complete = message;
        message = EMPTY;
        messageBytes = 0;
        prefixBytes = 0;
        return complete;
    }

    /** Continues reading the prefix. Returns true when it is complete and valid. */
    private boolean readPrefix(ByteBuf data) {
        if (prefixBytes == 0 && data.readableBytes() >= PREFIX_BYTES) {
            compressed = data.readByte();
            length = data.readInt();
            prefixBytes = PREFIX_BYTES;
        }
        for (; prefixBytes < PREFIX_BYTES; prefixBytes++) {
            if (!data.isReadable()) {
                return false;
            }
            if (prefixBytes == 0) {
                compressed = data.readByte();
            } else {
                length = length << 8 | data.readUnsignedByte();
            }
        }
        if (compressed != 0) {
            error = new RpcError(Code.INTERNAL, "grpc: compressed flag set with identity or empty encoding");
        } else if (length < 0 || length > maxMessageBytes) {
            TransportLimits.REQUEST.count();
            error = new RpcError(
                    Code.RESOURCE_EXHAUSTED,
                    "grpc: received message larger than max (" + Integer.toUnsignedString(length) + " vs. "
                            + maxMessageBytes + ")");
        }
        return error == null;
    }

    /** The length of the message that is being read, or was read last. */
    int length() {
        return length;
    }

    /** Returns whether a message is partly read and its {@link #length} is known. */
    boolean isWithinMessage() {
        return prefixBytes == PREFIX_BYTES;
    }

    /** Returns whether no message is partly read, so that the client may end the stream here. */
    boolean isBetweenMessages() {
        return prefixBytes == 0;
    }

    /** Returns the framing error, if any. Nothing can be read after an error. */
    @Nullable RpcError error() {
        return error;
    }

    /** Discards the incomplete message. */
    void close() {
        message = EMPTY;
    }
}
