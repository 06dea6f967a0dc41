package io.fairlead.server.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.OffsetBuffers;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DecoderOffsetsTest {
    @Test
    void grpc_messages_are_reassembled_from_chunks_of_any_size() {
        // The long message exceeds the initial capacity, and the low byte of its length has the sign bit set.
        List<String> messages = List.of("first", "", "0123456789".repeat(120), "last");
        ByteBuf encoded = Unpooled.buffer();
        messages.forEach(
                message -> encoded.writeByte(0).writeInt(message.length()).writeCharSequence(message, UTF_8));

        for (int chunkBytes = 1; chunkBytes <= encoded.readableBytes(); chunkBytes++) {
            MessageReader reader = new MessageReader(1200);
            List<String> decoded = new ArrayList<>();
            for (ByteBuf chunk : OffsetBuffers.split(encoded, chunkBytes)) {
                for (byte[] message = reader.read(chunk); message != null; message = reader.read(chunk)) {
                    decoded.add(new String(message, 0, reader.length(), UTF_8));
                }
            }
            assertThat(decoded).as("chunks of %d bytes", chunkBytes).isEqualTo(messages);
        }
    }

    @Test
    void tls_handshake_is_detected_at_reader_index() {
        EmbeddedChannel channel = new EmbeddedChannel(new TlsDetector(null));

        channel.writeInbound(Unpooled.wrappedBuffer(new byte[] {'G', 0x16}).skipBytes(1));

        assertThat(channel.isOpen()).isFalse();
    }
}
