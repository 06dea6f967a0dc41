package io.fairlead.server.replica;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.Removal;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TreeOp;
import io.fairlead.kv.proto.TreeRequest;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.tree.TreePaths;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Recognizes the writes that remove a registered instance and do nothing else. No limit refuses them, because callers
 * would get the address of a stopped instance until it expires. Each one needs an earlier registration, which was
 * limited, so they are no way around a limit.
 *
 * <p><b>Threads:</b> any.
 */
public final class Deregistrations {
    private static final ByteString INSTANCES = ByteString.copyFromUtf8(SystemKeys.INSTANCES);
    private static final ByteString OVERRIDES = ByteString.copyFromUtf8(SystemKeys.INSTANCE_OVERRIDES);
    private static final ByteString REGISTRY = ByteString.copyFromUtf8(SystemKeys.REGISTRY_ROOT);

    /** Bounds the work for a request that is over its limit. */
    private static final int MAX_KEYS = 128;

    private Deregistrations() {}

    /** Whether a write is the registry's removal of instances, with what belongs to them. */
    public static boolean isRegistryRemoval(MessageLite request) {
        return request instanceof AtomicWriteRequest write
                && write.getRemovalsCount() > 0
                && write.getGrantsCount() == 0
                && write.getTxn().getFailureCount() == 0
                && removedInstance(write).isPresent()
                && write.getTxn().getSuccessList().stream().allMatch(Deregistrations::belongsToRemoval);
    }

    private static Optional<ByteString> removedInstance(AtomicWriteRequest write) {
        return write.getRemovalsList().stream()
                .map(Removal::getKey)
                .filter(key -> key.startsWith(INSTANCES))
                .findFirst();
    }

    /** A removal deletes the secrets and timers of checks, and may reduce the retained overrides. */
    private static boolean belongsToRemoval(RequestOp operation) {
        return operation.getRequestDeleteRange().getKey().startsWith(REGISTRY)
                || operation.getRequestPut().getKey().startsWith(OVERRIDES);
    }

    /** Returns the key of an instance that a write removes; empty if it is not a deregistration. Reads the store. */
    static Optional<ByteString> subjectOf(KvStore store, MessageLite request) {
        if (request instanceof AtomicWriteRequest write) {
            return isRegistryRemoval(write) ? removedInstance(write) : Optional.empty();
        }
        if (request instanceof DeleteRangeRequest delete) {
            return deletesOnlyInstances(delete) ? firstDeleted(store, delete) : Optional.empty();
        }
        if (request instanceof TxnRequest txn) {
            return subjectOf(store, txn);
        }
        if (request instanceof LeaseRevokeRequest revoke) {
            return instanceOfLease(store, revoke.getID());
        }
        return request instanceof TreeRequest tree ? subjectOf(store, tree) : Optional.empty();
    }

    private static Optional<ByteString> subjectOf(KvStore store, TxnRequest txn) {
        boolean onlyDeletes = txn.getFailureCount() == 0
                && txn.getCompareList().stream()
                        .allMatch(compare -> compare.getKey().startsWith(INSTANCES)
                                && compare.getRangeEnd().isEmpty())
                && txn.getSuccessList().stream().allMatch(op -> deletesOnlyInstances(op.getRequestDeleteRange()));
        return txn.getSuccessList().stream()
                .limit(onlyDeletes ? MAX_KEYS : 0)
                .flatMap(op -> firstDeleted(store, op.getRequestDeleteRange()).stream())
                .findFirst();
    }

    private static boolean deletesOnlyInstances(DeleteRangeRequest delete) {
        return delete.getKey().startsWith(INSTANCES)
                && (delete.getRangeEnd().isEmpty() || delete.getRangeEnd().startsWith(INSTANCES));
    }

    private static Optional<ByteString> firstDeleted(KvStore store, DeleteRangeRequest delete) {
        return first(store, RangeRequest.newBuilder().setKey(delete.getKey()).setRangeEnd(delete.getRangeEnd()))
                .map(KeyValue::getKey);
    }

    private static Optional<ByteString> instanceOfLease(KvStore store, long lease) {
        List<ByteString> keys = new ArrayList<>();
        store.leaseKeys(lease, key -> keys.add(ByteString.copyFrom(key)) && keys.size() < MAX_KEYS);
        return keys.stream().filter(key -> key.startsWith(INSTANCES)).findFirst();
    }

    /** Providers also register outside the services path, so any ephemeral znode counts, like the end of its session. */
    private static Optional<ByteString> subjectOf(KvStore store, TreeRequest tree) {
        List<TreeOp> operations = tree.getWritesList().stream()
                .flatMap(write -> write.getOpsList().stream())
                .toList();
        boolean onlyDeletes = operations.stream().allMatch(op -> op.getType() == TreeOp.Type.DELETE);
        if (operations.isEmpty() || operations.size() > MAX_KEYS || !onlyDeletes) {
            return Optional.empty();
        }
        boolean areRegistrations = operations.stream()
                .allMatch(op -> first(store, RangeRequest.newBuilder().setKey(keyOf(op)))
                        .filter(node ->
                                node.getLease() != 0 || !op.getServicePrefix().isEmpty())
                        .isPresent());
        return areRegistrations ? Optional.of(keyOf(operations.get(0))) : Optional.empty();
    }

    private static ByteString keyOf(TreeOp operation) {
        return ByteString.copyFrom(TreePaths.nodeKey(operation.getPath()));
    }

    private static Optional<KeyValue> first(KvStore store, RangeRequest.Builder range) {
        return Optional.ofNullable(
                new RangeCursor(store, range.setKeysOnly(true).setLimit(1), 0).next());
    }
}
