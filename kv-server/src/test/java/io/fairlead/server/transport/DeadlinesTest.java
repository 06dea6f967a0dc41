package io.fairlead.server.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.limits.MemoryBudget;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DeadlinesTest {
    private final MemoryBudget budget = MemoryBudget.forHeap();

    private static void advanceChannelTime(EmbeddedChannel channel, long seconds) {
        channel.advanceTimeBy(seconds, TimeUnit.SECONDS);
        channel.runPendingTasks();
        channel.runPendingTasks();
    }

    @Test
    void headers_that_trickle_in_do_not_extend_their_deadline() {
        long before = TransportLimits.HEAD_SECONDS.timesExceeded();
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.freezeTime();
        ConnectionGuard.of(channel, budget);

        advanceChannelTime(channel, TransportLimits.HEAD_SECONDS.max() - 1);
        channel.writeInbound(Unpooled.wrappedBuffer("GET / HT".getBytes(UTF_8)));
        assertThat(channel.isOpen()).isTrue();
        advanceChannelTime(channel, 1);

        assertThat(channel.isOpen()).isFalse();
        assertThat(TransportLimits.HEAD_SECONDS.timesExceeded()).isGreaterThan(before);
    }

    @Test
    void each_keepalive_ping_gets_the_whole_timeout() {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.freezeTime();
        Http2ConnectionHandler http2 = new Http2ConnectionHandlerBuilder()
                .frameListener(new Http2FrameAdapter())
                .build();
        channel.pipeline().addLast(http2);
        KeepAliveHandler.install(
                channel.pipeline().context(http2), http2, Duration.ofSeconds(2), Duration.ofSeconds(8));

        for (int ping = 0; ping < 5; ping++) {
            advanceChannelTime(channel, 2);
            advanceChannelTime(channel, 3);
            assertThat(channel.isOpen()).as("open during ping %d", ping).isTrue();
            channel.writeInbound(Unpooled.EMPTY_BUFFER); // Any read counts as the response.
        }
        advanceChannelTime(channel, 2);
        advanceChannelTime(channel, 7);
        assertThat(channel.isOpen()).isTrue();
        advanceChannelTime(channel, 1);

        assertThat(channel.isOpen()).isFalse();
        channel.finishAndReleaseAll();
    }

    @Test
    void client_that_reads_nothing_of_a_response_is_disconnected() throws Exception {
        long before = TransportLimits.UNREAD_SECONDS.timesExceeded();
        Vertx vertx = Vertx.vertx();
        Promise<Void> closed = Promise.promise();
        try (Socket socket = new Socket()) {
            HttpServer server = FrameClient.awaitResult(vertx.createHttpServer()
                    .requestHandler(request -> {
                        request.connection().closeHandler(closed::tryComplete);
                        new HttpResponseWriter(request, vertx.getOrCreateContext(), ClientMemory.of(budget), 50)
                                .write(WebResponse.of(200, "", HttpBody.of(new byte[16 << 20])), closed::tryFail);
                    })
                    .listen(0, "127.0.0.1"));
            socket.setReceiveBufferSize(4 << 10);
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.actualPort()));
            socket.getOutputStream().write("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(UTF_8));

            FrameClient.awaitResult(closed.future());

            assertThat(TransportLimits.UNREAD_SECONDS.timesExceeded()).isGreaterThan(before);
        } finally {
            FrameClient.awaitResult(vertx.close());
        }
    }
}
