package io.fairlead.server.members;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PeerHttpHandlerTest {
    private final PeerHttpHandler handler = new PeerHttpHandler(1, List::of, "{}");
    private final EmbeddedChannel channel = new EmbeddedChannel();

    @BeforeEach
    void installHandler() {
        channel.freezeTime();
        handler.accept(channel.pipeline());
    }

    private void writeInboundText(String text) {
        channel.writeInbound(Unpooled.copiedBuffer(text, UTF_8));
    }

    @Test
    void only_the_first_request_of_a_connection_is_processed() {
        AtomicInteger calls = new AtomicInteger();
        handler.add("/slow", query -> {
            calls.incrementAndGet();
            return new CompletableFuture<>();
        });

        writeInboundText("GET /slow HTTP/1.1\r\n\r\n".repeat(3));
        // The endpoints are called in order, so the request of another connection comes after all of these.
        CompletableFuture<Boolean> later = new CompletableFuture<>();
        handler.add("/later", query -> {
            later.complete(true);
            return new CompletableFuture<>();
        });
        EmbeddedChannel other = new EmbeddedChannel();
        handler.accept(other.pipeline());
        other.writeInbound(Unpooled.copiedBuffer("GET /later HTTP/1.1\r\n\r\n", UTF_8));
        later.join();

        assertThat(calls).hasValue(1);
        assertThat(channel.config().isAutoRead()).isFalse();
    }

    @Test
    void request_with_too_long_headers_is_rejected() {
        writeInboundText("GET /version HTTP/1.1\r\nA: " + "a".repeat(10_000));

        ByteBuf response = channel.readOutbound();
        assertThat(response.toString(UTF_8)).startsWith("HTTP/1.1 400");
        response.release();
    }

    @Test
    void browser_is_rejected() {
        writeInboundText("GET /members HTTP/1.1\r\nAccept-Language: en\r\n\r\n");

        ByteBuf response = channel.readOutbound();
        assertThat(response.toString(UTF_8)).startsWith("HTTP/1.1 403");
        response.release();
    }

    @Test
    void sending_slowly_does_not_extend_the_deadline() {
        for (String part : List.of("GET /ver", "sion")) {
            writeInboundText(part);
            channel.advanceTimeBy(6, TimeUnit.SECONDS);
            channel.runScheduledPendingTasks();
        }

        assertThat(channel.isOpen()).isFalse();
    }
}
