package io.fairlead.kv.backup;

import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** An output stream that splits its data into chunks of equal size. The last chunk may be shorter. */
public final class Blobs extends OutputStream {
    private final int blobBytes;
    private List<byte[]> whole = new ArrayList<>();
    private byte[] begun;
    private int length;

    public Blobs(int blobBytes) {
        this.blobBytes = blobBytes;
        begun = new byte[blobBytes];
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
            int now = Math.min(end - from, blobBytes - length);
            System.arraycopy(source, from, begun, length, now);
            from += now;
            length += now;
            if (length == blobBytes) {
                whole.add(begun);
                begun = new byte[blobBytes];
                length = 0;
            }
        }
    }

    /** Ends the stream. Any buffered bytes become the last chunk. */
    @Override
    public void close() {
        if (length > 0) {
            whole.add(Arrays.copyOf(begun, length));
            length = 0;
        }
    }

    public boolean hasAny() {
        return !whole.isEmpty();
    }

    /** Returns and removes the completed chunks. */
    public List<byte[]> take() {
        List<byte[]> taken = whole;
        whole = new ArrayList<>();
        return taken;
    }
}
