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

    final Stream stream;
    final Group group;
    final long id;
    final WatchRights.Place place;
    final boolean reportsProgress;

    @Nullable Watcher previous;

    @Nullable Watcher next;

    /** The compacted revision to report when the watcher's stream is ready again; 0 if there is none. */
    long overtakenAt;

    private State state = State.LIVE;
    private long main;
    private int sub;
    private boolean future;
    private boolean told;

    Watcher(Stream stream, Group group, long id, WatchRights.Place place, boolean reportsProgress) {
        this.stream = stream;
        this.group = group;
        this.id = id;
        this.place = place;
        this.reportsProgress = reportsProgress;
    }

    State state() {
        return state;
    }

    void become(State next) {
        if (state != State.ENDED) {
            stream.counters().addSlow((isSlow(next) ? 1 : 0) - (isSlow(state) ? 1 : 0));
            state = next;
            stream.setLagging(this, isSlow(next) || (future && next == State.LIVE));
        }
    }

    private static boolean isSlow(State state) {
        return state == State.BEHIND || state == State.STALLED;
    }

    /** Returns the revision from which delivery continues. It does not advance while the watcher is live. */
    long main() {
        return main;
    }

    /** Returns the sub-revision from which delivery continues. */
    int sub() {
        return sub;
    }

    /** Records that the watcher has received all events before this position. The position never moves back. */
    void moveTo(long newMain, int newSub) {
        if (newMain > main || (newMain == main && newSub > sub)) {
            main = newMain;
            sub = newSub;
        }
    }

    boolean knows(WatchedChange change) {
        return change.revision() < main || (change.revision() == main && change.sub() < sub);
    }

    /** Marks a watcher whose start revision the store has not reached yet. */
    void awaitFuture() {
        future = true;
        stream.setLagging(this, true);
    }

    /**
     * Returns whether the watcher is live and current at {@code revision}. Ends its wait for a future start revision
     * once that is reached.
     */
    boolean isInSync(long revision) {
        if (future && main <= revision + 1) {
            future = false;
        }
        return state == State.LIVE && !future;
    }

    /** Records that the watcher received events, so that it needs no periodic progress notification. */
    void setTold() {
        told = true;
    }

    /** Returns whether the watcher has received events since the last call. */
    boolean takeTold() {
        boolean was = told;
        told = false;
        return was;
    }
}
