package io.fairlead.raft.netty.codec;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.FetchSnapshotChunk;
import io.fairlead.raft.message.ForwardProposals;
import io.fairlead.raft.message.ForwardProposalsReply;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.HeartbeatBundle;
import io.fairlead.raft.message.HeartbeatReply;
import io.fairlead.raft.message.InstallSnapshot;
import io.fairlead.raft.message.InstallSnapshotReply;
import io.fairlead.raft.message.LeaderAnswer;
import io.fairlead.raft.message.LeaderQuestion;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.ReadIndexReply;
import io.fairlead.raft.message.ReadIndexRequest;
import io.fairlead.raft.message.RequestPreVote;
import io.fairlead.raft.message.RequestPreVoteReply;
import io.fairlead.raft.message.RequestVote;
import io.fairlead.raft.message.RequestVoteReply;
import io.fairlead.raft.message.RollCall;
import io.fairlead.raft.message.RollCallReply;
import io.fairlead.raft.message.SnapshotChunk;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.message.TermStart;
import io.fairlead.raft.message.TimeoutNow;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Encodes messages into frames. Entries and snapshot data are copied only once, directly into the outbound buffer.
 *
 * <p><b>Threads:</b> not thread-safe, because calls share a scratch array.
 */
@SuppressWarnings("EnumOrdinal") // The enum ordinals are part of the wire format; a test pins them.
public final class MessageEncoder {
    private final BackwardWriter fields = new BackwardWriter();
    private final CRC32C crc = new CRC32C();

    /**
     * The log entries to append to the frame after its protobuf fields. If there are none, the payload, if any, is
     * {@link #data}.
     */
    private List<Entry> entries = List.of();

    private ByteBuffer data = ByteBuffer.allocate(0);
    private int payloadLength;
    private boolean payloadHasOwnChecksum;

    /** Appends one frame without a history tag to {@code out}. */
    public boolean encode(long group, RaftMessage message, int maxFrameBytes, ByteBuf out) {
        return encode(group, 0, message, maxFrameBytes, out);
    }

    /**
     * Appends one frame to {@code out}.
     *
     * @param maxFrameBytes the largest body that the receiver accepts
     * @return false if the body is too large, in which case nothing is written
     */
    public boolean encode(long group, long historyTag, RaftMessage message, int maxFrameBytes, ByteBuf out) {
        fields.clear();
        entries = List.of();
        payloadLength = 0;
        payloadHasOwnChecksum = true;
        int type = writeMessage(message);
        fields.writeLengthAndTag(type, fields.length() + payloadLength);
        fields.writeFixed64(Wire.HISTORY_TAG, historyTag); // Before the message, whose payload ends the frame.
        fields.writeVarint(Wire.GROUP, group);
        long length = (long) fields.length() + payloadLength;
        if (length > maxFrameBytes) {
            return false;
        }
        writeFrame((int) length, out);
        return true;
    }

    private void writeFrame(int length, ByteBuf out) {
        out.ensureWritable(Wire.HEADER_BYTES + length);
        crc.reset();
        crc.update(fields.array(), fields.position(), fields.length());
        int crcAt = out.writerIndex() + Integer.BYTES;
        out.writeInt(length);
        out.writeInt((int) crc.getValue());
        out.writeBytes(fields.array(), fields.position(), fields.length());
        if (payloadLength == 0) {
            return;
        }
        int payloadAt = out.writerIndex();
        ByteBuffer target = out.internalNioBuffer(payloadAt, payloadLength);
        if (entries.isEmpty()) {
            target.put(data);
        } else {
            for (int i = 0; i < entries.size(); i++) {
                entries.get(i).copyTo(target);
            }
        }
        out.writerIndex(payloadAt + payloadLength);
        if (!payloadHasOwnChecksum) {
            crc.update(out.internalNioBuffer(payloadAt, payloadLength));
            out.setInt(crcAt, (int) crc.getValue());
        }
    }

    /**
     * Writes the fields of {@code message} in descending order, and returns the frame's field number for this message
     * type.
     */
    private int writeMessage(RaftMessage message) {
        if (message instanceof AppendEntries append) {
            writeEntriesField(8, 7, append.entries(), true);
            fields.writeBytes(9, TermStart.encode(append.terms()));
            fields.writeFixed64(6, append.sentAtNanos());
            fields.writeVarint(5, append.readRound());
            fields.writeVarint(4, append.leaderCommit());
            fields.writeVarint(3, append.prev().index());
            fields.writeVarint(2, append.prev().term());
            fields.writeVarint(1, append.term());
            return Wire.APPEND_ENTRIES;
        }
        if (message instanceof AppendEntriesReply reply) {
            fields.writeVarint(9, reply.repairState().ordinal());
            fields.writeVarint(8, reply.unsyncedNanos());
            fields.writeFixed64(7, reply.sentAtNanos());
            fields.writeVarint(6, reply.readRound());
            fields.writeVarint(5, reply.hint().index());
            fields.writeVarint(4, reply.hint().term());
            fields.writeVarint(3, reply.index());
            fields.writeBool(2, reply.success());
            fields.writeVarint(1, reply.term());
            return Wire.APPEND_ENTRIES_REPLY;
        }
        if (message instanceof Heartbeat heartbeat) {
            writeHeartbeat(heartbeat);
            return Wire.HEARTBEAT;
        }
        if (message instanceof HeartbeatReply reply) {
            writeHeartbeatReply(reply);
            return Wire.HEARTBEAT_REPLY;
        }
        if (message instanceof HeartbeatBundle bundle) {
            writeHeartbeatBundle(bundle);
            return Wire.HEARTBEAT_BUNDLE;
        }
        if (message instanceof ReadIndexRequest request) {
            fields.writeVarint(1, request.requestId());
            return Wire.READ_INDEX_REQUEST;
        }
        if (message instanceof ReadIndexReply reply) {
            fields.writeVarint(3, reply.index());
            fields.writeVarint(2, reply.refusal().ordinal());
            fields.writeVarint(1, reply.requestId());
            return Wire.READ_INDEX_REPLY;
        }
        if (message instanceof ForwardProposals forward) {
            writeEntriesField(5, 4, forward.proposals(), false);
            fields.writeVarint(3, forward.number());
            fields.writeFixed64(2, forward.runId());
            fields.writeVarint(1, forward.leaderTerm());
            return Wire.FORWARD_PROPOSALS;
        }
        if (message instanceof LeaderQuestion request) {
            writeDataField(2, request.content(), false);
            fields.writeFixed64(1, request.requestId());
            return Wire.LEADER_QUESTION;
        }
        if (message instanceof LeaderAnswer response) {
            writeDataField(4, response.content(), false);
            fields.writeBool(3, response.failed());
            fields.writeVarint(2, response.refusal().ordinal());
            fields.writeFixed64(1, response.requestId());
            return Wire.LEADER_ANSWER;
        }
        return writeRareMessage(message);
    }

    private void writeHeartbeat(Heartbeat heartbeat) {
        fields.writeFixed64(6, heartbeat.termId());
        fields.writeFixed64(5, heartbeat.quiesceRunId());
        fields.writeFixed64(4, heartbeat.sentAtNanos());
        fields.writeVarint(3, heartbeat.readRound());
        fields.writeVarint(2, heartbeat.commitIndex());
        fields.writeVarint(1, heartbeat.term());
    }

    private void writeHeartbeatReply(HeartbeatReply reply) {
        fields.writeVarint(7, reply.nextIndexToApply());
        fields.writeBool(6, reply.quiesced());
        fields.writeVarint(5, reply.repairState().ordinal());
        fields.writeVarint(4, reply.unsyncedNanos());
        fields.writeFixed64(3, reply.sentAtNanos());
        fields.writeVarint(2, reply.readRound());
        fields.writeVarint(1, reply.term());
    }

    private void writeHeartbeatBundle(HeartbeatBundle bundle) {
        List<HeartbeatBundle.Part> parts = bundle.parts();
        fields.writeVarint(3, bundle.sequence());
        for (int i = parts.size() - 1; i >= 0; i--) {
            HeartbeatBundle.Part part = parts.get(i);
            int end = fields.length();
            fields.writeFixed64(Wire.PART_HISTORY_TAG, part.historyTag());
            int before = fields.length();
            if (part.message() instanceof Heartbeat heartbeat) {
                writeHeartbeat(heartbeat);
                fields.writeLengthAndTag(Wire.PART_HEARTBEAT, fields.length() - before);
            } else if (part.message() instanceof HeartbeatReply reply) {
                writeHeartbeatReply(reply);
                fields.writeLengthAndTag(Wire.PART_HEARTBEAT_REPLY, fields.length() - before);
            } else {
                throw new IllegalArgumentException("a heartbeat bundle cannot contain " + part.message());
            }
            fields.writeVarint(Wire.GROUP, part.groupId());
            fields.writeLengthAndTag(Wire.BUNDLE_PARTS, fields.length() - end);
        }
        fields.writeFixed64(1, bundle.runId());
    }

    private int writeRareMessage(RaftMessage message) {
        if (message instanceof ForwardProposalsReply reply) {
            fields.writeVarint(3, reply.refusal().ordinal());
            writePackedVarints(2, reply.sequences());
            fields.writeFixed64(1, reply.source());
            return Wire.FORWARD_PROPOSALS_REPLY;
        }
        if (message instanceof RequestPreVote request) {
            fields.writeVarint(3, request.last().index());
            fields.writeVarint(2, request.last().term());
            fields.writeVarint(1, request.term());
            return Wire.REQUEST_PRE_VOTE;
        }
        if (message instanceof RequestPreVoteReply reply) {
            fields.writeVarint(3, reply.leader());
            fields.writeVarint(2, reply.refusal().ordinal());
            fields.writeVarint(1, reply.term());
            return Wire.REQUEST_PRE_VOTE_REPLY;
        }
        if (message instanceof RequestVote request) {
            fields.writeBool(4, request.transfer());
            fields.writeVarint(3, request.last().index());
            fields.writeVarint(2, request.last().term());
            fields.writeVarint(1, request.term());
            return Wire.REQUEST_VOTE;
        }
        if (message instanceof RequestVoteReply reply) {
            fields.writeVarint(3, reply.leader());
            fields.writeVarint(2, reply.refusal().ordinal());
            fields.writeVarint(1, reply.term());
            return Wire.REQUEST_VOTE_REPLY;
        }
        if (message instanceof TimeoutNow timeoutNow) {
            fields.writeVarint(1, timeoutNow.term());
            return Wire.TIMEOUT_NOW;
        }
        if (message instanceof RollCall call) {
            fields.writeFixed64(1, call.call());
            return Wire.ROLL_CALL;
        }
        if (message instanceof RollCallReply reply) {
            fields.writeBytes(8, TermStart.encode(reply.terms()));
            fields.writeVarint(7, reply.lastIndex());
            fields.writeVarint(6, reply.commitIndex());
            if (!reply.configuration().members().isEmpty()) {
                fields.writeBytes(5, reply.configuration().encode());
            }
            fields.writeBool(4, reply.empty());
            fields.writeVarint(3, reply.term());
            fields.writeFixed64(2, reply.runId());
            fields.writeFixed64(1, reply.call());
            return Wire.ROLL_CALL_REPLY;
        }
        return writeSnapshotMessage(message);
    }

    private int writeSnapshotMessage(RaftMessage message) {
        if (message instanceof InstallSnapshot install) {
            writeSnapshotMeta(2, install.snapshot());
            fields.writeVarint(1, install.term());
            return Wire.INSTALL_SNAPSHOT;
        }
        if (message instanceof InstallSnapshotReply reply) {
            fields.writeVarint(4, reply.receivedBytes());
            fields.writeVarint(3, reply.status().ordinal());
            fields.writeFixed64(2, reply.snapshotId());
            fields.writeVarint(1, reply.term());
            return Wire.INSTALL_SNAPSHOT_REPLY;
        }
        if (message instanceof FetchSnapshotChunk fetch) {
            fields.writeVarint(3, fetch.maxBytes());
            fields.writeVarint(2, fetch.offset());
            fields.writeFixed64(1, fetch.snapshotId());
            return Wire.FETCH_SNAPSHOT_CHUNK;
        }
        if (message instanceof SnapshotChunk chunk) {
            writeDataField(4, chunk.data(), true);
            fields.writeFixed32(3, chunk.crc32c());
            fields.writeZigzag(2, chunk.offset());
            fields.writeFixed64(1, chunk.snapshotId());
            return Wire.SNAPSHOT_CHUNK;
        }
        throw new IllegalArgumentException("no wire format for " + message.getClass());
    }

    private void writeEntriesField(int field, int countField, List<Entry> list, boolean haveChecksums) {
        if (list.isEmpty()) {
            return;
        }
        int length = 0;
        for (int i = 0; i < list.size(); i++) {
            length = Math.addExact(length, list.get(i).encodedLength());
        }
        entries = list;
        payloadLength = length;
        payloadHasOwnChecksum = haveChecksums;
        fields.writeLengthAndTag(field, length);
        fields.writeVarint(countField, list.size());
    }

    private void writeDataField(int field, ByteBuffer bytes, boolean haveChecksum) {
        if (!bytes.hasRemaining()) {
            return;
        }
        data = bytes.duplicate();
        payloadLength = bytes.remaining();
        payloadHasOwnChecksum = haveChecksum;
        fields.writeLengthAndTag(field, payloadLength);
    }

    private void writePackedVarints(int field, List<Long> values) {
        if (values.isEmpty()) {
            return;
        }
        int before = fields.length();
        for (int i = values.size() - 1; i >= 0; i--) {
            fields.writeRawVarint(values.get(i));
        }
        fields.writeLengthAndTag(field, fields.length() - before);
    }

    private void writeSnapshotMeta(int field, SnapshotMeta meta) {
        int before = fields.length();
        fields.writeBytes(8, TermStart.encode(meta.terms()));
        fields.writeFixed32(7, meta.crc32c());
        fields.writeVarint(6, meta.sizeBytes());
        fields.writeVarint(5, meta.configurationIndex());
        fields.writeBytes(4, meta.configuration().encode());
        fields.writeVarint(3, meta.lastIncluded().index());
        fields.writeVarint(2, meta.lastIncluded().term());
        fields.writeFixed64(1, meta.id());
        fields.writeLengthAndTag(field, fields.length() - before);
    }
}
