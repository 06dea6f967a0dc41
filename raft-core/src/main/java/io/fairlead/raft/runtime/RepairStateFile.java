package io.fairlead.raft.runtime;

import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.message.Standing;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.storage.AtomicFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Persists a member's repair state when the log cannot record it: the member started with an empty disk, or its whole
 * log is missing. The file is deleted once the member has recovered ({@link RepairState#INTACT}) and synced its log.
 *
 * <p>The body of the {@link AtomicFile} is the name of the state's wire form, a space and the reason, in UTF-8.
 *
 * <p><b>Threads:</b> one at a time.
 */
final class RepairStateFile {
    private static final int MAGIC = 0x464C5354; // "FLST" in ASCII.

    private final AtomicFile file;

    RepairStateFile(Disk disk, String directory) {
        this.file = new AtomicFile(disk, directory, "standing", MAGIC);
    }

    /**
     * Returns the stored repair state, if any. A corrupt file yields the most cautious state, {@code IN_DOUBT}.
     *
     * @throws IOException if the disk fails
     */
    Optional<RepairState> read() throws IOException {
        try {
            return file.read().map(RepairStateFile::parseRepairState);
        } catch (AtomicFile.CorruptFileException e) {
            return Optional.of(RepairState.IN_DOUBT);
        }
    }

    private static RepairState parseRepairState(ByteBuffer text) {
        String[] words = StandardCharsets.UTF_8.decode(text).toString().split(" ", 2);
        try {
            return Standing.valueOf(words[0]).toRepairState();
        } catch (IllegalArgumentException e) {
            return RepairState.IN_DOUBT; // A newer release wrote an unknown state; use the most cautious one.
        }
    }

    /** Replaces the stored repair state. The change is durable when this method returns. */
    void write(RepairState repairState, String reason) throws IOException {
        file.write(ByteBuffer.wrap((repairState.toWire() + " " + reason).getBytes(StandardCharsets.UTF_8)));
    }

    /** Durably deletes the repair state. Call it only when the member has recovered and its log is not empty. */
    void delete() throws IOException {
        file.delete();
    }
}
