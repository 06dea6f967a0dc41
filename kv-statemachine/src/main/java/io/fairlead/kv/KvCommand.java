package io.fairlead.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.fairlead.kv.internal.Internal;
import io.fairlead.kv.proto.AddRequest;
import io.fairlead.kv.proto.AlarmRequest;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.ChangeAccessRequest;
import io.fairlead.kv.proto.ChangeAuthRequest;
import io.fairlead.kv.proto.CheckpointLeasesRequest;
import io.fairlead.kv.proto.CompactionRequest;
import io.fairlead.kv.proto.CompareStoresRequest;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.ExpireLeasesRequest;
import io.fairlead.kv.proto.LeaseClockRequest;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseHoldersRequest;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.proto.PublishMemberRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.QuotaAlarmRequest;
import io.fairlead.kv.proto.RaiseFeatureLevelRequest;
import io.fairlead.kv.proto.SessionRequest;
import io.fairlead.kv.proto.SetTokenKeyRequest;
import io.fairlead.kv.proto.SkipRevisionsRequest;
import io.fairlead.kv.proto.StoreHashRequest;
import io.fairlead.kv.proto.TokenUsesRequest;
import io.fairlead.kv.proto.TreeRequest;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.remote.WriteNumber;
import io.fairlead.kv.tree.TreeWrites;
import io.fairlead.kv.txn.Txns;
import io.fairlead.kv.wire.MalformedMessageException;
import io.fairlead.kv.wire.ZeroCopyParser;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A command in the Raft log: the client's request in an envelope that identifies its kind and origin.
 *
 * <p>The layout is big-endian: format (1 byte, value 1), kind (1 byte), request ID (8), clock (8), auth revision (8),
 * length of the user name (2), the user name in UTF-8, and the request. A numbered write has the format 2: that byte, the length of a
 * {@code WriteNumber} (1 byte), that message, and a command of format 1.
 */
public final class KvCommand {
    private static final byte FORMAT = 1;
    private static final byte NUMBERED_FORMAT = 2;
    private static final int FIXED_BYTES = 28;

    private final Kind kind;
    private final Origin origin;
    private final ByteString request;

    private final @Nullable WriteNumber number;

    private KvCommand(Kind kind, Origin origin, ByteString request, @Nullable WriteNumber number) {
        this.number = number;
        this.kind = kind;
        this.origin = origin;
        this.request = request;
    }

    /** The kinds of commands in the log. Their numbers are stored on disk and must never change. */
    public enum Kind {
        PUT(1, PutRequest.parser()),
        DELETE_RANGE(2, DeleteRangeRequest.parser()),
        TXN(3, TxnRequest.parser()),
        COMPACTION(4, CompactionRequest.parser()),
        ALARM(5, AlarmRequest.parser()),
        /** A {@code LeaseGrantRequest} with its final ID and time to live. */
        LEASE_GRANT(6, LeaseGrantRequest.parser()),
        /** A {@code LeaseRevokeRequest}. */
        LEASE_REVOKE(7, LeaseRevokeRequest.parser()),
        /** An {@code ExpireLeasesRequest}: the leader has decided that these leases have expired. */
        LEASE_EXPIRE(8, ExpireLeasesRequest.parser()),
        /** A {@code CheckpointLeasesRequest}: the leader records the remaining time of leases. */
        LEASE_CHECKPOINT(9, CheckpointLeasesRequest.parser()),
        /** A {@code PublishMemberRequest}: a member publishes its name, client URLs and supported feature level. */
        MEMBER_PUBLISH(10, PublishMemberRequest.parser()),
        /** A {@code CompareStoresRequest}: starts a corruption check, in which every member hashes its store. */
        STORE_COMPARE(11, CompareStoresRequest.parser()),
        /** A {@code StoreHashRequest}: a member reports the hash of its store. */
        STORE_HASH(12, StoreHashRequest.parser()),
        /** A {@code ChangeAuthRequest}: changes users, roles or permissions. */
        AUTH(13, ChangeAuthRequest.parser()),
        /** A {@code TreeRequest}: the writes of a ZooKeeper client. */
        TREE(14, TreeRequest.parser()),
        /** A {@code RaiseFeatureLevelRequest}. Proposed only when every member supports the level that it names. */
        RAISE_FEATURE_LEVEL(32, RaiseFeatureLevelRequest.parser()),
        /** An {@code AtomicWriteRequest}: a transaction with the leases that it grants and revokes. */
        ATOMIC_WRITE(33, AtomicWriteRequest.parser()),
        /** A {@code QuotaAlarmRequest}: a quota raises or clears the NOSPACE alarm. */
        QUOTA_ALARM(36, QuotaAlarmRequest.parser()),
        /**
         * A {@code SkipRevisionsRequest}: advances the revision to the origin's clock. See {@link RestoredRevisions}.
         */
        SKIP_REVISIONS(40, SkipRevisionsRequest.parser()),
        /** A {@code ChangeAccessRequest}: changes a grant by resource, an API token or an anonymous user. */
        ACCESS(41, ChangeAccessRequest.parser()),
        /** A {@code SetTokenKeyRequest}: gives all members the same key for login tokens. */
        SET_TOKEN_KEY(42, SetTokenKeyRequest.parser()),
        /** An {@code AddRequest}: adds a number to a counter. */
        ADD(43, AddRequest.parser()),
        /** An {@code AtomicWriteRequest} that the server has checked against the rules of protected namespaces. */
        REVIEWED_WRITE(44, AtomicWriteRequest.parser()),
        /** A {@code TokenUsesRequest}: a member reports when it last accepted API tokens. */
        TOKEN_USES(50, TokenUsesRequest.parser()),
        /** A {@code LeaseHoldersRequest}: changes the API tokens that hold a lease, or ends the lease with them. */
        LEASE_HOLDERS(51, LeaseHoldersRequest.parser()),
        /** A {@code SessionRequest}: starts or ends sign-in sessions. */
        SESSION(45, SessionRequest.parser()),
        /** A {@code LeaseClockRequest}: the leader advances the lease clock, and records deadlines on it. */
        LEASE_CLOCK(52, LeaseClockRequest.parser());

        private static final Kind[] ALL = values();

        private final int number;
        private final Parser<? extends MessageLite> parser;

        Kind(int number, Parser<? extends MessageLite> parser) {
            this.number = number;
            this.parser = parser;
        }

        /** {@return the lowest {@link FeatureLevel} at which a command of this kind may be proposed} */
        public int featureLevel() {
            return switch (this) {
                case PUT, DELETE_RANGE, TXN, COMPACTION, ALARM -> FeatureLevel.PREVIEW;
                case LEASE_GRANT,
                        LEASE_REVOKE,
                        LEASE_EXPIRE,
                        LEASE_CHECKPOINT,
                        MEMBER_PUBLISH,
                        STORE_COMPARE,
                        STORE_HASH,
                        AUTH,
                        TREE,
                        RAISE_FEATURE_LEVEL -> FeatureLevel.INITIAL;
                case ATOMIC_WRITE -> Feature.ATOMIC_WRITES.level();
                case QUOTA_ALARM -> Feature.ALARM_ORIGINS.level();
                case SKIP_REVISIONS -> Feature.REVISION_SKIPS.level();
                case ACCESS -> Feature.RESOURCE_GRANTS.level();
                case SET_TOKEN_KEY -> Feature.SHARED_TOKEN_KEY.level();
                case SESSION -> Feature.SESSIONS.level();
                case ADD -> Feature.COUNTERS.level();
                case TOKEN_USES, LEASE_HOLDERS -> Feature.TOKEN_TRACKING.level();
                case LEASE_CLOCK -> Feature.LEASE_CLOCK.level();
                case REVIEWED_WRITE -> Feature.CHANGE_REQUESTS.level();
            };
        }

        static Kind ofNumber(int number) {
            for (Kind kind : ALL) {
                if (kind.number == number) {
                    return kind;
                }
            }
            throw new UnsupportedFeatureException("command kind " + number);
        }
    }

    /**
     * The origin of a command: which user requested it, and when.
     *
     * @param requestId identifies the request in logs and traces; 0 if it is not needed
     * @param clockMillis the proposing member's clock, in milliseconds since the Unix epoch
     * @param user the authenticated user; empty if authentication is disabled
     * @param authRevision the revision of users and roles on the proposing member; 0 for the server's internal
     *     commands, which have all permissions
     */
    public record Origin(long requestId, long clockMillis, String user, long authRevision) {
        /** The origin of an internal command, without a user, request ID or time. */
        public static final Origin NONE = new Origin(0, 0, "", 0);
    }

    /** Returns whether a command may increase the size of the store. The result depends only on the request. */
    public static boolean grows(Kind kind, MessageLite request) {
        return switch (kind) {
            case PUT, LEASE_GRANT, ADD -> true;
            case TXN -> Txns.containsPut((TxnRequest) request);
            case TREE -> TreeWrites.mayGrowStore(((TreeRequest) request).getWritesList());
            case ATOMIC_WRITE, REVIEWED_WRITE ->
                request instanceof AtomicWriteRequest write
                        && !write.getIgnoresQuota()
                        && (write.getGrantsCount() > 0 || Txns.containsPut(write.getTxn()));
            default -> false;
        };
    }

    /** Encodes a command from a serialized request. The bytes are copied. */
    public static ByteBuffer encode(Kind kind, Origin origin, ByteBuffer request) {
        ByteBuffer command = allocateWithHeader(kind, origin, request.remaining());
        return command.put(request.duplicate()).flip();
    }

    /** Encodes a command from a serialized request. The bytes are copied. */
    public static ByteBuffer encode(Kind kind, Origin origin, byte[] request) {
        return allocateWithHeader(kind, origin, request.length).put(request).flip();
    }

    /** Encodes a command from a request message. */
    public static ByteBuffer encode(Kind kind, Origin origin, MessageLite request) {
        int length = request.getSerializedSize();
        ByteBuffer command = allocateWithHeader(kind, origin, length);
        try {
            request.writeTo(
                    CodedOutputStream.newInstance(command.array(), command.arrayOffset() + command.position(), length));
        } catch (IOException e) {
            throw new IllegalArgumentException("the serialized request is longer than its getSerializedSize()", e);
        }
        return command.rewind();
    }

    /** Adds a number to an encoded command. This needs {@link Feature#NUMBERED_WRITES}. */
    @Internal
    public static ByteBuffer withNumber(WriteNumber number, ByteBuffer command) {
        byte[] prefix = number.toByteArray();
        if (prefix.length > Byte.MAX_VALUE) {
            throw new IllegalArgumentException("the write number has unknown fields");
        }
        return ByteBuffer.allocate(2 + prefix.length + command.remaining())
                .put(NUMBERED_FORMAT)
                .put((byte) prefix.length)
                .put(prefix)
                .put(command)
                .flip();
    }

    private static ByteBuffer allocateWithHeader(Kind kind, Origin origin, int requestLength) {
        byte[] user = origin.user.isEmpty() ? new byte[0] : origin.user.getBytes(StandardCharsets.UTF_8);
        if (user.length > 0xFFFF) {
            throw new IllegalArgumentException("the user name has " + user.length + " bytes; the limit is 65535");
        }
        return ByteBuffer.allocate(FIXED_BYTES + user.length + requestLength)
                .put(FORMAT)
                .put((byte) kind.number)
                .putLong(origin.requestId)
                .putLong(origin.clockMillis)
                .putLong(origin.authRevision)
                .putShort((short) user.length)
                .put(user);
    }

    /**
     * Decodes a command.
     *
     * @throws MalformedMessageException if the payload is not a valid command
     * @throws UnsupportedFeatureException if its format or kind belongs to a newer release
     */
    static KvCommand decode(ByteBuffer payload) {
        if (!payload.hasRemaining() || payload.get(payload.position()) != NUMBERED_FORMAT) {
            return decode(payload, null);
        }
        try {
            ByteBuffer in = payload.slice().position(1);
            byte[] number = new byte[Byte.toUnsignedInt(in.get())];
            in.get(number);
            return decode(in, WriteNumber.parseFrom(number));
        } catch (BufferUnderflowException | InvalidProtocolBufferException e) {
            throw new MalformedMessageException("corrupt log entry: the write number cannot be read: " + e);
        }
    }

    private static KvCommand decode(ByteBuffer payload, @Nullable WriteNumber number) {
        byte[] bytes = new byte[payload.remaining()];
        payload.get(payload.position(), bytes);
        if (bytes.length > 0 && bytes[0] != FORMAT) {
            throw new UnsupportedFeatureException("command format " + (bytes[0] & 0xFF));
        }
        if (bytes.length < FIXED_BYTES) {
            throw new MalformedMessageException(
                    "corrupt log entry: the payload is too short for a command of format " + FORMAT);
        }
        ByteBuffer in = ByteBuffer.wrap(bytes);
        in.get();
        Kind kind = Kind.ofNumber(in.get() & 0xFF);
        long requestId = in.getLong();
        long clockMillis = in.getLong();
        long authRevision = in.getLong();
        int userLength = in.getShort() & 0xFFFF;
        if (userLength > in.remaining()) {
            throw new MalformedMessageException("corrupt log entry: the command is truncated in the user name");
        }
        String user = userLength == 0 ? "" : new String(bytes, in.position(), userLength, StandardCharsets.UTF_8);
        int offset = in.position() + userLength;
        Origin origin = new Origin(requestId, clockMillis, user, authRevision);
        return new KvCommand(
                kind, origin, UnsafeByteOperations.unsafeWrap(bytes, offset, bytes.length - offset), number);
    }

    @Nullable WriteNumber number() {
        return number;
    }

    Kind kind() {
        return kind;
    }

    Origin origin() {
        return origin;
    }

    /** Parses the request as the message type of the command's kind. */
    MessageLite parseRequest() throws InvalidProtocolBufferException {
        return ZeroCopyParser.parse(kind.parser, request);
    }
}
