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
import org.junit.jupiter.api.Test;

/** Tests the wire format of streaming calls through the JSON gateway, using a fake Watch method. */
class StreamingJsonCallTest {
    private final Vertx vertx = Vertx.vertx();
    private final BlockingQueue<Stream> opened = new LinkedBlockingQueue<>();
    private HttpServer server;

    /** The server side of one streaming call. */
    private static final class Stream implements Requests<WatchRequest> {
        private final Responses responses;
        private final BlockingQueue<String> heard = new LinkedBlockingQueue<>();

        Stream(Responses responses) {
            this.responses = responses;
        }

        @Override
        public void next(WatchRequest request) {
            heard.add(request.getCreateRequest().getKey().toStringUtf8());
        }

        @Override
        public void end() {
            heard.add("end");
        }

        @Override
        public void closed() {
            heard.add("closed");
        }

        String hears() throws InterruptedException {
            return String.valueOf(heard.poll(60, TimeUnit.SECONDS));
        }

        void tell(int valueBytes, long revision) {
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
                    Stream stream = new Stream(responses);
                    opened.add(stream);
                    return stream;
                });
        server = get(vertx.createHttpServer()
                .requestHandler(
                        new Gateway(rpcs, ClientMemory.of(MemoryBudget.forHeap()), Admission.EVERYBODY, 1 << 20))
                .listen(0, "127.0.0.1"));
    }

    @AfterEach
    void stop() throws Exception {
        get(vertx.close());
    }

    private static <T> T get(Future<T> future) throws Exception {
        return future.toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    private Stream opened() throws InterruptedException {
        Stream stream = opened.poll(60, TimeUnit.SECONDS);
        assertThat(stream).isNotNull();
        return stream;
    }

    /** A raw HTTP client that reads the response headers and then each chunk separately. */
    private final class Wire implements AutoCloseable {
        private final Socket socket = new Socket();
        private final BufferedReader in;

        Wire(String body) throws IOException {
            socket.setReceiveBufferSize(64 << 10);
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.actualPort()));
            socket.setSoTimeout(60_000);
            in = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
            write("POST /v3/watch HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n");
            if (!body.isEmpty()) {
                chunk(body);
            }
        }

        void write(String text) throws IOException {
            socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
        }

        void chunk(String text) throws IOException {
            write(Integer.toHexString(text.length()) + "\r\n" + text + "\r\n");
        }

        void endBody() throws IOException {
            write("0\r\n\r\n");
        }

        String status() throws IOException {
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

    private static String create(String key) {
        return "{\"create_request\":{\"key\":\""
                + java.util.Base64.getEncoder().encodeToString(key.getBytes(StandardCharsets.UTF_8)) + "\"}}";
    }

    @Test
    void a_stream_goes_on_when_its_client_has_asked_for_all_it_wants() throws Exception {
        try (Wire wire = new Wire(create("a") + create("b") + "\n{\"create_")) {
            Stream stream = opened();
            assertThat(stream.hears()).isEqualTo("a");
            assertThat(stream.hears()).isEqualTo("b");
            wire.chunk(create("c").substring(9));
            wire.endBody();
            assertThat(stream.hears()).isEqualTo("c");
            assertThat(stream.hears()).isEqualTo("end");

            stream.tell(1, 7);

            assertThat(wire.status()).isEqualTo("HTTP/1.1 200 OK");
            assertThat(wire.nextChunk())
                    .isEqualTo(
                            "{\"result\":{\"watch_id\":\"7\",\"events\":[{\"kv\":{\"mod_revision\":\"7\",\"value\":\"AA==\"}}]}}\n");
        }
    }

    @Test
    void every_message_is_a_line_and_a_chunk_in_the_order_of_sending() throws Exception {
        try (Wire wire = new Wire(create("a"))) {
            Stream stream = opened();
            for (int revision = 1; revision <= 60; revision++) {
                stream.tell(revision % 7 == 0 ? 100_000 : 1, revision);
            }

            wire.status();
            for (int revision = 1; revision <= 60; revision++) {
                assertThat(wire.nextChunk())
                        .startsWith("{\"result\":{\"watch_id\":\"" + revision + "\"")
                        .endsWith("}}\n");
            }
        }
    }

    @Test
    void a_client_that_goes_away_ends_its_stream() throws Exception {
        Stream stream;
        try (Wire wire = new Wire(create("a"))) {
            stream = opened();
            assertThat(stream.hears()).isEqualTo("a");
            stream.tell(1, 1);
            wire.status();
        }

        assertThat(stream.hears()).isEqualTo("closed");
    }

    @Test
    void a_stream_that_fails_says_so_in_the_words_of_both_generations() throws Exception {
        try (Wire wire = new Wire(create("a"))) {
            Stream stream = opened();
            assertThat(stream.hears()).isEqualTo("a");
            stream.tell(1, 1);
            stream.responses.fail(new RpcError(Code.UNAVAILABLE, "etcdserver: no leader"));

            assertThat(wire.status()).isEqualTo("HTTP/1.1 200 OK");
            wire.nextChunk();
            assertThat(wire.nextChunk())
                    .isEqualTo("{\"error\":{\"code\":14,\"message\":\"etcdserver: no leader\",\"details\":[],"
                            + "\"grpc_code\":14,\"http_code\":503,\"http_status\":\"Service Unavailable\"}}\n");
            assertThat(wire.nextChunk()).isEmpty();
            assertThat(stream.hears()).isEqualTo("closed");
        }
        try (Wire wire = new Wire(create("b"))) {
            opened().responses.fail(new RpcError(Code.UNAVAILABLE, "etcdserver: no leader"));

            assertThat(wire.status()).isEqualTo("HTTP/1.1 503 Service Unavailable");
        }
    }

    @Test
    void what_is_no_request_ends_the_stream_with_an_error() throws Exception {
        try (Wire wire = new Wire("{\"create_request\":17}")) {
            assertThat(wire.status()).isEqualTo("HTTP/1.1 400 Bad Request");
            assertThat(wire.nextChunk()).startsWith("{\"error\":{\"code\":3,");
            assertThat(opened().hears()).isEqualTo("closed");
        }
    }

    @Test
    void who_sends_learns_that_a_client_does_not_read_and_when_it_does_again() throws Exception {
        int messages = 300; // These messages far exceed the socket buffers.
        try (Wire wire = new Wire(create("a"))) {
            Stream stream = opened();
            AtomicBoolean drained = new AtomicBoolean();
            for (int revision = 1; revision <= messages; revision++) {
                stream.tell(100_000, revision);
            }
            stream.responses.whenDrained(() -> drained.set(true));

            wire.status();
            wire.nextChunk();
            assertThat(drained).isFalse();
            assertThat(stream.responses.waitingBytes()).isGreaterThan(1 << 20);
            for (int revision = 2; revision <= messages; revision++) {
                wire.nextChunk();
            }

            await().untilTrue(drained);
            assertThat(stream.responses.waitingBytes()).isZero();
        }
    }

    @Test
    void a_browser_opens_a_web_socket_and_sends_its_token_as_a_protocol() throws Exception {
        BlockingQueue<String> texts = new LinkedBlockingQueue<>();
        WebSocketClient browser = vertx.createWebSocketClient();
        WebSocket socket = get(browser.connect(new WebSocketConnectOptions()
                .setHost("127.0.0.1")
                .setPort(server.actualPort())
                .setURI("/v3/watch")
                .addSubProtocol("Bearer")
                .addSubProtocol("token.1")));
        socket.textMessageHandler(texts::add);
        get(socket.writeTextMessage(create("a")));
        Stream stream = opened();
        assertThat(stream.hears()).isEqualTo("a");

        stream.tell(100_000, 1);
        stream.tell(0, 2);

        assertThat(texts.poll(60, TimeUnit.SECONDS)).startsWith("{\"result\":{\"watch_id\":\"1\"");
        assertThat(texts.poll(60, TimeUnit.SECONDS))
                .isEqualToIgnoringNewLines(
                        "{\"result\":{\"watch_id\":\"2\",\"events\":[{\"kv\":{\"mod_revision\":\"2\"}}]}}");
        assertThat(socket.subProtocol()).isEqualTo("Bearer");
        get(socket.close());
        assertThat(stream.hears()).isEqualTo("end");
        assertThat(stream.hears()).isEqualTo("closed");
        get(browser.close()); // Keep the client referenced until here, because Vert.x closes unreferenced clients.
    }
}
