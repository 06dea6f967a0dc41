package io.fairlead.raft.runtime;

import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.spi.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Tracks pending membership changes and leadership transfers. Their futures complete at the end of the event loop's
 * step, when their effect is visible to all threads.
 *
 * <p><b>Threads:</b> the loop; futures are completed on the notifier.
 */
final class AdminRequests {
    private final long groupId;
    private final Worker notifier;
    private final TreeMap<Long, CompletableFuture<Void>> waiting = new TreeMap<>();
    private final List<Runnable> completions = new ArrayList<>();
    private long lastChangeId;

    AdminRequests(long groupId, Worker notifier) {
        this.groupId = groupId;
        this.notifier = notifier;
    }

    /** Registers a caller's future, and returns the ID under which the core will report the outcome. */
    long registerRequest(CompletableFuture<Void> done) {
        long changeId = ++lastChangeId;
        waiting.put(changeId, done);
        return changeId;
    }

    /** Records the outcome of a membership change or leadership transfer, for delivery at the end of the step. */
    void onChangeEnded(long changeId, Refusal refusal, String reason, long leader) {
        CompletableFuture<Void> done = waiting.remove(changeId);
        if (done == null) {
            return;
        }
        if (refusal == Refusal.NONE) {
            completions.add(() -> done.complete(null));
        } else {
            String message = "group " + groupId + " did not make the requested change: " + reason;
            queueFailure(done, new NotAcceptedException(refusal, leader, message + formatLeaderHint(refusal, leader)));
        }
    }

    private static String formatLeaderHint(Refusal refusal, long leader) {
        if (refusal != Refusal.NOT_LEADER) {
            return "";
        }
        return leader == 0 ? "; no leader is known" : "; the leader is member " + leader;
    }

    /** Completes the futures of all finished requests. Call it after the new state has been published. */
    void completeFinished() {
        if (!completions.isEmpty()) {
            completions.forEach(notifier::execute);
            completions.clear();
        }
    }

    /** Fails all pending membership changes and leadership transfers because the group is stopping. */
    void failAll(RaftException failure) {
        waiting.values().forEach(done -> queueFailure(done, failure));
        waiting.clear();
        completeFinished();
    }

    private void queueFailure(CompletableFuture<Void> done, RaftException failure) {
        completions.add(() -> done.completeExceptionally(failure));
    }
}
