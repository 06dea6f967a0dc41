package io.fairlead.kv.maintenance;

import io.fairlead.kv.rocks.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.util.Objects;

/** File operations that survive a power loss once they have returned. They block. */
public final class DurableFiles {
    private DurableFiles() {}

    /** Creates or replaces a file atomically. */
    public static void write(Path file, String text) throws IOException {
        Path next = file.resolveSibling(file.getFileName() + ".new");
        Files.writeString(next, text);
        sync(next);
        move(next, file);
    }

    /** Renames a file or directory whose content is synced already. */
    public static void move(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        syncParent(to);
    }

    /** Deletes a file, if it exists. */
    public static void delete(Path file) throws IOException {
        if (Files.deleteIfExists(file)) {
            syncParent(file);
        }
    }

    /** Deletes a directory with its content, if it exists. The caller syncs its parent if necessary. */
    public static void deleteTree(Path tree) throws IOException {
        if (!Files.isDirectory(tree)) {
            return;
        }
        try {
            Directories.delete(tree);
        } catch (UncheckedIOException e) {
            throw e.getCause(); // From listing a subdirectory.
        }
    }

    /** Creates a directory and its missing parents. */
    public static void createDirectories(Path directory, FileAttribute<?>... attributes) throws IOException {
        if (!Files.isDirectory(directory)) {
            if (!Files.exists(parentOf(directory))) {
                createDirectories(parentOf(directory), attributes);
            }
            Files.createDirectories(directory, attributes);
            syncParent(directory);
        }
    }

    /** Syncs the content of a file, or the entries of a directory. */
    public static void sync(Path path) throws IOException {
        Directories.sync(path);
    }

    /** A directory can be writable but not readable, and then it cannot be synced. */
    private static void syncParent(Path path) throws IOException {
        if (Files.isReadable(parentOf(path))) {
            sync(parentOf(path));
        }
    }

    private static Path parentOf(Path path) {
        return Objects.requireNonNull(path.toAbsolutePath().getParent());
    }
}
