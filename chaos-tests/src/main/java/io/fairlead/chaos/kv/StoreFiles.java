package io.fairlead.chaos.kv;

import io.fairlead.kv.KvOptions;
import io.fairlead.kv.KvStateMachine;
import io.fairlead.kv.RetainedDatabase;
import io.fairlead.kv.rocks.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * The real stores of one run, each in a directory that its member finds again after a restart. Opening RocksDB takes 20 ms, and a
 * member with a failing disk restarts hundreds of times, so the database stays open where opening it again would find the same data.
 *
 * <p><b>Threads:</b> one.
 */
public final class StoreFiles implements AutoCloseable {
    /** The memtables are large enough never to fill up, so that flushes do not depend on the machine's speed. */
    private static final KvOptions OPTIONS = new KvOptions(4 << 20, 16 << 20, 1 << 20, 50, 0);

    private static final Path MEMORY = Path.of("/dev/shm");

    private final Path directory;
    private final SnapshotReferences snapshotReferences;
    private final Map<Long, OpenStore> open = new HashMap<>();

    /** The data that a store loses in a restart. */
    public enum Loss {
        /**
         * No data is lost, as if RocksDB had flushed just before the crash. The exception is unflushed writes after a
         * snapshot restore.
         */
        NOTHING,
        /** The writes that were not flushed to disk are lost. */
        UNFLUSHED,
        /** All data is lost, because the disk was replaced. */
        EVERYTHING
    }

    private record OpenStore(KvStateMachine machine, RetainedDatabase database) {
        boolean canReuseDatabaseAfterCrash(Loss loss) {
            return !database.isReplaced()
                    && switch (loss) {
                        case NOTHING -> true;
                        case UNFLUSHED -> database.durableIndex() == database.appliedIndex();
                        case EVERYTHING -> database.appliedIndex() == 0;
                    };
        }
    }

    /** Creates a temporary directory, in memory if possible. */
    public StoreFiles() throws IOException {
        String name = "fairlead-sim-";
        directory =
                Files.isWritable(MEMORY) ? Files.createTempDirectory(MEMORY, name) : Files.createTempDirectory(name);
        snapshotReferences = new SnapshotReferences(directory);
    }

    /** Returns the helper that replaces these stores' snapshots with deterministic references. */
    public SnapshotReferences snapshotReferences() {
        return snapshotReferences;
    }

    /** Closes the member's store as a crash does, if it has one, and opens the store of its next run. */
    public KvStateMachine reopenStoreAfterCrash(long member, Loss loss) {
        KvStateMachine kept = null;
        OpenStore former = open.remove(member);
        if (former != null) {
            former.machine.closeWithoutFlush();
            kept = former.canReuseDatabaseAfterCrash(loss) ? former.database.reopen() : null;
            former.database.close();
        }
        KvStateMachine machine = kept == null ? openStoreFromDisk(member, loss) : kept;
        open.put(member, new OpenStore(machine, machine.retainDatabase()));
        return machine;
    }

    private KvStateMachine openStoreFromDisk(long member, Loss loss) {
        Path path = directory.resolve("member-" + member);
        try {
            if (loss == Loss.EVERYTHING) {
                Directories.delete(path);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return KvStateMachine.open(path, OPTIONS);
    }

    @Override
    public void close() throws IOException {
        for (OpenStore store : open.values()) {
            store.machine.closeWithoutFlush();
            store.database.close();
        }
        Directories.delete(directory);
    }
}
