package io.fairlead.raft.core;

import io.fairlead.raft.message.InstallSnapshot;
import io.fairlead.raft.message.InstallSnapshotReply;
import io.fairlead.raft.message.SnapshotMeta;

/** Offers snapshots to peers that need entries which the leader's log no longer has (§7). */
final class SnapshotOffers {
    /** The number of election timeouts without progress after which a snapshot is offered again. */
    private static final int IDLE_TIMEOUTS = 10;

    private final RaftServer server;
    private final Leadership leadership;

    SnapshotOffers(RaftServer server, Leadership leadership) {
        this.server = server;
        this.leadership = leadership;
    }

    /** Offers the newest snapshot to a peer, or requests a newer one first. Unresponsive peers are skipped. */
    void offerSnapshot(Progress progress, long now) {
        SnapshotMeta snapshot = server.newestSnapshot();
        long needed = Math.max(server.log.entryBeforeFirst().index(), progress.unreadableIndex);
        if (!leadership.hasRecentContact(progress.peer, now)) {
            progress.probeSent = true;
        } else if (snapshot == null || snapshot.lastIncluded().index() < needed) {
            progress.probeSent = true;
            if (!progress.snapshotRequested) {
                progress.snapshotRequested = true;
                server.outbox.requestSnapshot(progress.peer, needed);
            }
        } else {
            progress.becomeSnapshot(snapshot.lastIncluded().index(), now);
            server.outbox.onSnapshotOffered(progress.peer, snapshot);
            server.sendWhenTermDurable(
                    new InstallSnapshot(server.settings.memberId(), progress.peer, server.term(), withTerms(snapshot)));
        }
    }

    /** Adds the terms, which a snapshot of an earlier release or from a custom store lacks. */
    private SnapshotMeta withTerms(SnapshotMeta stored) {
        return new SnapshotMeta(
                stored.id(),
                stored.lastIncluded(),
                stored.configuration(),
                stored.configurationIndex(),
                stored.sizeBytes(),
                stored.crc32c(),
                server.log.terms().upTo(stored.lastIncluded().index()));
    }

    void onReply(InstallSnapshotReply reply, long now) {
        Progress progress = leadership.progressOf(reply.from());
        if (progress == null || progress.state() != Progress.State.SNAPSHOT) {
            return;
        }
        if (reply.status() == InstallSnapshotReply.Status.FETCHING) {
            progress.onSnapshotProgress(now);
        } else {
            progress.onSnapshotFailed();
            progress.probeSent = true;
            server.outbox.onSnapshotOfferFailed(progress.peer);
        }
    }

    /** Treats a snapshot transfer as failed if the peer has reported no progress for too long. */
    void expireStalledTransfer(Progress progress, long now) {
        if (progress.state() == Progress.State.SNAPSHOT
                && now - progress.pendingSnapshotSince() > IDLE_TIMEOUTS * server.settings.electionTimeoutNanos()) {
            progress.onSnapshotFailed();
        }
    }

    void onSnapshotAvailable() {
        for (Progress progress : leadership.peerProgress()) {
            if (progress.snapshotRequested) {
                progress.snapshotRequested = false;
                progress.probeSent = false;
            }
        }
    }
}
