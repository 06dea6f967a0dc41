package io.fairlead.store;

import io.fairlead.store.StoreException.Reason;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Takes this member out of the store. It releases its lease first, while it can still write. <b>Threads:</b> any. */
final class Departure {
    private final StoreMember member;
    private final Locks locks;
    private final Administration administration;
    private @Nullable CompletableFuture<Boolean> attempt;
    private volatile boolean isRequested;

    Departure(StoreMember member, Locks locks, Administration administration) {
        this.member = member;
        this.locks = locks;
        this.administration = administration;
    }

    /** Returns whether this member has asked for its removal, and the request may have taken effect. */
    boolean isRequested() {
        return isRequested;
    }

    synchronized CompletionStage<Boolean> leave() {
        if (attempt == null || attempt.isCompletedExceptionally()) {
            // The read proves that there is a majority, so that the usual refusals cost no lock.
            attempt = member.read(true, false, store -> true)
                    .thenComposeAsync(current -> releaseAndLeave(), member.urgentCallbacks())
                    .exceptionallyCompose(failure -> Failures.of(failure).reason() == Reason.REMOVED
                            ? CompletableFuture.completedFuture(true)
                            : CompletableFuture.failedFuture(failure))
                    .toCompletableFuture();
        }
        return attempt;
    }

    private CompletionStage<Boolean> releaseAndLeave() {
        Replica replica = member.replica();
        if (replica != null
                && replica.group.configuration().voters().stream().allMatch(id -> id == replica.group.memberId())) {
            throw Failures.lastMember();
        }
        locks.suspend(new StoreException(Reason.REMOVED, "this member is leaving the store"));
        boolean wasRequested = isRequested;
        isRequested = true;
        return administration.remove(member.settings.address()).whenComplete((removed, failure) -> {
            // The member may stop before it has the reply.
            if (failure == null || Failures.of(failure).reason() == Reason.REMOVED) {
                member.onFailed(Failures.removed());
            } else {
                isRequested = wasRequested || Failures.of(failure).isOutcomeUnknown();
                locks.resume();
            }
        });
    }
}
