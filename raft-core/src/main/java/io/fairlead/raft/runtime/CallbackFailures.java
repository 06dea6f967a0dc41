package io.fairlead.raft.runtime;

import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftGroup.ProposalCallback;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the failures of application code that do not stop the group, for the group's status.
 *
 * <p><b>Threads:</b> any.
 */
final class CallbackFailures {
    private static final Logger log = LoggerFactory.getLogger(CallbackFailures.class);

    private final long groupId;
    private final AtomicReference<Summary> summary = new AtomicReference<>(new Summary(0, null));
    private final ConcurrentHashMap<String, Long> reports = new ConcurrentHashMap<>();

    record Summary(long count, @Nullable Throwable last) {}

    CallbackFailures(long groupId) {
        this.groupId = groupId;
    }

    Summary summary() {
        return summary.getAcquire();
    }

    /** Counts a failure that a caller also receives, and that therefore needs no log message. */
    void count(Throwable failure) {
        summary.updateAndGet(before -> new Summary(before.count() + 1, failure));
    }

    /** Counts a failure, and logs the 1st, 2nd, 4th and so on of each callback, which may fail for every command. */
    void report(String callback, Throwable failure) {
        count(failure);
        long failures = reports.merge(callback, 1L, Long::sum);
        if (Long.bitCount(failures) == 1) {
            log.warn("{} failed: group={} failures={}", callback, groupId, failures, failure);
        }
    }

    /** Passes a proposal's failure to its callback, and reports anything that the callback throws. */
    void failProposal(ProposalCallback<?> callback, RaftException failure) {
        try {
            callback.onFailed(failure);
        } catch (Throwable e) {
            report("proposal callback", e);
        }
    }

    /**
     * Clears an interrupt that application code has left on a worker. It would close the next file that the thread
     * uses, which may be the log of another group.
     */
    static void clearInterrupt() {
        boolean ignored = Thread.interrupted();
    }
}
