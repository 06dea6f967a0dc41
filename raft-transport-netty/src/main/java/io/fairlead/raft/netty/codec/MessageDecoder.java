package io.fairlead.raft.netty.codec;

import static io.fairlead.raft.netty.codec.BackwardWriter.BYTES;
import static io.fairlead.raft.netty.codec.BackwardWriter.FIXED32;
import static io.fairlead.raft.netty.codec.BackwardWriter.FIXED64;
import static io.fairlead.raft.netty.codec.BackwardWriter.VARINT;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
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
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RequestPreVote;
import io.fairlead.raft.message.RequestPreVoteReply;
import io.fairlead.raft.message.RequestVote;
import io.fairlead.raft.message.RequestVoteReply;
import io.fairlead.raft.message.RollCall;
import io.fairlead.raft.message.RollCallReply;
import io.fairlead.raft.message.SnapshotChunk;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.message.Standing;
import io.fairlead.raft.message.TermStart;
import io.fairlead.raft.message.TimeoutNow;
import io.fairlead.raft.netty.codec.FieldReader.Schema;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Decodes and validates messages. A returned message is well formed, and its log entries are intact and consecutive, so
 * callers need not check them again.
 *
 * <p>Entries and snapshot data in the result share the frame's array. The sender and receiver IDs come from the
 * handshake, so a message cannot claim to be from another member.
 *
 * <p><b>Threads:</b> not thread-safe.
 */
public final class MessageDecoder {
    private static final Refusal[] REFUSALS = Refusal.values();
    private static final Standing[] STANDINGS = Standing.values();
    private static final InstallSnapshotReply.Status[] STATUSES = InstallSnapshotReply.Status.values();
    private static final Schema SNAPSHOT_META =
            new Schema(FIXED64, VARINT, VARINT, BYTES, VARINT, VARINT, FIXED32, BYTES);
    private static final Schema FRAME;
    private static final Schema BUNDLE_PART = new Schema(VARINT, BYTES, BYTES, FIXED64);
    private static final Schema[] SCHEMAS = new Schema[Wire.FRAME_FIELDS + 1];

    static {
        int[] frame = new int[Wire.FRAME_FIELDS];
        java.util.Arrays.fill(frame, BYTES);
        frame[Wire.GROUP - 1] = VARINT;
        frame[Wire.HISTORY_TAG - 1] = FIXED64;
        FRAME = new Schema(frame);
        SCHEMAS[Wire.APPEND_ENTRIES] =
                new Schema(VARINT, VARINT, VARINT, VARINT, VARINT, FIXED64, VARINT, BYTES, BYTES);
        SCHEMAS[Wire.APPEND_ENTRIES_REPLY] =
                new Schema(VARINT, VARINT, VARINT, VARINT, VARINT, VARINT, FIXED64, VARINT, VARINT);
        SCHEMAS[Wire.HEARTBEAT] = new Schema(VARINT, VARINT, VARINT, FIXED64, FIXED64, FIXED64);
        SCHEMAS[Wire.HEARTBEAT_REPLY] = new Schema(VARINT, VARINT, FIXED64, VARINT, VARINT, VARINT, VARINT);
        SCHEMAS[Wire.HEARTBEAT_BUNDLE] = new Schema(FIXED64, BYTES, VARINT);
        SCHEMAS[Wire.REQUEST_PRE_VOTE] = new Schema(VARINT, VARINT, VARINT);
        SCHEMAS[Wire.REQUEST_PRE_VOTE_REPLY] = new Schema(VARINT, VARINT, VARINT);
        SCHEMAS[Wire.REQUEST_VOTE] = new Schema(VARINT, VARINT, VARINT, VARINT);
        SCHEMAS[Wire.REQUEST_VOTE_REPLY] = new Schema(VARINT, VARINT, VARINT);
        SCHEMAS[Wire.READ_INDEX_REQUEST] = new Schema(VARINT);
        SCHEMAS[Wire.READ_INDEX_REPLY] = new Schema(VARINT, VARINT, VARINT);
        SCHEMAS[Wire.FORWARD_PROPOSALS] = new Schema(VARINT, FIXED64, VARINT, VARINT, BYTES);
        SCHEMAS[Wire.FORWARD_PROPOSALS_REPLY] = new Schema(FIXED64, BYTES, VARINT);
        SCHEMAS[Wire.TIMEOUT_NOW] = new Schema(VARINT);
        SCHEMAS[Wire.INSTALL_SNAPSHOT] = new Schema(VARINT, BYTES);
        SCHEMAS[Wire.INSTALL_SNAPSHOT_REPLY] = new Schema(VARINT, FIXED64, VARINT, VARINT);
        SCHEMAS[Wire.FETCH_SNAPSHOT_CHUNK] = new Schema(FIXED64, VARINT, VARINT);
        SCHEMAS[Wire.SNAPSHOT_CHUNK] = new Schema(FIXED64, VARINT, FIXED32, BYTES);
        SCHEMAS[Wire.ROLL_CALL] = new Schema(FIXED64);
        SCHEMAS[Wire.ROLL_CALL_REPLY] = new Schema(FIXED64, FIXED64, VARINT, VARINT, BYTES, VARINT, VARINT, BYTES);
        SCHEMAS[Wire.LEADER_QUESTION] = new Schema(FIXED64, BYTES);
        SCHEMAS[Wire.LEADER_ANSWER] = new Schema(FIXED64, VARINT, VARINT, BYTES);
    }

    private final long from;
    private final long to;
    private final FieldReader in = new FieldReader();
    private final PayloadDecoder payload = new PayloadDecoder();
    private long group;
    private long historyTag;

    /** Creates a decoder for the frames that member {@code from} sends to member {@code to}. */
    public MessageDecoder(long from, long to) {
        this.from = from;
        this.to = to;
    }

    /** Returns the group ID of the most recently decoded message. */
    public long lastDecodedGroupId() {
        return group;
    }

    /** Returns the history tag of the most recently decoded message, or 0 if it had none. */
    public long lastDecodedHistoryTag() {
        return historyTag;
    }

    /**
     * Decodes one frame.
     *
     * @return the message, or null if this version does not know its type or one of its enum values
     * @throws MalformedFrameException if the frame is corrupt or invalid
     */
    public @Nullable RaftMessage decode(Frame frame) {
        int type = in.parseFields(frame.array(), frame.offset(), frame.endOffset(), FRAME);
        group = in.getLong(Wire.GROUP);
        historyTag = in.getLong(Wire.HISTORY_TAG);
        if (type == 0) {
            payload.verifyChecksum(frame, 0);
            return null;
        }
        int start = in.fieldOffset(type);
        in.parseFields(frame.array(), start, start + in.fieldLength(type), SCHEMAS[type]);
        if (type == Wire.APPEND_ENTRIES) {
            payload.verifyChecksum(frame, in.fieldLength(8));
        } else if (type == Wire.SNAPSHOT_CHUNK) {
            payload.verifyChecksum(frame, in.fieldLength(4));
        } else {
            payload.verifyChecksum(frame, 0);
        }
        return decodeMessage(type, frame);
    }

    private @Nullable RaftMessage decodeMessage(int type, Frame frame) {
        return switch (type) {
            case Wire.APPEND_ENTRIES -> decodeAppendEntries(frame);
            case Wire.APPEND_ENTRIES_REPLY -> isKnownRecoveryState(9) ? decodeAppendEntriesReply() : null;
            case Wire.HEARTBEAT -> decodeHeartbeat();
            case Wire.HEARTBEAT_REPLY -> isKnownRecoveryState(5) ? decodeHeartbeatReply() : null;
            case Wire.HEARTBEAT_BUNDLE -> decodeHeartbeatBundle(frame);
            case Wire.REQUEST_PRE_VOTE -> new RequestPreVote(from, to, in.getLong(1), decodeEntryId(2, 3));
            case Wire.REQUEST_PRE_VOTE_REPLY ->
                isKnownRejectionCode(2)
                        ? new RequestPreVoteReply(from, to, in.getLong(1), decodeRejectionCode(2), in.getLong(3))
                        : null;
            case Wire.REQUEST_VOTE -> new RequestVote(from, to, in.getLong(1), decodeEntryId(2, 3), in.getBool(4));
            case Wire.REQUEST_VOTE_REPLY ->
                isKnownRejectionCode(2)
                        ? new RequestVoteReply(from, to, in.getLong(1), decodeRejectionCode(2), in.getLong(3))
                        : null;
            case Wire.READ_INDEX_REQUEST -> new ReadIndexRequest(from, to, in.getLong(1));
            case Wire.READ_INDEX_REPLY ->
                isKnownRejectionCode(2)
                        ? new ReadIndexReply(from, to, in.getLong(1), decodeRejectionCode(2), in.getLong(3))
                        : null;
            case Wire.FORWARD_PROPOSALS ->
                new ForwardProposals(
                        from,
                        to,
                        in.getLong(1),
                        in.getLong(2),
                        in.getLong(3),
                        payload.decodeEntries(frame, in.fieldOffset(5), in.fieldLength(5), in.getNonNegativeInt(4)));
            case Wire.FORWARD_PROPOSALS_REPLY -> isKnownRejectionCode(3) ? decodeForwardProposalsReply() : null;
            case Wire.TIMEOUT_NOW -> new TimeoutNow(from, to, in.getLong(1));
            case Wire.ROLL_CALL -> new RollCall(from, to, in.getLong(1));
            case Wire.ROLL_CALL_REPLY ->
                new RollCallReply(
                        from,
                        to,
                        in.getLong(1),
                        in.getLong(2),
                        in.getLong(3),
                        in.getBool(4),
                        decodeConfiguration(frame, 5),
                        in.getLong(6),
                        in.getLong(7),
                        decodeTerms(frame, 8));
            case Wire.LEADER_QUESTION ->
                new LeaderQuestion(
                        from,
                        to,
                        in.getLong(1),
                        PayloadDecoder.decodeOpaquePayload(frame, in.fieldOffset(2), in.fieldLength(2)));
            case Wire.LEADER_ANSWER -> isKnownRejectionCode(2) ? decodeLeaderAnswer(frame) : null;
            case Wire.INSTALL_SNAPSHOT -> decodeInstallSnapshot(frame);
            case Wire.INSTALL_SNAPSHOT_REPLY -> decodeInstallSnapshotReply();
            case Wire.FETCH_SNAPSHOT_CHUNK ->
                new FetchSnapshotChunk(from, to, in.getLong(1), in.getLong(2), in.getNonNegativeInt(3));
            case Wire.SNAPSHOT_CHUNK -> decodeSnapshotChunk(frame);
            default -> null;
        };
    }

    private AppendEntries decodeAppendEntries(Frame frame) {
        long term = in.getLong(1);
        EntryId prev = decodeEntryId(2, 3);
        List<Entry> entries =
                payload.decodeEntries(frame, in.fieldOffset(8), in.fieldLength(8), in.getNonNegativeInt(7));
        PayloadDecoder.requireConsecutiveEntries(prev, term, entries);
        return new AppendEntries(
                from, to, term, prev, in.getLong(4), in.getLong(5), in.getLong(6), entries, decodeTerms(frame, 9));
    }

    private AppendEntriesReply decodeAppendEntriesReply() {
        return new AppendEntriesReply(
                from,
                to,
                in.getLong(1),
                in.getBool(2),
                in.getLong(3),
                decodeEntryId(4, 5),
                in.getLong(6),
                in.getLong(7),
                in.getLong(8),
                STANDINGS[in.getNonNegativeInt(9)]);
    }

    private Heartbeat decodeHeartbeat() {
        return new Heartbeat(
                from, to, in.getLong(1), in.getLong(2), in.getLong(3), in.getLong(4), in.getLong(5), in.getLong(6));
    }

    private HeartbeatReply decodeHeartbeatReply() {
        return new HeartbeatReply(
                from,
                to,
                in.getLong(1),
                in.getLong(2),
                in.getLong(3),
                in.getLong(4),
                STANDINGS[in.getNonNegativeInt(5)],
                in.getBool(6),
                in.getLong(7));
    }

    /** Decodes a bundle of heartbeats, skipping parts that this version does not know. */
    private HeartbeatBundle decodeHeartbeatBundle(Frame frame) {
        byte[] array = frame.array();
        long processRun = in.getLong(1);
        long beat = in.getLong(3);
        int[] ranges = in.readRepeatedFieldRanges(Wire.BUNDLE_PARTS, HeartbeatBundle.MAX_PARTS);
        List<HeartbeatBundle.Part> parts = new ArrayList<>(ranges.length / 2);
        for (int i = 0; i < ranges.length; i += 2) {
            int type = in.parseFields(array, ranges[i], ranges[i] + ranges[i + 1], BUNDLE_PART);
            long groupId = in.getLong(Wire.GROUP);
            long partTag = in.getLong(Wire.PART_HISTORY_TAG);
            int messageType = type == Wire.PART_HEARTBEAT ? Wire.HEARTBEAT : Wire.HEARTBEAT_REPLY;
            if (type != 0) {
                int start = in.fieldOffset(type);
                in.parseFields(array, start, start + in.fieldLength(type), SCHEMAS[messageType]);
                RaftMessage message = decodeMessage(messageType, frame);
                if (message != null) {
                    parts.add(new HeartbeatBundle.Part(groupId, message, partTag));
                }
            }
        }
        return new HeartbeatBundle(from, to, processRun, beat, parts);
    }

    private ForwardProposalsReply decodeForwardProposalsReply() {
        Refusal refusal = decodeRejectionCode(3);
        long source = in.getLong(1);
        List<Long> sequences = LongStream.of(in.readPackedVarints(2)).boxed().toList();
        return new ForwardProposalsReply(from, to, source, sequences, refusal);
    }

    private LeaderAnswer decodeLeaderAnswer(Frame frame) {
        ByteBuffer content = PayloadDecoder.decodeOpaquePayload(frame, in.fieldOffset(4), in.fieldLength(4));
        return new LeaderAnswer(from, to, in.getLong(1), decodeRejectionCode(2), in.getBool(3), content);
    }

    private InstallSnapshot decodeInstallSnapshot(Frame frame) {
        long term = in.getLong(1);
        int start = in.fieldOffset(2);
        in.parseFields(frame.array(), start, start + in.fieldLength(2), SNAPSHOT_META);
        SnapshotMeta meta = new SnapshotMeta(
                in.getLong(1),
                decodeEntryId(2, 3),
                decodeConfiguration(frame, 4),
                in.getLong(5),
                in.getLong(6),
                (int) in.getLong(7),
                decodeTerms(frame, 8));
        return new InstallSnapshot(from, to, term, meta);
    }

    private List<TermStart> decodeTerms(Frame frame, int field) {
        try {
            return in.fieldLength(field) == 0
                    ? List.of()
                    : TermStart.decode(ByteBuffer.wrap(frame.array(), in.fieldOffset(field), in.fieldLength(field)));
        } catch (IllegalArgumentException e) {
            throw new MalformedFrameException(String.valueOf(e.getMessage()));
        }
    }

    private Configuration decodeConfiguration(Frame frame, int field) {
        try {
            return in.fieldLength(field) == 0
                    ? Configuration.empty()
                    : Configuration.decode(
                            ByteBuffer.wrap(frame.array(), in.fieldOffset(field), in.fieldLength(field)));
        } catch (IllegalArgumentException e) {
            throw new MalformedFrameException(String.valueOf(e.getMessage()));
        }
    }

    private @Nullable InstallSnapshotReply decodeInstallSnapshotReply() {
        long status = in.getLong(3);
        return status >= 0 && status < STATUSES.length
                ? new InstallSnapshotReply(
                        from, to, in.getLong(1), in.getLong(2), STATUSES[(int) status], in.getLong(4))
                : null;
    }

    private SnapshotChunk decodeSnapshotChunk(Frame frame) {
        ByteBuffer data = PayloadDecoder.decodeOpaquePayload(frame, in.fieldOffset(4), in.fieldLength(4));
        return new SnapshotChunk(from, to, in.getLong(1), in.getZigzagDecodedLong(2), data, (int) in.getLong(3));
    }

    private EntryId decodeEntryId(int termField, int indexField) {
        long term = in.getLong(termField);
        long index = in.getLong(indexField);
        return term == 0 && index == 0 ? EntryId.ZERO : new EntryId(term, index);
    }

    private boolean isKnownRecoveryState(int field) {
        return in.getLong(field) >= 0 && in.getLong(field) < STANDINGS.length;
    }

    private boolean isKnownRejectionCode(int field) {
        return in.getLong(field) >= 0 && in.getLong(field) < REFUSALS.length;
    }

    private Refusal decodeRejectionCode(int field) {
        return REFUSALS[(int) in.getLong(field)];
    }
}
