package io.fairlead.server.service.configcenter;

import io.fairlead.server.replica.LongPoll;
import java.util.List;
import java.util.function.Predicate;

/**
 * Wakes a long poll with the first change that satisfies a condition.
 *
 * <p><b>Threads:</b> callbacks run on the thread {@code client-events}.
 */
record DocumentChangeListener(Predicate<DocumentSnapshot> condition, LongPoll.Waiter<DocumentSnapshot> waiter)
        implements ConfigListener {
    @Override
    public boolean isReady() {
        return true;
    }

    /** A matching change may have been lost to compaction, so the document has to be read again. */
    @Override
    public void onStart(long revision, boolean hasGap) {
        if (hasGap) {
            waiter.cancel();
        }
    }

    @Override
    public void onChanges(List<DocumentSnapshot> documents) {
        documents.stream().filter(condition).findFirst().ifPresent(waiter::wake);
    }

    @Override
    public void onEnd(RuntimeException cause) {
        waiter.fail(cause);
    }
}
