package io.fairlead.kv.bolt;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Writes a bbolt file sequentially, in bucket and key order. The meta pages at the start refer to the last pages, so
 * the caller writes everything twice: the first pass discards its output and computes the {@link Layout}. No temporary
 * file is needed.
 *
 * <p><b>Threads:</b> one at a time. <b>Memory:</b> one page per tree level, plus the largest value.
 */
public final class BoltWriter {
    private final PageWriter out;
    private final Layout layout;
    private final TreeWriter root;
    private byte[] bucketName = {};
    private @Nullable TreeWriter bucket;

    /**
     * Creates a writer for the second pass, which must write the same records as the pass that computed {@code layout}.
     */
    public BoltWriter(OutputStream target, Layout layout) throws IOException {
        this.layout = layout;
        out = new PageWriter(target);
        root = new TreeWriter(out);
        long freeList = 2;
        out.write(new MetaPage(BoltFormat.PAGE_BYTES, layout.root(), freeList, layout.pages(), 0).toPage());
        out.write(new MetaPage(BoltFormat.PAGE_BYTES, layout.root(), freeList, layout.pages(), 1).toPage());
        out.write(new PageBuffer(BoltFormat.FREE_LIST));
    }

    /** Creates a writer for the first pass, which discards its output and only computes the layout. */
    public static BoltWriter forMeasuring() throws IOException {
        return new BoltWriter(OutputStream.nullOutputStream(), Layout.UNKNOWN);
    }

    /** Begins a bucket. Buckets must be written in name order. */
    public void beginBucket(String name) {
        if (bucket != null) {
            throw new IllegalStateException("the current bucket has not been ended");
        }
        bucketName = name.getBytes(StandardCharsets.UTF_8);
        bucket = new TreeWriter(out);
    }

    /**
     * Writes the bucket's next record.
     *
     * @param key 1 to 32,768 bytes, greater than the previous key; the writer keeps the array
     * @param value an array that begins with the value
     * @param valueLength the length of the value
     */
    public void put(byte[] key, byte[] value, int valueLength) throws IOException {
        currentBucket().add(0, key, value, valueLength);
    }

    public void endBucket() throws IOException {
        TreeWriter written = currentBucket();
        byte[] value;
        if (written.isEmpty()) { // Store an empty leaf page inline, as bbolt does for small buckets.
            value = new byte[BoltFormat.BUCKET_BYTES + BoltFormat.HEADER_BYTES];
            BoltFormat.putLong(value, BoltFormat.BUCKET_BYTES + 8, BoltFormat.LEAF);
        } else {
            value = new byte[BoltFormat.BUCKET_BYTES];
            BoltFormat.putLong(value, 0, written.finish());
        }
        root.add(BoltFormat.IS_BUCKET, bucketName, value, value.length);
        bucket = null;
    }

    private TreeWriter currentBucket() {
        if (bucket == null) {
            throw new IllegalStateException("no bucket is being written");
        }
        return bucket;
    }

    /** Writes the remaining pages and returns the file's layout. */
    public Layout finish() throws IOException {
        if (bucket != null) {
            throw new IllegalStateException("the current bucket has not been ended");
        }
        Layout found = new Layout(root.finish(), out.pageCount());
        if (!layout.equals(Layout.UNKNOWN) && !layout.equals(found)) {
            throw new IllegalStateException(
                    "the backup differs from its measured layout: measured " + layout + ", written " + found);
        }
        return found;
    }
}
