package io.fairlead.raft.core;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.TimeoutNow;
import java.util.function.Predicate;

/** Transfers leadership to another voter (dissertation §3.10). Only one transfer runs at a time. */
final class LeadershipTransfer {
    private final RaftServer server;
    private final Leadership leadership;

    private long changeId;
    private long target;
    private long deadline = Long.MAX_VALUE;
    private boolean timeoutNowSent;

    /** Whether the caller named the target. Otherwise it is the best voter, and takes over even if it is replaying. */
    private boolean isTargetNamed;

    LeadershipTransfer(RaftServer server, Leadership leadership) {
        this.server = server;
        this.leadership = leadership;
    }

    boolean isPending() {
        return target != 0;
    }

    long target() {
        return target;
    }

    long deadline() {
        return deadline;
    }

    /**
     * Starts a leadership transfer, or reports why it is rejected. A new target replaces a pending one, and the same
     * target changes nothing. Naming this member cancels a pending transfer.
     *
     * @param requestedTarget the ID of the target, or 0 to choose the best voter
     */
    void start(long newChange, long requestedTarget, long now) {
        long self = server.settings.memberId();
        if (requestedTarget == self) {
            if (isPending()) {
                finishTransfer(Refusal.SUPERSEDED, "member " + self + " was requested to remain the leader");
            }
            server.outbox.onChangeFinished(newChange, Refusal.NONE, "member " + self + " is already the leader");
            return;
        }
        long chosen = requestedTarget == 0 ? chooseTarget(now) : requestedTarget;
        Configuration configuration = server.configuration();
        if (chosen == 0) {
            rejectTransfer(newChange, Refusal.NO_QUORUM, "no other voter has responded within an election timeout");
        } else if (!configuration.isVoter(chosen)) {
            rejectTransfer(newChange, Refusal.REMOVED, "member " + chosen + " is not a voter");
        } else if (!SuccessorSelector.mayLead(configuration, chosen)) {
            rejectTransfer(
                    newChange, Refusal.LOWER_PRIORITY, "member " + chosen + " has priority 0 or is being removed");
        } else if (chosen == target) {
            rejectTransfer(
                    newChange, Refusal.TRANSFER_IN_PROGRESS, "a transfer to the same member is already in progress");
        } else {
            if (isPending()) {
                finishTransfer(Refusal.SUPERSEDED, "replaced by a leadership transfer to member " + chosen);
            }
            changeId = newChange;
            target = chosen;
            isTargetNamed = requestedTarget != 0;
            timeoutNowSent = false;
            deadline = now + server.settings.electionTimeoutNanos();
            sendTimeoutNowIfCaughtUp();
        }
    }

    private void rejectTransfer(long change, Refusal refusal, String reason) {
        server.outbox.onChangeFinished(change, refusal, reason);
    }

    /**
     * Returns the best responsive voter with intact data, or 0. Falls back to a voter whose repair state is not known
     * yet, as is the case right after an election.
     */
    private long chooseTarget(long now) {
        Configuration configuration = server.configuration();
        Predicate<Progress> responsive = progress -> leadership.hasRecentContact(progress.peer, now);
        Progress best =
                SuccessorSelector.selectBest(leadership, configuration, responsive.and(Progress::hasIntactData));
        if (best == null) {
            best = SuccessorSelector.selectBest(leadership, configuration, responsive.and(Progress::isDataUnverified));
        }
        return best == null ? 0 : best.peer;
    }

    /** Sends TimeoutNow once the target has the entire log. With fewer entries, it could lose the election. */
    void sendTimeoutNowIfCaughtUp() {
        if (!isPending() || timeoutNowSent || awaitsReplay()) {
            return;
        }
        Progress progress = leadership.progressOf(target);
        if (progress != null && progress.hasIntactData() && progress.matchIndex() == server.log.lastIndex()) {
            timeoutNowSent = true;
            // Voters ignore leader stickiness in this election, so the lease no longer prevents stale reads
            // (dissertation §6.4.1).
            leadership.readHandler().lease().disable();
            server.sendWhenTermDurable(new TimeoutNow(server.settings.memberId(), target, server.term()));
        }
    }

    private boolean awaitsReplay() {
        Progress progress = leadership.progressOf(target);
        return isTargetNamed && progress != null && progress.isReplaying;
    }

    /** Aborts the leadership transfer if the new configuration does not allow the target to lead. */
    void onConfigurationChanged() {
        if (isPending() && !SuccessorSelector.mayLead(server.configuration(), target)) {
            finishTransfer(Refusal.REMOVED, "member " + target + " is no longer a voter");
        }
    }

    void onTick(long now) {
        if (now >= deadline) {
            finishTransfer(
                    Refusal.NO_QUORUM,
                    "member " + target + " did not become the leader within an election timeout"
                            + (awaitsReplay() ? ", because it is still applying its log" : ""));
        }
    }

    /** Completes a pending transfer when this member stops being the leader, regardless of which member takes over. */
    void onLeadershipEnded() {
        if (isPending()) {
            finishTransfer(Refusal.NONE, "leadership was transferred");
        }
    }

    private void finishTransfer(Refusal refusal, String reason) {
        long finishedId = changeId;
        target = 0;
        changeId = 0;
        deadline = Long.MAX_VALUE;
        server.outbox.onChangeFinished(finishedId, refusal, reason);
    }
}
