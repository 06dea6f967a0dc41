package io.fairlead.kv.watch;

import io.fairlead.kv.KvError;
import io.fairlead.kv.mvcc.StoreState;
import io.fairlead.kv.watch.WatchListener.Refusal;
import io.fairlead.raft.spi.Worker;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The watchers of one listener, by ID, and the requests that are queued while the listener is not ready.
 *
 * <p><b>Threads:</b> any thread may call the methods of {@link WatchStream}. Everything else runs on the watch worker
 * thread.
 */
final class DefaultWatchStream implements WatchStream {
    private static final Logger LOG = LoggerFactory.getLogger(DefaultWatchStream.class);
    private static final int REMOVAL_BATCH_SIZE = 1000;

    private final WatchLoop loop;
    private final WatchListener listener;
    private final WatchRights rights;
    private final long progressNanos;
    private final WatchCounters counters;
    private final Map<Long, Watcher> watchers = new HashMap<>();
    private final Deque<Runnable> requests = new ArrayDeque<>();
    private final List<Watcher> stalled = new ArrayList<>();
    /** The watchers that may not be in sync, so that a progress request need not visit all. */
    private final Set<Watcher> lagging = new LinkedHashSet<>();

    private final PendingProgress pendingProgress = new PendingProgress();
    /** The newest revision that the listener has received in any message. No progress report may be older. */
    private long newestSent;

    private long nextId;
    private Worker.@Nullable Timer progressTimer;
    private boolean isPaused;
    private long rightsRevision;
    private final AtomicBoolean closed = new AtomicBoolean();

    /** Creates an empty stream. {@code progressNanos} is the interval between progress notifications. */
    DefaultWatchStream(
            WatchLoop loop, WatchListener listener, WatchRights rights, long progressNanos, WatchCounters counters) {
        this.loop = loop;
        this.listener = listener;
        this.rights = rights;
        this.rightsRevision = rights.revision();
        this.progressNanos = progressNanos;
        this.counters = counters;
        counters.addStreams(1);
    }

    @Override
    public void create(long watchId, WatchSpec spec) {
        enqueueRequest(spec.keyBytes(), () -> createWatcher(watchId, spec));
    }

    @Override
    public void cancel(long watchId) {
        enqueueRequest(0, () -> cancelWatcher(watchId));
    }

    @Override
    public void requestProgress() {
        enqueueRequest(0, this::sendRequestedProgress);
    }

    @Override
    public void requestProgress(long revision) {
        if (pendingProgress.add(revision)) {
            loop.worker().execute(this::schedulePendingProgressCheck);
        }
    }

    @Override
    public void resume() {
        loop.worker().execute(this::resumeDelivery);
    }

    @Override
    public void close() {
        if (!closed.getAndSet(true)) {
            counters().addStreams(-1);
            loop.worker().execute(this::removeWatcherBatch);
        }
    }

    private void enqueueRequest(int keyBytes, Runnable request) {
        loop.worker().execute(() -> {
            if (requests.size() == MAX_QUEUED_REQUESTS) {
                LOG.warn(
                        "closing a watch stream because its client does not read responses: watchers={}",
                        watchers.size());
                abort();
            } else if (!closed.get()) {
                requests.add(() -> {
                    request.run();
                    notifyListener(target -> target.dequeued(keyBytes));
                });
                processRequests();
            }
        });
    }

    private void processRequests() {
        while (!requests.isEmpty() && checkReadyOrPause()) {
            requests.remove().run();
        }
        schedulePendingProgressCheck();
    }

    private void resumeDelivery() {
        isPaused = false;
        processRequests();
        // Drop ended watchers, whose memory no limit counts.
        stalled.removeIf(watcher -> watcher.state() == Watcher.State.ENDED);

        if (!stalled.isEmpty() && checkReadyOrPause()) {
            List<Watcher> waiting = new ArrayList<>(stalled);
            stalled.clear();
            List<Watcher> resumed = new ArrayList<>();
            for (Watcher watcher : waiting) {
                if (watcher.pendingCompactedRevision == 0) {
                    resumed.add(watcher);
                } else {
                    // Reading the history again would notice a compaction, but not the revisions lost in a restore.
                    loop.cancelAsCompacted(
                            watcher,
                            Math.max(
                                    watcher.pendingCompactedRevision,
                                    loop.latestStoreState().compactedRevision()));
                }
            }
            loop.resumeWatchers(resumed);
        }
    }

    private void createWatcher(long requestedId, WatchSpec spec) {
        Optional<Refusal> rejection = validateCreateRequest(requestedId, spec);
        if (rejection.isPresent()) {
            notifyListener(target ->
                    target.refused(rejection.get(), loop.latestStoreState().revision()));
            return;
        }
        Optional<KvError> denial = rights.refusal(spec.range());
        if (denial.isPresent()) {
            notifyListener(target ->
                    target.denied(denial.get(), loop.latestStoreState().revision()));
            return;
        }
        WatchRights.Place slot = rights.reserveSlot(spec.range());
        if (!slot.refusal().isEmpty()) {
            notifyListener(target ->
                    target.limitExceeded(slot.refusal(), loop.latestStoreState().revision()));
            return;
        }
        long id = requestedId != 0 ? requestedId : allocateId();
        Watcher watcher = new Watcher(this, loop.getOrCreateGroup(spec), id, slot, spec.reportsProgress());
        watcher.group.add(watcher);
        watchers.put(id, watcher);
        loop.permissionChecker().add(this);
        counters().addWatchers(1);
        StoreState state =
                loop.latestStoreState(); // Read after the group is registered, so that no later change is missed.
        newestSent = Math.max(newestSent, state.revision());
        notifyListener(target -> target.created(id, state.revision()));
        watcher.advanceTo(spec.from() == 0 ? state.revision() + 1 : spec.from(), 0);
        if (watcher.nextRevision() < state.compactedRevision()) {
            cancelAsCompacted(watcher, state.compactedRevision());
        } else if (state.skipped().invalidatesWatchFrom(watcher.nextRevision())) {
            cancelAsCompacted(watcher, state.skipped().last() + 1);
        } else if (watcher.nextRevision() <= state.revision()) {
            loop.resumeWatchers(List.of(watcher));
        } else if (watcher.nextRevision() > state.revision() + 1) {
            watcher.markStartsInFuture();
        }
        if (spec.reportsProgress() && progressTimer == null) {
            schedulePeriodicProgress();
        }
    }

    private Optional<Refusal> validateCreateRequest(long id, WatchSpec spec) {
        if (spec.from() < 0) {
            return Optional.of(Refusal.NEGATIVE_REVISION);
        }
        if (spec.range().isEmpty()) {
            return Optional.of(Refusal.EMPTY_RANGE);
        }
        return id != 0 && watchers.containsKey(id) ? Optional.of(Refusal.DUPLICATE_ID) : Optional.empty();
    }

    private long allocateId() {
        while (watchers.containsKey(nextId)) {
            nextId++;
        }
        return nextId++;
    }

    private void cancelWatcher(long id) {
        Watcher watcher = watchers.remove(id);
        if (watcher != null) {
            loop.removeWatcher(watcher);
            notifyListener(
                    target -> target.cancelled(id, loop.latestStoreState().revision()));
        }
    }

    private void sendRequestedProgress() {
        long revision = loop.deliverEvents();
        if (!checkReadyOrPause()) {
            requests.addFirst(this::sendRequestedProgress); // The events filled the listener; retry when it is ready.
        } else if (refreshAndCheckAllInSync(revision)) {
            if (revision >= newestSent) {
                notifyListener(target -> target.progress(WatchListener.NO_WATCH, revision));
            } else {
                pendingProgress.add(newestSent); // The client has seen a revision that the applier is still queuing.
            }
        }
    }

    private boolean refreshAndCheckAllInSync(long revision) {
        for (Iterator<Watcher> each = lagging.iterator(); each.hasNext(); each.remove()) {
            if (!each.next().refreshAndCheckInSync(revision)) {
                return false;
            }
        }
        return !watchers.isEmpty();
    }

    /** Records whether a watcher may be out of sync. */
    void setLagging(Watcher watcher, boolean mayLag) {
        if (mayLag) {
            lagging.add(watcher);
        } else {
            lagging.remove(watcher);
        }
    }

    private void schedulePendingProgressCheck() {
        if (!pendingProgress.isEmpty()) {
            loop.registerPendingProgress(this);
        }
    }

    /**
     * Sends a progress notification if it satisfies a pending request.
     *
     * @param revision the revision up to which live watchers have received all events
     * @return whether to try again later; false while the stream has no watchers or waits for {@link #resume}
     */
    boolean sendPendingProgress(long revision) {
        if (watchers.isEmpty() || !checkReadyOrPause()) {
            return false;
        }
        if (revision >= newestSent && refreshAndCheckAllInSync(revision) && pendingProgress.completeUpTo(revision)) {
            notifyListener(target -> target.progress(WatchListener.NO_WATCH, revision));
        }
        return !pendingProgress.isEmpty();
    }

    private void schedulePeriodicProgress() {
        progressTimer = loop.worker().schedule(progressNanos, this::sendPeriodicProgress);
    }

    private void sendPeriodicProgress() {
        long revision = loop.deliverEvents();
        for (Watcher watcher : watchers.values()) {
            boolean hadEvents = watcher.getAndClearEventsSent();
            if (watcher.reportsProgress
                    && !hadEvents
                    && revision >= newestSent
                    && watcher.refreshAndCheckInSync(revision)
                    && checkReadyOrPause()) {
                notifyListener(target -> target.progress(watcher.id, revision));
            }
        }
        schedulePeriodicProgress();
    }

    /** Returns whether the listener accepts another message. If not, pauses the stream until {@link #resume}. */
    boolean checkReadyOrPause() {
        if (isPaused || closed.get()) {
            return false;
        }
        isPaused = !listener.isReady();
        return !isPaused;
    }

    WatchCounters counters() {
        return counters;
    }

    WatchRights rights() {
        return rights;
    }

    /** Suspends a watcher until the listener is ready again. */
    void suspendWatcher(Watcher watcher) {
        watcher.setState(Watcher.State.STALLED);
        stalled.add(watcher);
    }

    void sendEvents(Watcher watcher, WatchEvents events, int count) {
        recheckPermissions();
        if (watcher.state() == Watcher.State.ENDED) {
            return;
        }
        counters().addEvents(count);
        watcher.markEventsSent();
        newestSent = Math.max(newestSent, events.revision());
        notifyListener(target -> target.changed(watcher.id, events));
    }

    /**
     * Cancels the watchers that have lost their permission. They receive no further events, but leave their groups
     * later, because a delivery may be iterating over those groups.
     */
    void recheckPermissions() {
        long revision = rights.revision();
        if (revision == rightsRevision || closed.get()) {
            return;
        }
        rightsRevision = revision;
        for (Watcher watcher : List.copyOf(watchers.values())) {
            Optional<KvError> rejection = rights.refusal(watcher.group.range());
            if (rejection.isPresent()) {
                watchers.remove(watcher.id);
                watcher.setState(Watcher.State.ENDED);
                loop.worker().execute(() -> loop.removeWatcher(watcher));
                notifyListener(target -> target.permissionRevoked(
                        watcher.id, rejection.get(), loop.latestStoreState().revision()));
            }
        }
    }

    /** Cancels a watcher whose next revision was compacted, as soon as the listener can be notified. */
    void cancelAsCompacted(Watcher watcher, long compactedRevision) {
        if (checkReadyOrPause()) {
            watchers.remove(watcher.id);
            loop.removeWatcher(watcher);
            notifyListener(target -> target.compacted(watcher.id, compactedRevision));
            schedulePendingProgressCheck();
        } else {
            watcher.pendingCompactedRevision = compactedRevision;
            suspendWatcher(watcher);
        }
    }

    /** Calls the listener. If it throws, only this stream is aborted. */
    private void notifyListener(Consumer<WatchListener> message) {
        if (closed.get()) {
            return;
        }
        try {
            message.accept(listener);
        } catch (RuntimeException e) {
            LOG.warn("closing a watch stream because its listener threw an exception: watchers={}", watchers.size(), e);
            abort();
        }
    }

    private void abort() {
        close();
        requests.clear();
        try {
            listener.aborted();
        } catch (RuntimeException e) {
            LOG.warn("watch listener threw an exception in abandoned()", e);
        }
    }

    /** Removes the watchers of a closed stream in batches, so that other streams are not delayed. */
    private void removeWatcherBatch() {
        loop.permissionChecker().stopCheckingStream(this);
        requests.clear();
        stalled.clear();
        if (progressTimer != null) {
            progressTimer.cancel();
        }
        Iterator<Watcher> left = watchers.values().iterator();
        for (int i = 0; i < REMOVAL_BATCH_SIZE && left.hasNext(); i++) {
            loop.removeWatcher(left.next());
            left.remove();
        }
        if (left.hasNext()) {
            loop.worker().execute(this::removeWatcherBatch);
        }
    }
}
