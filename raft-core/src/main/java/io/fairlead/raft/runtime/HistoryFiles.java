package io.fairlead.raft.runtime;

import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.storage.AtomicFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The files that record which history a member belongs to: {@code history} has its confirmed ID, as a {@code u64}, and
 * {@code conflict} the evidence that the rest of its group has another, in UTF-8. Both are {@link AtomicFile}s.
 *
 * <p><b>Threads:</b> one at a time for each file.
 */
final class HistoryFiles {
    private static final int HISTORY_MAGIC = 0x464C4849; // "FLHI" in ASCII.
    private static final int CONFLICT_MAGIC = 0x464C434F; // "FLCO" in ASCII.

    private final AtomicFile history;
    private final AtomicFile conflict;
    private final String directory;
    private final long groupId;
    private final long memberId;

    HistoryFiles(Disk disk, String directory, long groupId, long memberId) {
        this.history = new AtomicFile(disk, directory, "history", HISTORY_MAGIC);
        this.conflict = new AtomicFile(disk, directory, "conflict", CONFLICT_MAGIC);
        this.directory = directory;
        this.groupId = groupId;
        this.memberId = memberId;
    }

    /** Returns the confirmed history ID, or 0 if none is recorded. */
    long readHistoryId() throws IOException {
        try {
            return history.read().map(ByteBuffer::getLong).orElse(0L);
        } catch (AtomicFile.CorruptFileException e) {
            return 0; // The log has the ID too, and the file is written again.
        }
    }

    void writeHistoryId(long historyId) throws IOException {
        history.write(ByteBuffer.allocate(Long.BYTES).putLong(0, historyId));
    }

    /** Makes this member the origin of a new history, whatever conflict it had with its former group. */
    void startNewHistory(long historyId) throws IOException {
        writeHistoryId(historyId);
        conflict.delete();
    }

    /** Throws if an earlier run has recorded a conflict. A sole voter would otherwise serve again after a restart. */
    void requireNoConflict() throws IOException {
        String evidence;
        try {
            evidence = conflict.read()
                    .map(text -> StandardCharsets.UTF_8.decode(text).toString())
                    .orElse(null);
        } catch (AtomicFile.CorruptFileException e) {
            evidence = "an earlier run has recorded that";
        }
        if (evidence != null) {
            throw conflictException(evidence);
        }
    }

    /** Records a conflict, and returns the reason for stopping the group. */
    GroupStoppedException recordConflict(String evidence) {
        GroupStoppedException stop = conflictException(evidence);
        try {
            conflict.write(StandardCharsets.UTF_8.encode(evidence));
        } catch (IOException e) {
            stop.addSuppressed(e);
        }
        return stop;
    }

    private GroupStoppedException conflictException(String evidence) {
        return stopBecause(
                evidence,
                "If the other members have the data that you need, move this member's data aside, including its"
                        + " state machine's files, and start it empty with the current members, not as the only one."
                        + " Writes that only this member has acknowledged are then lost. To keep its data instead,"
                        + " stop the other members, and run a disaster recovery on this one. To start it"
                        + " unchanged, delete " + directory + "/conflict in its data directory");
    }

    /** Returns the reason for not using a state machine whose stored state may be from another history. */
    GroupStoppedException foreignStateException(String evidence) {
        return stopBecause(
                evidence,
                "Move the state machine's files aside, so that the other members can replace them, or put back the"
                        + " data directory that they belong to");
    }

    private GroupStoppedException stopBecause(String evidence, String remedy) {
        return GroupStoppedException.becauseOfHistoryConflict("history conflict: the data of member "
                + Long.toHexString(memberId) + " cannot be used in group " + groupId + ": " + evidence
                + ". Its files are kept. " + remedy);
    }
}
