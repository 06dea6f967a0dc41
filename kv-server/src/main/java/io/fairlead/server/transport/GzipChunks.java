package io.fairlead.server.transport;

import io.fairlead.server.api.http.BodySource.Chunk;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/** Compresses the chunks of one streamed body. It holds native memory until it is closed. <b>Threads:</b> any. */
final class GzipChunks implements AutoCloseable {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final GZIPOutputStream zip;

    GzipChunks() {
        try {
            zip = new GZIPOutputStream(out, 8 << 10) {
                {
                    def.setLevel(Deflater.BEST_SPEED);
                }
            };
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    synchronized Chunk compress(Chunk chunk) {
        try {
            zip.write(chunk.bytes());
            if (chunk.isLast()) {
                zip.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        byte[] compressed = out.toByteArray();
        out.reset();
        return new Chunk(compressed, chunk.isLast());
    }

    @Override
    public synchronized void close() {
        try {
            zip.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
