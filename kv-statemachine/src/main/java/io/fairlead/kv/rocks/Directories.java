package io.fairlead.kv.rocks;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Manages the store's directories: one per database generation, and a {@code CURRENT} file that names the active one.
 * An installed snapshot becomes a new generation, which takes effect atomically when that file is replaced.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
public final class Directories {
    private static final String CURRENT = "CURRENT";
    private static final String GENERATION = "db-";
    private static final String CHECKPOINT = "checkpoint-";

    private final Path base;
    private long generation;
    private long checkpoints;

    private Directories(Path base, long generation) {
        this.base = base;
        this.generation = generation;
    }

    /** Finds the active database directory or creates the first one, and deletes directories left over from crashes. */
    public static Directories open(Path base) {
        try {
            Files.createDirectories(base);
            Path current = base.resolve(CURRENT);
            Directories directories = new Directories(base, 1);
            if (Files.exists(current)) {
                String name =
                        Files.readString(current, StandardCharsets.US_ASCII).strip();
                if (!name.startsWith(GENERATION)) {
                    throw new StorageException(current + " contains an invalid database name: " + name);
                }
                directories.generation = Long.parseLong(name.substring(GENERATION.length()));
                if (!Files.isDirectory(directories.currentDatabasePath())) {
                    throw new StorageException("the store is incomplete: the file " + current
                            + " names the database directory " + name
                            + ", which does not exist; restore the data directory or replace this member");
                }
            } else {
                Files.createDirectories(directories.currentDatabasePath());
                directories.writeCurrentFile();
                sync(base.resolve(".."));
            }
            directories.deleteObsolete();
            return directories;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot prepare the store directory " + base, e);
        }
    }

    /** Returns the directory of the active database. */
    public Path currentDatabasePath() {
        return base.resolve(GENERATION + generation);
    }

    /** Creates an empty directory for the next database generation. */
    public Path createNextGeneration() throws IOException {
        Path next = base.resolve(GENERATION + (generation + 1));
        delete(next);
        return Files.createDirectory(next);
    }

    /** Returns an unused path for a checkpoint, without creating the directory. */
    public Path newCheckpointPath() {
        checkpoints++;
        return base.resolve(CHECKPOINT + checkpoints);
    }

    /** Activates the next database generation. Its files must already be synced. */
    public void switchToNextGeneration() throws IOException {
        sync(base.resolve(GENERATION + (generation + 1)));
        sync(base); // CURRENT must never name a directory that a crash can lose.
        generation++;
        writeCurrentFile();
    }

    private void deleteObsolete() throws IOException {
        try (Stream<Path> entries = Files.list(base)) {
            for (Path entry : (Iterable<Path>) entries::iterator) {
                String name = entry.getFileName().toString();
                boolean isOurs = name.startsWith(GENERATION) || name.startsWith(CHECKPOINT);
                if (isOurs && !entry.equals(currentDatabasePath())) {
                    delete(entry);
                }
            }
        }
    }

    /** Moves all files into another directory. They are synced, because a move to another file system is a copy. */
    public static void moveFiles(Path source, Path target) throws IOException {
        try (Stream<Path> files = Files.list(source)) {
            for (Path file : files.toList()) {
                sync(Files.move(file, target.resolve(source.relativize(file))));
            }
        }
    }

    /** Deletes a directory with everything in it. */
    public static void delete(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        List<Path> entries;
        try (Stream<Path> walk = Files.walk(directory)) {
            entries = walk.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path entry : entries) {
            Files.deleteIfExists(entry);
        }
    }

    private void writeCurrentFile() throws IOException {
        Path draft = base.resolve(CURRENT + ".new");
        Files.writeString(draft, GENERATION + generation + "\n", StandardCharsets.US_ASCII);
        sync(draft);
        Files.move(draft, base.resolve(CURRENT), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        sync(base);
    }

    /** Syncs the content of a file, or the entries of a directory. */
    public static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
