package io.fairlead.cli.kvctl.file;

import io.fairlead.kv.rocks.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;

/**
 * A temporary file or directory. Unless it was moved to its final name, it is deleted on close or when the process is
 * stopped.
 */
public final class TempPath implements AutoCloseable {
    private final Path path;
    private final Thread shutdownHook = new Thread(this::delete, "delete-temp-file");

    /** Deletes anything that an earlier run left at the path, and registers the cleanup for shutdown. */
    public TempPath(Path path) {
        this.path = path;
        delete();
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    public Path path() {
        return path;
    }

    /** Atomically renames the path to the target, and syncs both the contents and the rename to disk. */
    public void moveTo(Path target) throws IOException {
        try (Stream<Path> all = Files.walk(path)) {
            for (Path item : all.toList()) {
                sync(item);
            }
        }
        Files.move(path, target, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
        sync(target.toAbsolutePath().resolveSibling("."));
    }

    private static void sync(Path path) throws IOException {
        boolean isDirectory = Files.isDirectory(path);
        try (FileChannel channel =
                FileChannel.open(path, isDirectory ? StandardOpenOption.READ : StandardOpenOption.WRITE)) {
            channel.force(true);
        } catch (IOException e) {
            if (!isDirectory) { // Windows and some network file systems cannot sync a directory.
                throw e;
            }
        }
    }

    private void delete() {
        try {
            Directories.delete(path);
        } catch (IOException | UncheckedIOException e) {
            // The cleanup is best effort. Files that cannot be deleted are left behind.
        }
    }

    @Override
    public void close() {
        delete();
        try {
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
        } catch (IllegalStateException e) {
            // The JVM is already shutting down, and the hook repeats the deletion.
        }
    }
}
