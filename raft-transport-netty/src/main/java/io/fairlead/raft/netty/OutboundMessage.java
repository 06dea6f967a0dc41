package io.fairlead.raft.netty;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.ForwardProposals;
import io.fairlead.raft.message.ForwardProposalsReply;
import io.fairlead.raft.message.HeartbeatBundle;
import io.fairlead.raft.message.InstallSnapshot;
import io.fairlead.raft.message.LeaderAnswer;
import io.fairlead.raft.message.LeaderQuestion;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.RollCallReply;
import io.fairlead.raft.message.SnapshotChunk;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An outbound message, which is also a linked-list node of the {@link SendQueue}. */
final class OutboundMessage {
    /** An upper bound for the size of a message's fixed fields, including the frame header and the group ID. */
    private static final int FIELDS_BYTES = 122;

    private static final int BYTES_PER_MEMBER = 320;
    private static final int BYTES_PER_PART = 92;
    private static final int BYTES_PER_TERM = 26;

    final Link link;
    final long groupId;
    final long historyTag;
    final RaftMessage message;
    /** The estimated frame size, which is never much smaller than the actual size. */
    final int size;

    @Nullable OutboundMessage next;

    OutboundMessage(Link link, long groupId, long historyTag, RaftMessage message, int size) {
        this.historyTag = historyTag;
        this.link = link;
        this.groupId = groupId;
        this.message = message;
        this.size = size;
    }

    /**
     * Returns an upper bound for the frame size of {@code message}. Only a configuration with very long addresses can
     * exceed it.
     */
    static int estimateEncodedSize(RaftMessage message) {
        if (message instanceof AppendEntries append) {
            return FIELDS_BYTES
                    + estimateEncodedSize(append.entries())
                    + BYTES_PER_TERM * append.terms().size();
        }
        if (message instanceof ForwardProposals forward) {
            return FIELDS_BYTES + estimateEncodedSize(forward.proposals());
        }
        if (message instanceof SnapshotChunk chunk) {
            return FIELDS_BYTES + chunk.data().remaining();
        }
        if (message instanceof LeaderQuestion request) {
            return FIELDS_BYTES + request.content().remaining();
        }
        if (message instanceof LeaderAnswer response) {
            return FIELDS_BYTES + response.content().remaining();
        }
        if (message instanceof ForwardProposalsReply reply) {
            return FIELDS_BYTES + 10 * reply.sequences().size();
        }
        if (message instanceof HeartbeatBundle bundle) {
            return FIELDS_BYTES + BYTES_PER_PART * bundle.parts().size();
        }
        if (message instanceof InstallSnapshot install) {
            return FIELDS_BYTES
                    + estimateEncodedSize(install.snapshot().configuration())
                    + BYTES_PER_TERM * install.snapshot().terms().size();
        }
        if (message instanceof RollCallReply reply) {
            return FIELDS_BYTES
                    + estimateEncodedSize(reply.configuration())
                    + BYTES_PER_TERM * reply.terms().size();
        }
        return FIELDS_BYTES;
    }

    private static int estimateEncodedSize(Configuration configuration) {
        return BYTES_PER_MEMBER * configuration.members().size();
    }

    private static int estimateEncodedSize(List<Entry> entries) {
        int size = 0;
        for (int i = 0; i < entries.size(); i++) {
            size += entries.get(i).encodedLength();
        }
        return size;
    }
}
