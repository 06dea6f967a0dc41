package io.fairlead.kv.watch;

import org.jspecify.annotations.Nullable;

/**
 * One watcher: how far it was told.
 *
 * <p><b>Threads:</b> the worker of the watches.
 */
final class Watcher {
    /** Where the next change comes from. */
    enum State {
        /** From the applier, when it is made. */
        LIVE,
        /** From disk, where it stands already. */
        BEHIND,
        /** From nowhere until the stream can take more. */
        STALLED,
        /** There is no next one. */
        ENDED
    }

    final Stream stream;
    final Group group;
    final long id;
    final WatchRights.Place place;
    final boolean reportsProgress;

    @Nullable Watcher previous;

    @Nullable Watcher next;

    /** The compacted revision to report when its stream is ready again; 0 if there is none. */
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

    /** The first revision of which it has not been told everything. */
    long main() {
        return main;
    }

    /** The first change of that revision that it has not been told of. */
    int sub() {
        return sub;
    }

    /** It has been told of everything before this place. */
    void moveTo(long newMain, int newSub) {
        if (newMain > main || (newMain == main && newSub > sub)) {
            main = newMain;
            sub = newSub;
        }
    }

    boolean knows(WatchedChange change) {
        return change.revision() < main || (change.revision() == main && change.sub() < sub);
    }

    /** It was made for a revision that the store had not reached. */
    void awaitFuture() {
        future = true;
        stream.setLagging(this, true);
    }

    /** Tells if it has been told of everything up to a revision, and is told of what comes next. */
    boolean isInSync(long revision) {
        if (future && main <= revision + 1) {
            future = false;
        }
        return state == State.LIVE && !future;
    }

    /** Notes that it was told something. */
    void setTold() {
        told = true;
    }

    /** Tells if it was told something since this was asked before. */
    boolean takeTold() {
        boolean was = told;
        told = false;
        return was;
    }
}
