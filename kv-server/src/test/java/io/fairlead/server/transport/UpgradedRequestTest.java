package io.fairlead.server.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fairlead.server.ServerConfig.HostPortUrl;
import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.MemoryBudget.Use;
import io.fairlead.server.rpc.Rpcs;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.vertx.core.http.HttpServerRequest;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The request that carries {@code Upgrade: h2c}, as Java's HttpClient sends it, has the limits of any other stream. */
class UpgradedRequestTest {
    private static final String PREFACE_AND_SETTINGS = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0";
    private static final String CANCEL_STREAM_1 = "\0\0\4\3\0\0\0\0\1\0\0\0\10";

    private final MemoryBudget budget = MemoryBudget.forHeap();
    private final CompletableFuture<HttpServerRequest> received = new CompletableFuture<>();
    private final TransportServer server;
    private final Socket client;

    UpgradedRequestTest() throws IOException {
        int port = FreePort.next();
        GrpcDispatcher grpc = new GrpcDispatcher(
                new Rpcs(),
                ClientMemory.of(budget),
                Admission.EVERYBODY,
                FrameClient.MAX_MESSAGE_BYTES,
                () -> true,
                FrameClient.ELECTION_TIMEOUT);
        server = TransportServer.open(
                List.of(new HostPortUrl("127.0.0.1", port)), grpc, request -> received.complete(request.pause()));
        client = new Socket(InetAddress.getLoopbackAddress(), port);
        client.setSoTimeout(20_000);
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        server.kill();
    }

    private void send(String text) throws IOException {
        client.getOutputStream().write(text.getBytes(UTF_8));
    }

    private void sendUpgrade(String header) throws IOException {
        send("POST / HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\n"
                + "HTTP2-Settings: AAMAAABk\r\n" + header + "\r\n\r\n");
    }

    private Http2Error awaitReset() throws IOException {
        DataInputStream in = new DataInputStream(client.getInputStream());
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            head.append((char) in.readByte());
        }
        while (true) {
            int lengthAndType = in.readInt();
            in.skipNBytes(5);
            if ((lengthAndType & 0xFF) == Http2FrameTypes.RST_STREAM) {
                return Http2Error.valueOf(in.readInt());
            }
            in.skipNBytes(lengthAndType >> 8);
        }
    }

    @Test
    void connection_is_not_replaceable_until_the_request_ends() throws Exception {
        sendUpgrade("Content-Length: 0");
        ConnectionLimiter.Connection connection =
                ConnectionLimiter.of(VertxInternals.channel(received.get(60, TimeUnit.SECONDS)));

        assertThat(connection).extracting("isUsed", "isIdle").containsExactly(true, false);

        send(PREFACE_AND_SETTINGS + CANCEL_STREAM_1);
        await().untilAsserted(() -> assertThat(connection).extracting("isIdle").isEqualTo(true));
    }

    @Test
    void large_headers_are_charged_until_the_request_ends() throws Exception {
        sendUpgrade("X: " + "x".repeat(500_000));
        received.get(60, TimeUnit.SECONDS);

        assertThat(budget.bytes(Use.SUBSCRIPTIONS)).isGreaterThan(400_000);

        send(PREFACE_AND_SETTINGS + CANCEL_STREAM_1);
        await().until(() -> budget.bytes(Use.SUBSCRIPTIONS) + budget.bytes(Use.REQUESTS) == 0);
    }

    @Test
    void large_headers_are_rejected_when_the_budget_is_used_up() throws IOException {
        budget.open(Use.SUBSCRIPTIONS).charge(budget.maxBytes(Use.SUBSCRIPTIONS));

        sendUpgrade("X: " + "x".repeat(50_000));

        assertThat(awaitReset()).isEqualTo(Http2Error.ENHANCE_YOUR_CALM);
        assertThat(received).isNotDone();
    }

    @Test
    void body_of_a_paused_request_is_charged_until_the_request_ends() throws IOException {
        sendUpgrade("Content-Length: 1000000");
        send("x".repeat(1_000_000) + PREFACE_AND_SETTINGS);

        await().until(() -> budget.bytes(Use.SUBSCRIPTIONS) > 900_000);

        send(CANCEL_STREAM_1);
        await().until(() -> budget.bytes(Use.SUBSCRIPTIONS) == 0);
    }

    @Test
    void body_beyond_the_stream_window_is_rejected_when_the_budget_is_used_up() throws IOException {
        budget.open(Use.SUBSCRIPTIONS).charge(budget.maxBytes(Use.SUBSCRIPTIONS));

        sendUpgrade("Content-Length: 100000");
        send("x".repeat(100_000));

        assertThat(awaitReset()).isEqualTo(Http2Error.ENHANCE_YOUR_CALM);
    }

    @Test
    void invalid_content_length_is_rejected() throws IOException {
        sendUpgrade("Content-Length: many");

        assertThat(awaitReset()).isEqualTo(Http2Error.PROTOCOL_ERROR);
        assertThat(received).isNotDone();
    }
}
