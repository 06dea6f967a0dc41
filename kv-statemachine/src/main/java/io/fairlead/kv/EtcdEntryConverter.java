package io.fairlead.kv;

import com.google.protobuf.InvalidProtocolBufferException;
import io.fairlead.kv.KvCommand.Kind;
import io.fairlead.kv.KvCommand.Origin;
import io.fairlead.kv.proto.AuthUserAddRequest;
import io.fairlead.kv.proto.AuthUserChangePasswordRequest;
import io.fairlead.kv.proto.ChangeAuthRequest;
import io.fairlead.kv.proto.CheckpointLeasesRequest;
import io.fairlead.kv.proto.LeaseCheckpointRequest;
import io.fairlead.kv.wal.EtcdLogEntry;
import io.fairlead.kv.wire.ProtoReader;
import io.fairlead.kv.wire.ProtoWriter;
import io.fairlead.raft.spi.Command;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Converts an entry of etcd's write-ahead log to a command. The entry is an {@code InternalRaftRequest}: a header that
 * identifies the user, and one request, whose field number gives its type.
 */
final class EtcdEntryConverter {
    private static final int HEADER = 100;
    private static final int USER = 2;
    private static final int AUTH_REVISION = 3;

    private static final int LEASE_CHECKPOINT = 11;
    private static final int ADD_USER = 1100;
    private static final int CHANGE_PASSWORD = 1103;

    /** The requests that etcd applies without a permission check, by field number. */
    private static final Map<Integer, Kind> UNRESTRICTED_KINDS = Map.of(
            7, Kind.COMPACTION,
            8, Kind.LEASE_GRANT,
            10, Kind.ALARM);

    /** The requests that etcd applies only if the user has permission, by field number. */
    private static final Map<Integer, Kind> RESTRICTED_KINDS = Map.of(
            4, Kind.PUT,
            5, Kind.DELETE_RANGE,
            6, Kind.TXN,
            9, Kind.LEASE_REVOKE);

    /** Maps the field numbers of etcd's user and role requests to those of {@link ChangeAuthRequest}. */
    private static final Map<Integer, Integer> AUTH = Map.ofEntries(
            Map.entry(1000, ChangeAuthRequest.ENABLE_FIELD_NUMBER),
            Map.entry(1011, ChangeAuthRequest.DISABLE_FIELD_NUMBER),
            Map.entry(ADD_USER, ChangeAuthRequest.ADD_USER_FIELD_NUMBER),
            Map.entry(1101, ChangeAuthRequest.DELETE_USER_FIELD_NUMBER),
            Map.entry(CHANGE_PASSWORD, ChangeAuthRequest.CHANGE_PASSWORD_FIELD_NUMBER),
            Map.entry(1104, ChangeAuthRequest.GRANT_ROLE_FIELD_NUMBER),
            Map.entry(1105, ChangeAuthRequest.REVOKE_ROLE_FIELD_NUMBER),
            Map.entry(1200, ChangeAuthRequest.ADD_ROLE_FIELD_NUMBER),
            Map.entry(1201, ChangeAuthRequest.DELETE_ROLE_FIELD_NUMBER),
            Map.entry(1203, ChangeAuthRequest.GRANT_PERMISSION_FIELD_NUMBER),
            Map.entry(1204, ChangeAuthRequest.REVOKE_PERMISSION_FIELD_NUMBER));

    private final EtcdLogEntry entry;
    private final ProtoReader fields = new ProtoReader();

    private EtcdEntryConverter(EtcdLogEntry entry) {
        this.entry = entry;
    }

    /**
     * Returns the command that is equivalent to an etcd log entry, or empty if the entry does not change the store.
     *
     * @throws IOException if the entry cannot be converted
     */
    static Optional<Command> toCommand(EtcdLogEntry entry) throws IOException {
        return entry.isNormalEntry() ? new EtcdEntryConverter(entry).toCommand() : Optional.empty();
    }

    private Optional<Command> toCommand() throws IOException {
        Origin origin = readOrigin();
        fields.reset(entry.data(), 0, entry.data().length);
        while (fields.nextField()) {
            int field = fields.fieldNumber();
            if (UNRESTRICTED_KINDS.containsKey(field)) {
                return toCommand(UNRESTRICTED_KINDS.get(field), Origin.NONE, copyCurrentField());
            }
            if (RESTRICTED_KINDS.containsKey(field)) {
                return toCommand(RESTRICTED_KINDS.get(field), origin, copyCurrentField());
            }
            if (AUTH.containsKey(field)) {
                return toCommand(Kind.AUTH, origin, toAuthChange(field));
            }
            if (field == LEASE_CHECKPOINT) {
                return toCommand(Kind.LEASE_CHECKPOINT, Origin.NONE, toLeaseCheckpoint());
            }
        }
        return Optional.empty();
    }

    private Optional<Command> toCommand(Kind kind, Origin origin, byte[] request) {
        return Optional.of(new Command(entry.index(), entry.term(), KvCommand.encode(kind, origin, request), false));
    }

    private byte[] copyCurrentField() {
        return Arrays.copyOfRange(entry.data(), fields.valueOffset(), fields.valueOffset() + fields.valueLength());
    }

    /**
     * Reads the user from the request header. If authentication is enabled, a request without a user has no
     * permissions.
     */
    private Origin readOrigin() {
        String user = "";
        long authRevision = 1;
        fields.reset(entry.data(), 0, entry.data().length);
        while (fields.nextField()) {
            if (fields.fieldNumber() == HEADER) {
                byte[] header = copyCurrentField();
                ProtoReader inner = new ProtoReader();
                inner.reset(header, 0, header.length);
                while (inner.nextField()) {
                    if (inner.fieldNumber() == USER) {
                        user = new String(header, inner.valueOffset(), inner.valueLength(), StandardCharsets.UTF_8);
                    } else if (inner.fieldNumber() == AUTH_REVISION) {
                        authRevision = Math.max(1, inner.int64Value());
                    }
                }
            }
        }
        return new Origin(0, 0, user, authRevision);
    }

    private byte[] toAuthChange(int field) throws IOException {
        byte[] request = copyCurrentField();
        if (hasPlaintextPassword(field, request)) {
            throw new IOException("entry " + entry.index()
                    + " of the etcd log contains a plaintext password and cannot be imported: start that etcd"
                    + " member again, and stop it once it serves requests");
        }
        ProtoWriter out = new ProtoWriter(request.length + 8);
        out.writeMessage(Objects.requireNonNull(AUTH.get(field)), request, 0, request.length);
        return out.toByteArray();
    }

    /**
     * Returns whether a request has a plaintext password. Old versions of etcd hashed passwords only when applying the
     * entry.
     */
    private static boolean hasPlaintextPassword(int field, byte[] request) throws InvalidProtocolBufferException {
        if (field == ADD_USER) {
            AuthUserAddRequest added = AuthUserAddRequest.parseFrom(request);
            return added.getHashedPassword().isEmpty() && !added.getPassword().isEmpty();
        }
        if (field == CHANGE_PASSWORD) {
            AuthUserChangePasswordRequest changed = AuthUserChangePasswordRequest.parseFrom(request);
            return changed.getHashedPassword().isEmpty()
                    && !changed.getPassword().isEmpty();
        }
        return false;
    }

    private byte[] toLeaseCheckpoint() throws InvalidProtocolBufferException {
        return CheckpointLeasesRequest.newBuilder()
                .setTerm(entry.term())
                .addAllCheckpoints(
                        LeaseCheckpointRequest.parseFrom(copyCurrentField()).getCheckpointsList())
                .build()
                .toByteArray();
    }
}
