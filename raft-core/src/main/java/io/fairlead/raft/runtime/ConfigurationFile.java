package io.fairlead.raft.runtime;

import io.fairlead.raft.core.RestoredState.ConfigurationAt;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Configuration.Sessions;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.storage.AtomicFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Stores a group's configuration in a file outside the log. There are two such files. The file for the
 * {@linkplain #forLogStart start of the log} holds the initial configuration, and later the one at the compaction
 * point, so that the members are still known after compaction. The file for the {@linkplain #forLogEnd end of the log}
 * holds the {@linkplain NewestConfigurationStore newest} configuration.
 *
 * <p>The body of the {@link AtomicFile} is {@code term u64 | index u64 | encoded configuration}, big-endian.
 *
 * <p><b>Threads:</b> one at a time.
 */
final class ConfigurationFile {
    private static final int MAGIC = 0x464C4346; // "FLCF" in ASCII.

    private final AtomicFile file;
    private final Sessions sessions;

    private ConfigurationFile(Disk disk, String directory, String name, Sessions sessions) {
        this.file = new AtomicFile(disk, directory, name, MAGIC);
        this.sessions = sessions;
    }

    /** Returns the file for the configuration at the start of the log. Writes keep the session mode unchanged. */
    static ConfigurationFile forLogStart(Disk disk, String directory) {
        return forLogStart(disk, directory, Sessions.UNKNOWN);
    }

    /**
     * Returns the file for the configuration at the start of the log.
     *
     * @param sessions the session mode to store with every configuration, even if the log does not record it
     */
    static ConfigurationFile forLogStart(Disk disk, String directory, Sessions sessions) {
        return new ConfigurationFile(disk, directory, "configuration", sessions);
    }

    static ConfigurationFile forLogEnd(Disk disk, String directory) {
        return new ConfigurationFile(disk, directory, "configuration.newest", Sessions.UNKNOWN);
    }

    /**
     * Returns the stored configuration, or empty if the file does not exist.
     *
     * @throws IOException if the disk fails or the file is corrupt
     */
    Optional<ConfigurationAt> read() throws IOException {
        return file.read()
                .map(body ->
                        new ConfigurationAt(new EntryId(body.getLong(), body.getLong()), Configuration.decode(body)));
    }

    /** Replaces the stored configuration. The change is durable when this method returns. */
    void write(ConfigurationAt configuration) throws IOException {
        Configuration original = configuration.configuration();
        byte[] encoded = (sessions == Sessions.UNKNOWN ? original : original.with(sessions)).encode();
        ByteBuffer body = ByteBuffer.allocate(2 * Long.BYTES + encoded.length);
        body.putLong(configuration.id().term())
                .putLong(configuration.id().index())
                .put(encoded)
                .flip();
        file.write(body);
    }
}
