package io.fairlead.cli.kvctl.zookeeper;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.compression.Snappy;
import java.io.IOException;
import java.io.InputStream;

/** Decompresses the stream format of snappy-java: a header, then blocks that each start with their length. */
final class SnappyBlocks extends InputStream {
    static final int MAGIC = 0x8253;
    private static final int HEADER_BYTES = 16;

    private final JuteInput in;
    private final ByteBuf block = Unpooled.buffer(32 << 10, 16 << 20);

    /** Creates the stream. {@code compressed} must support {@link #mark}. */
    SnappyBlocks(InputStream compressed) throws IOException {
        in = new JuteInput(compressed);
        in.readFully(new byte[HEADER_BYTES]);
    }

    @Override
    public int read() throws IOException {
        return decompressNextBlock() ? block.readUnsignedByte() : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (!decompressNextBlock()) {
            return -1;
        }
        int count = Math.min(length, block.readableBytes());
        block.readBytes(target, offset, count);
        return count;
    }

    private boolean decompressNextBlock() throws IOException {
        while (!block.isReadable()) {
            in.mark(1);
            if (in.read() < 0) {
                return false;
            }
            in.reset();
            byte[] compressed = in.readBuffer();
            try {
                new Snappy()
                        .decode(Unpooled.wrappedBuffer(compressed == null ? new byte[0] : compressed), block.clear());
            } catch (RuntimeException e) {
                throw new IOException("invalid Snappy block", e);
            }
        }
        return true;
    }
}
