package io.fairlead.raft.core;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RequestPreVoteReply;
import io.fairlead.raft.message.RequestVote;
import io.fairlead.raft.message.RequestVoteReply;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Builds messages and settings for tests that use a {@link ScriptedCluster}. */
final class Fixtures {
    private Fixtures() {}

    /** Returns a vote request from a candidate whose log ends at the given term and index. */
    static RequestVote voteRequest(long from, long to, long term, long lastTerm, long lastIndex) {
        return new RequestVote(from, to, term, new EntryId(lastTerm, lastIndex), false);
    }

    /** Delivers a vote or pre-vote request. Returns the reason for its rejection, or {@code NONE} if it is granted. */
    static Refusal deliverVoteRequest(ScriptedCluster cluster, RaftMessage request) {
        cluster.clearSentMessages().deliver(request).runUntilIdle();
        RaftMessage reply = cluster.sent.get(0);
        return reply instanceof RequestVoteReply real ? real.refusal() : ((RequestPreVoteReply) reply).refusal();
    }

    /**
     * Returns an AppendEntries request from member 2 to member 1, with entries of the given terms after {@code prev}.
     */
    static AppendEntries appendRequest(long term, EntryId prev, long commit, long... terms) {
        List<Entry> entries = new ArrayList<>();
        for (long entryTerm : terms) {
            entries.add(Entry.proposal(EntryKind.COMMAND, 2, 0, ByteBuffer.allocate(8))
                    .stamp(entryTerm, prev.index() + entries.size() + 1));
        }
        return new AppendEntries(2, 1, term, prev, commit, 0, 1, entries);
    }

    /** Delivers an AppendEntries request, completes the disk write, and returns the response. */
    static AppendEntriesReply deliverAppend(ScriptedCluster cluster, AppendEntries request) {
        cluster.clearSentMessages().deliver(request).runUntilIdle();
        List<AppendEntriesReply> replies = cluster.sentMessages(AppendEntriesReply.class);
        return replies.get(replies.size() - 1);
    }

    /** Returns a function that sets the limits for message size, in-flight data and uncommitted bytes. */
    static UnaryOperator<ServerSettings> withFlowControlLimits(
            int appendBytes, int messages, long bytes, long uncommitted) {
        return s -> new ServerSettings(
                s.memberId(),
                s.electionTimeoutNanos(),
                s.heartbeatIntervalNanos(),
                appendBytes,
                messages,
                bytes,
                uncommitted,
                s.maxApplyBytes(),
                s.logCacheBytes());
    }
}
