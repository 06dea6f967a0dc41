package io.fairlead.server.transport;

import static io.fairlead.server.transport.FrameClient.MAX_MESSAGE_BYTES;
import static io.fairlead.server.transport.FrameClient.awaitResult;
import static io.fairlead.server.transport.FrameClient.openGrpcRequest;
import static io.fairlead.server.transport.FrameClient.sendAndAwaitResponse;
import static io.fairlead.server.transport.FrameClient.toGrpcFrame;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.LongMessage;
import io.fairlead.server.rpc.Reply;
import io.fairlead.server.rpc.RpcError;
import io.fairlead.server.rpc.Rpcs;
import io.fairlead.server.rpc.Unary;
import io.fairlead.server.transport.FrameClient.GrpcResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.StreamResetException;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests unary gRPC calls at the frame level, including malformed requests and flow control. */
class UnaryCallsTest {
    private final Map<String, PendingCall> pending = new ConcurrentHashMap<>();
    private volatile UnfinishedMessage unfinished = new UnfinishedMessage();
    private volatile boolean hasLeader = true;
    private FrameClient frames;

    private record PendingCall(Caller caller, Reply reply, AtomicInteger cancellations) {}

    @BeforeEach
    void start() throws Exception {
        Rpcs rpcs = new Rpcs();
        addUnaryMethod(rpcs, "test/Echo", (caller, request, reply) -> reply.send(request.toByteArray()));
        addUnaryMethod(rpcs, "test/Later", (caller, request, reply) -> {
            AtomicInteger cancellations = new AtomicInteger();
            caller.whenCancelled(cancellations::incrementAndGet);
            pending.put(request.getKey().toStringUtf8(), new PendingCall(caller, reply, cancellations));
        });
        addUnaryMethod(rpcs, "test/Unfinished", (caller, request, reply) -> reply.send(unfinished));
        addUnaryMethod(
                rpcs,
                "test/Fail",
                (caller, request, reply) -> reply.fail(new RpcError(Code.ABORTED, "100 % wrong: ä")));
        frames = new FrameClient(rpcs, () -> hasLeader);
    }

    private static void addUnaryMethod(Rpcs rpcs, String name, Unary<PutRequest> method) {
        rpcs.unary(name, PutRequest.getDefaultInstance(), PutRequest.getDefaultInstance(), method);
    }

    @AfterEach
    void stop() throws Exception {
        frames.stop();
    }

    private static PutRequest putRequest(int valueBytes) {
        byte[] value = new byte[valueBytes];
        new Random(valueBytes).nextBytes(value);
        return putRequest("key").toBuilder()
                .setValue(ByteString.copyFrom(value))
                .build();
    }

    private static PutRequest putRequest(String key) {
        return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    }

    private PendingCall awaitPendingCall(String key) {
        await().pollDelay(Duration.ZERO).until(() -> pending.containsKey(key));
        return Objects.requireNonNull(pending.get(key));
    }

    @Test
    void request_is_reassembled_from_arbitrary_fragments() throws Exception {
        HttpClient client = frames.newHttp2Client();
        Buffer frame = toGrpcFrame(putRequest(300));
        for (int cut : new int[] {1, 4, 5, 6, 100, frame.length() - 1}) {
            GrpcResponse response = sendAndAwaitResponse(
                    openGrpcRequest(client, "Echo"), frame.getBuffer(0, cut), frame.getBuffer(cut, frame.length()));
            assertThat(response).isEqualTo(new GrpcResponse(frame, "0", ""));
        }
    }

    @Test
    void deadline_during_a_partial_response_resets_the_stream_after_a_grace_period() throws Exception {
        HttpClient client = frames.newHttp2Client();
        Throwable failure = null;
        long millisAfterDeadline = 0;
        // Double the deadline until the response has started before it expires.
        for (long millis = 500; failure == null && millis < 60_000; millis *= 2) {
            unfinished = new UnfinishedMessage();
            HttpClientRequest request = openGrpcRequest(client, "Unfinished").putHeader("grpc-timeout", millis + "m");
            long start = System.nanoTime();
            failure = catchThrowable(() -> sendAndAwaitResponse(request, toGrpcFrame(putRequest("key"))));
            millisAfterDeadline = Duration.ofNanos(System.nanoTime() - start).toMillis() - millis;
        }

        assertThat(failure)
                .cause()
                .isInstanceOfSatisfying(
                        StreamResetException.class,
                        reset -> assertThat(reset.getCode()).isEqualTo(Http2Error.CANCEL.code()));
        assertThat(millisAfterDeadline).isGreaterThan(900);
        await().until(unfinished.isClosed::get);
    }

    /** A message whose second chunk never arrives. */
    private static final class UnfinishedMessage implements LongMessage {
        private final AtomicBoolean isStarted = new AtomicBoolean();
        private final AtomicBoolean isClosed = new AtomicBoolean();

        @Override
        public int length() {
            return 200;
        }

        @Override
        public CompletionStage<byte[]> next() {
            return isStarted.getAndSet(true)
                    ? new CompletableFuture<>()
                    : CompletableFuture.completedFuture(new byte[100]);
        }

        @Override
        public void close() {
            isClosed.set(true);
        }
    }

    @Test
    void response_arrives_intact_through_small_flow_control_windows() throws Exception {
        for (int window : new int[] {1, 3, 5, 6, 1000}) {
            HttpClient client = frames.newHttp2Client(new Http2Settings().setInitialWindowSize(window));
            Buffer frame = toGrpcFrame(putRequest(2000));
            assertThat(sendAndAwaitResponse(openGrpcRequest(client, "Echo"), frame))
                    .isEqualTo(new GrpcResponse(frame, "0", ""));
        }
    }

    @Test
    void small_responses_respect_the_connection_flow_control_window() throws Exception {
        byte[] message = toGrpcFrame(putRequest(4000)).getBytes();
        DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();
        Http2Headers headers = new DefaultHttp2Headers()
                .method("POST")
                .scheme("http")
                .authority("here")
                .path("/test/Echo");
        headers.add("content-type", "application/grpc");
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), frames.port())) {
            socket.setSoTimeout(60_000);
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
            writeFrame(out, Http2FrameTypes.SETTINGS, 0, 0, new byte[0]);
            int received = 0;
            for (int stream = 1; received < Http2CodecUtil.DEFAULT_WINDOW_SIZE; stream += 2) {
                ByteBuf block = Unpooled.buffer();
                encoder.encodeHeaders(stream, headers, block);
                writeFrame(out, Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, stream, ByteBufUtil.getBytes(block));
                writeFrame(out, Http2FrameTypes.DATA, Http2Flags.END_STREAM, stream, message);
                received += readNextDataFrameLength(in);
            }

            assertThat(received).isEqualTo(Http2CodecUtil.DEFAULT_WINDOW_SIZE);
        }
    }

    private static void writeFrame(DataOutputStream out, int type, int flags, int stream, byte[] payload)
            throws IOException {
        out.writeInt(payload.length << Byte.SIZE | type);
        out.writeByte(flags);
        out.writeInt(stream);
        out.write(payload);
    }

    private static int readNextDataFrameLength(DataInputStream in) throws IOException {
        while (true) {
            int lengthAndType = in.readInt();
            int length = lengthAndType >>> Byte.SIZE;
            in.skipNBytes(Http2CodecUtil.FRAME_HEADER_LENGTH - Integer.BYTES + (long) length);
            if ((byte) lengthAndType == Http2FrameTypes.DATA) {
                return length;
            }
        }
    }

    @Test
    @Tag("extended")
    void response_batch_larger_than_the_flow_control_window_is_fully_delivered() throws Exception {
        HttpClient client = frames.newHttp2Client();
        for (int round = 0; round < 3; round++) {
            List<Future<Buffer>> bodies = new ArrayList<>();
            List<PendingCall> calls = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                HttpClientRequest request = openGrpcRequest(client, "Later");
                bodies.add(request.response().compose(HttpClientResponse::body));
                request.end(toGrpcFrame(putRequest(round + "/" + i)));
            }
            for (int i = 0; i < 100; i++) {
                calls.add(awaitPendingCall(round + "/" + i));
            }

            WakeupBatch.wrap(() -> {
                        for (int i = 0; i < 100; i++) {
                            calls.get(i).reply().send(putRequest(80 * i).toByteArray());
                        }
                    })
                    .run();

            for (int i = 0; i < 100; i++) {
                assertThat(awaitResult(bodies.get(i))).isEqualTo(toGrpcFrame(putRequest(80 * i)));
            }
        }
    }

    @Test
    void response_larger_than_a_frame_arrives_intact() throws Exception {
        Buffer frame = toGrpcFrame(putRequest(500_000));
        assertThat(sendAndAwaitResponse(openGrpcRequest(frames.newHttp2Client(), "Echo"), frame))
                .isEqualTo(new GrpcResponse(frame, "0", ""));
    }

    @Test
    void client_with_a_header_table_size_of_zero_is_served() throws Exception {
        HttpClient client = frames.newHttp2Client(new Http2Settings().setHeaderTableSize(0));
        Buffer frame = toGrpcFrame(putRequest(10));
        for (int i = 0; i < 3; i++) {
            assertThat(sendAndAwaitResponse(openGrpcRequest(client, "Echo"), frame))
                    .isEqualTo(new GrpcResponse(frame, "0", ""));
        }
    }

    @Test
    void error_has_a_status_code_and_a_percent_encoded_message() throws Exception {
        GrpcResponse response =
                sendAndAwaitResponse(openGrpcRequest(frames.newHttp2Client(), "Fail"), toGrpcFrame(putRequest(1)));
        assertThat(response).isEqualTo(new GrpcResponse(Buffer.buffer(), "10", "100 %25 wrong: %C3%A4"));
    }

    @Test
    void malformed_request_is_rejected() throws Exception {
        HttpClient client = frames.newHttp2Client();
        Buffer tooLong = Buffer.buffer().appendByte((byte) 0).appendInt(MAX_MESSAGE_BYTES + 1);
        Buffer negative = Buffer.buffer().appendByte((byte) 0).appendInt(-1);
        Buffer compressed = Buffer.buffer().appendByte((byte) 1).appendInt(0);
        Buffer malformed = Buffer.buffer().appendByte((byte) 0).appendInt(1).appendByte((byte) 0xFF);
        assertThat(sendAndAwaitResponse(openGrpcRequest(client, "Echo"), tooLong)
                        .status())
                .isEqualTo("8");
        assertThat(sendAndAwaitResponse(openGrpcRequest(client, "Echo"), negative)
                        .status())
                .isEqualTo("8");
        assertThat(sendAndAwaitResponse(openGrpcRequest(client, "Echo"), compressed)
                        .status())
                .isEqualTo("13");
        assertThat(sendAndAwaitResponse(openGrpcRequest(client, "Echo"), malformed)
                        .status())
                .isEqualTo("13");
        assertThat(sendAndAwaitResponse(openGrpcRequest(client, "Echo"), Buffer.buffer(new byte[3]))
                        .status())
                .isEqualTo("13");
        assertThat(sendAndAwaitResponse(openGrpcRequest(client, "Echo")).status())
                .isEqualTo("13");
    }

    @Test
    void response_to_a_cancelled_call_is_dropped() throws Exception {
        HttpClient client = frames.newHttp2Client(new Http2Settings().setInitialWindowSize(10));
        for (String key : new String[] {"before", "after"}) {
            HttpClientRequest request = openGrpcRequest(client, "Later");
            request.end(toGrpcFrame(putRequest(key)));
            PendingCall call = awaitPendingCall(key);
            if (key.equals("after")) {
                call.reply().send(new byte[1000]);
                awaitResult(request.response()); // The headers have arrived, but flow control blocks the body.
            }
            awaitResult(request.reset());
            await().until(() -> call.caller().isCancelled());
            if (key.equals("before")) {
                call.reply().send(new byte[1000]);
            }
            assertThat(call.cancellations()).hasValue(key.equals("before") ? 1 : 0);
        }
        Buffer frame = toGrpcFrame(putRequest(10));
        assertThat(sendAndAwaitResponse(openGrpcRequest(client, "Echo"), frame))
                .isEqualTo(new GrpcResponse(frame, "0", ""));
    }

    @Test
    void grpc_timeout_header_is_validated_and_enforced() throws Exception {
        HttpClient client = frames.newHttp2Client();
        // Double the deadline until a request reaches the method before it expires.
        for (long millis = 20; !pending.containsKey("slow"); millis *= 2) {
            GrpcResponse response = sendAndAwaitResponse(
                    openGrpcRequest(client, "Later").putHeader("grpc-timeout", millis + "m"),
                    toGrpcFrame(putRequest("slow")));
            assertThat(response).isEqualTo(new GrpcResponse(Buffer.buffer(), "4", "context deadline exceeded"));
        }
        PendingCall call = awaitPendingCall("slow");
        assertThat(call.caller().isCancelled()).isTrue();
        await().until(() -> call.cancellations().get() == 1);
        call.reply().send(new byte[1]);

        assertThat(sendAndAwaitResponse(
                                openGrpcRequest(client, "Echo").putHeader("grpc-timeout", "0S"),
                                toGrpcFrame(putRequest(1)))
                        .status())
                .isEqualTo("4");
        for (String validTimeout : new String[] {"1H", "99999999H", "2M", "90S", "90000m", "99999999u"}) {
            assertThat(sendAndAwaitResponse(
                                    openGrpcRequest(client, "Echo").putHeader("grpc-timeout", validTimeout),
                                    toGrpcFrame(putRequest(1)))
                            .status())
                    .isEqualTo("0");
        }
        for (String invalidTimeout : new String[] {"S", "1", "-1S", "1s", "123456789S", ""}) {
            assertThat(sendAndAwaitResponse(
                                    openGrpcRequest(client, "Echo").putHeader("grpc-timeout", invalidTimeout),
                                    toGrpcFrame(putRequest(1)))
                            .status())
                    .isEqualTo("13");
        }
    }

    @Test
    void client_that_requires_a_leader_is_refused_without_one() throws Exception {
        HttpClient client = frames.newHttp2Client();
        hasLeader = false;
        assertThat(sendAndAwaitResponse(
                        openGrpcRequest(client, "Echo").putHeader("hasleader", "true"), toGrpcFrame(putRequest(1))))
                .isEqualTo(new GrpcResponse(Buffer.buffer(), "14", "etcdserver: no leader"));
        assertThat(sendAndAwaitResponse(openGrpcRequest(client, "Echo"), toGrpcFrame(putRequest(1)))
                        .status())
                .isEqualTo("0");
        hasLeader = true;
        assertThat(sendAndAwaitResponse(
                                openGrpcRequest(client, "Echo").putHeader("hasleader", "true"),
                                toGrpcFrame(putRequest(1)))
                        .status())
                .isEqualTo("0");
    }

    @Test
    void unknown_method_or_encoding_returns_unimplemented() throws Exception {
        HttpClient client = frames.newHttp2Client();
        assertThat(sendAndAwaitResponse(openGrpcRequest(client, "Unknown"), toGrpcFrame(putRequest(1))))
                .isEqualTo(new GrpcResponse(Buffer.buffer(), "12", "unknown method Unknown for service test"));
        assertThat(sendAndAwaitResponse(
                        openGrpcRequest(client, "Echo").putHeader("grpc-encoding", "gzip"), toGrpcFrame(putRequest(1))))
                .isEqualTo(new GrpcResponse(
                        Buffer.buffer(), "12", "grpc: Decompressor is not installed for grpc-encoding \"gzip\""));
        assertThat(sendAndAwaitResponse(
                                openGrpcRequest(client, "Echo").putHeader("grpc-encoding", "identity"),
                                toGrpcFrame(putRequest(1)))
                        .status())
                .isEqualTo("0");
    }

    @Test
    void content_type_routes_a_request_to_grpc_or_http() throws Exception {
        HttpClient client = frames.newHttp2Client();
        Buffer frame = toGrpcFrame(putRequest(10));
        for (String type : new String[] {"application/grpc+proto", "application/grpc;charset=utf-8"}) {
            assertThat(sendAndAwaitResponse(openGrpcRequest(client, "Echo").putHeader("content-type", type), frame))
                    .isEqualTo(new GrpcResponse(frame, "0", ""));
        }
        assertThat(frames.receivedHttpPaths()).isEmpty();

        sendAndAwaitResponse(openGrpcRequest(client, "Echo").putHeader("content-type", "application/json"), frame);
        sendAndAwaitResponse(awaitResult(client.request(HttpMethod.GET, "/page")));
        assertThat(frames.receivedHttpPaths()).containsExactly("/test/Echo", "/page");
    }

    @Test
    void grpc_web_request_gets_a_grpc_web_response() throws Exception {
        Buffer frame = toGrpcFrame(putRequest(10));
        HttpClientRequest request =
                openGrpcRequest(frames.newHttp2Client(), "Echo").putHeader("content-type", "application/grpc-web");
        Buffer response = sendAndAwaitResponse(request, frame).body();

        assertThat(response.getBuffer(0, frame.length())).isEqualTo(frame);
        assertThat(response.getByte(frame.length())).isEqualTo((byte) 0x80); // gRPC-Web sends trailers in the body.
        assertThat(response.getString(frame.length() + 5, response.length())).contains("grpc-status:0");
    }

    /** Compressed messages are rejected, because their decompressed size is unbounded. */
    @Test
    void compressed_grpc_web_request_is_rejected() throws Exception {
        HttpClientRequest request = openGrpcRequest(frames.newHttp2Client(), "Echo")
                .putHeader("content-type", "application/grpc-web")
                .putHeader("grpc-encoding", "gzip");

        Buffer compressed = Buffer.buffer().appendByte((byte) 1).appendInt(1).appendByte((byte) 0);

        assertThat(sendAndAwaitResponse(request, compressed).status()).isEqualTo("12");
    }
}
