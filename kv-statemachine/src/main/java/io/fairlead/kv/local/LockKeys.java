package io.fairlead.kv.local;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RequestOp;

/**
 * The stored form of a lock or an election, as etcd defines it. Each request has a key that starts with the prefix of
 * the queue and is attached to a lease. The key with the lowest create revision holds the lock.
 */
public final class LockKeys {
    private static final ByteString SEPARATOR = ByteString.copyFromUtf8("/");

    private LockKeys() {}

    /** Returns the key prefix of a queue. */
    public static ByteString prefixOf(ByteString name) {
        return name.concat(SEPARATOR);
    }

    /** Returns the key of a lease in a queue. The ID is a signed hexadecimal number, as Go formats it. */
    public static ByteString keyOf(ByteString prefix, long lease) {
        return prefix.concat(ByteString.copyFromUtf8(Long.toString(lease, 16)));
    }

    /** Builds a request for the oldest or newest key of a queue. */
    public static RangeRequest.Builder firstByCreateRevision(ByteString prefix, RangeRequest.SortOrder order) {
        return RangeRequest.newBuilder()
                .setKey(prefix)
                .setRangeEnd(endOf(prefix))
                .setSortTarget(RangeRequest.SortTarget.CREATE)
                .setSortOrder(order)
                .setLimit(1);
    }

    /** Builds a comparison that is true if the key was created at this revision or, for 0, does not exist. */
    public static Compare createRevisionEquals(ByteString key, long revision) {
        return Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.CREATE)
                .setResult(Compare.CompareResult.EQUAL)
                .setCreateRevision(revision)
                .build();
    }

    /** Builds the operation that adds a key to its queue, or changes its value. */
    public static RequestOp put(ByteString key, ByteString value, long lease) {
        return RequestOp.newBuilder()
                .setRequestPut(
                        PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease))
                .build();
    }

    /** Builds the operation that removes a key from its queue. */
    public static RequestOp delete(ByteString key) {
        return RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key))
                .build();
    }

    /** Builds a comparison that is true if no key has the prefix. It reads at most one key. */
    static Compare isEmpty(ByteString prefix) {
        return createRevisionEquals(prefix, 0).toBuilder()
                .setRangeEnd(endOf(prefix))
                .build();
    }

    /** Returns whether a key with the prefix belongs to this queue, and not to one with a longer name. */
    static boolean isInQueue(ByteString prefix, ByteString key) {
        for (int i = prefix.size(); i < key.size(); i++) {
            if (key.byteAt(i) == '/') {
                return false;
            }
        }
        return true;
    }

    private static ByteString endOf(ByteString prefix) {
        return KeyMap.endOf(KeyRange.ofPrefix(prefix.toByteArray()));
    }
}
