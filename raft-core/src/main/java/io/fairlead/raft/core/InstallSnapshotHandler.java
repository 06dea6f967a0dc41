package io.fairlead.raft.core;

import static io.fairlead.raft.core.Invariant.check;

import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.InstallSnapshot;
import io.fairlead.raft.message.InstallSnapshotReply;
import io.fairlead.raft.message.InstallSnapshotReply.Status;
import io.fairlead.raft.message.SnapshotMeta;
import org.jspecify.annotations.Nullable;

/**
 * Handles InstallSnapshot on a follower (§7, figure 13). The leader offers a snapshot; this member fetches it, restores
 * its state machine, and restarts its log after it. Only one snapshot is in progress at a time.
 */
final class InstallSnapshotHandler {
    private final RaftServer server;
    private final ReplicatedLog log;
    private final AppendEntriesHandler appendHandler;
    private final long self;

    private @Nullable SnapshotMeta snapshot;
    private long from;
    private boolean installing;
    private long firstProgressNanos = Progress.NEVER;
    private long lastProgressNanos;

    InstallSnapshotHandler(RaftServer server, AppendEntriesHandler appendHandler) {
        this.server = server;
        this.log = server.log;
        this.appendHandler = appendHandler;
        this.self = server.settings.memberId();
    }

    boolean isInProgress() {
        return snapshot != null;
    }

    /**
     * Returns whether the state machine is being restored from a snapshot. No entries may be applied until that ends.
     */
    boolean isInstalling() {
        return installing;
    }

    void onSnapshotOffer(InstallSnapshot offer, long now) {
        if (!appendHandler.acceptLeaderMessage(
                offer.from(), offer.term(), appendHandler.recordIfNewestLeaderMessage(offer.term(), 0), now)) {
            return;
        }
        SnapshotMeta offered = offer.snapshot();
        EntryId last = offered.lastIncluded();
        if (last.index() <= log.commitIndex()) {

            appendHandler.queueAcknowledgment(offer.from(), log.commitIndex(), 0, 0);
        } else if (log.contains(last)) {
            appendHandler.recordLogMatch(last.index());
            appendHandler.commitTo(last.index());
            appendHandler.queueAcknowledgment(offer.from(), last.index(), 0, 0);
        } else if (isCurrentSnapshot(offered.id()) && (installing || from == offer.from())) {
            sendFetchStatus(offer.from(), offered.id(), Status.FETCHING);
        } else if (!installing && (isCurrentSnapshot(offered.id()) || !isFetchAdvancing(now))) {
            // Accept the snapshot even if its configuration lacks this member: the entry that adds the member may come
            // later, and may need its acknowledgment to commit. If another leader offered the same snapshot before,
            // switch to the new sender, because the previous one may be down.
            snapshot = offered;
            from = offer.from();
            firstProgressNanos = Progress.NEVER;
            server.outbox.fetchSnapshot(from, offered);
        }
    }

    void onFetchProgress(long snapshotId, long now) {
        if (isCurrentSnapshot(snapshotId)) {
            if (firstProgressNanos == Progress.NEVER) {
                firstProgressNanos = now;
            }
            lastProgressNanos = now;
        }
    }

    /**
     * Returns whether the current fetch should finish although another snapshot is offered. Any member's snapshot is
     * committed state, and a fetch that restarts with each new leader might never end. The more work would be lost,
     * the longer it may pause. The leader repeats an unanswered offer, which then replaces a stalled fetch.
     */
    private boolean isFetchAdvancing(long now) {
        if (snapshot == null || firstProgressNanos == Progress.NEVER) {
            return false;
        }
        long maxPauseNanos = server.settings.electionTimeoutNanos() + (lastProgressNanos - firstProgressNanos) / 2;
        return now - lastProgressNanos < maxPauseNanos;
    }

    private boolean isCurrentSnapshot(long snapshotId) {
        return snapshot != null && snapshot.id() == snapshotId;
    }

    private void sendFetchStatus(long to, long snapshotId, Status status) {
        server.sendWhenTermDurable(new InstallSnapshotReply(self, to, server.term(), snapshotId, status, 0));
    }

    /**
     * Cancels the fetch if the snapshot's entries have arrived by replication. A fetch from a dead leader would
     * otherwise keep this member from campaigning.
     */
    void cancelFetchIfObsolete() {
        SnapshotMeta current = snapshot;
        if (current != null && !installing && log.contains(current.lastIncluded())) {
            snapshot = null;
            server.outbox.cancelSnapshotFetch(current.id());
        }
    }

    /** Starts installing a snapshot that has been fetched completely and is durable. */
    void onSnapshotReceived(SnapshotMeta received) {
        if (!isCurrentSnapshot(received.id()) || installing) {
            return;
        }
        if (server.forks.contradictsCommitted(received)) { // Another leader has sent entries during the fetch.
            throw ForkGuard.conflictWith("the snapshot of member " + Long.toHexString(from));
        }
        // If the log has caught up during the fetch, installing the snapshot could undo applied entries (§7).
        if (received.lastIncluded().index() <= log.commitIndex()) {
            snapshot = null;
            return;
        }
        installing = true;
        server.outbox.installSnapshot(received);
    }

    /** Reports to the leader that a snapshot could not be fetched or is corrupt. */
    void onSnapshotFailed(long snapshotId) {
        if (isCurrentSnapshot(snapshotId) && !installing) {
            snapshot = null;
            if (server.leader() != 0 && server.leader() != self) {
                sendFetchStatus(server.leader(), snapshotId, Status.FAILED);
            }
        }
    }

    /**
     * Updates the log after the state machine was restored from a snapshot. A log that contains the snapshot's last
     * entry is kept, because this member may have acknowledged later entries. Any other log is too short or conflicts
     * with the snapshot, and is discarded (figure 13, rules 6 and 7).
     */
    void onSnapshotInstalled(SnapshotMeta installed, long now) {
        check(installing && isCurrentSnapshot(installed.id()), "only the requested snapshot may be installed");
        snapshot = null;
        installing = false;
        EntryId last = installed.lastIncluded();
        if (log.contains(last)) {
            appendHandler.commitTo(last.index());
            log.markAppliedBySnapshot(last.index());
        } else if (last.index() > log.commitIndex()) {
            server.logEditor.resetToSnapshot(installed, now);
        }
        if (server.leader() != 0 && server.leader() != self) {
            appendHandler.queueAcknowledgment(server.leader(), last.index(), 0, 0);
        }
    }
}
