package io.fairlead.chaos.kv;

import io.fairlead.raft.spi.StateMachine.Snapshot;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Replaces each RocksDB snapshot in the simulated cluster with a reference, plus padding that grows with the store. The
 * size of a real snapshot varies between runs, which would break determinism.
 *
 * <p><b>Threads:</b> one.
 */
public final class SnapshotReferences {
    private static final int MAX_PADDING = 4_000;

    private final Path directory;
    private long issued;

    /** Keeps the real snapshots in a directory. */
    SnapshotReferences(Path directory) {
        this.directory = directory;
    }

    /** Returns a snapshot that saves the real one to a file, and writes only a reference and padding. */
    public Snapshot replaceSnapshotWithReference(Snapshot real, long size) {
        return new Snapshot() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                long reference = ++issued;
                try (OutputStream file = Files.newOutputStream(snapshotFilePath(reference))) {
                    real.writeTo(file);
                }
                DataOutputStream data = new DataOutputStream(out);
                data.writeLong(reference);
                data.write(new byte[(int) Math.min(MAX_PADDING, size)]);
                data.flush();
            }

            @Override
            public void close() {
                real.close();
            }
        };
    }

    /**
     * Opens the real snapshot behind a reference. Reading it also reads the reference's padding, so that simulated read
     * errors reach the caller.
     */
    public InputStream openReferencedSnapshot(InputStream reference) throws IOException {
        Path file = snapshotFilePath(new DataInputStream(reference).readLong());
        long length = Files.size(file);
        InputStream real = new BufferedInputStream(Files.newInputStream(file));
        return new InputStream() {
            private long bytesRead;

            @Override
            public int read() throws IOException {
                byte[] singleByte = new byte[1];
                return read(singleByte, 0, 1) < 0 ? -1 : singleByte[0] & 0xFF;
            }

            @Override
            public int read(byte[] target, int offset, int size) throws IOException {
                int count = real.read(target, offset, size);
                bytesRead += Math.max(0, count);
                if (bytesRead > length / 2) {
                    reference.readAllBytes();
                }
                return count;
            }

            @Override
            public void close() throws IOException {
                real.close();
            }
        };
    }

    private Path snapshotFilePath(long reference) {
        return directory.resolve("snapshot-" + reference);
    }
}
