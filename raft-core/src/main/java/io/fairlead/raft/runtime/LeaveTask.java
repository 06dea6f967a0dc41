package io.fairlead.raft.runtime;

import io.fairlead.raft.RaftException;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.runtime.AdminMessage.Kind;
import io.fairlead.raft.runtime.AdminMessage.Reply;
import io.fairlead.raft.runtime.AdminMessage.Request;
import io.fairlead.raft.runtime.AdminMessage.State;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Asks the leader to remove this member, and asks again after leader changes and other membership changes. */
final class LeaveTask implements AdminTask {
    private final AdminContext context;
    private final RaftServer server;
    private final CompletableFuture<Void> done;
    private final long startNanos;
    private @Nullable ForwardedRequest attempt;
    private long nextAttemptNanos;
    private long firstNoQuorumNanos = Long.MAX_VALUE;
    private Reply lastFailure = Reply.notLeader("no leader replied within membershipTimeout", "");
    private boolean mayTakeEffect;

    LeaveTask(AdminContext context, CompletableFuture<Void> done, long now) {
        this.context = context;
        this.server = context.server;
        this.done = done;
        this.startNanos = now;
        this.nextAttemptNanos = now;
    }

    @Override
    public boolean advance(long now) {

        if (isLastVoter()) {
            return fail(Reply.of(
                    State.REJECTED,
                    Refusal.NO_QUORUM,
                    "it is the last voter; add another voter first, or close the group"));
        }
        if (attempt == null && now >= nextAttemptNanos) {
            Request request = context.newRequest(Kind.LEAVE, server.commitIndex(), Configuration.empty());
            attempt = new ForwardedRequest(
                    context, request, context.replyTimeout().multipliedBy(2), now);
        }
        ForwardedRequest current = attempt;
        if (current != null) {
            Reply result = current.advance(now);
            if (result != null && onAttemptEnded(current, result, now)) {
                return true;
            }
        }
        return now - startNanos >= context.config.membershipTimeout().toNanos() && giveUp();
    }

    private boolean isLastVoter() {
        Configuration configuration = server.configuration();
        return server.isVisibleLeader()
                && !server.isChangeInProgress()
                && configuration.voters().size() == 1
                && configuration.isVoter(context.self);
    }

    /** Returns whether the task has ended too. */
    private boolean onAttemptEnded(ForwardedRequest ended, Reply result, long now) {
        if (result.isSuccess() || (result.state() == State.NOT_LEADER && isRemovalInLog(now))) {
            context.complete(done, null);
            context.stopBecauseRemoved("member " + context.self + " has left group " + context.group.groupId());
            return true;
        }
        attempt = null;
        nextAttemptNanos = now + context.config.heartbeatInterval().toNanos();
        lastFailure = result;
        mayTakeEffect |=
                result.state() == State.UNKNOWN || (ended.hasToken() && result.refusal() == Refusal.NOT_LEADER);
        if (result.refusal() == Refusal.NO_QUORUM) {
            // A new leader reports this until it has heard from the other members.
            firstNoQuorumNanos = Math.min(firstNoQuorumNanos, now);
            return now - firstNoQuorumNanos >= context.config.requestTimeout().toNanos() && giveUp();
        }
        return ended.wasIgnored() && giveUp();
    }

    /** Returns whether the log shows this member's removal, and no leader suggests that it was added again. */
    private boolean isRemovalInLog(long now) {
        return server.repairState() == RepairState.INTACT
                && context.isConfigurationCommitted()
                && !server.configuration().contains(context.self)
                && context.lastLeaderContact(now) < now - context.replyTimeout().toNanos();
    }

    private boolean giveUp() {
        boolean isUnknown = mayTakeEffect || (attempt != null && attempt.hasToken());
        return fail(isUnknown ? Reply.of(State.UNKNOWN, lastFailure.reason() + "; call leave() again") : lastFailure);
    }

    private boolean fail(Reply reply) {
        context.fail(done, "remove member " + context.self, reply);
        return true;
    }

    @Override
    public void onReply(long from, Reply reply, long now) {
        if (attempt != null) {
            attempt.onReply(from, reply, now);
        }
    }

    @Override
    public void abort(RaftException failure) {
        context.fail(done, failure);
    }
}
