package io.fairlead.kv.watch;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.mvcc.StoreState;
import io.fairlead.kv.mvcc.View;
import io.fairlead.kv.mvcc.Views;
import io.fairlead.raft.spi.Worker;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Delivers events to watchers. Live watchers receive each change when the applier queues it. A watcher that starts in
 * the past or has a slow client keeps only its position in the history. It catches up from the cache of recent changes
 * if possible, and otherwise from disk.
 *
 * <p><b>Threads:</b> the watch worker thread only.
 */
final class WatchLoop {
    /**
     * Once large groups of watchers have received enough messages within this interval, their further events are
     * batched until it ends.
     */
    static final long BATCHING_INTERVAL_NANOS = 10_000_000;

    private static final int MAX_LINEAR_GROUPS = 8;
    private final Worker worker;
    private final ChangeFeed feed;
    private final CatchUpScheduler catchUp;
    private final WatchLimits limits;
    private final RecentChanges recent;
    private final PermissionChecker permissionChecker;
    private final List<WatcherGroup> groupsWithEvents = new ArrayList<>();
    private final Set<DefaultWatchStream> awaitingProgress = new LinkedHashSet<>();
    private long processedRevision;
    private long largeGroupMessages;

    WatchLoop(Worker worker, Worker disk, ChangeFeed feed, Views views, WatchLimits limits) {
        this.worker = worker;
        this.feed = feed;
        this.limits = limits;
        recent = new RecentChanges(limits);
        permissionChecker = new PermissionChecker(worker);
        catchUp = new CatchUpScheduler(this, worker, disk, views, limits);
    }

    Worker worker() {
        return worker;
    }

    PermissionChecker permissionChecker() {
        return permissionChecker;
    }

    RangeIndex watchedRanges() {
        return feed.watchedRanges();
    }

    /** Releases the retained views. Call it after the worker is closed. */
    void releaseViews() {
        catchUp.releaseViews();
    }

    /** Returns the revisions of the store's latest published view. */
    StoreState latestStoreState() {
        return feed.latestStoreState();
    }

    /** Delivers all queued changes to the live watchers, and returns the revision up to which they are now current. */
    long deliverEvents() {
        assert worker.isCurrent();
        feed.clearWakeUpFlag();
        long queuedRevision = feed.queuedRevision();
        long undeliveredBytes = 0;
        for (WatchBatch batch = feed.poll(); batch != null; batch = feed.poll()) {
            processBatch(batch);
            undeliveredBytes += batch.bytes();
            if (undeliveredBytes > limits.targetMessageBytes()) {
                undeliveredBytes = 0;
                deliverToLiveWatchers();
            }
        }
        deliverToLiveWatchers();
        catchUp.startNextRead();
        // Do not read the feed's revision again: it may include a batch whose events have not been delivered yet.
        return Math.max(queuedRevision, processedRevision);
    }

    /** Delivers new changes, then answers the progress requests that can be answered. */
    void onWakeUp() {
        long revision = deliverEvents();
        if (!awaitingProgress.isEmpty()) {
            awaitingProgress.removeIf(stream -> !stream.sendPendingProgress(revision));
            feed.setWakeOnEveryBatch(!awaitingProgress.isEmpty());
        }
    }

    /** Checks the pending progress requests of a stream soon, and after every applied batch until they are answered. */
    void registerPendingProgress(DefaultWatchStream stream) {
        awaitingProgress.add(stream);
        feed.setWakeOnEveryBatch(true);
        feed.wakeWorker();
    }

    private void processBatch(WatchBatch batch) {
        processedRevision = batch.lastRevision();
        List<WatchedChange> changes = batch.changes();
        if (changes != null && loadPreviousVersions(batch, changes)) {
            for (WatchedChange change : changes) {
                watchedRanges().forEachGroupWatchingKey(change.key(), group -> addToDelivery(group, change));
            }
            recent.add(batch.lastRevision(), changes);
            catchUp.retainIfCatchingUp(batch);
            return;
        }
        deliverToLiveWatchers(); // Deliver earlier batches first, to keep events in order.
        if (changes == null) {
            watchedRanges().forEachGroup(group -> startCatchUp(group, batch));
        } else {
            changes.forEach(change ->
                    watchedRanges().forEachGroupWatchingKey(change.key(), group -> startCatchUp(group, batch)));
        }
        recent.discardThrough(batch.lastRevision());
        catchUp.retainBatch(batch);
    }

    /**
     * Loads the previous versions that watchers need for a batch. Returns false if that would block the worker for too
     * long.
     */
    private boolean loadPreviousVersions(WatchBatch batch, List<WatchedChange> changes) {
        View view = batch.view();
        if (view == null) {
            return true; // Any watcher that needs previous versions was created after this batch.
        }
        PreviousVersionLoader previous = new PreviousVersionLoader(view, limits);
        boolean[] isOverBudget = new boolean[1];
        for (WatchedChange change : changes) {
            watchedRanges()
                    .forEachGroupWatchingKey(
                            change.key(),
                            group -> isOverBudget[0] |=
                                    group.wantsPreviousVersions() && !previous.tryLoadPreviousVersion(change));
        }
        return !isOverBudget[0];
    }

    private void addToDelivery(WatcherGroup group, WatchedChange change) {
        if (group.acceptsEventType(change)) {
            EventDelivery delivery = group.pendingDelivery();
            if (delivery == null) {
                delivery = new EventDelivery(group, limits);
                group.setPendingDelivery(delivery);
                groupsWithEvents.add(group);
            }
            delivery.add(change);
        }
    }

    private void deliverToLiveWatchers() {
        for (WatcherGroup group : groupsWithEvents) {
            EventDelivery delivery = group.pendingDelivery();
            group.setPendingDelivery(null);
            if (group.size() >= limits.largeGroupMinWatchers()) {
                countLargeGroupMessages(group.size());
            }
            if (delivery != null) {
                group.forEach(watcher -> {
                    if (watcher.state() == Watcher.State.LIVE) {
                        delivery.deliverTo(watcher, EndPosition.LAST_CHANGE);
                    }
                });
            }
        }
        groupsWithEvents.clear();
    }

    private void countLargeGroupMessages(int count) {
        if (largeGroupMessages == 0) {
            worker.schedule(BATCHING_INTERVAL_NANOS, this::endBatchingInterval);
        }
        largeGroupMessages += count;
        if (largeGroupMessages >= limits.batchingThreshold()) {
            feed.startBatching();
        }
    }

    private void endBatchingInterval() {
        largeGroupMessages = 0;
        feed.stopBatching();
        deliverEvents();
    }

    /** Notifies the feed that no watcher needs the views of the processed batches any more. */
    void markCaughtUp() {
        feed.markCaughtUp(processedRevision);
    }

    /** Switches a group's live watchers to catching up from disk, for a batch that cannot be delivered from memory. */
    private void startCatchUp(WatcherGroup group, WatchBatch batch) {
        group.forEach(watcher -> {
            if (watcher.state() == Watcher.State.LIVE && watcher.nextRevision() <= batch.lastRevision()) {
                watcher.advanceTo(batch.baseRevision() + 1, 0);
                catchUp.addLaggingWatcher(watcher);
            }
        });
    }

    /**
     * Returns the group for a range and its options, and registers it if it is new. The applier queues its changes from
     * then on.
     */
    WatcherGroup getOrCreateGroup(WatchSpec spec) {
        WatcherGroup created = new WatcherGroup(spec);
        WatcherGroup existing = watchedRanges().find(created);
        if (existing != null) {
            return existing;
        }
        feed.publishWatchedRanges(watchedRanges().withGroup(created));
        created.setRegisteredRevision(latestStoreState().revision());
        return created;
    }

    /** Lists the client watchers that overlap a range. The server's own watchers are excluded. */
    List<WatcherStatus> listWatchers(KeyRange range, int maxCount) {
        List<WatcherStatus> found = new ArrayList<>();
        watchedRanges().forEachGroup(group -> {
            if (found.size() < maxCount && group.range().overlaps(range)) {
                group.forEach(watcher -> {
                    WatchRights rights = watcher.stream.rights();
                    if (found.size() < maxCount && !rights.address().isEmpty() && rights.mayReadAny(range)) {
                        found.add(new WatcherStatus(
                                group.range(), deliveredRevision(watcher), rights.user(), rights.address()));
                    }
                });
            }
        });
        return found;
    }

    /**
     * Returns the revision up to which a watcher has all events. A live watcher is current, even though its stored
     * position does not advance.
     */
    private long deliveredRevision(Watcher watcher) {
        return watcher.state() == Watcher.State.LIVE
                ? Math.max(watcher.nextRevision() - 1, latestStoreState().revision())
                : watcher.nextRevision() - 1;
    }

    /** Ends a watcher, and removes its group from the index if that is now empty. */
    void removeWatcher(Watcher watcher) {
        watcher.setState(Watcher.State.ENDED);
        watcher.stream.counters().addWatchers(-1);
        watcher.slot.release().run();
        WatcherGroup group = watcher.group;
        group.remove(watcher);
        if (group.isEmpty()) {
            feed.publishWatchedRanges(watchedRanges().withoutGroup(group));
            if (watchedRanges().isEmpty()) {
                recent.clear();
            }
        }
    }

    /** Cancels a watcher whose next revision was compacted, unless it has already ended. */
    void cancelAsCompacted(Watcher watcher, long compactedRevision) {
        if (watcher.state() != Watcher.State.ENDED) {
            watcher.stream.cancelAsCompacted(watcher, compactedRevision);
        }
    }

    /**
     * Cancels the watchers that predate a revision skip, because their clients may have seen lost writes or derived
     * indexes from an outdated revision.
     */
    void cancelWatchersPredatingRevisionSkip() {
        long last = latestStoreState().skipped().last();
        List<Watcher> watchers = new ArrayList<>();
        watchedRanges().forEachGroup(group -> group.forEach(watchers::add));
        watchers.stream()
                .filter(watcher -> watcher.nextRevision() <= last)
                .forEach(watcher -> cancelAsCompacted(watcher, last + 1));
    }

    /** Resumes watchers from their positions, using the cache of recent changes if possible and the disk otherwise. */
    void resumeWatchers(List<Watcher> watchers) {
        List<Watcher> cached = new ArrayList<>();
        long first = Long.MAX_VALUE;
        for (Watcher watcher : watchers) {
            if (watcher.nextRevision() > watcher.group.registeredRevision()
                    && recent.hasChangesFrom(watcher.nextRevision())) {
                cached.add(watcher);
                first = Math.min(first, watcher.nextRevision());
            } else if (watcher.state() != Watcher.State.ENDED) {
                catchUp.addLaggingWatcher(watcher);
            }
        }
        if (!cached.isEmpty()) {
            deliverChanges(cached, recent.changesFrom(first), EndPosition.LAST_CHANGE)
                    .forEach(served -> served.setState(Watcher.State.LIVE));
            if (!awaitingProgress.isEmpty()) {
                feed.wakeWorker();
            }
        }
        catchUp.startNextRead();
    }

    /** Sends each watcher the matching changes that it has not received. Returns the watchers that did not stall. */
    List<Watcher> deliverChanges(List<Watcher> watchers, List<WatchedChange> changes, EndPosition extent) {
        List<WatcherGroup> groups = new ArrayList<>();
        for (Watcher watcher : watchers) {
            if (watcher.group.pendingDelivery() == null) {
                watcher.group.setPendingDelivery(new EventDelivery(watcher.group, limits));
                groups.add(watcher.group);
            }
        }
        for (WatchedChange change : changes) {
            Consumer<WatcherGroup> adding = group -> {
                EventDelivery delivery = group.pendingDelivery();
                if (delivery != null && group.acceptsEventType(change)) {
                    delivery.add(change);
                }
            };
            if (groups.size() > MAX_LINEAR_GROUPS) {
                watchedRanges().forEachGroupWatchingKey(change.key(), adding);
            } else {
                groups.stream().filter(group -> group.containsKey(change.key())).forEach(adding);
            }
        }
        List<Watcher> served = new ArrayList<>();
        for (Watcher watcher : watchers) {
            EventDelivery delivery = watcher.group.pendingDelivery();
            if (delivery != null && watcher.state() != Watcher.State.ENDED && delivery.deliverTo(watcher, extent)) {
                served.add(watcher);
            }
        }
        groups.forEach(group -> group.setPendingDelivery(null));
        return served;
    }
}
