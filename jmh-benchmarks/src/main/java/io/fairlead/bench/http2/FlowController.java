package io.fairlead.bench.http2;

import io.netty.buffer.ByteBuf;
import io.netty.util.collection.IntObjectHashMap;
import java.util.ArrayDeque;
import java.util.Iterator;

/**
 * Implements outbound HTTP/2 flow control for one connection. A message that fits into the windows is sent immediately;
 * others are queued until the server sends a window update.
 */
final class FlowController {
    private final ArrayDeque<PendingMessage> waiting = new ArrayDeque<>();
    private final IntObjectHashMap<Window> open = new IntObjectHashMap<>();
    private long connectionWindow = Frames.DEFAULT_WINDOW;
    private long initialWindow = Frames.DEFAULT_WINDOW;

    /** The number of bytes that a stream may still send. */
    private static final class Window {
        long bytes;

        Window(long bytes) {
            this.bytes = bytes;
        }
    }

    /** A message that has not been sent completely. */
    private static final class PendingMessage {
        final int stream;
        final byte[] message;
        final Window window;
        final int lastFlags;
        int sent;

        PendingMessage(int stream, byte[] message, Window window, int lastFlags) {
            this.stream = stream;
            this.message = message;
            this.window = window;
            this.lastFlags = lastFlags;
        }
    }

    /** Sends a message with the five-byte gRPC prefix, and ends the stream. */
    void sendAndEndStream(int stream, byte[] message, int length, ByteBuf out) {
        if (fitsInWindow(length, initialWindow)) {
            writeDataFrame(stream, message, length, Frames.END_STREAM, out);
        } else {
            waiting.add(new PendingMessage(
                    stream, copyWithGrpcPrefix(message, length), new Window(initialWindow), Frames.END_STREAM));
            sendQueuedMessages(out);
        }
    }

    /** Starts tracking the window of a stream that will carry several messages. */
    void trackOpenStream(int stream) {
        open.put(stream, new Window(initialWindow));
    }

    /** Sends one of the messages of a stream that is {@linkplain #trackOpenStream kept open}. */
    void sendOnOpenStream(int stream, byte[] message, int length, ByteBuf out) {
        Window window = open.get(stream);
        if (fitsInWindow(length, window.bytes)) {
            window.bytes -= length + 5;
            writeDataFrame(stream, message, length, 0, out);
        } else {
            waiting.add(new PendingMessage(stream, copyWithGrpcPrefix(message, length), window, 0));
            sendQueuedMessages(out);
        }
    }

    private boolean fitsInWindow(int length, long window) {
        int totalBytes = length + 5;
        return waiting.isEmpty()
                && totalBytes <= connectionWindow
                && totalBytes <= window
                && totalBytes <= Frames.MAX_LENGTH;
    }

    private void writeDataFrame(int stream, byte[] message, int length, int flags, ByteBuf out) {
        connectionWindow -= length + 5;
        Frames.writeHeader(length + 5, Frames.DATA, flags, stream, out);
        out.writeByte(0);
        out.writeInt(length);
        out.writeBytes(message, 0, length);
    }

    private static byte[] copyWithGrpcPrefix(byte[] message, int length) {
        byte[] copy = new byte[length + 5];
        copy[1] = (byte) (length >>> 24);
        copy[2] = (byte) (length >>> 16);
        copy[3] = (byte) (length >>> 8);
        copy[4] = (byte) length;
        System.arraycopy(message, 0, copy, 5, length);
        return copy;
    }

    /** Handles a WINDOW_UPDATE frame, which applies to the whole connection if {@code stream} is 0. */
    void onWindowUpdate(int stream, int bytes, ByteBuf out) {
        if (stream == 0) {
            connectionWindow += bytes;
        } else if (open.containsKey(stream)) {
            open.get(stream).bytes += bytes;
        } else {
            for (PendingMessage item : waiting) {
                if (item.stream == stream) {
                    item.window.bytes += bytes;
                }
            }
        }
        sendQueuedMessages(out);
    }

    /** Handles a new initial window size, and adjusts the windows of open streams by the difference. */
    void onInitialWindow(long window, ByteBuf out) {
        for (Window item : open.values()) {
            item.bytes += window - initialWindow;
        }
        for (PendingMessage item : waiting) {
            if (!open.containsKey(item.stream)) {
                item.window.bytes += window - initialWindow;
            }
        }
        initialWindow = window;
        sendQueuedMessages(out);
    }

    /** Discards the unsent messages of a stream that has ended. */
    void onStreamEnd(int stream) {
        open.remove(stream);
        if (!waiting.isEmpty()) {
            waiting.removeIf(item -> item.stream == stream);
        }
    }

    private void sendQueuedMessages(ByteBuf out) {
        for (Iterator<PendingMessage> each = waiting.iterator(); each.hasNext() && connectionWindow > 0; ) {
            PendingMessage item = each.next();
            while (item.sent < item.message.length && item.window.bytes > 0 && connectionWindow > 0) {
                int left = item.message.length - item.sent;
                int part = (int)
                        Math.min(Math.min(left, Frames.MAX_LENGTH), Math.min(item.window.bytes, connectionWindow));
                int flags = part == left ? item.lastFlags : 0;
                Frames.writeHeader(part, Frames.DATA, flags, item.stream, out);
                out.writeBytes(item.message, item.sent, part);
                item.sent += part;
                item.window.bytes -= part;
                connectionWindow -= part;
            }
            if (item.sent == item.message.length) {
                each.remove();
            }
        }
    }

    /** Returns the number of messages that have not been sent completely. */
    int queuedMessageCount() {
        return waiting.size();
    }
}
