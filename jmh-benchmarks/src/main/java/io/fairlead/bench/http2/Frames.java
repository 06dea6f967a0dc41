package io.fairlead.bench.http2;

import io.netty.buffer.ByteBuf;

/** HTTP/2 constants from RFC 9113, and methods that write control frames. */
final class Frames {
    static final int HEADER_BYTES = 9;
    static final int MAX_LENGTH = 16_384;
    static final int DEFAULT_WINDOW = 65_535;

    static final int DATA = 0;
    static final int HEADERS = 1;
    static final int RST_STREAM = 3;
    static final int SETTINGS = 4;
    static final int PING = 6;
    static final int GOAWAY = 7;
    static final int WINDOW_UPDATE = 8;
    static final int CONTINUATION = 9;

    static final int END_STREAM = 0x1;
    static final int ACK = 0x1;
    static final int END_HEADERS = 0x4;
    static final int PADDED = 0x8;
    static final int PRIORITY = 0x20;

    static final int SETTINGS_HEADER_TABLE_SIZE = 1;
    static final int SETTINGS_ENABLE_PUSH = 2;
    static final int SETTINGS_MAX_CONCURRENT_STREAMS = 3;
    static final int SETTINGS_INITIAL_WINDOW_SIZE = 4;

    static final int CANCEL = 8;

    private static final byte[] PREFACE =
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(java.nio.charset.StandardCharsets.US_ASCII);

    private Frames() {}

    /** Writes a frame header. {@code length} is the size of the payload. */
    static void writeHeader(int length, int type, int flags, int stream, ByteBuf out) {
        out.writeMedium(length);
        out.writeByte(type);
        out.writeByte(flags);
        out.writeInt(stream);
    }

    /** Writes the client's connection preface, which disables server push and sets the receive windows. */
    static void writePreface(int window, ByteBuf out) {
        out.writeBytes(PREFACE);
        writeHeader(12, SETTINGS, 0, 0, out);
        out.writeShort(SETTINGS_ENABLE_PUSH);
        out.writeInt(0);
        out.writeShort(SETTINGS_INITIAL_WINDOW_SIZE);
        out.writeInt(window);
        writeWindowUpdate(0, window - DEFAULT_WINDOW, out);
    }

    /** Lets the server send {@code bytes} more on a stream; on the connection if {@code stream} is 0. */
    static void writeWindowUpdate(int stream, int bytes, ByteBuf out) {
        writeHeader(4, WINDOW_UPDATE, 0, stream, out);
        out.writeInt(bytes);
    }

    static void writeSettingsAck(ByteBuf out) {
        writeHeader(0, SETTINGS, ACK, 0, out);
    }

    static void writePingAck(long content, ByteBuf out) {
        writeHeader(8, PING, ACK, 0, out);
        out.writeLong(content);
    }

    static void writeRstStream(int stream, int error, ByteBuf out) {
        writeHeader(4, RST_STREAM, 0, stream, out);
        out.writeInt(error);
    }
}
