package io.fairlead.server.transport;

import static io.fairlead.server.transport.FrameClient.awaitResult;
import static io.fairlead.server.transport.FrameClient.openGrpcRequest;
import static io.fairlead.server.transport.FrameClient.sendAndAwaitResponse;
import static io.fairlead.server.transport.FrameClient.toGrpcFrame;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fairlead.kv.proto.PutRequest;
import io.fairlead.server.rpc.Reply;
import io.fairlead.server.rpc.Requests;
import io.fairlead.server.rpc.Responses;
import io.fairlead.server.rpc.Rpcs;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests HTTP/2 client connections: stream limits, pings, keepalive and graceful shutdown. */
class ConnectionsTest {
    private final Set<String> threads = ConcurrentHashMap.newKeySet();
    private final Queue<Reply> waiting = new ConcurrentLinkedQueue<>();
    private final Queue<Responses> streams = new ConcurrentLinkedQueue<>();
    private FrameClient frames;

    @BeforeEach
    void start() throws Exception {
        Rpcs rpcs = new Rpcs();
        PutRequest empty = PutRequest.getDefaultInstance();
        rpcs.<PutRequest>unary("test/Echo", empty, empty, (caller, request, reply) -> {
            threads.add(Thread.currentThread().getName());
            reply.send(request.toByteArray());
        });
        rpcs.<PutRequest>unary("test/Later", empty, empty, (caller, request, reply) -> waiting.add(reply));
        rpcs.<PutRequest>streaming("test/Chat", empty, empty, (caller, responses) -> {
            streams.add(responses);
            return (Requests<PutRequest>) request -> {};
        });
        frames = new FrameClient(rpcs, () -> true);
    }

    @AfterEach
    void stop() throws Exception {
        frames.stop();
    }

    private static Buffer sampleGrpcFrame() {
        return toGrpcFrame(PutRequest.newBuilder().setLease(1).build());
    }

    @Test
    @Tag("extended")
    void client_that_cancels_many_calls_keeps_its_connection() throws Exception {
        HttpClient client = frames.newHttp2Client();
        HttpConnection first = null;
        for (int i = 0; i < 1000; i++) {
            HttpClientRequest request = openGrpcRequest(client, "Later");
            first = first == null ? request.connection() : first;
            awaitResult(request.write(sampleGrpcFrame()));
            awaitResult(request.reset(8));
        }

        HttpClientRequest request = openGrpcRequest(client, "Echo");
        assertThat(request.connection()).isSameAs(first);
        assertThat(sendAndAwaitResponse(request, sampleGrpcFrame()).status()).isEqualTo("0");
    }

    @Test
    void connection_allows_unlimited_concurrent_streams() throws Exception {
        HttpClient client = frames.newHttp2Client();
        List<Future<HttpClientResponse>> opened = new ArrayList<>();
        HttpConnection connection = openGrpcRequest(client, "Chat").connection();
        for (int i = 0; i < 1000; i++) {
            HttpClientRequest request = openGrpcRequest(client, "Chat");
            opened.add(request.response());
            awaitResult(request.sendHead());
        }

        for (Future<HttpClientResponse> response : opened) {
            awaitResult(response).exceptionHandler(closed -> {});
            assertThat(awaitResult(response).request().connection()).isSameAs(connection);
        }
        assertThat(connection.remoteSettings().getMaxConcurrentStreams()).isEqualTo(0x7FFF_FFFFL);
    }

    @Test
    void large_grpc_metadata_is_accepted() throws Exception {
        HttpClientRequest request =
                openGrpcRequest(frames.newHttp2Client(), "Echo").putHeader("token", "x".repeat(1 << 20));

        assertThat(sendAndAwaitResponse(request, sampleGrpcFrame()).status()).isEqualTo("0");
    }

    @Test
    void frequent_pings_are_all_acknowledged() throws Exception {
        byte[] ping = {0, 0, 8, 6, 0, 0, 0, 0, 0, 1, 2, 3, 4, 5, 6, 7, 8};
        int pongs = 0;
        try (Socket client = openHttp2Socket(frames.port());
                DataInputStream in = new DataInputStream(client.getInputStream())) {
            for (int i = 0; i < 500; i++) {
                client.getOutputStream().write(ping);
            }
            while (pongs < 500) {
                int lengthAndType = in.readInt();
                byte flags = in.readByte();
                in.readInt();
                in.readFully(new byte[lengthAndType >> 8]);
                boolean isPong = (lengthAndType & 0xFF) == 6 && flags == 1;
                pongs += isPong ? 1 : 0;
                assertThat(lengthAndType & 0xFF).as("no GOAWAY").isNotEqualTo(7);
            }
        }
    }

    /** Opens a socket and sends the HTTP/2 preface and settings. The socket does not respond to pings. */
    private static Socket openHttp2Socket(int port) throws IOException {
        Socket client = new Socket(InetAddress.getLoopbackAddress(), port);
        // Use a single write, because a server with a short keepalive could close the connection between two.
        client.getOutputStream()
                .write(Buffer.buffer("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")
                        .appendBytes(new byte[] {0, 0, 0, 4, 0, 0, 0, 0, 0})
                        .getBytes());
        return client;
    }

    @Test
    void connections_are_spread_over_the_event_loops() throws Exception {
        int loops = TransportServer.MAX_LOOPS;
        for (int i = 0; i < 2 * loops; i++) {
            sendAndAwaitResponse(openGrpcRequest(frames.newHttp2Client(), "Echo"), sampleGrpcFrame());
        }

        assertThat(threads).hasSize(loops);
    }

    @Test
    void graceful_shutdown_completes_unary_calls_and_ends_streams() throws Exception {
        HttpClient client = frames.newHttp2Client();
        HttpClientRequest stream = openGrpcRequest(client, "Chat");
        Future<HttpClientResponse> streamed = stream.response();
        awaitResult(stream.sendHead());
        HttpClientResponse chat = awaitResult(streamed);
        CompletableFuture<String> chatStatus = new CompletableFuture<>();
        chat.endHandler(end -> chatStatus.complete(chat.getTrailer("grpc-status")));
        HttpClientRequest later = openGrpcRequest(client, "Later");
        CompletableFuture<Object> goAway = new CompletableFuture<>();
        later.connection().goAwayHandler(goAway::complete);
        Thread closing = new Thread(frames.server()::close);
        CompletableFuture<FrameClient.GrpcResponse> response = CompletableFuture.supplyAsync(() -> {
            try {
                return sendAndAwaitResponse(later, sampleGrpcFrame());
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
        await().until(() -> !waiting.isEmpty());

        closing.start();
        goAway.join();
        assertThat(chatStatus.join()).isEqualTo("14");
        waiting.remove().send(new byte[3]);

        assertThat(response.join().body().length()).isEqualTo(8);
        closing.join();
    }

    @Test
    void client_that_ignores_keepalive_pings_is_disconnected() throws Exception {
        Vertx vertx = Vertx.vertx();
        int port = startServerWithKeepAlive(Duration.ofMillis(30), Duration.ofMillis(30), vertx);

        try (Socket unresponsive = openHttp2Socket(port);
                InputStream in = unresponsive.getInputStream()) {
            assertThat(in.readAllBytes()).isNotEmpty(); // The read returns when the server closes the connection.
        }
        awaitResult(vertx.close());
    }

    @Test
    void idle_client_that_acknowledges_pings_stays_connected() throws Exception {
        Vertx vertx = Vertx.vertx();
        int port = startServerWithKeepAlive(Duration.ofMillis(10), Duration.ofMinutes(1), vertx);
        HttpClient client = vertx.createHttpClient(new HttpClientOptions()
                .setProtocolVersion(HttpVersion.HTTP_2)
                .setHttp2ClearTextUpgrade(false)
                .setDefaultPort(port)
                .setDefaultHost("127.0.0.1"));
        HttpConnection connection =
                awaitResult(client.request(HttpMethod.GET, "/")).connection();
        AtomicInteger pings = new AtomicInteger();
        AtomicInteger closed = new AtomicInteger();
        connection.pingHandler(ping -> pings.incrementAndGet());
        connection.closeHandler(end -> closed.incrementAndGet());

        await().until(() -> pings.get() > 10);
        assertThat(closed).hasValue(0);
        // Keep the client referenced until here, because Vert.x closes unreferenced clients.
        awaitResult(client.close());
        awaitResult(vertx.close());
    }

    private static int startServerWithKeepAlive(Duration interval, Duration timeout, Vertx vertx) throws Exception {
        return awaitResult(vertx.createHttpServer()
                        .connectionHandler(connection -> {
                            ChannelHandlerContext context = VertxInternals.handlerContext(connection);
                            KeepAliveHandler.install(
                                    context, (Http2ConnectionHandler) context.handler(), interval, timeout);
                        })
                        .requestHandler(request -> request.response().end())
                        .listen(0, "127.0.0.1"))
                .actualPort();
    }
}
