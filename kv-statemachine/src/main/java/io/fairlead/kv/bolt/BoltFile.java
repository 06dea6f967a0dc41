package io.fairlead.kv.bolt;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads a bbolt file that is not being written: the database of a stopped etcd member, or a snapshot, with or without a
 * trailing checksum.
 *
 * <p><b>Threads:</b> one at a time. <b>Memory:</b> one page per tree level, plus the largest value.
 *
 * <p><b>Failure:</b> throws {@link CorruptFileException} on an invalid structure. Only the pages that are read are
 * validated, and only {@link #checkDigest} detects corrupt values.
 */
public final class BoltFile implements Closeable {
    private static final int META_BYTES = BoltFormat.HEADER_BYTES + MetaPage.BYTES;

    /** The smallest page size to try when the first meta page is corrupt. */
    private static final int MIN_PAGE_BYTES = 512;

    private static final int MAX_PAGE_BYTES = 64 << 10;
    private static final int CHUNK_BYTES = 256 << 10;

    private final Path path;
    private final FileChannel channel;
    private final MetaPage meta;

    private BoltFile(Path path, FileChannel channel) throws IOException {
        this.path = path;
        this.channel = channel;
        meta = findNewestValidMetaPage();
        long pagesInFile = channel.size() / meta.pageBytes();
        if (meta.pages() < 0 || meta.pages() > pagesInFile) {
            throw corruptionError("it is truncated: it has " + channel.size() + " bytes, " + pagesInFile
                    + " pages, but should have " + Long.toUnsignedString(meta.pages()));
        }
    }

    public static BoltFile open(Path path) throws IOException {
        FileChannel channel = FileChannel.open(path, StandardOpenOption.READ);
        boolean isOpen = false;
        try {
            BoltFile file = new BoltFile(path, channel);
            isOpen = true;
            return file;
        } finally {
            if (!isOpen) {
                channel.close();
            }
        }
    }

    private MetaPage findNewestValidMetaPage() throws IOException {
        byte[] first = readMeta(0);
        String problem = MetaPage.validate(first);
        if (problem.isEmpty()) {
            MetaPage meta = MetaPage.read(first);
            byte[] second = readMeta(meta.pageBytes());
            boolean isNewer =
                    MetaPage.validate(second).isEmpty() && MetaPage.read(second).transaction() > meta.transaction();
            return isNewer ? MetaPage.read(second) : meta;
        }
        for (int pageBytes = MIN_PAGE_BYTES; pageBytes <= MAX_PAGE_BYTES; pageBytes *= 2) {
            byte[] second = readMeta(pageBytes);
            if (MetaPage.validate(second).isEmpty() && MetaPage.read(second).pageBytes() == pageBytes) {
                return MetaPage.read(second);
            }
        }
        throw corruptionError("its first meta page is invalid (" + problem + "), and so is the second");
    }

    /** Reads a meta page. Bytes past the end of the file are returned as zeros. */
    private byte[] readMeta(long offset) throws IOException {
        return readBytes(offset, (int) Math.max(0, Math.min(META_BYTES, channel.size() - offset)), META_BYTES);
    }

    private byte[] readBytes(long offset, int length, int arrayLength) throws IOException {
        byte[] bytes = new byte[arrayLength];
        ByteBuffer target = ByteBuffer.wrap(bytes, 0, length);
        while (target.hasRemaining()) {
            if (channel.read(target, offset + target.position()) < 0) {
                throw corruptionError("it was truncated while it was being read");
            }
        }
        return bytes;
    }

    private CorruptFileException corruptionError(String problem) {
        return new CorruptFileException(path, problem);
    }

    /** Returns the size of the database's pages, excluding trailing data such as a checksum. */
    public long sizeBytes() {
        return meta.pages() * meta.pageBytes();
    }

    /** Returns the names of all buckets, in sorted order. */
    public List<String> readBucketNames() throws IOException {
        List<String> names = new ArrayList<>();
        walkTree(readPage(meta.root()), (leaf, element, key) -> {
            names.add(new String(key, StandardCharsets.UTF_8));
            return true;
        });
        return names;
    }

    /** Visits the records of a bucket in key order. Does nothing if the bucket does not exist. */
    public void visitBucket(String bucket, Visitor visitor) throws IOException {
        byte[] name = bucket.getBytes(StandardCharsets.UTF_8);
        walkTree(readPage(meta.root()), (leaf, element, key) -> {
            if (!Arrays.equals(key, name)) {
                return true;
            }
            if (!leaf.isBucket(element)) {
                throw leaf.corruptionError("has a record where the bucket " + bucket + " should be");
            }
            walkTree(readRootPage(bucket, leaf.value(element)), (records, record, recordKey) -> {
                if (records.isBucket(record)) {
                    throw records.corruptionError("has a bucket inside the bucket " + bucket);
                }
                return visitor.visit(recordKey, records.value(record));
            });
            return false;
        });
    }

    /** Receives the records of a bucket in key order. */
    public interface Visitor {
        /** Receives a record, and may keep the arrays. Returns false to stop the iteration. */
        boolean visit(byte[] key, byte[] value) throws IOException;
    }

    private void walkTree(StoredPage root, TreeWalker.Visitor visitor) throws IOException {
        new TreeWalker(this::readPage, visitor).walkFromRoot(root);
    }

    /** Returns the root page of a bucket. A small bucket has this page inline, after its header. */
    private StoredPage readRootPage(String bucket, byte[] value) throws IOException {
        if (value.length < BoltFormat.BUCKET_BYTES) {
            throw corruptionError("the header of bucket " + bucket + " has only " + value.length + " bytes");
        }
        long root = BoltFormat.getLong(value, 0);
        if (root != 0) {
            return readPage(root);
        }
        byte[] page = Arrays.copyOfRange(value, BoltFormat.BUCKET_BYTES, value.length);
        if (page.length < BoltFormat.HEADER_BYTES) {
            throw corruptionError("the bucket " + bucket + " has an inline page of only " + page.length + " bytes");
        }
        return new StoredPage(
                new StoredPage.Source() {
                    @Override
                    public byte[] visitBucket(long offset, int length) {
                        return Arrays.copyOfRange(page, (int) offset, (int) offset + length);
                    }

                    @Override
                    public CorruptFileException corruptionError(String problem) {
                        return BoltFile.this.corruptionError(problem);
                    }
                },
                "the page in the bucket " + bucket,
                page,
                page.length);
    }

    /**
     * Verifies the SHA-256 checksum at the end of a snapshot, by reading the whole file.
     *
     * @return false if the file has no checksum, and so is not a snapshot
     */
    public boolean checkDigest() throws IOException {
        MessageDigest sha256 = newSha256Digest();
        long length = channel.size() - sha256.getDigestLength();
        if (length % MIN_PAGE_BYTES != 0) {
            return false;
        }
        for (long offset = 0; offset < length; offset += CHUNK_BYTES) {
            int chunkLength = (int) Math.min(CHUNK_BYTES, length - offset);
            sha256.update(readBytes(offset, chunkLength, chunkLength));
        }
        if (!Arrays.equals(sha256.digest(), readBytes(length, sha256.getDigestLength(), sha256.getDigestLength()))) {
            throw corruptionError("its SHA-256 checksum does not match its contents");
        }
        return true;
    }

    private static MessageDigest newSha256Digest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available in this JVM", e);
        }
    }

    private StoredPage readPage(long id) throws IOException {
        if (id < 2 || id >= meta.pages()) {
            throw corruptionError(
                    "it refers to invalid page " + Long.toUnsignedString(id) + "; the page count is " + meta.pages());
        }
        long begin = id * meta.pageBytes();
        byte[] first = readBytes(begin, meta.pageBytes(), meta.pageBytes());
        if (BoltFormat.getLong(first, 0) != id) {
            throw corruptionError(
                    "page " + id + " has the header of page " + Long.toUnsignedString(BoltFormat.getLong(first, 0)));
        }
        long overflowPages = Integer.toUnsignedLong(BoltFormat.getInt(first, 12));
        if (overflowPages >= meta.pages() - id) {
            throw corruptionError("page " + id + " has " + overflowPages
                    + " overflow pages, but the page count is only " + meta.pages());
        }
        long bytes = (overflowPages + 1) * meta.pageBytes();
        int headBytes = (int) Math.min(bytes, StoredPage.MAX_HEAD_BYTES);
        byte[] head = overflowPages == 0 ? first : readBytes(begin, headBytes, headBytes);
        return new StoredPage(
                new StoredPage.Source() {
                    @Override
                    public byte[] visitBucket(long offset, int length) throws IOException {
                        return offset + length <= head.length
                                ? Arrays.copyOfRange(head, (int) offset, (int) offset + length)
                                : BoltFile.this.readBytes(begin + offset, length, length);
                    }

                    @Override
                    public CorruptFileException corruptionError(String problem) {
                        return BoltFile.this.corruptionError(problem);
                    }
                },
                "page " + id,
                head,
                bytes);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
