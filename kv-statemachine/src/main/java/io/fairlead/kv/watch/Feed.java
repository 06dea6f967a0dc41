package io.fairlead.kv.watch;

import io.fairlead.kv.mvcc.Change;
import io.fairlead.kv.mvcc.ChangeBatch;
import io.fairlead.kv.mvcc.StoreState;
import io.fairlead.kv.mvcc.View;
import io.fairlead.kv.mvcc.Views;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Brings changes from the applier to the worker of the watches, and no change that nobody watches: then the applier pays
 * for a look into the index, and the worker sleeps on.
 *
 * <p>Nothing falls between the two. The applier first publishes the view with its changes, then looks into the index. The
 * worker first publishes an index with a new range, then looks which revision the newest view has: the new watcher is
 * live behind that one. So either the applier finds the range, or the worker finds the changes.
 *
 * <p><b>Threads:</b> {@link #committed} and {@link #restored}, the applier; the others, the worker of the watches.
 */
final class Feed {
    private final Views views;
    private final Queue<Batch> batches = new ConcurrentLinkedQueue<>();
    private final AtomicLong waitingBytes = new AtomicLong();
    private final AtomicLong handled = new AtomicLong();
    private final AtomicBoolean awake = new AtomicBoolean();
    private volatile Limits limits = Limits.USUAL;
    private volatile boolean rests;
    private volatile boolean wakesOnEveryCommit;
    private long lastOnDisk;
    private volatile long caughtUpTo;
    private volatile RangeIndex index = RangeIndex.EMPTY;
    private volatile Runnable wakeUp = () -> {};

    Feed(Views views) {
        this.views = views;
    }

    /** {@code wakeUp} sees to it that the worker takes what is there. */
    void start(Limits toKeep, Runnable toWakeUp) {
        limits = toKeep;
        handled.accumulateAndGet(state().revision(), Math::max);
        wakeUp = toWakeUp;
        awake.set(false); // A snapshot that was restored before the start has woken no worker.
    }

    void committed(ChangeBatch batch) {
        RangeIndex watched = index;
        boolean isForSomebody = !watched.isEmpty() && batch.last() > batch.after() && handOver(batch, watched);
        handled.set(batch.last()); // before the flag is read: the worker sets the flag, then reads this
        if (wakesOnEveryCommit || (isForSomebody && !canWait(batch, watched))) {
            wake();
        }
    }

    /** Asked behind the handing over: a worker whose rest has ended meanwhile finds the batch, or is woken for it. */
    private boolean canWait(ChangeBatch batch, RangeIndex watched) {
        if (!rests || lastOnDisk == batch.last() || waitingBytes.get() > limits.gatheredBytes()) {
            return false;
        }
        int[] smallest = {Integer.MAX_VALUE};
        for (Change change : batch.changes()) {
            watched.forEach(change.key(), group -> smallest[0] = Math.min(smallest[0], group.size()));
        }
        return smallest[0] >= limits.crowd();
    }

    void restored() {
        long revision = state().revision();
        if (!index.isEmpty() && revision > handled.get()) {
            batches.add(Batch.restored(handled.get(), revision, views.acquire()));
            lastOnDisk = revision;
        }
        handled.lazySet(revision);
        wake();
    }

    private boolean handOver(ChangeBatch batch, RangeIndex watched) {
        if (!batch.isComplete() || waitingBytes.get() > limits.waitingBytes()) {
            batches.add(Batch.onDisk(batch.after(), batch.last(), views.acquire()));
            lastOnDisk = batch.last();
            return true;
        }
        List<WatchedChange> changes = watchedOf(batch.changes(), watched);
        if (changes == null) {
            return false;
        }
        View view = watched.wantsPrevious() || lastOnDisk > caughtUpTo ? views.acquire() : null;
        Batch handedOver = Batch.of(batch.after(), batch.last(), changes, view);
        waitingBytes.addAndGet(handedOver.bytes());
        batches.add(handedOver);
        return true;
    }

    private static @Nullable List<WatchedChange> watchedOf(List<Change> changes, RangeIndex watched) {
        List<WatchedChange> found = null;
        long revision = 0;
        int sub = 0;
        for (Change change : changes) {
            sub = change.revision() == revision ? sub + 1 : 0;
            revision = change.revision();
            if (watched.contains(change.key())) {
                if (found == null) {
                    found = new ArrayList<>(2);
                }
                found.add(new WatchedChange(change, sub));
            }
        }
        return found;
    }

    void wake() {
        if (!awake.getAndSet(true)) {
            wakeUp.run();
        }
    }

    /** While a progress request is pending, commits that change no watched key wake the worker too. */
    void wakeOnEveryCommit(boolean wakes) {
        wakesOnEveryCommit = wakes;
    }

    /** Whatever is handed over from here on wakes the worker again. */
    void awoken() {
        awake.set(false);
    }

    /**
     * What only crowds watch wakes the worker no more, until {@link #endRest}. A message to each of them is a system call for
     * each connection, however little it says; so changes that follow each other closely share one. Nobody else waits.
     */
    void rest() {
        rests = true;
    }

    /** The worker is about to take what has gathered. */
    void endRest() {
        rests = false;
    }

    /** The next batch, whose view is to be released; null if there is none. */
    @Nullable Batch poll() {
        Batch batch = batches.poll();
        if (batch != null) {
            waitingBytes.addAndGet(-batch.bytes());
        }
        return batch;
    }

    /**
     * Nobody reads from disk any more what was handed over up to a revision. Until then all that follows comes with its
     * view: a compaction may overtake those who read, and they come to it, too.
     */
    void caughtUp(long revision) {
        caughtUpTo = revision;
    }

    /** A revision up to which everything was handed over. */
    long handled() {
        return handled.get();
    }

    RangeIndex index() {
        return index;
    }

    /** From here on the applier looks into this index. */
    void publish(RangeIndex next) {
        index = next;
    }

    /** The newest state that can be read. */
    StoreState state() {
        View view = views.acquire();
        try {
            return view.state();
        } finally {
            view.release();
        }
    }

    /** Gives back what nobody takes any more; called when the worker is closed. */
    void close() {
        index = RangeIndex.EMPTY;
        for (Batch batch = batches.poll(); batch != null; batch = batches.poll()) {
            batch.release();
        }
    }
}
