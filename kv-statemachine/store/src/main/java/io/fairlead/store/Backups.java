package io.fairlead.store;

import io.fairlead.kv.KvBackup;
import io.fairlead.kv.KvRestore;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.bolt.CorruptFileException;
import io.fairlead.kv.maintenance.DurableFiles;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/** Writes and reads backup files. <b>Threads:</b> any; methods block. */
final class Backups {
    private static final int CHUNK_BYTES = 64 << 10;
    private static final int CHECKSUM_BYTES = 32;

    private Backups() {}

    /** Replaces a file atomically with the current state of a store. */
    static void write(KvStore store, Path file, BooleanSupplier isStopped) throws IOException {
        if (Files.isDirectory(file)) {
            throw new IOException(file + " is a directory: name the file for the backup");
        }
        Path parent = Objects.requireNonNull(file.getParent());
        DurableFiles.createDirectories(parent);
        Path temporary = Files.createTempFile(parent, ".backup-", ".tmp");
        try {
            try (KvBackup backup = store.backup(List.of(), CHUNK_BYTES);
                    OutputStream out = new BufferedOutputStream(Files.newOutputStream(temporary)) {
                        @Override
                        public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
                            if (isStopped.getAsBoolean()) {
                                throw new IOException("the store was closed during the backup");
                            }
                            super.write(bytes, offset, length);
                        }
                    }) {
                backup.measureAll();
                backup.writeTo(out);
            }
            DurableFiles.sync(temporary);
            DurableFiles.move(temporary, file);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    /** Verifies a backup, and returns the start of its checksum. */
    static long verify(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new IOException("the backup " + file + " does not exist, or is not a file");
        }
        try {
            KvRestore.verify(file);
        } catch (CorruptFileException e) {
            throw new IOException(
                    file + " is truncated, corrupt or not a backup: copy it again, or use another backup", e);
        }
        try (DataInputStream in = new DataInputStream(Files.newInputStream(file))) {
            in.skipNBytes(Files.size(file) - CHECKSUM_BYTES);
            return in.readLong();
        }
    }

    /** Restores a store whose revisions, and thus fencing tokens, continue above all that were used before. */
    static void restore(Path file, Path directory) throws IOException {
        KvRestore.restore(file, new KvRestore.Terms(0, 1, true, true), directory);
    }
}
