package io.fairlead.raft.runtime;

import io.fairlead.raft.core.RestoredState.ConfigurationAt;
import io.fairlead.raft.spi.Disk;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Stores a copy of the log's newest configuration, in case the log is lost. Without it, a member that bootstrapped its
 * group alone would consider itself the only voter again, although others have joined and can restore its data. The
 * copy is synced before the entry is acknowledged, and so before a quorum without this member can exist.
 *
 * <p>Configurations are compared by term and then index (§5.4.1), so that older ones that arrive again during a repair
 * do not overwrite the copy.
 *
 * <p><b>Threads:</b> one at a time: the thread that opens the group, and then the log writer.
 */
final class NewestConfigurationStore {
    private final ConfigurationFile file;
    private @Nullable ConfigurationAt newest;

    private NewestConfigurationStore(ConfigurationFile file, @Nullable ConfigurationAt newest) {
        this.file = file;
        this.newest = newest;
    }

    /**
     * Loads the configuration that was stored before the restart, if there is one.
     *
     * @throws IOException if the disk fails or the file is corrupt
     */
    static NewestConfigurationStore open(Disk disk, String directory) throws IOException {
        ConfigurationFile file = ConfigurationFile.forLogEnd(disk, directory);
        return new NewestConfigurationStore(file, file.read().orElse(null));
    }

    /** Returns the stored configuration or {@code other}, whichever is newer. */
    ConfigurationAt pickNewer(ConfigurationAt other) {
        ConfigurationAt stored = newest;
        return stored == null || other.id().isAtLeastAsUpToDateAs(stored.id()) ? other : stored;
    }

    /** Durably stores a configuration if it is newer than the stored one. Its log entry must already be synced. */
    void storeIfNewer(ConfigurationAt configuration) throws IOException {
        if (pickNewer(configuration) == configuration && !configuration.equals(newest)) {
            file.write(configuration);
            newest = configuration;
        }
    }
}
