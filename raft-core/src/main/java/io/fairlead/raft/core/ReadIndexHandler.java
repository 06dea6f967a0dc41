package io.fairlead.raft.core;

import io.fairlead.raft.message.ReadIndexReply;
import io.fairlead.raft.message.ReadIndexRequest;
import io.fairlead.raft.message.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Accepts linearizable reads on any member. The leader handles them in {@link LeaderReads}. Other members request a
 * read index from the leader, because their own commit index may be stale (dissertation §6.4).
 */
final class ReadIndexHandler {
    private final RaftServer server;
    private final long self;

    /** The send time of each pending ReadIndex request, by read ID. */
    private final TreeMap<Long, Long> pendingRequests = new TreeMap<>();

    ReadIndexHandler(RaftServer server) {
        this.server = server;
        this.self = server.settings.memberId();
    }

    /** Starts a linearizable read for a client of this member. */
    void startRead(long readId, long now) {
        Leadership leadership = server.leadership();
        if (leadership != null) {
            leadership.readHandler().serveOrQueueRead(self, readId, now);
        } else if (server.leader() != 0) {
            pendingRequests.put(readId, now);
            server.sendWhenTermDurable(new ReadIndexRequest(self, server.leader(), readId));
        } else {
            server.outbox.onReadRejected(readId, Refusal.NOT_LEADER);
        }
    }

    void onRequest(ReadIndexRequest request, long now) {
        Leadership leadership = server.leadership();
        if (leadership != null) {
            leadership.readHandler().serveOrQueueRead(request.from(), request.requestId(), now);
        } else {
            server.sendWhenTermDurable(
                    new ReadIndexReply(self, request.from(), request.requestId(), Refusal.NOT_LEADER, 0));
        }
    }

    void onReply(ReadIndexReply reply) {
        if (pendingRequests.remove(reply.requestId()) == null) {
            return;
        }
        long commitIndex = server.log.commitIndex();
        if (reply.refusal() == Refusal.NONE
                && reply.index() <= commitIndex
                && server.log.termAt(commitIndex) < server.term()) {
            // The read index is an entry of the leader's term, so this log has forked from the leader's.
            server.outbox.onReadRejected(reply.requestId(), Refusal.NOT_LEADER);
        } else if (reply.refusal() == Refusal.NONE) {
            server.outbox.onReadReady(reply.requestId(), reply.index());
        } else {
            server.outbox.onReadRejected(reply.requestId(), reply.refusal());
        }
    }

    /** Returns the time at which the oldest pending ReadIndex request times out. */
    long oldestRequestDeadline() {
        Map.Entry<Long, Long> oldest = pendingRequests.firstEntry();
        return oldest == null ? Long.MAX_VALUE : oldest.getValue() + server.settings.electionTimeoutNanos();
    }

    /** Fails the ReadIndex requests that have timed out. The caller retries them with new IDs. */
    void expireRequests(long now) {
        Map.Entry<Long, Long> oldest = pendingRequests.firstEntry();
        while (oldest != null && now - oldest.getValue() >= server.settings.electionTimeoutNanos()) {
            pendingRequests.remove(oldest.getKey());
            server.outbox.onReadRejected(oldest.getKey(), Refusal.NO_QUORUM);
            oldest = pendingRequests.firstEntry();
        }
    }

    /** Rejects all pending ReadIndex requests after the role or the leader has changed. */
    void rejectPendingReads() {
        List<Long> reads = new ArrayList<>(pendingRequests.keySet());
        pendingRequests.clear();
        reads.forEach(read -> server.outbox.onReadRejected(read, Refusal.NOT_LEADER));
    }
}
