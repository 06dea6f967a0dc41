package io.fairlead.chaos.cluster;

import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.LogStore;
import io.fairlead.raft.spi.SnapshotStore;
import io.fairlead.raft.spi.Stores;
import java.io.IOException;
import java.util.function.LongFunction;

/** Selects the stores of a Raft group by the group ID in the directory name. */
final class PerGroupStores implements Stores {
    private final LongFunction<Stores> storesByGroup;

    PerGroupStores(LongFunction<Stores> storesByGroup) {
        this.storesByGroup = storesByGroup;
    }

    @Override
    public LogStore openLog(Disk disk, String directory, LogSettings settings) throws IOException {
        return storesFor(directory).openLog(disk, directory, settings);
    }

    @Override
    public void delete(Disk disk, String logDirectory, String snapshotDirectory) throws IOException {
        storesFor(logDirectory).delete(disk, logDirectory, snapshotDirectory);
    }

    @Override
    public SnapshotStore openSnapshots(Disk disk, String directory) throws IOException {
        return storesFor(directory).openSnapshots(disk, directory);
    }

    /** Returns the stores for a directory of the form {@code raft/GROUP/...}. */
    private Stores storesFor(String directory) {
        return storesByGroup.apply(Long.parseLong(directory.split("/", -1)[1]));
    }
}
