package io.fairlead.kv.watch;

import org.jspecify.annotations.Nullable;

/**
 * One watcher and its position in the history.
 *
 * <p><b>Threads:</b> the watch worker thread only.
 */
final class Watcher {
    /** The delivery state of a watcher, which determines the source of its next event. */
    enum State {
        /** The watcher is up to date, and receives changes as they are applied. */
        LIVE,
        /** The watcher is catching up from disk. */
        BEHIND,
        /** The watcher is suspended until its stream accepts messages again. */
        STALLED,
        /** The watcher is canceled, and receives no further events. */
        ENDED
    }

    final DefaultWatchStream stream;
    final WatcherGroup group;
    final long id;
    final WatchRights.Place slot;
    final boolean reportsProgress;

    @Nullable Watcher previous;

    @Nullable Watcher next;

    /** The compacted revision to report when the watcher's stream is ready again; 0 if there is none. */
    long pendingCompactedRevision;

    private State state = State.LIVE;
    private long nextRevision;
    private int nextSubRevision;
    private boolean startsInFuture;
    private boolean hadEvents;

    Watcher(DefaultWatchStream stream, WatcherGroup group, long id, WatchRights.Place slot, boolean reportsProgress) {
        this.stream = stream;
        this.group = group;
        this.id = id;
        this.slot = slot;
        this.reportsProgress = reportsProgress;
    }

    State state() {
        return state;
    }

    void setState(State next) {
        if (state != State.ENDED) {
            stream.counters().addSlowWatchers((isSlow(next) ? 1 : 0) - (isSlow(state) ? 1 : 0));
            state = next;
            stream.setLagging(this, isSlow(next) || (startsInFuture && next == State.LIVE));
        }
    }

    private static boolean isSlow(State state) {
        return state == State.BEHIND || state == State.STALLED;
    }

    /** Returns the revision from which delivery continues. It does not advance while the watcher is live. */
    long nextRevision() {
        return nextRevision;
    }

    /** Returns the sub-revision from which delivery continues. */
    int nextSubRevision() {
        return nextSubRevision;
    }

    /** Records that the watcher has received all events before this position. The position never moves back. */
    void advanceTo(long newMain, int newSub) {
        if (newMain > nextRevision || (newMain == nextRevision && newSub > nextSubRevision)) {
            nextRevision = newMain;
            nextSubRevision = newSub;
        }
    }

    boolean hasReceived(WatchedChange change) {
        return change.revision() < nextRevision
                || (change.revision() == nextRevision && change.subRevision() < nextSubRevision);
    }

    /** Marks a watcher whose start revision the store has not reached yet. */
    void markStartsInFuture() {
        startsInFuture = true;
        stream.setLagging(this, true);
    }

    /**
     * Returns whether the watcher is live and current at {@code revision}. Ends its wait for a future start revision
     * once that is reached.
     */
    boolean refreshAndCheckInSync(long revision) {
        if (startsInFuture && nextRevision <= revision + 1) {
            startsInFuture = false;
        }
        return state == State.LIVE && !startsInFuture;
    }

    /** Records that the watcher received events, so that it needs no periodic progress notification. */
    void markEventsSent() {
        hadEvents = true;
    }

    /** Returns whether the watcher has received events since the last call. */
    boolean getAndClearEventsSent() {
        boolean result = hadEvents;
        hadEvents = false;
        return result;
    }
}
