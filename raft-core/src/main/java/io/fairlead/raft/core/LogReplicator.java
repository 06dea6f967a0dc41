package io.fairlead.raft.core;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import java.util.List;

/**
 * Sends log entries to each peer from its nextIndex on, as far as flow control allows (§5.3). Entries come from memory
 * or from disk. A peer that needs compacted entries is offered a snapshot.
 */
final class LogReplicator {
    private final RaftServer server;
    private final ReplicatedLog log;
    private final ServerSettings settings;
    private final Leadership leadership;

    LogReplicator(RaftServer server, Leadership leadership) {
        this.server = server;
        this.log = server.log;
        this.settings = server.settings;
        this.leadership = leadership;
    }

    /** Sends a peer its missing entries, as far as flow control allows. */
    void replicateTo(Progress progress, long now) {
        while (progress.canSendAppend()
                && (progress.nextIndex() <= log.lastIndex() || progress.state() == Progress.State.PROBE)) {
            if (!sendNextBatch(progress, now)) {
                break;
            }
        }
    }

    /** Sends one AppendEntries message. Returns false if a disk read or a snapshot is needed first. */
    private boolean sendNextBatch(Progress progress, long now) {
        long next = progress.nextIndex();
        if (log.termAt(next - 1) == TermIndex.UNKNOWN || next <= progress.unreadableIndex) {
            leadership.snapshotOffers().offerSnapshot(progress, now);
            return false;
        }
        if (next < log.tail().firstIndex()) {
            progress.diskReadPending = true;
            server.outbox.readEntries(progress.peer, next, log.tail().firstIndex(), settings.maxAppendBytes());
            return false;
        }
        sendEntries(
                progress,
                next > log.lastIndex() ? List.of() : log.tail().entries(next, settings.maxAppendBytes()),
                now);
        return true;
    }

    /** Sends an empty AppendEntries message, to check whether the peer has received the entries sent so far. */
    void sendProbe(Progress progress, long now) {
        sendEntries(progress, List.of(), now);
    }

    /** Sends entries that were read from disk if the peer still needs them, and returns whether it did. */
    boolean onEntriesRead(long peer, long from, List<Entry> entries, long now) {
        Progress progress = leadership.progressOf(peer);
        if (progress == null || !progress.diskReadPending) {
            return false;
        }
        progress.diskReadPending = false;
        if (entries.isEmpty()) {
            // No snapshot can replace an uncommitted entry, and its commit may need this peer. It is read again
            // instead.
            if (progress.failedReadIndex == from && from <= log.commitIndex()) {
                progress.unreadableIndex = from;
            }
            progress.failedReadIndex = from;
            if (progress.state() == Progress.State.REPLICATE) {
                progress.becomeProbe();
            }
            // Wait for the peer's next response, so that a failing disk is not read again in every step.
            progress.probeSent = true;
        } else if (from == progress.nextIndex()
                && progress.canSendAppend()
                && log.termAt(from - 1) != TermIndex.UNKNOWN
                && log.contains(entries.get(entries.size() - 1).id())) {
            // The peer or the log may have changed during the read. Entries that do not follow nextIndex - 1 in the
            // current log would break Log Matching (§5.3).
            sendEntries(progress, entries, now);
            return true;
        }
        return false;
    }

    private void sendEntries(Progress progress, List<Entry> entries, long now) {
        long prevIndex = progress.nextIndex() - 1;
        EntryId prev = new EntryId(log.termAt(prevIndex), prevIndex);
        if (!entries.isEmpty() || progress.state() == Progress.State.PROBE) {
            int bytes = 0;
            for (Entry entry : entries) {
                bytes += entry.encodedLength();
            }
            progress.onEntriesSent(prevIndex + entries.size(), bytes, now);
        }
        progress.commitSent = Math.max(progress.commitSent, Math.min(log.commitIndex(), prevIndex + entries.size()));
        server.sendWhenTermDurable(new AppendEntries(
                settings.memberId(),
                progress.peer,
                server.term(),
                prev,
                log.commitIndex(),
                leadership.readHandler().currentRound(),
                Leadership.nonZeroTimestamp(now),
                entries,
                log.terms().from(prevIndex)));
    }
}
