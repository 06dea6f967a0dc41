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
final class IncomingSnapshot {
    private final RaftServer server;
    private final ReplicatedLog log;
    private final Following following;
    private final long self;

    private @Nullable SnapshotMeta snapshot;
    private long from;
    private boolean installing;

    IncomingSnapshot(RaftServer server, Following following) {
        this.server = server;
        this.log = server.log;
        this.following = following;
        this.self = server.settings.memberId();
    }

    boolean isUnderWay() {
        return snapshot != null;
    }

    /**
     * Returns whether the state machine is being restored from a snapshot. No entries may be applied until that ends.
     */
    boolean isReplacingState() {
        return installing;
    }

    void onOffer(InstallSnapshot offer, long now) {
        if (!following.accept(offer.from(), offer.term(), following.isNews(offer.term(), 0), now)) {
            return;
        }
        SnapshotMeta offered = offer.snapshot();
        EntryId last = offered.lastIncluded();
        if (last.index() <= log.commitIndex()) {
            long own = log.termAt(last.index());
            check(
                    own == TermIndex.UNKNOWN || own == last.term(),
                    () -> "snapshot " + last + " contradicts the committed entry " + own + ":" + last.index()
                            + " (State Machine Safety, §5.4.3)");
            following.acknowledge(offer.from(), log.commitIndex(), 0, 0);
        } else if (log.contains(last)) {
            following.verified(last.index());
            following.commitTo(last.index());
            following.acknowledge(offer.from(), last.index(), 0, 0);
        } else if (isComing(offered.id()) && (installing || from == offer.from())) {
            reply(offer.from(), offered.id(), Status.FETCHING);
        } else if (!installing) {
            // Accept the snapshot even if its configuration lacks this member: the entry that adds the member may come
            // later, and may need its acknowledgment to commit. If another leader offered the same snapshot before,
            // switch to the new sender, because the previous one may be down.
            snapshot = offered;
            from = offer.from();
            server.outbox.fetchSnapshot(from, offered);
        }
    }

    private boolean isComing(long snapshotId) {
        return snapshot != null && snapshot.id() == snapshotId;
    }

    private void reply(long to, long snapshotId, Status status) {
        server.send(new InstallSnapshotReply(self, to, server.term(), snapshotId, status, 0));
    }

    /**
     * Cancels the fetch if the snapshot's entries have arrived by replication. A fetch from a dead leader would
     * otherwise keep this member from campaigning.
     */
    void abandonIfUseless() {
        SnapshotMeta useless = snapshot;
        if (useless != null && !installing && log.contains(useless.lastIncluded())) {
            snapshot = null;
            server.outbox.abandonSnapshot(useless.id());
        }
    }

    /** Starts installing a snapshot that has been fetched completely and is durable. */
    void onReceived(SnapshotMeta received) {
        if (!isComing(received.id()) || installing) {
            return;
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
    void onFailed(long snapshotId) {
        if (isComing(snapshotId) && !installing) {
            snapshot = null;
            if (server.leader() != 0 && server.leader() != self) {
                reply(server.leader(), snapshotId, Status.FAILED);
            }
        }
    }

    /**
     * Updates the log after the state machine was restored from a snapshot. A log that contains the snapshot's last
     * entry is kept, because this member may have acknowledged later entries. Any other log is too short or conflicts
     * with the snapshot, and is discarded (figure 13, rules 6 and 7).
     */
    void onInstalled(SnapshotMeta installed, long now) {
        check(installing && isComing(installed.id()), "only the requested snapshot may be installed");
        snapshot = null;
        installing = false;
        EntryId last = installed.lastIncluded();
        if (log.contains(last)) {
            following.commitTo(last.index());
            log.skipTo(last.index());
        } else if (last.index() > log.commitIndex()) {
            server.changes.reset(installed, now);
        }
        if (server.leader() != 0 && server.leader() != self) {
            following.acknowledge(server.leader(), last.index(), 0, 0);
        }
    }
}
