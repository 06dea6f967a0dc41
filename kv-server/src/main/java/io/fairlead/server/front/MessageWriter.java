package io.fairlead.server.front;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * The messages that wait to leave on one stream, as one row of bytes: each with its length in front, copied when there is
 * room for them, however little. The other direction is {@link MessageReader}.
 *
 * <p><b>Threads:</b> the connection's event loop.
 */
final class MessageWriter {
    private @Nullable Message first;
    private @Nullable Message last;
    /** What of the first message has left: bytes of its prefix, whole parts, and bytes of the next part. */
    private int prefixWritten;

    private int partsWritten;
    private int partWritten;
    private int size;

    /** One message, or a piece of one, in its place between others. */
    abstract static class Message extends AnswerQueue.Answer {
        /** {@link #length} of a piece that is not the first one of its message, and so has nothing in front. */
        static final int GOES_ON = -1;

        private final byte[][] parts;
        private final int length;
        private final int bytes;
        private @Nullable Message following;

        /**
         * A message of some parts.
         *
         * @param length of the whole message; {@link #GOES_ON} if that was said before
         * @param bytes of the parts together, and of what is in front of them
         */
        Message(byte[][] parts, int length, int bytes) {
            this.parts = parts;
            this.length = length;
            this.bytes = bytes;
        }

        /** How many bytes leave for this, all in all. */
        final int bytes() {
            return bytes;
        }

        private int prefixBytes() {
            return length == GOES_ON ? 0 : MessageReader.PREFIX_BYTES;
        }
    }

    /** How many bytes wait. */
    int size() {
        return size;
    }

    /** Whether a message can be added: no more can wait than an integer counts. */
    boolean hasRoomFor(int bytes) {
        return bytes <= Integer.MAX_VALUE - size;
    }

    void add(Message message) {
        size += message.bytes;
        if (last == null) {
            first = message;
        } else {
            last.following = message;
        }
        last = message;
    }

    /** Copies the next bytes, of as many messages as they belong to; there must be that many. */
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
                first = message.following;
                last = first == null ? null : last;
                prefixWritten = 0;
                partsWritten = 0;
            }
        }
    }

    /** Forgets all that waits. */
    void clear() {
        first = null;
        last = null;
        size = 0;
    }
}
