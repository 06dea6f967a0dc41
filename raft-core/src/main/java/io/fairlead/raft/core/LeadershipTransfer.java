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
    private boolean sent;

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
     * @param wanted the ID of the target, or 0 to choose the best voter
     */
    void start(long newChange, long wanted, long now) {
        long self = server.settings.memberId();
        if (wanted == self) {
            if (isPending()) {
                end(Refusal.SUPERSEDED, "member " + self + " was requested to remain the leader");
            }
            server.outbox.changeEnded(newChange, Refusal.NONE, "member " + self + " is already the leader");
            return;
        }
        long chosen = wanted == 0 ? best(now) : wanted;
        Configuration configuration = server.configuration();
        if (chosen == 0) {
            refuse(newChange, Refusal.NO_QUORUM, "no other voter has responded within an election timeout");
        } else if (!configuration.isVoter(chosen)) {
            refuse(newChange, Refusal.REMOVED, "member " + chosen + " is not a voter");
        } else if (!Successor.mayLead(configuration, chosen)) {
            refuse(newChange, Refusal.LOWER_PRIORITY, "member " + chosen + " has priority 0 or is being removed");
        } else if (chosen == target) {
            refuse(newChange, Refusal.TRANSFER_IN_PROGRESS, "a transfer to the same member is already in progress");
        } else {
            if (isPending()) {
                end(Refusal.SUPERSEDED, "replaced by a leadership transfer to member " + chosen);
            }
            changeId = newChange;
            target = chosen;
            sent = false;
            deadline = now + server.settings.electionTimeoutNanos();
            onProgress();
        }
    }

    private void refuse(long change, Refusal refusal, String why) {
        server.outbox.changeEnded(change, refusal, why);
    }

    /**
     * Returns the best responsive voter with intact data, or 0. Falls back to a voter whose repair state is not known
     * yet, as is the case right after an election.
     */
    private long best(long now) {
        Configuration configuration = server.configuration();
        Predicate<Progress> heard = progress -> leadership.hasContact(progress.peer, now);
        Progress best = Successor.best(leadership, configuration, heard.and(Progress::isWhole));
        if (best == null) {
            best = Successor.best(leadership, configuration, heard.and(Progress::isUnproven));
        }
        return best == null ? 0 : best.peer;
    }

    /** Sends TimeoutNow once the target has the entire log. With fewer entries, it could lose the election. */
    void onProgress() {
        if (!isPending() || sent) {
            return;
        }
        Progress progress = leadership.progressOf(target);
        if (progress != null && progress.isWhole() && progress.matchIndex() == server.log.lastIndex()) {
            sent = true;
            // Voters ignore leader stickiness in this election, so the lease no longer prevents stale reads
            // (dissertation §6.4.1).
            leadership.reads().lease().giveUp();
            server.send(new TimeoutNow(server.settings.memberId(), target, server.term()));
        }
    }

    /** Aborts the leadership transfer if the new configuration does not allow the target to lead. */
    void onConfigurationChanged() {
        if (isPending() && !Successor.mayLead(server.configuration(), target)) {
            end(Refusal.REMOVED, "member " + target + " is no longer a voter");
        }
    }

    void onTick(long now) {
        if (now >= deadline) {
            end(Refusal.NO_QUORUM, "member " + target + " did not become the leader within an election timeout");
        }
    }

    /** Completes a pending transfer when this member stops being the leader, regardless of which member takes over. */
    void onLeadershipEnded() {
        if (isPending()) {
            end(Refusal.NONE, "leadership was transferred");
        }
    }

    private void end(Refusal refusal, String why) {
        long ended = changeId;
        target = 0;
        changeId = 0;
        deadline = Long.MAX_VALUE;
        server.outbox.changeEnded(ended, refusal, why);
    }
}
