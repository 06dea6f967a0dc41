package io.fairlead.server.transport;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * Presents the pending messages of one stream as a sequence of length-prefixed bytes, which can be copied out in chunks
 * of any size. The counterpart of {@link MessageReader}.
 *
 * <p><b>Threads:</b> the connection's event loop.
 */
final class MessageWriter {
    private @Nullable Message first;
    private @Nullable Message last;
    /** Progress within the first message: prefix bytes, complete parts, and bytes of the current part. */
    private int prefixWritten;

    private int partsWritten;
    private int partWritten;
    private int size;
    private int missingBytes;

    /** A queued message, or one chunk of a message. */
    abstract static class Message extends ResponseQueue.Entry {
        /** The {@link #length} of a chunk that continues a message and therefore has no prefix. */
        static final int CONTINUATION = -1;

        private final byte[][] parts;
        private final int length;
        private final int bytes;
        private @Nullable Message next;

        /**
         * Creates a message from its parts.
         *
         * @param length the length of the whole message, or {@link #CONTINUATION} for a continuation
         * @param bytes the total size of the parts and the prefix
         */
        Message(byte[][] parts, int length, int bytes) {
            this.parts = parts;
            this.length = length;
            this.bytes = bytes;
        }

        /** Returns the number of bytes to write, including the prefix. */
        final int bytes() {
            return bytes;
        }

        private int prefixBytes() {
            return length == CONTINUATION ? 0 : MessageReader.PREFIX_BYTES;
        }
    }

    /** Returns the number of pending bytes. */
    int size() {
        return size;
    }

    /** Returns whether a message can be added without overflowing the size. */
    boolean hasCapacityFor(int bytes) {
        return bytes <= Integer.MAX_VALUE - size;
    }

    /** Returns whether the chunks added so far end in the middle of a message. */
    boolean isWithinMessage() {
        return missingBytes > 0;
    }

    void add(Message message) {
        size += message.bytes;
        missingBytes += Math.max(message.length, 0) - (message.bytes - message.prefixBytes());
        if (last == null) {
            first = message;
        } else {
            last.next = message;
        }
        last = message;
    }

    /** Copies the next bytes, across message boundaries. At least that many must be pending. */
    void copyTo(ByteBuf out, int bytes) {
        size -= bytes;
        int left = bytes;
        while (left > 0) {
            Message message = requireNonNull(first);
            if (prefixWritten == 0 && message.prefixBytes() > 0 && left >= MessageReader.PREFIX_BYTES) {
                out.writeByte(0).writeInt(message.length);
                prefixWritten = MessageReader.PREFIX_BYTES;
                left -= MessageReader.PREFIX_BYTES;
            }
            for (; prefixWritten < message.prefixBytes() && left > 0; prefixWritten++, left--) {
                int shift = 8 * (MessageReader.PREFIX_BYTES - 1 - prefixWritten);
                out.writeByte(prefixWritten == 0 ? 0 : message.length >>> shift);
            }
            while (partsWritten < message.parts.length) {
                byte[] part = message.parts[partsWritten];
                int count = Math.min(left, part.length - partWritten);
                out.writeBytes(part, partWritten, count);
                left -= count;
                partWritten += count;
                if (partWritten < part.length) {
                    return;
                }
                partsWritten++;
                partWritten = 0;
            }
            if (prefixWritten == message.prefixBytes()) {
                first = message.next;
                last = first == null ? null : last;
                prefixWritten = 0;
                partsWritten = 0;
            }
        }
    }

    /** Discards all pending messages. */
    void clear() {
        first = null;
        last = null;
        size = 0;
    }
}
