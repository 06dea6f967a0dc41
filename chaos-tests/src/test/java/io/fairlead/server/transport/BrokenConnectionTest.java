package io.fairlead.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fairlead.chaos.input.InputMutator;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.PutResponse;
import io.fairlead.server.ServerConfig.HostPortUrl;
import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.rpc.Rpcs;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the server closes connections with malformed input and keeps serving other clients. */
@Tag("extended")
class BrokenConnectionTest {
    private static final String KEY = "the key";
    private static final int CONNECTIONS = 300;
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final byte SETTINGS = 4;
    private static final byte HEADERS = 1;
    private static final byte DATA = 0;
    private static final byte END_OF_HEADERS = 4;
    private static final byte END_OF_STREAM = 1;

    private static int port;
    private static TransportServer server;

    @BeforeAll
    static void startServer() throws Exception {
        Rpcs rpcs = new Rpcs();
        rpcs.unary(
                "test/Put",
                PutRequest.getDefaultInstance(),
                PutResponse.getDefaultInstance(),
                (caller, request, reply) -> reply.send(request.getKey().toByteArray()));
        port = FreePort.next();
        server = TransportServer.open(
                List.of(new HostPortUrl("127.0.0.1", port)),
                new GrpcDispatcher(
                        rpcs,
                        ClientMemory.of(MemoryBudget.forHeap()),
                        Admission.EVERYBODY,
                        1 << 20,
                        () -> true,
                        Duration.ofSeconds(1)),
                request -> request.response().end());
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @Test
    void malformed_connections_do_not_affect_other_clients() throws Exception {
        byte[] call = encodeValidCall();
        for (long seed = 0; seed < CONNECTIONS; seed++) {
            sendAndAwaitClose(new InputMutator(List.of(call), new Random(seed)).nextMutatedInput());
        }

        try (Socket socket = connect()) {
            socket.getOutputStream().write(call);
            StringBuilder response = new StringBuilder();
            while (response.indexOf(KEY) < 0) {
                int next = socket.getInputStream().read();
                assertThat(next).as("next response byte after %s", response).isNotNegative();
                response.append((char) next);
            }
        }
    }

    /** Returns all bytes that a client sends for one valid gRPC call. */
    private static byte[] encodeValidCall() throws Http2Exception {
        Http2Headers headers = new DefaultHttp2Headers()
                .method("POST")
                .scheme("http")
                .path("/test/Put")
                .authority("localhost")
                .add("content-type", "application/grpc")
                .add("grpc-timeout", "5M")
                .add("te", "trailers");
        ByteBuf block = Unpooled.buffer();
        new DefaultHttp2HeadersEncoder().encodeHeaders(1, headers, block);
        byte[] message = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(KEY))
                .build()
                .toByteArray();
        ByteBuf data = Unpooled.buffer().writeByte(0).writeInt(message.length).writeBytes(message);
        ByteBuf sent = Unpooled.buffer().writeBytes(Http2CodecUtil.connectionPrefaceBuf());
        writeFrame(sent, SETTINGS, (byte) 0, 0, Unpooled.EMPTY_BUFFER);
        writeFrame(sent, HEADERS, END_OF_HEADERS, 1, block);
        writeFrame(sent, DATA, END_OF_STREAM, 1, data);
        return ByteBufUtil.getBytes(sent);
    }

    private static void writeFrame(ByteBuf out, byte type, byte flags, int stream, ByteBuf payload) {
        out.writeMedium(payload.readableBytes())
                .writeByte(type)
                .writeByte(flags)
                .writeInt(stream)
                .writeBytes(payload);
    }

    private static Socket connect() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return socket;
    }

    /** Sends bytes, shuts down the output, and waits until the server closes the connection. */
    private static void sendAndAwaitClose(byte[] sent) throws IOException {
        try (Socket socket = connect()) {
            socket.getOutputStream().write(sent);
            socket.shutdownOutput();
            var unused = socket.getInputStream().readAllBytes();
        } catch (SocketException e) {
            // The server closed the connection before all bytes were sent or read.
        }
    }
}
