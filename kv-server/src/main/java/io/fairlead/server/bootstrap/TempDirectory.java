package io.fairlead.server.bootstrap;

import io.fairlead.kv.maintenance.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A temporary directory for work in progress. It is deleted on close, or when the JVM shuts down. */
public final class TempDirectory implements AutoCloseable {
    /** Other threads may still create files during shutdown. */
    private static final int DELETE_ATTEMPTS = 10;

    private final Path path;
    private final Thread shutdownHook = new Thread(this::deleteOnShutdown, "delete-temp-directory");

    /** Creates a temporary directory in {@code directory}, which is created if necessary. */
    public TempDirectory(Path directory, String prefix) throws IOException {
        DurableFiles.createDirectories(directory);
        path = Files.createTempDirectory(directory, prefix);
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    public Path path() {
        return path;
    }

    private void deleteOnShutdown() {
        for (int i = 0; i < DELETE_ATTEMPTS && Files.exists(path); i++) {
            try {
                DurableFiles.deleteTree(path);
            } catch (IOException e) {
                // A file was created concurrently; retry.
            }
        }
    }

    @Override
    public void close() throws IOException {
        try {
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
        } catch (IllegalStateException e) {
            return; // The JVM is shutting down, and the hook deletes it.
        }
        DurableFiles.deleteTree(path);
    }
}
