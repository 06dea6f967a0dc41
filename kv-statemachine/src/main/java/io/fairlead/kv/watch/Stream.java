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
final class Stream implements WatchStream {
    private static final Logger LOG = LoggerFactory.getLogger(Stream.class);
    private static final int REMOVED_AT_ONCE = 1000;

    private final WatchLoop loop;
    private final WatchListener listener;
    private final WatchRights rights;
    private final long progressNanos;
    private final Counters counters;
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
    private boolean waits;
    private long rightsRevision;
    private final AtomicBoolean closed = new AtomicBoolean();

    /** Creates an empty stream. {@code progressNanos} is the interval between progress notifications. */
    Stream(WatchLoop loop, WatchListener listener, WatchRights rights, long progressNanos, Counters counters) {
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
        request(spec.keyBytes(), () -> createNow(watchId, spec));
    }

    @Override
    public void cancel(long watchId) {
        request(0, () -> cancelNow(watchId));
    }

    @Override
    public void requestProgress() {
        request(0, this::tellProgress);
    }

    @Override
    public void requestProgress(long revision) {
        if (pendingProgress.add(revision)) {
            loop.worker().execute(this::checkPendingProgress);
        }
    }

    @Override
    public void resume() {
        loop.worker().execute(this::goOn);
    }

    @Override
    public void close() {
        if (!closed.getAndSet(true)) {
            counters().addStreams(-1);
            loop.worker().execute(this::removeSome);
        }
    }

    private void request(int keyBytes, Runnable request) {
        loop.worker().execute(() -> {
            if (requests.size() == MAX_QUEUED_REQUESTS) {
                LOG.warn(
                        "closing a watch stream because its client does not read responses: watchers={}",
                        watchers.size());
                abandon();
            } else if (!closed.get()) {
                requests.add(() -> {
                    request.run();
                    tell(hearer -> hearer.dequeued(keyBytes));
                });
                answerRequests();
            }
        });
    }

    private void answerRequests() {
        while (!requests.isEmpty() && isReady()) {
            requests.remove().run();
        }
        checkPendingProgress();
    }

    private void goOn() {
        waits = false;
        answerRequests();
        // Drop ended watchers, whose memory no limit counts.
        stalled.removeIf(watcher -> watcher.state() == Watcher.State.ENDED);

        if (!stalled.isEmpty() && isReady()) {
            List<Watcher> waiting = new ArrayList<>(stalled);
            stalled.clear();
            List<Watcher> resumed = new ArrayList<>();
            for (Watcher watcher : waiting) {
                if (watcher.overtakenAt == 0) {
                    resumed.add(watcher);
                } else {
                    // Reading the history again would notice a compaction, but not the revisions lost in a restore.
                    loop.overtaken(
                            watcher, Math.max(watcher.overtakenAt, loop.state().compactedRevision()));
                }
            }
            loop.goOn(resumed);
        }
    }

    private void createNow(long wantedId, WatchSpec spec) {
        Optional<Refusal> refusal = refusal(wantedId, spec);
        if (refusal.isPresent()) {
            tell(hearer -> hearer.refused(refusal.get(), loop.state().revision()));
            return;
        }
        Optional<KvError> denial = rights.refusal(spec.range());
        if (denial.isPresent()) {
            tell(hearer -> hearer.denied(denial.get(), loop.state().revision()));
            return;
        }
        WatchRights.Place place = rights.place(spec.range());
        if (!place.refusal().isEmpty()) {
            tell(hearer -> hearer.tooMany(place.refusal(), loop.state().revision()));
            return;
        }
        long id = wantedId != 0 ? wantedId : freeId();
        Watcher watcher = new Watcher(this, loop.group(spec), id, place, spec.reportsProgress());
        watcher.group.add(watcher);
        watchers.put(id, watcher);
        loop.rightsCheck().add(this);
        counters().addWatchers(1);
        StoreState now = loop.state(); // Read after the group is registered, so that no later change is missed.
        newestSent = Math.max(newestSent, now.revision());
        tell(hearer -> hearer.created(id, now.revision()));
        watcher.moveTo(spec.from() == 0 ? now.revision() + 1 : spec.from(), 0);
        if (watcher.main() < now.compactedRevision()) {
            overtaken(watcher, now.compactedRevision());
        } else if (now.skipped().misleadFrom(watcher.main())) {
            overtaken(watcher, now.skipped().last() + 1);
        } else if (watcher.main() <= now.revision()) {
            loop.goOn(List.of(watcher));
        } else if (watcher.main() > now.revision() + 1) {
            watcher.awaitFuture();
        }
        if (spec.reportsProgress() && progressTimer == null) {
            scheduleProgress();
        }
    }

    private Optional<Refusal> refusal(long id, WatchSpec spec) {
        if (spec.from() < 0) {
            return Optional.of(Refusal.NEGATIVE_REVISION);
        }
        if (spec.range().isEmpty()) {
            return Optional.of(Refusal.EMPTY_RANGE);
        }
        return id != 0 && watchers.containsKey(id) ? Optional.of(Refusal.DUPLICATE_ID) : Optional.empty();
    }

    private long freeId() {
        while (watchers.containsKey(nextId)) {
            nextId++;
        }
        return nextId++;
    }

    private void cancelNow(long id) {
        Watcher watcher = watchers.remove(id);
        if (watcher != null) {
            loop.remove(watcher);
            tell(hearer -> hearer.cancelled(id, loop.state().revision()));
        }
    }

    private void tellProgress() {
        long revision = loop.tellNews();
        if (!isReady()) {
            requests.addFirst(this::tellProgress); // The events filled the listener; retry when it is ready.
        } else if (isInSync(revision)) {
            if (revision >= newestSent) {
                tell(hearer -> hearer.progress(WatchListener.NO_WATCH, revision));
            } else {
                pendingProgress.add(newestSent); // The client has seen a revision that the applier is still queuing.
            }
        }
    }

    private boolean isInSync(long revision) {
        for (Iterator<Watcher> each = lagging.iterator(); each.hasNext(); each.remove()) {
            if (!each.next().isInSync(revision)) {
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

    private void checkPendingProgress() {
        if (!pendingProgress.isEmpty()) {
            loop.awaitProgress(this);
        }
    }

    /**
     * Sends a progress notification if it satisfies a pending request.
     *
     * @param revision the revision up to which live watchers have received all events
     * @return whether to try again later; false while the stream has no watchers or waits for {@link #resume}
     */
    boolean answerPendingProgress(long revision) {
        if (watchers.isEmpty() || !isReady()) {
            return false;
        }
        if (revision >= newestSent && isInSync(revision) && pendingProgress.answer(revision)) {
            tell(hearer -> hearer.progress(WatchListener.NO_WATCH, revision));
        }
        return !pendingProgress.isEmpty();
    }

    private void scheduleProgress() {
        progressTimer = loop.worker().schedule(progressNanos, this::reportProgress);
    }

    private void reportProgress() {
        long revision = loop.tellNews();
        for (Watcher watcher : watchers.values()) {
            boolean wasTold = watcher.takeTold();
            if (watcher.reportsProgress
                    && !wasTold
                    && revision >= newestSent
                    && watcher.isInSync(revision)
                    && isReady()) {
                tell(hearer -> hearer.progress(watcher.id, revision));
            }
        }
        scheduleProgress();
    }

    /** Returns whether the listener accepts another message. If not, pauses the stream until {@link #resume}. */
    boolean isReady() {
        if (waits || closed.get()) {
            return false;
        }
        waits = !listener.isReady();
        return !waits;
    }

    Counters counters() {
        return counters;
    }

    WatchRights rights() {
        return rights;
    }

    /** Suspends a watcher until the listener is ready again. */
    void stall(Watcher watcher) {
        watcher.become(Watcher.State.STALLED);
        stalled.add(watcher);
    }

    void changed(Watcher watcher, WatchEvents events, int count) {
        checkRights();
        if (watcher.state() == Watcher.State.ENDED) {
            return;
        }
        counters().addEvents(count);
        watcher.setTold();
        newestSent = Math.max(newestSent, events.revision());
        tell(hearer -> hearer.changed(watcher.id, events));
    }

    /**
     * Cancels the watchers that have lost their permission. They receive no further events, but leave their groups
     * later, because a delivery may be iterating over those groups.
     */
    void checkRights() {
        long revision = rights.revision();
        if (revision == rightsRevision || closed.get()) {
            return;
        }
        rightsRevision = revision;
        for (Watcher watcher : List.copyOf(watchers.values())) {
            Optional<KvError> refusal = rights.refusal(watcher.group.range());
            if (refusal.isPresent()) {
                watchers.remove(watcher.id);
                watcher.become(Watcher.State.ENDED);
                loop.worker().execute(() -> loop.remove(watcher));
                tell(hearer -> hearer.endedByRights(
                        watcher.id, refusal.get(), loop.state().revision()));
            }
        }
    }

    /** Cancels a watcher whose next revision was compacted, as soon as the listener can be notified. */
    void overtaken(Watcher watcher, long compactedRevision) {
        if (isReady()) {
            watchers.remove(watcher.id);
            loop.remove(watcher);
            tell(hearer -> hearer.compacted(watcher.id, compactedRevision));
            checkPendingProgress();
        } else {
            watcher.overtakenAt = compactedRevision;
            stall(watcher);
        }
    }

    /** Calls the listener. If it throws, only this stream is aborted. */
    private void tell(Consumer<WatchListener> message) {
        if (closed.get()) {
            return;
        }
        try {
            message.accept(listener);
        } catch (RuntimeException e) {
            LOG.warn("closing a watch stream because its listener threw an exception: watchers={}", watchers.size(), e);
            abandon();
        }
    }

    private void abandon() {
        close();
        requests.clear();
        try {
            listener.abandoned();
        } catch (RuntimeException e) {
            LOG.warn("watch listener threw an exception in abandoned()", e);
        }
    }

    /** Removes the watchers of a closed stream in batches, so that other streams are not delayed. */
    private void removeSome() {
        loop.rightsCheck().remove(this);
        requests.clear();
        stalled.clear();
        if (progressTimer != null) {
            progressTimer.cancel();
        }
        Iterator<Watcher> left = watchers.values().iterator();
        for (int i = 0; i < REMOVED_AT_ONCE && left.hasNext(); i++) {
            loop.remove(left.next());
            left.remove();
        }
        if (left.hasNext()) {
            loop.worker().execute(this::removeSome);
        }
    }
}
