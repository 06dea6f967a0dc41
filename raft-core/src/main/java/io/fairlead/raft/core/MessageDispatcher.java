package io.fairlead.raft.core;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.ForwardProposals;
import io.fairlead.raft.message.ForwardProposalsReply;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.HeartbeatReply;
import io.fairlead.raft.message.InstallSnapshot;
import io.fairlead.raft.message.InstallSnapshotReply;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.ReadIndexReply;
import io.fairlead.raft.message.ReadIndexRequest;
import io.fairlead.raft.message.RequestPreVote;
import io.fairlead.raft.message.RequestPreVoteReply;
import io.fairlead.raft.message.RequestVote;
import io.fairlead.raft.message.RequestVoteReply;
import io.fairlead.raft.message.RollCall;
import io.fairlead.raft.message.RollCallReply;
import io.fairlead.raft.message.TimeoutNow;
import org.jspecify.annotations.Nullable;

/** Routes each incoming message to its handler. */
final class MessageDispatcher {
    private final RaftServer server;
    private final Elections elections;
    private final ProposalForwarder forwarder;

    MessageDispatcher(RaftServer server, Elections elections, ProposalForwarder forwarder) {
        this.server = server;
        this.elections = elections;
        this.forwarder = forwarder;
    }

    void onMessage(RaftMessage message, long now) {
        long leaderTerm = HistoryGuard.leaderTerm(message);
        if (leaderTerm >= server.term() && !server.forks.admits(message, leaderTerm, now)) {
            return;
        }
        if (message instanceof AppendEntries m) {
            server.appendHandler.onAppendEntries(m, now);
        } else if (message instanceof AppendEntriesReply m) {
            Leadership leadership = handleResponseTerm(m.term(), now);
            if (leadership != null) {
                leadership.onAppendEntriesReply(m, now);
            }
        } else if (message instanceof Heartbeat m) {
            server.appendHandler.onHeartbeat(m, now);
        } else if (message instanceof HeartbeatReply m) {
            Leadership leadership = handleResponseTerm(m.term(), now);
            if (leadership != null) {
                leadership.onHeartbeatReply(m, now);
            }
        } else if (message instanceof ForwardProposals m) {
            forwarder.onForwardProposals(m, now);
        } else if (message instanceof ForwardProposalsReply m) {
            forwarder.onReply(m);
        } else if (message instanceof ReadIndexRequest m) {
            server.reads.onRequest(m, now);
        } else if (message instanceof ReadIndexReply m) {
            server.reads.onReply(m);
        } else {
            dispatchControlMessage(message, now);
        }
    }

    private void dispatchControlMessage(RaftMessage message, long now) {
        server.quiescence.unquiesce(now);
        server.rollCall.onContact(message.from());
        if (message instanceof RequestPreVote m) {
            elections.onRequestPreVote(m, now);
        } else if (message instanceof RequestPreVoteReply m) {
            elections.onRequestPreVoteReply(m, now);
        } else if (message instanceof RequestVote m) {
            elections.onRequestVote(m, now);
        } else if (message instanceof RequestVoteReply m) {
            elections.onRequestVoteReply(m, now);
        } else if (message instanceof InstallSnapshot m) {
            server.snapshotHandler.onSnapshotOffer(m, now);
        } else if (message instanceof InstallSnapshotReply m) {
            Leadership leadership = handleResponseTerm(m.term(), now);
            if (leadership != null) {
                leadership.snapshotOffers().onReply(m, now);
            }
        } else if (message instanceof TimeoutNow m) {
            elections.onTimeoutNow(m, now);
        } else if (message instanceof RollCall m) {
            server.repair.clusterBootstrap().onBootstrapProbe(m);
        } else if (message instanceof RollCallReply m) {
            server.repair.clusterBootstrap().onBootstrapProbeReply(m, now);
            server.repair.seedRollCall().onReply(m, now);
            server.rollCall.onReply(m, now);
        }
    }

    /**
     * Returns the leader state that should handle a response of {@code term}, or null to drop the response (§5.1).
     *
     * <p>A higher term makes this member a follower, because another leader may exist. A response from an earlier term
     * may acknowledge entries that have since been replaced; counting it could commit an entry that only a minority
     * has.
     */
    private @Nullable Leadership handleResponseTerm(long term, long now) {
        if (term > server.term()) {
            server.roles.becomeFollower(term, 0, "a follower has a higher term", now);
        }
        return term == server.term() ? server.leadership() : null;
    }
}
