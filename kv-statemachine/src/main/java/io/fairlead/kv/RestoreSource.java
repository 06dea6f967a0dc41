package io.fairlead.kv;

import com.google.protobuf.ByteString;
import io.fairlead.kv.backup.EtcdBuckets;
import io.fairlead.kv.bolt.BoltFile;
import io.fairlead.kv.bolt.CorruptFileException;
import io.fairlead.kv.wal.EtcdLogEntry;
import io.fairlead.kv.wal.WriteAheadLog;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The input of a restore: a backup file, or the data directory of a stopped etcd member. In a data directory, the
 * latest writes may exist only in the write-ahead log.
 *
 * @param path the location, for error messages
 * @param database the bbolt database
 * @param unappliedEntries the log entries that the database does not include yet
 */
record RestoreSource(Path path, BoltFile database, List<EtcdLogEntry> unappliedEntries) implements Closeable {
    private static final Path DATABASE = Path.of("member", "snap", "db");
    private static final Path LOG = Path.of("member", "wal");
    private static final int REVISION_BYTES = 17;

    /**
     * Opens a backup file or an etcd data directory.
     *
     * @param needsDigest whether a file must end with a SHA-256 checksum, as snapshots do
     * @throws IOException if the source is corrupt, is in use, or is neither a backup nor a data directory
     */
    static RestoreSource open(Path path, boolean needsDigest) throws IOException {
        boolean isDirectory = Files.isDirectory(path);
        Path file = isDirectory ? path.resolve(DATABASE) : path;
        if (isDirectory && !Files.exists(file)) {
            throw new IOException(path + " is not an etcd data directory: it does not contain " + DATABASE);
        }
        if (isDirectory) {
            WriteAheadLog.requireNotLockedByEtcd(path.resolve(LOG));
        }
        BoltFile database = BoltFile.open(file);
        boolean isOpen = false;
        try {
            List<EtcdLogEntry> unappliedEntries = List.of();
            if (isDirectory) {
                unappliedEntries = WriteAheadLog.readEntriesAfter(
                        readMetaLong(database, "consistent_index", 0), path.resolve(LOG));
            } else if (!database.checkDigest() && needsDigest) {
                throw new CorruptFileException(
                        file,
                        "it does not end with the SHA-256 checksum of a snapshot; to restore a copied database"
                                + " file, use --skip-hash-check");
            }
            long level = readMetaLong(database, EtcdBuckets.FEATURE_LEVEL, 0);
            if (level > FeatureLevel.SUPPORTED) {
                throw new IOException(path + " has feature level " + level + ", but this release supports only level "
                        + FeatureLevel.SUPPORTED + ": use the release that wrote the backup, or a newer one");
            }
            isOpen = true;
            return new RestoreSource(path, database, unappliedEntries);
        } finally {
            if (!isOpen) {
                database.close();
            }
        }
    }

    /** The oldest revision that can be read; -1 if nothing was compacted. */
    long compactedRevision() throws IOException {
        return readMetaLong(database, "scheduledCompactRev", -1);
    }

    /** The newest revision in the database. */
    long newestRevision() throws IOException {
        long[] newest = {Math.max(1, compactedRevision())};
        database.visitBucket("key", (revision, keyValue) -> {
            newest[0] = Math.max(newest[0], parseMainRevision(path, revision));
            return true;
        });
        return newest[0];
    }

    /** Returns the main revision from a record key of etcd's {@code key} bucket. */
    static long parseMainRevision(Path path, byte[] revision) throws IOException {
        if (revision.length < REVISION_BYTES) {
            throw new CorruptFileException(
                    path, "a revision key is too short: " + revision.length + " bytes; use another backup");
        }
        return ByteBuffer.wrap(revision).getLong();
    }

    /** Returns whether a record key of etcd's {@code key} bucket marks a deletion (a tombstone). */
    static boolean isDeletion(byte[] revision) {
        return revision.length > REVISION_BYTES;
    }

    private static long readMetaLong(BoltFile database, String name, long ifAbsent) throws IOException {
        long[] number = {ifAbsent};
        database.visitBucket("meta", (key, value) -> {
            if (equalsUtf8(key, name) && value.length >= Long.BYTES) {
                number[0] = ByteBuffer.wrap(value).getLong();
            }
            return true;
        });
        return number[0];
    }

    static boolean equalsUtf8(byte[] name, String expected) {
        return ByteString.copyFrom(name).equals(ByteString.copyFromUtf8(expected));
    }

    @Override
    public void close() throws IOException {
        database.close();
    }
}
