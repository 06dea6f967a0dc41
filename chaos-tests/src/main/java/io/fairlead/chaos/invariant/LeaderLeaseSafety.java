package io.fairlead.chaos.invariant;

import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.HeartbeatReply;
import io.fairlead.raft.message.RaftMessage;
import java.util.Arrays;
import java.util.Set;

/**
 * A leader's lease ends within an election timeout after it sent a message that a quorum has answered (dissertation
 * §6.4.1). This finds a lease that is too long even if no other leader is elected during it.
 */
public final class LeaderLeaseSafety extends Invariant implements Invariant.StepObserver, Invariant.MessageObserver {
    private static final long NEVER = Long.MIN_VALUE / 4;
    private static final long FAR_FUTURE = Long.MAX_VALUE / 4;

    private final long electionTimeoutNanos;

    /** The newest acknowledged message, indexed by leader and then by follower. */
    private final MemberMap<MemberMap<Promise>> promises = new MemberMap<>(() -> new MemberMap<>(Promise::new));

    /** The term and send time, on the leader's clock, of the newest message that a follower has acknowledged. */
    private static final class Promise {
        long term;
        long sentAtNanos = NEVER;
    }

    /** Creates the invariant for a group with this election timeout. */
    public LeaderLeaseSafety(long electionTimeoutNanos) {
        super("I18", "a leader lease is backed by a quorum");
        this.electionTimeoutNanos = electionTimeoutNanos;
    }

    @Override
    public void onSend(MemberView from, RaftMessage message) {
        if (message instanceof HeartbeatReply reply && reply.repairState().countsTowardQuorum()) {
            recordAcknowledgment(reply, reply.term(), reply.sentAtNanos());
        } else if (message instanceof AppendEntriesReply reply
                && reply.repairState().countsTowardQuorum()) {
            recordAcknowledgment(reply, reply.term(), reply.sentAtNanos());
        }
    }

    private void recordAcknowledgment(RaftMessage reply, long term, long sentAtNanos) {
        Promise promise = promises.getOrCreate(reply.to()).getOrCreate(reply.from());
        if (sentAtNanos != 0 && (term > promise.term || (term == promise.term && sentAtNanos > promise.sentAtNanos))) {
            promise.term = term;
            promise.sentAtNanos = sentAtNanos;
        }
    }

    @Override
    public void afterStep(MemberView member) {
        RaftServer server = member.server();
        // The end of the lease is derived from the time remaining at a fixed instant, so the leader's clock is not
        // needed. A result of 0 means that there is no lease.
        long remaining = server == null ? 0 : server.leaseRemainingNanos(FAR_FUTURE);
        if (server == null || remaining == 0) {
            return;
        }
        Configuration configuration = server.configuration();
        long promised = Math.min(
                quorumAckedSendTime(configuration.voters(), member.id(), server.term()),
                quorumAckedSendTime(configuration.outgoingVoters(), member.id(), server.term()));
        long excess = FAR_FUTURE + remaining - promised - electionTimeoutNanos;
        if (excess > 0) {
            throw violation("the lease of member " + member.id() + " ends " + excess + " ns after a quorum may vote");
        }
    }

    private long quorumAckedSendTime(Set<Long> voters, long leader, long term) {
        if (voters.isEmpty()) {
            return FAR_FUTURE;
        }
        long[] times = new long[voters.size()];
        int count = 0;
        for (long voter : voters) {
            Promise promise = promises.getOrCreate(leader).getOrCreate(voter);
            times[count++] = voter == leader ? FAR_FUTURE : promise.term >= term ? promise.sentAtNanos : NEVER;
        }
        Arrays.sort(times);
        return times[(count - 1) / 2];
    }
}
