package io.fairlead.kv;

import io.fairlead.kv.backup.Bucket;
import io.fairlead.kv.backup.ChunkedOutputStream;
import io.fairlead.kv.backup.EtcdBuckets;
import io.fairlead.kv.bolt.BoltWriter;
import io.fairlead.kv.bolt.Layout;
import io.fairlead.kv.mvcc.HeldView;
import io.fairlead.kv.mvcc.View;
import io.fairlead.kv.proto.Member;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Streams a point-in-time backup of the whole store in etcd's database format, which {@code etcdctl snapshot restore}
 * accepts.
 *
 * <p>The store is read twice. The first pass computes the size and layout of the file, which its header contains. The
 * second pass produces the contents. A backup of any size therefore needs no temporary disk space and leaves no files
 * after a failure. The store retains old versions until the backup is closed. If it {@linkplain KvStore#abortSlowReads
 * needs their space} before that, the next step throws {@link IllegalStateException}.
 *
 * <p><b>Threads:</b> one at a time; calls may block on disk I/O. Any thread may call {@link #close}. {@link #measure}
 * and {@link #next} each do a small part of the work, so that other tasks can run in between.
 *
 * <p><b>Memory:</b> a few chunks of the file, plus a few copies of the largest value.
 */
public final class KvBackup implements AutoCloseable {
    /** The etcd storage version of the backup. */
    public static final String VERSION = EtcdBuckets.STORAGE_VERSION;

    private static final int STEP_BYTES = 256 << 10;

    private final View view;
    private final List<Member> members;
    private final ChunkedOutputStream blobs;
    private final HeldView heldView;
    private @Nullable BucketPass pass;
    private @Nullable Layout layout;

    /**
     * Starts a backup.
     *
     * @param view owned by this object until {@link #close}
     * @param members the members of the cluster
     * @param blobBytes the size of the chunks in which the file is returned
     */
    KvBackup(View view, List<Member> members, int blobBytes) {
        this.view = view;
        this.members = members;
        blobs = new ChunkedOutputStream(blobBytes);
        heldView = new HeldView(view);
        heldView.allowAbort();
    }

    /** One pass over all buckets. */
    private static final class BucketPass {
        private final BoltWriter out;
        private final Iterator<Bucket> remainingBuckets;
        private @Nullable Bucket current;

        BucketPass(BoltWriter out, List<Bucket> buckets) {
            this.out = out;
            remainingBuckets = buckets.iterator();
        }

        /** Writes the next part. Returns the layout when the pass is complete. */
        @Nullable Layout writeNextPart() throws IOException {
            if (current == null) {
                if (!remainingBuckets.hasNext()) {
                    return out.finish();
                }
                current = remainingBuckets.next();
                out.beginBucket(current.name());
            }
            if (!current.writeTo(out, STEP_BYTES)) {
                out.endBucket();
                current = null;
            }
            return null;
        }
    }

    /**
     * Performs the next step of computing the file size.
     *
     * @return false if the size is now known or the backup is closed
     */
    public boolean measure() {
        if (layout != null || !heldView.tryRetain()) {
            return false;
        }
        try {
            if (pass == null) {
                pass = new BucketPass(BoltWriter.forMeasuring(), EtcdBuckets.of(view, members));
            }
            layout = pass.writeNextPart();
            if (layout == null) {
                return true;
            }
            pass = new BucketPass(new BoltWriter(blobs, layout), EtcdBuckets.of(view, members));
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e); // Cannot happen: the output stream writes to memory.
        } finally {
            view.release();
        }
    }

    /** Returns the size of the file in bytes. The size must have been measured first. */
    public long bytes() {
        if (layout == null) {
            throw new IllegalStateException("the size of the backup is not known yet; call measureAll() first");
        }
        return layout.fileSizeBytes();
    }

    /** Returns the next chunks of the file. The list is empty after the last chunk and after {@link #close}. */
    public List<byte[]> next() {
        if (layout == null) {
            throw new IllegalStateException("the size of the backup is not known yet; call measureAll() first");
        }
        try {
            while (pass != null && !blobs.hasCompletedChunks() && heldView.tryRetain()) {
                try {
                    if (pass.writeNextPart() != null) {
                        pass = null;
                        blobs.close();
                    }
                } finally {
                    view.release();
                }
            }
            return heldView.isClosed() ? List.of() : blobs.takeChunks();
        } catch (IOException e) {
            throw new UncheckedIOException(e); // Cannot happen: the output stream writes to memory.
        }
    }

    /**
     * Computes the file size in a single call.
     *
     * @throws IOException if the backup is closed
     */
    public void measureAll() throws IOException {
        boolean hasMore = true;
        while (hasMore) {
            hasMore = measure();
        }
        if (layout == null) {
            throw closedException();
        }
    }

    /**
     * Writes the whole file followed by its SHA-256 checksum, which is the format of etcd snapshots.
     *
     * @throws IOException if writing fails or the backup is closed during the call
     */
    public void writeTo(OutputStream out) throws IOException {
        measureAll();
        long bytes = bytes();
        MessageDigest digest = newSha256Digest();
        long written = 0;
        for (List<byte[]> chunks = next(); !chunks.isEmpty(); chunks = next()) {
            for (byte[] blob : chunks) {
                digest.update(blob);
                out.write(blob);
                written += blob.length;
            }
        }
        if (written < bytes) {
            throw closedException();
        }
        out.write(digest.digest());
    }

    private static IOException closedException() {
        return new IOException("the backup was closed before it was completely written");
    }

    private static MessageDigest newSha256Digest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available in this JVM", e);
        }
    }

    /** Releases the view of the store. */
    @Override
    public void close() {
        heldView.close();
    }
}
