package io.fairlead.raft.storage;

import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.DiskFile;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.zip.CRC32C;

/**
 * Reads a stored snapshot as one sequence of bytes, whether it is one file or the files of a checkpoint.
 *
 * <p><b>Threads:</b> immutable once created. No file stays open between calls.
 *
 * <p><b>Memory:</b> two map entries per file.
 */
final class SnapshotContents {
    private final Disk disk;
    private final String name;
    private final TreeMap<Long, Range> rangesByOffset = new TreeMap<>();
    private long size;

    private record Range(String path, long position, long length) {}

    private SnapshotContents(Disk disk, String name) {
        this.disk = disk;
        this.name = name;
    }

    /** Returns the path of the main file, for messages. */
    String name() {
        return name;
    }

    static SnapshotContents ofFile(Disk disk, String path) throws IOException {
        SnapshotContents contents = new SnapshotContents(disk, path);
        try (DiskFile file = disk.open(path, false)) {
            contents.append(path, 0, file.size());
        }
        return contents;
    }

    /**
     * Presents the files of a checkpoint as a {@link FileArchive}. A corrupt list results in empty contents.
     *
     * @param listPath the file that holds the archive without the contents of its files
     * @param filePaths returns the path of each file that is not empty, numbered from 0
     */
    static SnapshotContents ofCheckpoint(Disk disk, String listPath, IntFunction<String> filePaths) throws IOException {
        ByteBuffer list;
        try (DiskFile file = disk.open(listPath, false)) {
            list = DiskFiles.readFully(file, ByteBuffer.allocate(Math.toIntExact(file.size())), 0);
        }
        SnapshotContents contents = new SnapshotContents(disk, listPath);
        ByteArrayInputStream unread = new ByteArrayInputStream(list.array(), 0, list.limit());
        try {
            FileArchive.readItems(new DataInputStream(unread), item -> {
                if (item.length() > 0) {
                    int fileNumber = contents.rangesByOffset.size() / 2;
                    int headerBytes = list.remaining() - unread.available();
                    contents.append(listPath, list.position(), headerBytes);
                    contents.append(filePaths.apply(fileNumber), 0, item.length());
                    list.position(list.position() + headerBytes);
                }
            });
        } catch (IOException corrupt) {
            return new SnapshotContents(disk, listPath);
        }
        contents.append(listPath, list.position(), list.remaining());
        return contents;
    }

    private void append(String path, long position, long length) {
        rangesByOffset.put(size, new Range(path, position, length));
        size += length;
    }

    /** Reads until {@code target} is full, the snapshot ends, or one of its files ends too early. */
    void read(long offset, ByteBuffer target) throws IOException {
        long at = offset;
        while (target.hasRemaining() && at < size) {
            Map.Entry<Long, Range> entry = Objects.requireNonNull(rangesByOffset.floorEntry(at));
            Range range = entry.getValue();
            long skipped = at - entry.getKey();
            ByteBuffer part = target.slice().limit((int) Math.min(target.remaining(), range.length() - skipped));
            try (DiskFile file = disk.open(range.path(), false)) {
                if (!DiskFiles.readFully(file, part, range.position() + skipped).hasRemaining()) {
                    return;
                }
            }
            target.position(target.position() + part.limit());
            at += part.limit();
        }
    }

    /** Returns whether all files exist, and have the size and checksum in the metadata. */
    boolean matches(SnapshotMeta meta) throws IOException {
        if (size != meta.sizeBytes()) {
            return false;
        }
        for (Range range : rangesByOffset.values()) {
            if (!disk.exists(range.path())) {
                return false;
            }
        }
        CRC32C crc = new CRC32C();
        ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(SnapshotDirectory.BUFFER_BYTES, size));
        for (long at = 0; at < size; at += chunk.capacity()) {
            read(at, chunk.clear());
            crc.update(chunk.flip());
        }
        return (int) crc.getValue() == meta.crc32c();
    }

    /** Returns an unbuffered stream that verifies the checksum at its end.  */
    InputStream openStream(SnapshotMeta meta) {
        return new InputStream() {
            private final CRC32C crc = new CRC32C();
            private long at;

            @Override
            public int read() throws IOException {
                byte[] singleByte = new byte[1];
                return read(singleByte, 0, 1) < 0 ? -1 : singleByte[0] & 0xFF;
            }

            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                if (length == 0) {
                    return 0;
                }
                int wanted = (int) Math.min(length, meta.sizeBytes() - at);
                if (wanted == 0) {
                    if ((int) crc.getValue() != meta.crc32c()) {
                        throw new IOException("snapshot " + name + " is corrupt: wrong checksum");
                    }
                    return -1;
                }
                ByteBuffer buffer = ByteBuffer.wrap(target, offset, wanted);
                SnapshotContents.this.read(at, buffer);
                int count = buffer.position() - offset;
                if (count == 0) {
                    throw new EOFException(
                            "snapshot " + name + " ends at " + at + " of " + meta.sizeBytes() + " bytes");
                }
                crc.update(target, offset, count);
                at += count;
                return count;
            }

            @Override
            public int available() {
                return (int) Math.min(Integer.MAX_VALUE, meta.sizeBytes() - at);
            }
        };
    }
}
