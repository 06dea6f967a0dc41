package io.fairlead.server.adapter.etcd.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.WatchRequest;
import io.fairlead.kv.proto.WatchResponse;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.Requests;
import io.fairlead.server.rpc.Responses;
import io.fairlead.server.rpc.RpcError;
import io.fairlead.server.rpc.Rpcs;
import io.fairlead.server.transport.Admission;
import io.fairlead.server.transport.ClientMemory;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.WebSocket;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketConnectOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the wire format of streaming calls through the JSON gateway, using a fake Watch method. */
class StreamingJsonCallTest {
    private final Vertx vertx = Vertx.vertx();
    private final BlockingQueue<ServerCall> opened = new LinkedBlockingQueue<>();
    private HttpServer server;

    /** The server side of one streaming call. */
    private static final class ServerCall implements Requests<WatchRequest> {
        private final Responses responses;
        private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

        ServerCall(Responses responses) {
            this.responses = responses;
        }

        @Override
        public void next(WatchRequest request) {
            events.add(request.getCreateRequest().getKey().toStringUtf8());
        }

        @Override
        public void end() {
            events.add("end");
        }

        @Override
        public void closed() {
            events.add("closed");
        }

        String nextEvent() throws InterruptedException {
            return String.valueOf(events.poll(60, TimeUnit.SECONDS));
        }

        void sendEvent(int valueBytes, long revision) {
            KeyValue keyValue = KeyValue.newBuilder()
                    .setValue(ByteString.copyFrom(new byte[valueBytes]))
                    .setModRevision(revision)
                    .build();
            responses.send(
                    WatchResponse.newBuilder().setWatchId(revision).build().toByteArray(),
                    WatchResponse.newBuilder()
                            .addEvents(Event.newBuilder().setKv(keyValue))
                            .build()
                            .toByteArray());
        }
    }

    @BeforeEach
    void start() throws Exception {
        Rpcs rpcs = new Rpcs();
        rpcs.streaming(
                "etcdserverpb.Watch/Watch",
                WatchRequest.getDefaultInstance(),
                WatchResponse.getDefaultInstance(),
                (caller, responses) -> {
                    ServerCall stream = new ServerCall(responses);
                    opened.add(stream);
                    return stream;
                });
        server = awaitResult(vertx.createHttpServer()
                .requestHandler(new Gateway(
                        rpcs, ClientMemory.of(MemoryBudget.forHeap()), Admission.EVERYBODY, 1 << 20, end -> () -> {}))
                .listen(0, "127.0.0.1"));
    }

    @AfterEach
    void stop() throws Exception {
        awaitResult(vertx.close());
    }

    private static <T> T awaitResult(Future<T> future) throws Exception {
        return future.toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    private ServerCall awaitServerCall() throws InterruptedException {
        ServerCall stream = opened.poll(60, TimeUnit.SECONDS);
        assertThat(stream).isNotNull();
        return stream;
    }

    /** A raw HTTP client that reads the response headers and then each chunk separately. */
    private final class RawHttpClient implements AutoCloseable {
        private final Socket socket = new Socket();
        private final BufferedReader in;

        RawHttpClient(String body) throws IOException {
            socket.setReceiveBufferSize(64 << 10);
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.actualPort()));
            socket.setSoTimeout(60_000);
            in = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
            write("POST /v3/watch HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n");
            if (!body.isEmpty()) {
                writeChunk(body);
            }
        }

        void write(String text) throws IOException {
            socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
        }

        void writeChunk(String text) throws IOException {
            write(Integer.toHexString(text.length()) + "\r\n" + text + "\r\n");
        }

        void endBody() throws IOException {
            write("0\r\n\r\n");
        }

        String readStatusLine() throws IOException {
            String status = in.readLine();
            String header = in.readLine();
            while (!header.isEmpty()) {
                header = in.readLine();
            }
            return status;
        }

        String nextChunk() throws IOException {
            char[] chunk = new char[Integer.parseInt(in.readLine(), 16)];
            for (int read = 0; read < chunk.length; ) {
                read += in.read(chunk, read, chunk.length - read);
            }
            assertThat(in.readLine()).isEmpty();
            return new String(chunk);
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    private static String createWatchJson(String key) {
        return "{\"create_request\":{\"key\":\""
                + java.util.Base64.getEncoder().encodeToString(key.getBytes(StandardCharsets.UTF_8)) + "\"}}";
    }

    @Test
    void responses_continue_after_the_request_body_ends() throws Exception {
        try (RawHttpClient client = new RawHttpClient(createWatchJson("a") + createWatchJson("b") + "\n{\"create_")) {
            ServerCall stream = awaitServerCall();
            assertThat(stream.nextEvent()).isEqualTo("a");
            assertThat(stream.nextEvent()).isEqualTo("b");
            client.writeChunk(createWatchJson("c").substring(9));
            client.endBody();
            assertThat(stream.nextEvent()).isEqualTo("c");
            assertThat(stream.nextEvent()).isEqualTo("end");

            stream.sendEvent(1, 7);

            assertThat(client.readStatusLine()).isEqualTo("HTTP/1.1 200 OK");
            assertThat(client.nextChunk())
                    .isEqualTo(
                            "{\"result\":{\"watch_id\":\"7\",\"events\":[{\"kv\":{\"mod_revision\":\"7\",\"value\":\"AA==\"}}]}}\n");
        }
    }

    @Test
    void each_message_is_sent_in_order_as_one_line_in_one_chunk() throws Exception {
        try (RawHttpClient client = new RawHttpClient(createWatchJson("a"))) {
            ServerCall stream = awaitServerCall();
            for (int revision = 1; revision <= 60; revision++) {
                stream.sendEvent(revision % 7 == 0 ? 100_000 : 1, revision);
            }

            client.readStatusLine();
            for (int revision = 1; revision <= 60; revision++) {
                assertThat(client.nextChunk())
                        .startsWith("{\"result\":{\"watch_id\":\"" + revision + "\"")
                        .endsWith("}}\n");
            }
        }
    }

    @Test
    void client_disconnect_closes_the_stream() throws Exception {
        ServerCall stream;
        try (RawHttpClient client = new RawHttpClient(createWatchJson("a"))) {
            stream = awaitServerCall();
            assertThat(stream.nextEvent()).isEqualTo("a");
            stream.sendEvent(1, 1);
            client.readStatusLine();
        }

        assertThat(stream.nextEvent()).isEqualTo("closed");
    }

    @Test
    void stream_error_has_the_fields_of_both_old_and_new_gateway_formats() throws Exception {
        try (RawHttpClient client = new RawHttpClient(createWatchJson("a"))) {
            ServerCall stream = awaitServerCall();
            assertThat(stream.nextEvent()).isEqualTo("a");
            stream.sendEvent(1, 1);
            stream.responses.fail(new RpcError(Code.UNAVAILABLE, "etcdserver: no leader"));

            assertThat(client.readStatusLine()).isEqualTo("HTTP/1.1 200 OK");
            client.nextChunk();
            assertThat(client.nextChunk())
                    .isEqualTo("{\"error\":{\"code\":14,\"message\":\"etcdserver: no leader\",\"details\":[],"
                            + "\"grpc_code\":14,\"http_code\":503,\"http_status\":\"Service Unavailable\"}}\n");
            assertThat(client.nextChunk()).isEmpty();
            assertThat(stream.nextEvent()).isEqualTo("closed");
        }
        try (RawHttpClient client = new RawHttpClient(createWatchJson("b"))) {
            awaitServerCall().responses.fail(new RpcError(Code.UNAVAILABLE, "etcdserver: no leader"));

            assertThat(client.readStatusLine()).isEqualTo("HTTP/1.1 503 Service Unavailable");
        }
    }

    @Test
    void malformed_request_ends_the_stream_with_an_error() throws Exception {
        try (RawHttpClient client = new RawHttpClient("{\"create_request\":17}")) {
            assertThat(client.readStatusLine()).isEqualTo("HTTP/1.1 400 Bad Request");
            assertThat(client.nextChunk()).startsWith("{\"error\":{\"code\":3,");
            assertThat(awaitServerCall().nextEvent()).isEqualTo("closed");
        }
    }

    @Test
    @Tag("extended")
    void sender_sees_backpressure_until_the_client_reads() throws Exception {
        int messages = 300; // These messages far exceed the socket buffers.
        try (RawHttpClient client = new RawHttpClient(createWatchJson("a"))) {
            ServerCall stream = awaitServerCall();
            AtomicBoolean drained = new AtomicBoolean();
            for (int revision = 1; revision <= messages; revision++) {
                stream.sendEvent(100_000, revision);
            }
            stream.responses.whenDrained(() -> drained.set(true));

            client.readStatusLine();
            client.nextChunk();
            assertThat(drained).isFalse();
            assertThat(stream.responses.waitingBytes()).isGreaterThan(1 << 20);
            for (int revision = 2; revision <= messages; revision++) {
                client.nextChunk();
            }

            await().untilTrue(drained);
            assertThat(stream.responses.waitingBytes()).isZero();
        }
    }

    @Test
    void browser_opens_a_web_socket_and_sends_its_token_as_a_protocol() throws Exception {
        BlockingQueue<String> texts = new LinkedBlockingQueue<>();
        WebSocketClient browser = vertx.createWebSocketClient();
        WebSocket socket = awaitResult(browser.connect(new WebSocketConnectOptions()
                .setHost("127.0.0.1")
                .setPort(server.actualPort())
                .setURI("/v3/watch")
                .addSubProtocol("Bearer")
                .addSubProtocol("token.1")));
        socket.textMessageHandler(texts::add);
        awaitResult(socket.writeTextMessage(createWatchJson("a")));
        ServerCall stream = awaitServerCall();
        assertThat(stream.nextEvent()).isEqualTo("a");

        stream.sendEvent(100_000, 1);
        stream.sendEvent(0, 2);

        assertThat(texts.poll(60, TimeUnit.SECONDS)).startsWith("{\"result\":{\"watch_id\":\"1\"");
        assertThat(texts.poll(60, TimeUnit.SECONDS))
                .isEqualToIgnoringNewLines(
                        "{\"result\":{\"watch_id\":\"2\",\"events\":[{\"kv\":{\"mod_revision\":\"2\"}}]}}");
        assertThat(socket.subProtocol()).isEqualTo("Bearer");
        awaitResult(socket.close());
        assertThat(stream.nextEvent()).isEqualTo("end");
        assertThat(stream.nextEvent()).isEqualTo("closed");
        // Keep the client referenced until here, because Vert.x closes unreferenced clients.
        awaitResult(browser.close());
    }
}
