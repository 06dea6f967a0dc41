package io.fairlead.kv;

import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.request.OperationValidator;
import io.fairlead.kv.request.TxnValidator;
import java.util.List;
import java.util.Optional;

/** Validates and classifies requests without the store. Protocol adapters call it before they propose or read. */
public final class KvRequests {
    /** The default limit on the number of comparisons in a transaction, and of operations in each of its branches. */
    public static final int DEFAULT_MAX_TXN_OPS = 128;

    private KvRequests() {}

    /** Validates a range request. Returns the error, or empty if the request is valid. */
    public static Optional<KvError> validate(RangeRequest request) {
        return OperationValidator.check(request);
    }

    /** Validates a put request. Returns the error, or empty if the request is valid. */
    public static Optional<KvError> validate(PutRequest request) {
        return OperationValidator.check(request);
    }

    /** Validates a delete request. Returns the error, or empty if the request is valid. */
    public static Optional<KvError> validate(DeleteRangeRequest request) {
        return OperationValidator.check(request);
    }

    /** Validates a transaction with the default operation limit. Returns the error, or empty if it is valid. */
    public static Optional<KvError> validate(TxnRequest request) {
        return validate(request, DEFAULT_MAX_TXN_OPS);
    }

    /**
     * Validates a transaction with a limit of {@code maxOps} operations. Returns the error, or empty if it is valid.
     */
    public static Optional<KvError> validate(TxnRequest request, int maxOps) {
        return TxnValidator.check(request, maxOps);
    }

    /** Returns whether both branches contain only range requests. Such a transaction needs no log entry. */
    public static boolean isReadOnly(TxnRequest request) {
        return containsOnlyRanges(request.getSuccessList()) && containsOnlyRanges(request.getFailureList());
    }

    /** Returns whether both branches contain only serializable range requests, which may return stale data. */
    public static boolean isSerializable(TxnRequest request) {
        return allSerializable(request.getSuccessList()) && allSerializable(request.getFailureList());
    }

    private static boolean containsOnlyRanges(List<RequestOp> branch) {
        for (RequestOp op : branch) {
            if (!op.hasRequestRange()) {
                return false;
            }
        }
        return true;
    }

    private static boolean allSerializable(List<RequestOp> branch) {
        for (RequestOp op : branch) {
            if (!op.hasRequestRange() || !op.getRequestRange().getSerializable()) {
                return false;
            }
        }
        return true;
    }
}
