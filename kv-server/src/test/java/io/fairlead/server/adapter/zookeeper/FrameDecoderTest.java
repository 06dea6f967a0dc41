package io.fairlead.server.adapter.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fairlead.server.OffsetBuffers;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import org.junit.jupiter.api.Test;

class FrameDecoderTest {
    private static final List<String> PAYLOADS = List.of("first", "", "0123456789".repeat(20), "größe");

    @Test
    void frames_are_reassembled_from_chunks_of_any_size() {
        ByteBuf encoded = encodePayloads();
        for (int chunkBytes = 1; chunkBytes <= encoded.readableBytes(); chunkBytes++) {
            EmbeddedChannel channel = new EmbeddedChannel(new FrameDecoder(200));

            channel.writeInbound(OffsetBuffers.split(encoded, chunkBytes).toArray());

            assertThat(channel.inboundMessages().stream().map(frame -> new String((byte[]) frame, UTF_8)))
                    .as("chunks of %d bytes", chunkBytes)
                    .containsExactlyElementsOf(PAYLOADS);
            channel.finishAndReleaseAll();
        }
    }

    @Test
    void jute_fields_are_read_from_buffer_with_offset() {
        ByteBuf strings =
                OffsetBuffers.split(encodePayloads(), Integer.MAX_VALUE).get(0);
        ByteBuf buffers = strings.duplicate();

        for (String payload : PAYLOADS) {
            assertThat(Jute.readString(strings)).isEqualTo(payload);
            assertThat(Jute.readBuffer(buffers)).isEqualTo(ByteString.copyFromUtf8(payload));
        }
    }

    private static ByteBuf encodePayloads() {
        ByteBuf encoded = Unpooled.buffer();
        PAYLOADS.forEach(payload -> Jute.writeString(encoded, payload));
        return encoded;
    }
}
