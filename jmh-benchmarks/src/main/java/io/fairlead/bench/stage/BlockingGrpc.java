package io.fairlead.bench.stage;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.util.Arrays;

/** A gRPC connection on a plain socket, which allocates nothing per call. It is for short messages, one at a time. */
final class BlockingGrpc implements AutoCloseable {
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RST_STREAM = 3;
    private static final int SETTINGS = 4;
    private static final int GOAWAY = 7;
    private static final int END_STREAM = 1;
    private static final int ACK = 1;
    private static final int END_HEADERS = 4;
    private static final int MESSAGE_PREFIX_BYTES = 5;
    private static final int MAX_FRAME_BYTES = 16 << 10;

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;
    private final byte[] frame = new byte[MAX_FRAME_BYTES];
    private int stream = -1;

    /** The connection never extends its window, so it can receive 64 KiB. */
    BlockingGrpc(URI endpoint) throws IOException {
        socket = new Socket(endpoint.getHost(), endpoint.getPort());
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
        writeFrameHeader(0, SETTINGS, 0, 0);
    }

    /** The HPACK block for calls of a method. */
    static byte[] headersOf(String path) {
        StringBuilder block = new StringBuilder();
        String[] fields = {
            ":method",
            "POST",
            ":scheme",
            "http",
            ":path",
            path,
            ":authority",
            "localhost",
            "content-type",
            "application/grpc"
        };
        for (int i = 0; i < fields.length; i++) {
            block.append(i % 2 == 0 ? "\0" : "")
                    .append((char) fields[i].length())
                    .append(fields[i]);
        }
        return block.toString().getBytes(US_ASCII);
    }

    /**
     * Starts a call with one message, and waits for the first message of the response.
     *
     * @return whether that message contains {@code expected}
     */
    boolean call(byte[] headers, byte[] message, boolean isUnary, byte[] expected) throws IOException {
        stream += 2;
        writeFrameHeader(headers.length, HEADERS, END_HEADERS, stream);
        out.write(headers);
        writeFrameHeader(MESSAGE_PREFIX_BYTES + message.length, DATA, isUnary ? END_STREAM : 0, stream);
        out.writeByte(0);
        out.writeInt(message.length);
        out.write(message);
        out.flush();
        while (true) {
            int lengthAndType = in.readInt();
            int length = lengthAndType >>> 8;
            int type = lengthAndType & 0xFF;
            int flags = in.readUnsignedByte();
            boolean isOfCall = in.readInt() == stream;
            in.readFully(frame, 0, length);
            if (type == DATA && isOfCall) {
                return contains(length, expected);
            } else if (type == SETTINGS && flags != ACK) {
                writeFrameHeader(0, SETTINGS, ACK, 0);
            } else if (type == GOAWAY || (isOfCall && (type == RST_STREAM || (flags & END_STREAM) != 0))) {
                throw new IOException("the call has ended without a response");
            }
        }
    }

    private boolean contains(int length, byte[] expected) {
        for (int at = 0; at + expected.length <= length; at++) {
            if (Arrays.equals(frame, at, at + expected.length, expected, 0, expected.length)) {
                return true;
            }
        }
        return false;
    }

    private void writeFrameHeader(int length, int type, int flags, int id) throws IOException {
        out.writeInt(length << 8 | type);
        out.writeByte(flags);
        out.writeInt(id);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
