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
    /** The interval for counting messages to large groups of watchers. Batched events are sent at its end. */
    static final long REST_NANOS = 10_000_000;

    private static final int FEW = 8;
    private final Worker worker;
    private final Feed feed;
    private final Backlog backlog;
    private final Limits limits;
    private final RecentChanges recent;
    private final RightsCheck rightsCheck;
    private final List<Group> concerned = new ArrayList<>();
    private final Set<Stream> awaitingProgress = new LinkedHashSet<>();
    private long taken;
    private long crowdMessages;

    WatchLoop(Worker worker, Worker disk, Feed feed, Views views, Limits limits) {
        this.worker = worker;
        this.feed = feed;
        this.limits = limits;
        recent = new RecentChanges(limits);
        rightsCheck = new RightsCheck(worker);
        backlog = new Backlog(this, worker, disk, views, limits);
    }

    Worker worker() {
        return worker;
    }

    RightsCheck rightsCheck() {
        return rightsCheck;
    }

    RangeIndex index() {
        return feed.index();
    }

    /** Releases the retained views. Call it after the worker is closed. */
    void close() {
        backlog.close();
    }

    /** Returns the revisions of the store's latest published view. */
    StoreState state() {
        return feed.state();
    }

    /** Delivers all queued changes to the live watchers, and returns the revision up to which they are now current. */
    long tellNews() {
        assert worker.isCurrent();
        feed.awoken();
        long handled = feed.handled();
        long untoldBytes = 0;
        for (Batch batch = feed.poll(); batch != null; batch = feed.poll()) {
            take(batch);
            untoldBytes += batch.bytes();
            if (untoldBytes > limits.messageBytes()) {
                untoldBytes = 0;
                tellLive();
            }
        }
        tellLive();
        backlog.serve();
        // Do not read the feed's revision again: it may include a commit whose events have not been delivered yet.
        return Math.max(handled, taken);
    }

    /** Delivers new changes, then answers the progress requests that can be answered. */
    void onWakeUp() {
        long revision = tellNews();
        if (!awaitingProgress.isEmpty()) {
            awaitingProgress.removeIf(stream -> !stream.answerPendingProgress(revision));
            feed.wakeOnEveryCommit(!awaitingProgress.isEmpty());
        }
    }

    /** Checks the pending progress requests of a stream soon, and after every commit until they are answered. */
    void awaitProgress(Stream stream) {
        awaitingProgress.add(stream);
        feed.wakeOnEveryCommit(true);
        feed.wake();
    }

    private void take(Batch batch) {
        taken = batch.last();
        List<WatchedChange> changes = batch.changes();
        if (changes != null && readPrevious(batch, changes)) {
            for (WatchedChange change : changes) {
                index().forEach(change.key(), group -> collect(group, change));
            }
            recent.add(batch.last(), changes);
            backlog.follow(batch);
            return;
        }
        tellLive(); // Deliver earlier batches first, to keep events in order.
        if (changes == null) {
            index().forEach(group -> fallBehind(group, batch));
        } else {
            changes.forEach(change -> index().forEach(change.key(), group -> fallBehind(group, batch)));
        }
        recent.forget(batch.last());
        backlog.keep(batch);
    }

    /**
     * Loads the previous versions that watchers need for a batch. Returns false if that would block the worker for too
     * long.
     */
    private boolean readPrevious(Batch batch, List<WatchedChange> changes) {
        View view = batch.view();
        if (view == null) {
            return true; // Any watcher that needs previous versions was created after this batch.
        }
        PreviousVersions previous = new PreviousVersions(view, limits);
        boolean[] isTooMuch = new boolean[1];
        for (WatchedChange change : changes) {
            index().forEach(change.key(), group -> isTooMuch[0] |= group.withPrevious() && !previous.read(change));
        }
        return !isTooMuch[0];
    }

    private void collect(Group group, WatchedChange change) {
        if (group.wants(change)) {
            EventDelivery telling = group.telling();
            if (telling == null) {
                telling = new EventDelivery(group, limits);
                group.setTelling(telling);
                concerned.add(group);
            }
            telling.add(change);
        }
    }

    private void tellLive() {
        for (Group group : concerned) {
            EventDelivery telling = group.telling();
            group.setTelling(null);
            if (group.size() >= limits.crowd()) {
                countCrowdMessages(group.size());
            }
            if (telling != null) {
                group.forEach(watcher -> {
                    if (watcher.state() == Watcher.State.LIVE) {
                        telling.tell(watcher, Extent.OF_CHANGES);
                    }
                });
            }
        }
        concerned.clear();
    }

    private void countCrowdMessages(int count) {
        if (crowdMessages == 0) {
            worker.schedule(REST_NANOS, this::endRest);
        }
        crowdMessages += count;
        if (crowdMessages >= limits.crowdMessages()) {
            feed.rest();
        }
    }

    private void endRest() {
        crowdMessages = 0;
        feed.endRest();
        tellNews();
    }

    /** Notifies the feed that no watcher needs the views of the processed batches any more. */
    void caughtUp() {
        feed.caughtUp(taken);
    }

    /** Switches a group's live watchers to catching up from disk, for a batch that cannot be delivered from memory. */
    private void fallBehind(Group group, Batch batch) {
        group.forEach(watcher -> {
            if (watcher.state() == Watcher.State.LIVE && watcher.main() <= batch.last()) {
                watcher.moveTo(batch.after() + 1, 0);
                backlog.add(watcher);
            }
        });
    }

    /**
     * Returns the group for a range and its options, and registers it if it is new. The applier queues its changes from
     * then on.
     */
    Group group(WatchSpec spec) {
        Group wanted = new Group(spec);
        Group known = index().find(wanted);
        if (known != null) {
            return known;
        }
        feed.publish(index().with(wanted));
        wanted.setSince(state().revision());
        return wanted;
    }

    /** Lists the client watchers that overlap a range. The server's own watchers are excluded. */
    List<WatcherStatus> watching(KeyRange range, int most) {
        List<WatcherStatus> found = new ArrayList<>();
        index().forEach(group -> {
            if (found.size() < most && group.range().meets(range)) {
                group.forEach(watcher -> {
                    WatchRights rights = watcher.stream.rights();
                    if (found.size() < most && !rights.address().isEmpty() && rights.mayReadAny(range)) {
                        found.add(new WatcherStatus(group.range(), told(watcher), rights.user(), rights.address()));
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
    private long told(Watcher watcher) {
        return watcher.state() == Watcher.State.LIVE
                ? Math.max(watcher.main() - 1, state().revision())
                : watcher.main() - 1;
    }

    /** Ends a watcher, and removes its group from the index if that is now empty. */
    void remove(Watcher watcher) {
        watcher.become(Watcher.State.ENDED);
        watcher.stream.counters().addWatchers(-1);
        watcher.place.leave().run();
        Group group = watcher.group;
        group.remove(watcher);
        if (group.isEmpty()) {
            feed.publish(index().without(group));
            if (index().isEmpty()) {
                recent.clear();
            }
        }
    }

    /** Cancels a watcher whose next revision was compacted, unless it has already ended. */
    void overtaken(Watcher watcher, long compactedRevision) {
        if (watcher.state() != Watcher.State.ENDED) {
            watcher.stream.overtaken(watcher, compactedRevision);
        }
    }

    /**
     * Cancels the watchers that predate a revision skip, because their clients may have seen lost writes or derived
     * indexes from an outdated revision.
     */
    void endWatchersBeforeSkip() {
        long last = state().skipped().last();
        List<Watcher> watchers = new ArrayList<>();
        index().forEach(group -> group.forEach(watchers::add));
        watchers.stream().filter(watcher -> watcher.main() <= last).forEach(watcher -> overtaken(watcher, last + 1));
    }

    /** Resumes watchers from their positions, using the cache of recent changes if possible and the disk otherwise. */
    void goOn(List<Watcher> watchers) {
        List<Watcher> near = new ArrayList<>();
        long first = Long.MAX_VALUE;
        for (Watcher watcher : watchers) {
            if (watcher.main() > watcher.group.since() && recent.reachBackTo(watcher.main())) {
                near.add(watcher);
                first = Math.min(first, watcher.main());
            } else if (watcher.state() != Watcher.State.ENDED) {
                backlog.add(watcher);
            }
        }
        if (!near.isEmpty()) {
            tell(near, recent.from(first), Extent.OF_CHANGES).forEach(told -> told.become(Watcher.State.LIVE));
            if (!awaitingProgress.isEmpty()) {
                feed.wake();
            }
        }
        backlog.serve();
    }

    /** Sends each watcher the matching changes that it has not received. Returns the watchers that did not stall. */
    List<Watcher> tell(List<Watcher> watchers, List<WatchedChange> changes, Extent extent) {
        List<Group> groups = new ArrayList<>();
        for (Watcher watcher : watchers) {
            if (watcher.group.telling() == null) {
                watcher.group.setTelling(new EventDelivery(watcher.group, limits));
                groups.add(watcher.group);
            }
        }
        for (WatchedChange change : changes) {
            Consumer<Group> adding = group -> {
                EventDelivery telling = group.telling();
                if (telling != null && group.wants(change)) {
                    telling.add(change);
                }
            };
            if (groups.size() > FEW) {
                index().forEach(change.key(), adding);
            } else {
                groups.stream().filter(group -> group.has(change.key())).forEach(adding);
            }
        }
        List<Watcher> told = new ArrayList<>();
        for (Watcher watcher : watchers) {
            EventDelivery telling = watcher.group.telling();
            if (telling != null && watcher.state() != Watcher.State.ENDED && telling.tell(watcher, extent)) {
                told.add(watcher);
            }
        }
        groups.forEach(group -> group.setTelling(null));
        return told;
    }
}
