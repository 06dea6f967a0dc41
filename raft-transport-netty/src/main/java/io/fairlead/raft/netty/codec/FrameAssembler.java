package io.fairlead.raft.netty.codec;

import io.netty.buffer.ByteBuf;

/**
 * Splits a connection's byte stream into frames: {@code length u32 | crc32c u32 | body}, big-endian, where
 * {@code length} is the size of the body. The {@linkplain Wire#MAGIC magic number} precedes the first frame.
 *
 * <p>Each body is copied only once, from the socket buffer into an array of its exact size, even if it arrives in
 * several reads. Small bodies share one reused array.
 *
 * <p><b>Threads:</b> confined to the connection's event loop.
 */
public final class FrameAssembler {
    /** Receives complete frames. */
    @FunctionalInterface
    public interface Sink {
        /** Handles a complete frame, which is valid until this call returns. */
        void onFrame(Frame frame);
    }

    private static final int BORROWED_BYTES = 192;

    private final Frame frame = new Frame();
    private final byte[] reusedBody = new byte[BORROWED_BYTES];
    private final byte[] header = new byte[Integer.BYTES + Wire.HEADER_BYTES];
    private int headerBytes = header.length;
    private int headerFilled;
    private byte[] body = reusedBody;
    private int bodyBytes = -1;
    private int bodyFilled;
    private int maxFrameBytes;

    /** Creates an assembler that expects the stream to start with the magic number. */
    public FrameAssembler(int maxFrameBytes) {
        this.maxFrameBytes = maxFrameBytes;
    }

    /** Sets the maximum body size for subsequent frames. */
    public void setMaxFrameBytes(int maxFrameBytes) {
        this.maxFrameBytes = maxFrameBytes;
    }

    /**
     * Consumes all readable bytes, and passes each complete frame to the sink.
     *
     * @throws MalformedFrameException if the bytes are not valid frames; the assembler is then unusable
     */
    public void readFrames(ByteBuf in, Sink sink) {
        while (in.isReadable()) {
            if (bodyBytes < 0 && !readHeader(in)) {
                return;
            }
            int part = Math.min(bodyBytes - bodyFilled, in.readableBytes());
            in.readBytes(body, bodyFilled, part);
            bodyFilled += part;
            if (bodyFilled == bodyBytes) {
                boolean borrowed = body == reusedBody;
                frame.wrapBody(body, 0, bodyBytes, checksumFromHeader(), borrowed);
                body = reusedBody;
                bodyBytes = -1;
                headerFilled = 0;
                headerBytes = Wire.HEADER_BYTES;
                sink.onFrame(frame);
            }
        }
    }

    private boolean readHeader(ByteBuf in) {
        int part = Math.min(headerBytes - headerFilled, in.readableBytes());
        in.readBytes(header, headerFilled, part);
        headerFilled += part;
        if (headerBytes > Wire.HEADER_BYTES && headerFilled >= Integer.BYTES && headerIntAt(0) != Wire.MAGIC) {
            throw new MalformedFrameException(
                    startsWithTlsRecord()
                            ? "the peer uses TLS, but this member does not; enable TLS on both or on neither"
                            : "the peer does not use the Fairlead peer protocol: its first bytes are 0x"
                                    + Integer.toHexString(headerIntAt(0)));
        }
        if (headerFilled < headerBytes) {
            return false;
        }
        int length = headerIntAt(headerBytes - Wire.HEADER_BYTES);
        if (length <= 0 || length > maxFrameBytes) {
            long bytes = Integer.toUnsignedLong(length);
            throw new MalformedFrameException(
                    "invalid frame size: " + bytes + " bytes; 1 to " + maxFrameBytes + " are allowed",
                    bytes > maxFrameBytes);
        }
        body = length <= BORROWED_BYTES ? reusedBody : new byte[length];
        bodyBytes = length;
        bodyFilled = 0;
        return true;
    }

    /** Returns whether the stream starts with a TLS handshake or alert record. */
    private boolean startsWithTlsRecord() {
        int begin = headerIntAt(0) >>> 16;
        return begin == 0x1603 || begin == 0x1503;
    }

    private int checksumFromHeader() {
        return headerIntAt(headerBytes - Integer.BYTES);
    }

    private int headerIntAt(int at) {
        return (header[at] << 24)
                | (header[at + 1] & 0xFF) << 16
                | (header[at + 2] & 0xFF) << 8
                | (header[at + 3] & 0xFF);
    }
}
