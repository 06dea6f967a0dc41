package io.fairlead.kv.backup;

import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** An output stream that splits its data into chunks of equal size. The last chunk may be shorter. */
public final class ChunkedOutputStream extends OutputStream {
    private final int blobBytes;
    private List<byte[]> completed = new ArrayList<>();
    private byte[] current;
    private int length;

    public ChunkedOutputStream(int blobBytes) {
        this.blobBytes = blobBytes;
        current = new byte[blobBytes];
    }

    @Override
    public void write(int b) {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] source, int offset, int count) {
        int from = offset;
        int end = offset + count;
        while (from < end) {
            int copied = Math.min(end - from, blobBytes - length);
            System.arraycopy(source, from, current, length, copied);
            from += copied;
            length += copied;
            if (length == blobBytes) {
                completed.add(current);
                current = new byte[blobBytes];
                length = 0;
            }
        }
    }

    /** Ends the stream. Any buffered bytes become the last chunk. */
    @Override
    public void close() {
        if (length > 0) {
            completed.add(Arrays.copyOf(current, length));
            length = 0;
        }
    }

    public boolean hasCompletedChunks() {
        return !completed.isEmpty();
    }

    /** Returns and removes the completed chunks. */
    public List<byte[]> takeChunks() {
        List<byte[]> taken = completed;
        completed = new ArrayList<>();
        return taken;
    }
}
