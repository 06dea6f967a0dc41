package io.fairlead.chaos.invariant;

import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.HeartbeatReply;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.ReadIndexReply;
import io.fairlead.raft.message.ReadIndexRequest;
import io.fairlead.raft.message.Refusal;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Without a lease, a leader answers a ReadIndex request only when a quorum has responded to it after the request was
 * sent (dissertation §6.4). This finds an early answer even if no other leader exists.
 */
public final class ReadsAreConfirmed extends Invariant implements Invariant.MessageObserver {
    /** The time at which each member sent each ReadIndex request, by request ID. Time is a count of sent messages. */
    private final MemberMap<Map<Long, Long>> requests = new MemberMap<>(HashMap::new);

    /** The time at which each follower last sent a response to each leader, as a count of sent messages. */
    private final MemberMap<MemberMap<long[]>> responses = new MemberMap<>(() -> new MemberMap<>(() -> new long[1]));

    private long time;

    /** Creates the invariant for one group. */
    public ReadsAreConfirmed() {
        super("I23", "a quorum confirms a read after it has started");
    }

    @Override
    public void onSend(MemberView from, RaftMessage message) {
        time++;
        if (message instanceof HeartbeatReply || message instanceof AppendEntriesReply) {
            responses.getOrCreate(message.to()).getOrCreate(from.id())[0] = time;
        } else if (message instanceof ReadIndexRequest request) {
            requests.getOrCreate(from.id()).put(request.requestId(), time);
        } else if (message instanceof ReadIndexReply reply && reply.refusal() == Refusal.NONE) {
            checkQuorumConfirmedRead(from, reply);
        }
    }

    private void checkQuorumConfirmedRead(MemberView leader, ReadIndexReply reply) {
        RaftServer server = leader.server();
        Long requestedAt = requests.getOrCreate(reply.to()).remove(reply.requestId());
        if (server == null || !server.isLeader() || requestedAt == null) {
            return;
        }
        // The configuration may have changed in the step that sent the response.
        Configuration previous = server.configurationAt(
                        server.configurationEntryId().index() - 1)
                .configuration();
        if (!isReadConfirmed(server.configuration(), leader.id(), requestedAt)
                && !isReadConfirmed(previous, leader.id(), requestedAt)) {
            throw violation("member " + leader.id() + " sends " + reply + " without a new response from a quorum");
        }
    }

    private boolean isReadConfirmed(Configuration configuration, long leader, long requestedAt) {
        return configuration.leaderLease()
                || (!configuration.voters().isEmpty()
                        && hasMajorityResponded(configuration.voters(), leader, requestedAt)
                        && hasMajorityResponded(configuration.outgoingVoters(), leader, requestedAt));
    }

    private boolean hasMajorityResponded(Set<Long> voters, long leader, long requestedAt) {
        long count = voters.stream()
                .filter(voter ->
                        voter == leader || responses.getOrCreate(leader).getOrCreate(voter)[0] > requestedAt)
                .count();
        return voters.isEmpty() || count > voters.size() / 2;
    }
}
