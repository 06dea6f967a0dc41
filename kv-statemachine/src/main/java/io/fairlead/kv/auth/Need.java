package io.fairlead.kv.auth;

import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The permissions that a request requires, according to etcd's rules. They are checked only when authentication is
 * enabled.
 */
@FunctionalInterface
public interface Need {
    /** Marks a request that needs no authentication. */
    Need NOTHING = (rights, attached) -> true;

    /** Allows any authenticated user, and anonymous callers if their protocol has a role for them. */
    Need USER = (rights, attached) -> true;

    /**
     * The requirement for creating a lease or session. Authenticated users meet it, as do anonymous callers with any
     * write permission.
     */
    Need SESSION = (rights, attached) -> !rights.isAnonymous() || rights.mayWriteAny(KeyRange.all());

    /** Requires the root role. */
    Need ROOT = (rights, attached) -> rights.isRoot();

    /** Requires the root role, or an admin grant on any namespace. */
    Need ADMINISTRATOR = (rights, attached) -> rights.isAdministrator();

    /** Allows any authenticated user, but no anonymous caller. */
    Need CREDENTIALS = (rights, attached) -> !rights.isAnonymous();

    /** Returns whether the given permissions meet this requirement. */
    boolean isMetBy(Rights rights, AttachedKeys attached);

    /** Returns the requirement for reading a user: being that user, or an administrator, who sees a part. */
    static Need aboutUser(String name) {
        return (rights, attached) -> rights.isAdministrator() || rights.user().equals(name);
    }

    /** Returns the requirement for reading a role: having it, or being an administrator, who sees a part. */
    static Need aboutRole(String name) {
        return (rights, attached) -> rights.isAdministrator() || rights.roles().contains(name);
    }

    /** Returns the requirement for reading a key range. */
    static Need reading(KeyRange range) {
        return new OnRange(range, (rights, attached) -> rights.mayRead(range));
    }

    /** Returns the requirement for changing what is stored in a key range: read and write permission. */
    static Need writing(KeyRange range) {
        return new OnRange(range, (rights, attached) -> rights.mayRead(range) && rights.mayWrite(range));
    }

    /**
     * Returns the requirement for a list whose result is filtered by the caller's {@link Rights}. Any user meets it. An
     * anonymous caller that may read nothing in the range does not, so that it is asked for credentials.
     */
    static Need listing(KeyRange range) {
        return new OnRange(range, (rights, attached) -> !rights.isAnonymous() || rights.mayReadAny(range));
    }

    /** A requirement that concerns one key range. Logs and limits see it as a request for that range. */
    record OnRange(KeyRange range, Need need) implements Need {
        @Override
        public boolean isMetBy(Rights rights, AttachedKeys attached) {
            return need.isMetBy(rights, attached);
        }

        @Override
        public MessageLite request() {
            RangeRequest.Builder request =
                    RangeRequest.newBuilder().setKey(UnsafeByteOperations.unsafeWrap(range.from()));
            byte[] to = range.to();
            if (!range.isSingle()) {
                request.setRangeEnd(UnsafeByteOperations.unsafeWrap(to == null ? new byte[1] : to));
            }
            return request.build();
        }
    }

    /** Returns the request that has this requirement, for use in logs, or null if it is not known. */
    default @Nullable MessageLite request() {
        return null;
    }

    /** A requirement together with the request that has it. */
    record OfRequest(MessageLite request, Need need) implements Need {
        @Override
        public boolean isMetBy(Rights rights, AttachedKeys attached) {
            return need.isMetBy(rights, attached);
        }
    }

    /** Returns the requirement for a range request: read permission on its range. */
    static Need of(RangeRequest request) {
        return new OfRequest(
                request,
                (rights, attached) -> rights.mayRead(KeyRange.of(
                        request.getKey().toByteArray(), request.getRangeEnd().toByteArray())));
    }

    /**
     * Returns the requirement for a put: write permission on the key, and read permission if the previous value is
     * requested. A put with a lease also requires write permission on all keys of that lease, because its user could
     * let the lease expire.
     */
    static Need of(PutRequest request) {
        KeyRange key = KeyRange.of(request.getKey().toByteArray());
        return (rights, attached) -> rights.mayWrite(key)
                && (!request.getPrevKv() || rights.mayRead(key))
                && (request.getLease() == 0 || ofLease(request.getLease()).isMetBy(rights, attached));
    }

    /**
     * Returns the requirement for a delete: write permission on its range, and read permission if the previous values
     * are requested.
     */
    static Need of(DeleteRangeRequest request) {
        KeyRange range = KeyRange.of(
                request.getKey().toByteArray(), request.getRangeEnd().toByteArray());
        return (rights, attached) -> rights.mayWrite(range) && (!request.getPrevKv() || rights.mayRead(range));
    }

    /**
     * Returns the requirement for a transaction: read permission on the compared keys, and the permissions for both
     * branches, regardless of which one is executed.
     */
    static Need of(TxnRequest request) {
        return new OfRequest(request, (rights, attached) -> {
            for (Compare compare : request.getCompareList()) {
                KeyRange range = KeyRange.of(
                        compare.getKey().toByteArray(), compare.getRangeEnd().toByteArray());
                if (!rights.mayRead(range)) {
                    return false;
                }
            }
            return isBranchPermitted(request.getSuccessList(), rights, attached)
                    && isBranchPermitted(request.getFailureList(), rights, attached);
        });
    }

    /**
     * Returns the requirement for an atomic write: read and write permission on its permission keys if it has any, and
     * otherwise permission on all keys that it accesses.
     */
    static Need of(AtomicWriteRequest request) {
        return new OfRequest(request, (rights, attached) -> {
            if (request.getPermissionKeysCount() > 0) {
                return request.getPermissionKeysList().stream()
                        .map(key -> KeyRange.of(key.toByteArray()))
                        .allMatch(key -> rights.mayRead(key) && rights.mayWrite(key));
            }
            return of(request.getTxn()).isMetBy(rights, attached)
                    && request.getRemovalsList().stream()
                            .allMatch(removal ->
                                    rights.mayWrite(KeyRange.of(removal.getKey().toByteArray())))
                    && request.getRevokesList().stream()
                            .allMatch(lease -> ofLease(lease).isMetBy(rights, attached));
        });
    }

    private static boolean isBranchPermitted(List<RequestOp> branch, Rights rights, AttachedKeys attached) {
        for (RequestOp op : branch) {
            Need need = switch (op.getRequestCase()) {
                case REQUEST_RANGE -> of(op.getRequestRange());
                case REQUEST_PUT -> of(op.getRequestPut());
                case REQUEST_DELETE_RANGE -> of(op.getRequestDeleteRange());
                case REQUEST_TXN -> of(op.getRequestTxn());
                case REQUEST_NOT_SET -> USER;
            };
            if (!need.isMetBy(rights, attached)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the requirement for renewing or revoking a lease: write permission on all of its keys. */
    static Need ofLease(long lease) {
        return (rights, attached) -> rights.mayWriteLeaseKeys(lease, attached);
    }

    /** Returns the requirement for listing the keys of a lease: read permission on all of them. */
    static Need readingKeysOf(long lease) {
        return (rights, attached) -> rights.mayReadLeaseKeys(lease, attached);
    }

    /** Returns the requirement for listing leases: read permission on all keys of all leases. */
    static Need readingLeases() {
        return (rights, attached) -> rights.isRoot() || attached.allMatch(key -> rights.mayRead(KeyRange.of(key)));
    }
}
