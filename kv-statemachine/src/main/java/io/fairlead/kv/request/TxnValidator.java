package io.fairlead.kv.request;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Validates transactions without reading the store. */
public final class TxnValidator {
    private TxnValidator() {}

    /** Checks a transaction of at most {@code maxOps} compares and operations in each branch. */
    public static Optional<KvError> check(TxnRequest txn, int maxOps) {
        Optional<KvError> error = checkOps(txn, maxOps);
        if (error.isPresent()) {
            return error;
        }
        boolean isConflictFree = isConflictFree(txn.getSuccessList()) && isConflictFree(txn.getFailureList());
        return isConflictFree ? Optional.empty() : Optional.of(KvError.DUPLICATE_KEY);
    }

    /** Returns whether no two writes of a branch conflict. The common case of a single operation needs no analysis. */
    private static boolean isConflictFree(List<RequestOp> branch) {
        return branch.isEmpty()
                || (branch.size() == 1 && !branch.get(0).hasRequestTxn())
                || new WriteSet().tryAddBranchWrites(branch);
    }

    private static Optional<KvError> checkOps(TxnRequest txn, int maxOps) {
        int ops = Math.max(txn.getCompareCount(), Math.max(txn.getSuccessCount(), txn.getFailureCount()));
        if (ops > maxOps) {
            return Optional.of(KvError.TOO_MANY_OPS);
        }
        for (Compare compare : txn.getCompareList()) {
            if (compare.getKey().isEmpty()) {
                return Optional.of(KvError.KEY_NOT_PROVIDED);
            }
        }
        Optional<KvError> error = checkBranch(txn.getSuccessList(), maxOps - ops);
        return error.isPresent() ? error : checkBranch(txn.getFailureList(), maxOps - ops);
    }

    private static Optional<KvError> checkBranch(List<RequestOp> branch, int maxOps) {
        for (RequestOp op : branch) {
            Optional<KvError> error = switch (op.getRequestCase()) {
                case REQUEST_RANGE -> OperationValidator.check(op.getRequestRange());
                case REQUEST_PUT -> OperationValidator.check(op.getRequestPut());
                case REQUEST_DELETE_RANGE -> OperationValidator.check(op.getRequestDeleteRange());
                case REQUEST_TXN -> checkOps(op.getRequestTxn(), maxOps);
                default -> Optional.of(KvError.KEY_NOT_FOUND);
            };
            if (error.isPresent()) {
                return error;
            }
        }
        return Optional.empty();
    }

    /** The keys that a branch puts and the ranges that it deletes, nested transactions included. */
    private static final class WriteSet {
        private final Set<ByteString> puts = new HashSet<>();
        private final List<KeyRange> deletes = new ArrayList<>();

        /** Returns false if a key would be put twice, or put and deleted. */
        boolean tryAddBranchWrites(List<RequestOp> branch) {
            for (RequestOp op : branch) {
                if (op.hasRequestDeleteRange()) {
                    addDelete(op.getRequestDeleteRange());
                }
            }
            for (RequestOp op : branch) {
                if (op.hasRequestTxn() && !tryAddNestedTxnWrites(op.getRequestTxn())) {
                    return false;
                }
            }
            for (RequestOp op : branch) {
                if (op.hasRequestPut() && !addPut(op.getRequestPut().getKey())) {
                    return false;
                }
            }
            return true;
        }

        /** The branches of a nested transaction exclude each other, so both may put the same key. */
        private boolean tryAddNestedTxnWrites(TxnRequest txn) {
            WriteSet success = new WriteSet();
            WriteSet failure = new WriteSet();
            if (!success.tryAddBranchWrites(txn.getSuccessList())
                    || !failure.tryAddBranchWrites(txn.getFailureList())) {
                return false;
            }
            for (ByteString key : success.puts) {
                if (!addPut(key)) {
                    return false;
                }
            }
            for (ByteString key : failure.puts) {
                if (!success.puts.contains(key) && !addPut(key)) {
                    return false;
                }
            }
            deletes.addAll(success.deletes);
            deletes.addAll(failure.deletes);
            return true;
        }

        private boolean addPut(ByteString key) {
            byte[] bytes = key.toByteArray();
            for (KeyRange range : deletes) {
                if (range.contains(bytes)) {
                    return false;
                }
            }
            return puts.add(key);
        }

        /**
         * Records a deleted range. As in etcd, a range without an upper bound never counts as a conflict with a put.
         */
        private void addDelete(DeleteRangeRequest delete) {
            KeyRange range = KeyRange.of(
                    delete.getKey().toByteArray(), delete.getRangeEnd().toByteArray());
            if (range.to() != null) {
                deletes.add(range);
            }
        }
    }
}
