package io.fairlead.chaos.invariant;

import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.HeartbeatReply;
import io.fairlead.raft.message.InstallSnapshot;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.RequestVote;
import io.fairlead.raft.message.RequestVoteReply;
import io.fairlead.raft.message.RollCallReply;
import io.fairlead.raft.message.TimeoutNow;
import java.util.Map;

/**
 * Checks that terms, votes and acknowledged entries are on disk before a message reports them. The log must also record
 * the position of an installed snapshot, so that the loss of the snapshot can be detected.
 */
final class NoUnpersistedPromise extends Invariant implements Invariant.MessageObserver {
    private final Map<Long, ? extends MemberView> members;

    NoUnpersistedPromise(Map<Long, ? extends MemberView> members) {
        super("I7", "state is durable before it is sent");
        this.members = members;
    }

    @Override
    public void onSend(MemberView from, RaftMessage message) {
        HardState durable = from.durableState().hardState();
        if (message instanceof RequestVoteReply reply) {
            checkTermIsDurable(message, reply.term(), durable);
            if (reply.granted()) {
                checkVoteIsDurable(message, reply.term(), reply.to(), durable);
            }
        } else if (message instanceof RequestVote request) {
            checkTermIsDurable(message, request.term(), durable);
            checkVoteIsDurable(message, request.term(), request.from(), durable);
        } else if (message instanceof AppendEntriesReply reply) {
            checkTermIsDurable(message, reply.term(), durable);
            // Skip responses of an older term. One sync may cover both the entries acknowledged to an old leader and
            // the entries that replaced them, which is equivalent to two syncs with the response between them.
            if (reply.success() && reply.term() == durable.term()) {
                checkAcknowledgedEntriesAreDurable(from, reply);
            }
        } else {
            checkTermIsDurable(message, termOf(message), durable);
        }
    }

    private static long termOf(RaftMessage message) {
        if (message instanceof AppendEntries append) {
            return append.term();
        }
        if (message instanceof Heartbeat heartbeat) {
            return heartbeat.term();
        }
        if (message instanceof HeartbeatReply reply) {
            return reply.term();
        }
        if (message instanceof InstallSnapshot offer) {
            return offer.term();
        }
        if (message instanceof RollCallReply reply) {
            return reply.term();
        }
        return message instanceof TimeoutNow now ? now.term() : 0;
    }

    private void checkTermIsDurable(RaftMessage message, long term, HardState durable) {
        if (term > durable.term()) {
            throw violation("member " + message.from() + " sends a message in term " + term + ", but its disk has "
                    + durable + ": " + message);
        }
    }

    private void checkVoteIsDurable(RaftMessage message, long term, long candidate, HardState durable) {
        if (durable.term() == term && durable.votedFor() != candidate) {
            throw violation("member " + message.from() + " gives its vote of term " + term + " to " + candidate
                    + ", but its disk has " + durable);
        }
    }

    private void checkAcknowledgedEntriesAreDurable(MemberView from, AppendEntriesReply reply) {
        DurableImage disk = from.durableState();
        if (reply.index() > disk.lastIndex()) {
            throw violation(
                    "member " + from.id() + " acknowledges up to " + reply.index() + ", but its disk has " + disk);
        }
        MemberView leader = members.get(reply.to());
        RaftServer server = leader == null ? null : leader.server();
        boolean leads = server != null && server.isLeader() && server.term() == reply.term();
        if (!leads
                || server == null
                || reply.index() <= disk.entryIdBeforeLogStart().index()) {
            return;
        }
        long leaderEntryTerm = server.termAt(reply.index());
        if (leaderEntryTerm > 0 && leaderEntryTerm != disk.termAt(reply.index())) {
            throw violation(
                    "member " + from.id() + " acknowledges up to " + reply.index() + ", where the leader has term "
                            + leaderEntryTerm + ", but its own disk " + disk.termAt(reply.index()));
        }
    }
}
