package io.fairlead.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Creates buffers whose array offset and reader index are not zero, like the buffers that a decoder gets from Netty. */
public final class OffsetBuffers {
    private OffsetBuffers() {}

    /** Splits the readable bytes into chunks. Each chunk is surrounded by unrelated bytes in its backing array. */
    public static List<ByteBuf> split(ByteBuf data, int chunkBytes) {
        List<ByteBuf> chunks = new ArrayList<>();
        ByteBuf remaining = data.duplicate();
        while (remaining.isReadable()) {
            int length = Math.min(chunkBytes, remaining.readableBytes());
            byte[] array = new byte[length + 16];
            Arrays.fill(array, (byte) 0x7f);
            chunks.add(
                    Unpooled.wrappedBuffer(array, 3, length + 10).setIndex(5, 5).writeBytes(remaining, length));
        }
        return chunks;
    }
}
