package io.fairlead.bench.http2;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;

/** Makes a blocking gRPC call on a new connection. It is meant for occasional requests, not for generating load. */
final class UnaryCall {
    private static final int CONNECT_MILLIS = 1000;
    private static final int GRPC_PREFIX_BYTES = 5;

    private UnaryCall() {}

    /**
     * Sends a request and returns the response message.
     *
     * @throws IOException if the call fails or times out
     */
    static ByteBuf call(InetSocketAddress address, String path, byte[] message, Duration timeout) throws IOException {
        try (Socket socket = new Socket()) {
            socket.setSoTimeout((int) timeout.toMillis());
            socket.connect(address, CONNECT_MILLIS);
            ByteBuf request = encodeRequest(address.getHostString() + ":" + address.getPort(), path, message);
            request.readBytes(socket.getOutputStream(), request.readableBytes());
            return readResponse(path, new DataInputStream(socket.getInputStream()));
        }
    }

    private static ByteBuf encodeRequest(String authority, String path, byte[] message) {
        ByteBuf out = Unpooled.buffer();
        Frames.writePreface(1 << 20, out);
        ByteBuf block = Unpooled.buffer();
        new RequestHeaders(authority, "", 0).writeHeaderBlock(path, block);
        Frames.writeHeader(block.readableBytes(), Frames.HEADERS, Frames.END_HEADERS, 1, out);
        out.writeBytes(block);
        Frames.writeHeader(GRPC_PREFIX_BYTES + message.length, Frames.DATA, Frames.END_STREAM, 1, out);
        return out.writeByte(0).writeInt(message.length).writeBytes(message);
    }

    private static ByteBuf readResponse(String path, DataInputStream in) throws IOException {
        while (true) {
            byte[] head = new byte[Frames.HEADER_BYTES];
            in.readFully(head);
            int length = Unpooled.wrappedBuffer(head).readUnsignedMedium();
            byte[] payload = new byte[length];
            in.readFully(payload);
            boolean ended = (head[4] & Frames.END_STREAM) != 0;
            if (head[3] == Frames.DATA && length > GRPC_PREFIX_BYTES) {
                return Unpooled.wrappedBuffer(payload, GRPC_PREFIX_BYTES, length - GRPC_PREFIX_BYTES);
            }
            if (head[3] == Frames.GOAWAY || head[3] == Frames.RST_STREAM || (head[3] == Frames.HEADERS && ended)) {
                throw new IOException("no response to " + path);
            }
        }
    }
}
