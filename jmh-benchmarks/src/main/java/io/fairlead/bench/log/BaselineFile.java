package io.fairlead.bench.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** The baseline for log benchmarks: writes and syncs to a preallocated file, wrapping around at its end. */
final class BaselineFile implements AutoCloseable {
    private final FileChannel channel;
    private final long bytes;
    private final ByteBuffer batch;
    private long position;

    BaselineFile(Path path, int bytes, int batchBytes) throws IOException {
        this.channel = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        this.bytes = bytes;
        this.batch = ByteBuffer.allocateDirect(batchBytes);
        while (batch.hasRemaining()) {
            batch.put((byte) batch.position());
        }
        for (long at = 0; at < bytes; at += batchBytes) {
            channel.write(batch.rewind(), at);
        }
        channel.force(true);
    }

    void appendAndSyncBatch() throws IOException {
        if (position + batch.capacity() > bytes) {
            position = 0;
        }
        position += channel.write(batch.rewind(), position);
        channel.force(false);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
