package io.fairlead.server.transport;

import io.fairlead.chaos.input.Decoder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;

/** The fuzz target for gRPC message framing in HTTP/2 data frames. */
public final class GrpcFramingInput {
    private static final int MAX_MESSAGE_BYTES = 1 << 20;

    private GrpcFramingInput() {}

    /** Returns the fuzz target for the messages of a gRPC call. */
    public static List<Decoder> decoders() {
        byte[] twoMessages = {0, 0, 0, 0, 3, 1, 2, 3, 0, 0, 0, 0, 1, 7};
        return List.of(new Decoder(
                "gRPC: messages of a call", List.of(twoMessages), IllegalArgumentException.class, input -> {
                    MessageReader reader = new MessageReader(MAX_MESSAGE_BYTES);
                    ByteBuf data = Unpooled.wrappedBuffer(input);
                    while (data.isReadable() && reader.error() == null) {
                        reader.read(data.readSlice(Math.min(data.readableBytes(), 1 + data.readerIndex() % 7)));
                    }
                    return null;
                }));
    }
}
