package io.fairlead.raft.runtime;

import io.fairlead.raft.InvalidConfigException;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.core.RestoredState.ConfigurationAt;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.runtime.AdminMessage.Kind;
import io.fairlead.raft.runtime.AdminMessage.Reply;
import io.fairlead.raft.runtime.AdminMessage.Request;
import io.fairlead.raft.runtime.AdminMessage.State;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Makes this member a learner, waits until it has caught up, and has it promoted. It catches up outside any membership
 * change, so a long snapshot transfer blocks no other change.
 *
 * <p>Each step follows from the member's durable state, so a join continues after a crash. A new member is
 * {@link RepairState#UNVERIFIED} until it has the log up to an entry that was committed after its addition. Before that, its
 * configuration may be an old one that mentions its ID. After that, it is never added again.
 */
final class JoinTask implements AdminTask {
    private final AdminContext context;
    private final RaftServer server;
    private final HostContext host;
    private final List<String> addresses;
    private final boolean asVoter;
    private final CompletableFuture<Configuration> done;
    private final long startNanos;
    private long lastContactNanos;
    private @Nullable JoinCalls calls;
    private @Nullable Promotion promotion;
    private String ownAddress = "";

    /** The index of a committed configuration that contains this member, as reported by a leader, or 0. */
    private long admittedVersion;

    /** The index that the state machine must reach for this member to have caught up. */
    private long catchUpIndex = Long.MAX_VALUE;

    /** The committed configuration that gives this member its role. */
    private @Nullable ConfigurationAt joined;

    private long joinedBatch;
    private boolean succeeded;
    private boolean ended;

    JoinTask(
            AdminContext context,
            List<String> addresses,
            boolean asVoter,
            CompletableFuture<Configuration> done,
            long now) {
        this.context = context;
        this.server = context.server;
        this.host = context.group.host();
        this.addresses = addresses;
        this.asVoter = asVoter;
        this.done = done;
        this.startNanos = now;
        this.lastContactNanos = now;
    }

    @Override
    public boolean advance(long now) {
        if (done.isCompletedExceptionally()) {
            end(); // The caller has canceled the request.
            return true;
        }
        long contactNanos = context.lastLeaderContact(now);
        lastContactNanos = Math.max(lastContactNanos, contactNanos);
        boolean isMember = server.repairState() == RepairState.INTACT
                && server.configuration().contains(context.self);
        if (isMember && joined == null) {
            advanceAsMember(now);
        }
        completeIfDurable();
        // A voter finds out from its pre-vote that it was removed while it was down. A learner has to ask.
        if (succeeded
                && host.transportStarted().get()
                && (contactNanos >= startNanos || server.configuration().isVoter(context.self))) {
            context.describeMovedVoter()
                    .ifPresent(problem -> host.peers().warnOfUnusedAddresses(context.group.groupId(), problem));
            end();
        }
        boolean isLeaderSilent = now - Math.max(startNanos, contactNanos)
                > context.replyTimeout().toNanos();
        if (!ended && host.transportStarted().get() && (isLeaderSilent || (!isMember && admittedVersion == 0))) {
            callLeader(now);
        } else if (calls != null) {
            calls.cancel();
        }
        if (!ended) {
            checkTimeouts(now);
        }
        return ended;
    }

    private void advanceAsMember(long now) {
        ConfigurationAt committed = server.configurationAt(server.commitIndex());
        Member recorded = committed.configuration().member(context.self).orElse(null);
        if (recorded == null) {
            return;
        }
        catchUpIndex = Math.min(catchUpIndex, server.commitIndex());
        if (JoinHandler.hasOtherDisk(recorded, host.incarnation())) {
            fail(Reply.of(State.REJECTED, Refusal.REMOVED, JoinHandler.describeIdInUse(recorded)));
        } else if (!asVoter || committed.configuration().isVoter(context.self)) {
            joined = committed;
            // With the commit index on disk, the same call succeeds after a restart without any other member.
            joinedBatch = server.persistCommitIndex();
        } else if (context.isConfigurationCommitted() && server.appliedIndex() >= catchUpIndex) {
            if (promotion == null) {
                promotion = new Promotion(context, now);
            }
            if (promotion.wasReverted()) {
                fail(Reply.of(State.REJECTED, Refusal.SUPERSEDED, "a later change has made it a learner again"));
            } else {
                promotion.advance(now);
            }
        }
    }

    private void completeIfDurable() {
        if (!succeeded
                && joined != null
                && context.durableBatch >= joinedBatch
                && server.appliedIndex() >= Math.max(catchUpIndex, joined.id().index())) {
            succeeded = true;
            context.complete(done, joined.configuration());
        }
    }

    private void callLeader(long now) {
        if (calls == null) {
            try {
                ownAddress = host.transport().advertisedAddress();
            } catch (RuntimeException e) {
                abort(new InvalidConfigException(List.of(String.valueOf(e.getMessage()))));
                return;
            }
            calls = new JoinCalls(context, ownAddress, addresses, this::newRequest);
        }
        JoinCalls current = calls;
        current.advance(now).forEach(reply -> onCallReply(reply, now));
        if (current.isExhausted()
                && !mayBeMember()
                && server.configuration().members().isEmpty()) {
            fail(Reply.notLeader("no leader accepts the request: " + current.describe(), ""));
        }
    }

    private Request newRequest() {
        boolean wasAdded = admittedVersion != 0 || server.repairState() != RepairState.UNVERIFIED;
        Member self = new Member(context.self, ownAddress, host.incarnation(), Member.DEFAULT_PRIORITY);
        return context.newRequest(
                wasAdded ? Kind.RESUME : Kind.JOIN,
                Math.max(admittedVersion, server.commitIndex()),
                Configuration.ofVoters(List.of(self)).with(context.group.sessions()));
    }

    private void onCallReply(Reply reply, long now) {
        if (reply.isSuccess()) {
            if (reply.version() > Math.max(admittedVersion, context.version())) {
                // This member must reply to the leader before its own log tells it the leader's address.
                host.peers().registerGroupMembers(context.group.groupId(), reply.configuration());
            }
            admittedVersion = Math.max(admittedVersion, reply.version());
        } else if (reply.state() == State.RUNNING) {
            lastContactNanos = now;
        } else if (reply.state() == State.REJECTED) {
            fail(reply);
        } else if (reply.state() == State.FINISHED) {
            fail(reply);
            context.stopBecauseRemoved(reply.reason());
        }
    }

    private boolean mayBeMember() {
        return admittedVersion != 0 || server.term() != 0 || (calls != null && calls.hasSentToken());
    }

    private void checkTimeouts(long now) {
        long timeoutNanos = context.config.membershipTimeout().toNanos();
        boolean needsLeader = joined == null || succeeded;
        if (now - startNanos >= context.config.catchUpTimeout().toNanos()) {
            timeOut("the join took longer than catchUpTimeout");
        } else if (needsLeader && now - lastContactNanos >= timeoutNanos) {
            timeOut("no leader has contacted this member within membershipTimeout");
        } else if (joined == null && promotion != null && now - promotion.lastReplyNanos() >= timeoutNanos) {
            timeOut("no leader has replied within membershipTimeout");
        }
    }

    private void timeOut(String cause) {
        String reason = cause + "; " + describe();
        fail(
                mayBeMember()
                        ? Reply.of(State.UNKNOWN, reason + "; it may remain in the group: join again, or remove it")
                        : Reply.notLeader(reason, ""));
    }

    /** Describes what the join is waiting for. */
    String describe() {
        if (!host.transportStarted().get()) {
            return "the node is not started: call RaftNode.start()";
        }
        if (joined == null && promotion != null) {
            return "it waits for its promotion: " + promotion.describe();
        }
        return calls == null || server.leader() != 0
                ? "it is catching up, and has applied the log up to index " + server.appliedIndex()
                : "it advertises " + ownAddress + ", and has called " + calls.describe();
    }

    @Override
    public void onReply(long from, Reply reply, long now) {
        if (promotion != null) {
            promotion.onReply(from, reply, now);
        }
    }

    private void fail(Reply reply) {
        context.fail(done, "let member " + context.self + " join", reply);
        end();
    }

    @Override
    public void abort(RaftException failure) {
        context.fail(done, failure);
        end();
    }

    private void end() {
        ended = true;
        if (calls != null) {
            calls.cancel();
        }
    }
}
