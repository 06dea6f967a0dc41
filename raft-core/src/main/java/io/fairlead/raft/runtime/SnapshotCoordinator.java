package io.fairlead.raft.runtime;

import io.fairlead.raft.RaftException;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.FetchSnapshotChunk;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.SnapshotChunk;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.spi.StateMachine;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates taking, sending, fetching and installing a group's snapshots.
 *
 * <p><b>Threads:</b> the loop. Reports arrive on other workers, and are only queued there.
 */
final class SnapshotCoordinator implements Snapshotter.Listener, SnapshotFetcher.Listener {
    private static final long RETRY_NANOS = 1_000_000_000L;
    private static final long DELETION_RETRY_NANOS = 10 * RETRY_NANOS;

    private final GroupContext<?> context;
    private final HostContext host;
    private final Inbox inbox;
    private final EventDispatcher events;
    private final PublishedState published;
    private final ProposalTracker<?> proposals;
    private final Consumer<ApplierTask> applier;
    private final Supplier<RaftServer> core;
    private final Snapshotter snapshots;
    private final SnapshotSender sender;
    private final SnapshotFetcher fetcher;
    private final SnapshotTransfers transfers = new SnapshotTransfers();
    private final SnapshotRetention retention;
    private boolean installing;
    private @Nullable IOException lastFailure;
    private @Nullable SnapshotMeta fetching;
    private long fetchingFrom;
    private long fetchingSince;
    private long submissionsBeforeSnapshot;
    private @Nullable SnapshotMeta unusedDownload;

    /** Applying an entry after this index shows that replication works, so that no download will be resumed. */
    private long downloadsObsoleteAfter;

    /**
     * Creates the snapshot coordinator of a group.
     *
     * @param core supplies the Raft core, which does not exist yet when this constructor runs
     */
    SnapshotCoordinator(
            GroupContext<?> context,
            Recovery recovery,
            Inbox inbox,
            EventDispatcher events,
            PublishedState published,
            ProposalTracker<?> proposals,
            Consumer<ApplierTask> applier,
            Supplier<RaftServer> core) {
        this.context = context;
        this.host = context.host();
        this.inbox = inbox;
        this.events = events;
        this.published = published;
        this.proposals = proposals;
        this.applier = applier;
        this.core = core;
        GroupWorkers workers = context.workers();
        this.snapshots = new Snapshotter(
                context.groupId(),
                published.callbackFailures(),
                context.snapshots(),
                recovery.snapshot(),
                new SnapshotSchedule(
                        host.config(),
                        context.stateSnapshots().usesFiles(),
                        context.stateSnapshots()::appliedBytes,
                        context.stateMachine().durableIndex()),
                transfers,
                () -> applier.accept(new ApplierTask.TakeSnapshot(
                        context.random().nextId(), core.get().committedTerms(Long.MAX_VALUE))),
                workers.snapshots(),
                workers.notifier(),
                host.clock(),
                this);
        this.sender = new SnapshotSender(
                context.groupId(),
                published.callbackFailures(),
                context.snapshots(),
                host.transport(),
                workers.background(),
                host.snapshotThrottles().outgoing(),
                (peer, id, endOffset) -> inbox.offer(now -> transfers.onChunkServed(peer, id, endOffset, now)));
        this.fetcher = new SnapshotFetcher(
                context.groupId(),
                published.callbackFailures(),
                host.memberId(),
                context.snapshots(),
                host.transport(),
                workers.background(),
                host.snapshotThrottles().incoming(),
                host.config().electionTimeout().toNanos(),
                this);
        this.retention = new SnapshotRetention(
                context,
                published.callbackFailures(),
                recovery,
                inbox,
                snapshots,
                transfers,
                applier,
                core,
                this::isReceiving);
    }

    private boolean isReceiving() {
        return fetching != null || installing;
    }

    /** Reports the latest stored snapshot to the core at startup, so that the core can offer it to followers. */
    void announceStoredSnapshot(long now) {
        SnapshotMeta latest = snapshots.available();
        if (latest != null) {
            core.get().onSnapshotAvailable(latest, now);
        }
        downloadsObsoleteAfter = core.get().lastIndex();
        if (snapshots.latestIndex() > 0) {
            retention.freeUnneeded(now);
        }
    }

    /** Handles a snapshot chunk or chunk request, on any thread. Returns false for other messages. */
    boolean tryHandleChunkMessage(RaftMessage message) {
        if (message instanceof FetchSnapshotChunk fetch) {
            sender.onChunkRequest(fetch);
            return true;
        }
        if (message instanceof SnapshotChunk chunk) {
            fetcher.onChunk(chunk);
            return true;
        }
        return false;
    }

    /** Requests a snapshot of the current state, and completes {@code done} with its last included index. */
    void requestSnapshot(CompletableFuture<Long> done) {
        snapshots.requestSnapshot(done, published.appliedIndex());
    }

    /** Starts a snapshot or a log compaction if one is due, now that {@code index} is applied. */
    void onApplied(long index, long durable, long now) {
        retention.onReplayed(index);
        retention.onDurable(durable, now);
        snapshots.onApplied(index, retention.durableIndex());
        adoptUnusedDownload(index, now);
        deleteAbandonedDownloads(index);
    }

    /** Treats a download that the log has overtaken as a local snapshot, so that the same rules keep and delete it. */
    private void adoptUnusedDownload(long appliedIndex, long now) {
        SnapshotMeta download = unusedDownload;
        if (download == null || download.lastIncluded().index() > appliedIndex || isReceiving()) {
            return;
        }
        unusedDownload = null;
        if (download.lastIncluded().index() > snapshots.latestIndex()) {
            snapshots.onInstalled(download);
            core.get().onSnapshotAvailable(download, now);
        }
        retention.onSnapshotWritten(now);
    }

    private void deleteAbandonedDownloads(long appliedIndex) {
        long threshold = downloadsObsoleteAfter;
        if (appliedIndex > threshold && !isReceiving()) {
            downloadsObsoleteAfter = Long.MAX_VALUE;
            fetcher.deleteLeftovers(() -> retryDeletion(now -> {
                if (downloadsObsoleteAfter == Long.MAX_VALUE) { // No other download has begun since.
                    downloadsObsoleteAfter = threshold;
                    deleteAbandonedDownloads(appliedIndex);
                }
            }));
        }
    }

    @Override
    public void onDeletionFailed() {
        retryDeletion(now -> {
            retention.repeatDeletions();
            retention.freeUnneeded(now);
        });
    }

    private void retryDeletion(LoopTask retry) {
        inbox.offer(now -> context.workers().loop().schedule(DELETION_RETRY_NANOS, () -> inbox.offer(retry)));
    }

    /** Fails all pending snapshot requests because the group is stopping. */
    void failPendingRequests(RaftException failure) {
        snapshots.failPendingRequests(failure);
    }

    /** Cancels any snapshot download, and deletes it if this member was removed. Must run on the background worker. */
    void close(boolean removed) throws IOException {
        fetcher.close();
        if (removed) {
            context.snapshots().deleteObsolete(null);
        }
    }

    /** Provides a snapshot at {@code minIndex} or later, for a follower that needs entries that have been compacted. */
    void provideSnapshotForFollower(long peer, long minIndex) {
        transfers.onRequested(peer, minIndex, host.clock().nanoTime());
        retention.scheduleCheck();
        inbox.offer(now -> {
            SnapshotMeta latest = snapshots.available();
            if (latest != null && latest.lastIncluded().index() >= minIndex) {
                core.get().onSnapshotAvailable(latest, now);
            } else {
                snapshots.requestSnapshotForFollower(minIndex, published.appliedIndex());
            }
        });
    }

    /** Keeps a snapshot, and the log after it, for the peer that it was offered to. */
    void onSnapshotOffered(long peer, SnapshotMeta snapshot) {
        transfers.onOffered(peer, snapshot, host.clock().nanoTime());
        snapshots.onOffered();
        retention.scheduleCheck();
    }

    void onSnapshotOfferFailed(long peer) {
        transfers.onFailed(peer);
    }

    /** Starts to write the state that the applier has captured. Called on the applier's thread. */
    void onSnapshotCaptured(SnapshotMeta draft, StateMachine.Snapshot state) {
        snapshots.write(draft, state);
    }

    @Override
    public void onSnapshotWritten(SnapshotMeta snapshot, long elapsedNanos) {
        inbox.offer(now -> {
            events.onSnapshotTaken(snapshot, elapsedNanos);
            published.publishFailedSnapshots(0);
            snapshots.onWritten(snapshot, published.appliedIndex(), retention.durableIndex());
            SnapshotMeta newest = snapshots.available();
            if (newest != null) {
                core.get().onSnapshotAvailable(newest, now);
            }
            retention.onSnapshotWritten(now);
        });
    }

    /** Describes the snapshots that have failed since one was last taken or installed; empty if there are none. */
    List<String> describeFailures() {
        long failed = published.failedSnapshots();
        return failed == 0
                ? List.of()
                : List.of("cannot write a snapshot, so the log keeps growing: failed_attempts=" + failed + " cause="
                        + String.valueOf(lastFailure).replaceAll("\\R", " "));
    }

    @Override
    public void onSnapshotWriteFailed(IOException cause) {
        inbox.offer(now -> {
            lastFailure = cause;
            published.callbackFailures().count(cause);
            published.publishFailedSnapshots(published.failedSnapshots() + 1);
            snapshots.onWriteFailed(cause);
            if (downloadsObsoleteAfter == Long.MAX_VALUE) { // That deletion also removes the files of failed snapshots.
                downloadsObsoleteAfter = 0;
                deleteAbandonedDownloads(published.appliedIndex());
            }
            retention.freeUnneeded(now);
            context.workers()
                    .loop()
                    .schedule(
                            RETRY_NANOS,
                            () -> inbox.offer(later -> snapshots.takeSnapshotIfNeeded(published.appliedIndex())));
        });
    }

    @Override
    public void onStateMachineFailed(Throwable cause) {
        inbox.onFatalError("the state machine could not write a snapshot", cause);
    }

    /** Starts to download a snapshot that a peer has offered. */
    void startDownload(long from, SnapshotMeta snapshot) {
        fetching = snapshot;
        fetchingFrom = from;
        downloadsObsoleteAfter = core.get().lastIndex();
        retention.repeatDeletions();
        fetchingSince = host.clock().nanoTime();
        submissionsBeforeSnapshot = proposals.submissionCount();
        fetcher.start(from, snapshot, core.get().term(), snapshots.cancelDeletions());
    }

    /** Cancels the download of a snapshot that is no longer needed. */
    void cancelFetch(long snapshotId) {
        clearCurrentFetch(snapshotId);
        fetcher.finishFetch(snapshotId);
    }

    /** Marks a snapshot download as ended, unless a download of another snapshot has replaced it. */
    private void clearCurrentFetch(long snapshotId) {
        if (fetching != null && fetching.id() == snapshotId) {
            fetching = null;
        }
    }

    @Override
    public void onSnapshotFetchProgress(SnapshotMeta snapshot) {
        inbox.offer(now -> core.get().onSnapshotFetchProgress(snapshot.id(), now));
    }

    @Override
    public void onSnapshotFetched(SnapshotMeta snapshot) {
        inbox.offer(now -> {
            clearCurrentFetch(snapshot.id());
            core.get().onSnapshotReceived(snapshot, now);
            if (!installing) {
                fetcher.finishFetch(snapshot.id());
                if (unusedDownload == null
                        || snapshot.lastIncluded().index()
                                > unusedDownload.lastIncluded().index()) {
                    unusedDownload = snapshot;
                }
                adoptUnusedDownload(published.appliedIndex(), now);
            }
        });
    }

    @Override
    public void onSnapshotFetchFailed(SnapshotMeta snapshot) {
        inbox.offer(now -> {
            clearCurrentFetch(snapshot.id());
            core.get().onSnapshotFailed(snapshot.id(), now);
        });
    }

    /**
     * Queues a downloaded snapshot for the applier to restore (§7). It shares the queue with committed entries, so no
     * earlier entry can be applied on top of the snapshot and take effect twice.
     */
    void install(SnapshotMeta snapshot) {
        installing = true;
        applier.accept(new ApplierTask.Restore(snapshot));
    }

    /** Completes the installation of a snapshot that the state machine has restored. Called on the applier's thread. */
    void onSnapshotRestored(SnapshotMeta snapshot) {
        inbox.offer(now -> {
            installing = false;
            events.onSnapshotInstalled(snapshot, fetchingFrom, now - fetchingSince);
            fetcher.finishFetch(snapshot.id());
            published.publishFailedSnapshots(0);
            snapshots.onInstalled(snapshot);
            core.get().onSnapshotInstalled(snapshot, now);
            proposals.onSnapshotRestored(snapshot.lastIncluded().term(), submissionsBeforeSnapshot);
            retention.onReplayed(snapshot.lastIncluded().index());
            retention.onSnapshotInstalled();
        });
    }
}
