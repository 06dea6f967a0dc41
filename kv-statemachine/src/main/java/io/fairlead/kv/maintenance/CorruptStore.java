package io.fairlead.kv.maintenance;

import io.fairlead.kv.rocks.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Marks and discards the store in a member's data directory. The Raft log is kept. <b>Threads:</b> any that may block. */
public final class CorruptStore {
    private static final Logger LOG = LoggerFactory.getLogger(CorruptStore.class);

    /** Exists if {@code kv} must no longer be used. */
    private static final String MARKER = "distrusted";

    private CorruptStore() {}

    /** Returns whether the failure was caused by corrupt store files. */
    public static boolean isCauseOf(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof StorageException storage) {
                return storage.isCorruption();
            }
        }
        return false;
    }

    /** Returns whether the store is to be discarded at the next start. */
    public static boolean isMarked(Path path) {
        return Files.exists(path.resolve(MARKER));
    }

    /** Marks the store as corrupt. The next start discards it and resynchronizes from peers. */
    static void mark(Path path) throws IOException {
        DurableFiles.write(path.resolve(MARKER), "");
    }

    /** Removes a store that is marked as corrupt. Keeps it for diagnosis if there is enough disk space. */
    static void discardIfMarked(Path path, long groupId) throws IOException {
        if (!isMarked(path)) {
            return;
        }
        Path store = path.resolve("kv");
        // A snapshot may be the source of the corruption or a copy of it, and Raft would install it again.
        Path group = path.resolve("raft").resolve(Long.toString(groupId));
        if (Files.isDirectory(group)) {
            DurableFiles.deleteTree(group.resolve("snapshot"));
            DurableFiles.sync(group);
        }
        Path former = path.resolve("kv.distrusted");
        DurableFiles.deleteTree(former);
        if (Files.exists(store) && Files.getFileStore(path).getUsableSpace() > 2 * sizeOf(store)) {
            Files.move(store, former);
            LOG.warn("resynchronizing the store from peers; the old store is kept until you delete it: {}", former);
        } else {
            DurableFiles.deleteTree(store);
            LOG.warn("resynchronizing the store from peers");
        }
        DurableFiles.sync(path); // Otherwise a power loss could bring back the store without its marker.
        DurableFiles.delete(path.resolve(MARKER));
    }

    private static long sizeOf(Path tree) throws IOException {
        try (Stream<Path> files = Files.walk(tree)) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        }
    }
}
