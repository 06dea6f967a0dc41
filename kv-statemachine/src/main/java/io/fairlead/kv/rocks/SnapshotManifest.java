package io.fairlead.kv.rocks;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The file in a snapshot that ties its contents to its log index. The store's applied index cannot do that alone,
 * because it does not advance with the entries of elections and membership changes.
 *
 * @param lastIncludedIndex the index of the snapshot, or {@link #UNKNOWN}
 * @param appliedIndex the applied index that the files must have
 */
public record SnapshotManifest(long lastIncludedIndex, long appliedIndex) {
    /** Stands for the snapshot's log index when the caller did not provide it. */
    public static final long UNKNOWN = -1;

    private static final String FILE = "SNAPSHOT";
    private static final String UNVERIFIED = "UNVERIFIED";

    /** Writes this manifest into a checkpoint directory. Earlier releases ignore the file. */
    public void writeTo(Path checkpoint) throws IOException {
        Files.write(
                checkpoint.resolve(FILE),
                ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(lastIncludedIndex)
                        .putLong(appliedIndex)
                        .array());
    }

    /**
     * Checks a received database. If it is from an earlier release and ends before {@code claimed}, commands may or may
     * not be missing, and it is marked as {@linkplain #isUnverified unverified}.
     *
     * @param found the applied index in its files
     * @throws IOException if it is not the state at {@code claimed}; the cause is then a {@link StorageException}
     */
    public static void validateOrMarkUnverified(Path database, long found, long claimed) throws IOException {
        if (found > claimed) {
            throw indexMismatchException(claimed, "contains index " + found);
        }
        if (Files.exists(database.resolve(FILE))) {
            ByteBuffer manifest = ByteBuffer.wrap(Files.readAllBytes(database.resolve(FILE)));
            long takenAt = manifest.getLong();
            long expected = manifest.getLong();
            if (takenAt != UNKNOWN && takenAt != claimed) {
                throw indexMismatchException(claimed, "was taken at index " + takenAt);
            }
            if (found != expected) {
                throw indexMismatchException(
                        claimed, "its last command has index " + found + " instead of " + expected);
            }
        } else if (found < claimed && claimed > 1) { // Index 1 is a restored cluster's snapshot, not a command.
            Directories.sync(Files.writeString(database.resolve(UNVERIFIED), Long.toString(claimed)));
        }
    }

    private static IOException indexMismatchException(long claimed, String problem) {
        String message = "the snapshot should end at log index " + claimed + ", but " + problem;
        return new IOException(message, new StorageException(message));
    }

    /** Whether only a comparison with other members can show that a database is complete. */
    public static boolean isUnverified(Path database) {
        return Files.exists(database.resolve(UNVERIFIED));
    }

    /**
     * Clears a database's unverified mark, unless the comparison at {@code comparedIndex} predates the database.
     * Returns whether it was cleared.
     */
    public static boolean markVerified(Path database, long comparedIndex) {
        Path mark = database.resolve(UNVERIFIED);
        try {
            return Files.exists(mark)
                    && comparedIndex > Long.parseLong(Files.readString(mark))
                    && Files.deleteIfExists(mark);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + mark, e);
        }
    }
}
