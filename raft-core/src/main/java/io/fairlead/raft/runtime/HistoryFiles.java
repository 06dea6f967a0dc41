package io.fairlead.raft.runtime;

import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.core.HistoryConflict;
import io.fairlead.raft.message.TermStart;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.storage.AtomicFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The files that record which history a member belongs to: {@code history} has its confirmed ID, as a {@code u64}, and
 * {@code conflict} the evidence that the rest of its group has another, in UTF-8. {@code terms} has the
 * {@linkplain TermStart#encode terms} of compacted entries. All are {@link AtomicFile}s.
 *
 * <p><b>Threads:</b> one at a time for each file.
 */
final class HistoryFiles {
    private static final int HISTORY_MAGIC = 0x464C4849; // "FLHI" in ASCII.
    private static final int CONFLICT_MAGIC = 0x464C434F; // "FLCO" in ASCII.

    private static final int TERMS_MAGIC = 0x464C5445; // "FLTE" in ASCII.

    private final AtomicFile terms;
    private final AtomicFile history;
    private final AtomicFile conflict;
    private final String directory;
    private final long groupId;
    private final long memberId;

    HistoryFiles(Disk disk, String directory, long groupId, long memberId) {
        this.history = new AtomicFile(disk, directory, "history", HISTORY_MAGIC);
        this.conflict = new AtomicFile(disk, directory, "conflict", CONFLICT_MAGIC);
        this.terms = new AtomicFile(disk, directory, "terms", TERMS_MAGIC);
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

    /** Returns the terms that were stored at the last compaction, or an empty list. */
    List<TermStart> readTerms() throws IOException {
        try {
            return terms.read().map(TermStart::decode).orElse(List.of());
        } catch (AtomicFile.CorruptFileException e) {
            return List.of(); // The member works without them, and the next compaction replaces the file.
        }
    }

    void writeTerms(List<TermStart> compacted) throws IOException {
        terms.write(ByteBuffer.wrap(TermStart.encode(compacted)));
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
        String restart = ". If the cause is gone, start it unchanged after you delete " + directory
                + "/conflict in its data directory";
        if (evidence.startsWith(HistoryConflict.COPY)) {
            return stopBecause(
                    evidence, "To use the copy as a separate cluster, run a disaster recovery on it" + restart);
        }
        return GroupStoppedException.becauseOfHistoryConflict("history conflict: member " + Long.toHexString(memberId)
                + " may have the only copy of acknowledged writes in group " + groupId
                + ". To save them, copy its data directory and its state machine's files; a disaster recovery"
                + " (force-new-cluster) on the copy makes them readable. Cause: " + evidence
                + ". Its files are kept"
                + ". To continue with the other members' data, move this member's data aside, and start it empty with"
                + " the current members, not as the only one. To continue with its data instead, stop the other"
                + " members, and run a disaster recovery on this one" + restart);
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
