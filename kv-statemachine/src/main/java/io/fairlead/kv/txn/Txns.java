package io.fairlead.kv.txn;

import io.fairlead.kv.KvError;
import io.fairlead.kv.mvcc.KeySpace;
import io.fairlead.kv.mvcc.RangeQuery;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.wire.ProtoWriter;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Executes one transaction: chooses the branches, validates their operations against the initial state, and then runs
 * them in order. No operation can fail after the first has started.
 */
public final class Txns {
    private static final int HEADER = 1;
    private static final int HEADER_REVISION = 3;
    private static final int SUCCEEDED = 2;
    private static final int RESPONSES = 3;

    private final KeySpace keySpace;
    private final @Nullable WriteOps writeOps;

    private Txns(KeySpace keySpace, @Nullable WriteOps writeOps) {
        this.keySpace = keySpace;
        this.writeOps = writeOps;
    }

    /**
     * Executes a read-only transaction.
     *
     * @param out receives the response without its header
     */
    public static Optional<KvError> executeReadOnly(KeySpace keySpace, TxnRequest txn, ProtoWriter out) {
        return new Txns(keySpace, null).execute(txn, out);
    }

    /**
     * Executes a transaction within a write that the caller has begun.
     *
     * @param out receives the response without its header
     */
    public static Optional<KvError> executeWithWrites(
            KeySpace keySpace, WriteOps writeOps, TxnRequest txn, ProtoWriter out) {
        return new Txns(keySpace, writeOps).execute(txn, out);
    }

    /** Returns whether the transaction's top-level comparisons succeed in the current state. */
    public static boolean comparesSucceed(KeySpace keySpace, TxnRequest txn) {
        return Compares.areAllSatisfied(keySpace, txn.getCompareList());
    }

    /** Returns whether an operation of the transaction, in either branch, puts a key. */
    public static boolean containsPut(TxnRequest txn) {
        return containsPut(txn.getSuccessList()) || containsPut(txn.getFailureList());
    }

    private static boolean containsPut(List<RequestOp> branch) {
        for (RequestOp op : branch) {
            if (op.hasRequestPut() || (op.hasRequestTxn() && containsPut(op.getRequestTxn()))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether either branch may write far more than the size of the request, because it deletes a range or uses
     * {@code ignore_value}.
     */
    public static boolean mayBeLargeWrite(TxnRequest txn) {
        return mayBeLargeWrite(txn.getSuccessList()) || mayBeLargeWrite(txn.getFailureList());
    }

    private static boolean mayBeLargeWrite(List<RequestOp> branch) {
        for (RequestOp op : branch) {
            if ((op.hasRequestDeleteRange()
                            && !op.getRequestDeleteRange().getRangeEnd().isEmpty())
                    || (op.hasRequestPut() && op.getRequestPut().getIgnoreValue())
                    || (op.hasRequestTxn() && mayBeLargeWrite(op.getRequestTxn()))) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether either branch reads at an explicit revision. */
    public static boolean readsPastRevision(TxnRequest txn) {
        return readsPastRevision(txn.getSuccessList()) || readsPastRevision(txn.getFailureList());
    }

    private static boolean readsPastRevision(List<RequestOp> branch) {
        for (RequestOp op : branch) {
            if ((op.hasRequestRange() && op.getRequestRange().getRevision() > 0)
                    || (op.hasRequestTxn() && readsPastRevision(op.getRequestTxn()))) {
                return true;
            }
        }
        return false;
    }

    private Optional<KvError> execute(TxnRequest txn, ProtoWriter out) {
        ChosenBranches branches = ChosenBranches.choose(keySpace, txn);
        Optional<KvError> error = validateChosenOps(branches);
        if (error.isEmpty()) {
            executeBranch(branches, out);
        }
        return error;
    }

    private Optional<KvError> validateChosenOps(ChosenBranches branches) {
        int nested = 0;
        for (RequestOp op : branches.chosenOps()) {
            Optional<KvError> error = Optional.empty();
            if (op.hasRequestRange()) {
                error = RangeQuery.checkRequestedRevision(keySpace, op.getRequestRange());
            } else if (op.hasRequestPut()) {
                error = requireWriteOps().checkPutInTxn(op.getRequestPut());
            } else if (op.hasRequestTxn()) {
                error = validateChosenOps(branches.nestedChoices().get(nested++));
            }
            if (error.isPresent()) {
                return error;
            }
        }
        return Optional.empty();
    }

    private void executeBranch(ChosenBranches branches, ProtoWriter out) {
        out.writeBool(SUCCEEDED, branches.succeeded());
        int nested = 0;
        for (RequestOp op : branches.chosenOps()) {
            ProtoWriter response = new ProtoWriter(64, out.maxBytes());
            int field = op.getRequestCase().getNumber();
            switch (op.getRequestCase()) {
                case REQUEST_RANGE -> executeRange(op.getRequestRange(), response);
                case REQUEST_PUT ->
                    writeWithHeader(response, body -> requireWriteOps().put(op.getRequestPut(), body));
                case REQUEST_DELETE_RANGE ->
                    writeWithHeader(response, body -> requireWriteOps().delete(op.getRequestDeleteRange(), body));
                case REQUEST_TXN -> {
                    response.writeMessageHeader(HEADER, 0); // etcd leaves the header of a nested transaction empty
                    executeBranch(branches.nestedChoices().get(nested++), response);
                }
                default ->
                    throw new IllegalStateException("a transaction operation without a request passed validation");
            }
            out.writeMessageHeader(RESPONSES, ProtoWriter.messageSize(field, response.size()));
            out.writeMessageHeader(field, response.size());
            out.writeRaw(response);
        }
    }

    /**
     * Executes a range operation. A read does not change the revision, so the header is written first, which avoids
     * copying the body.
     */
    private void executeRange(RangeRequest request, ProtoWriter response) {
        writeHeader(response);
        RangeQuery.execute(keySpace, request, response);
    }

    /** Runs a write operation, and prefixes its response with a header that contains only the resulting revision. */
    private void writeWithHeader(ProtoWriter response, Body body) {
        ProtoWriter fields = new ProtoWriter(64, response.maxBytes());
        body.writeTo(fields);
        writeHeader(response);
        response.writeRaw(fields);
    }

    private void writeHeader(ProtoWriter response) {
        long revision = keySpace.revision();
        response.writeMessageHeader(HEADER, ProtoWriter.int64Size(HEADER_REVISION, revision));
        response.writeInt64(HEADER_REVISION, revision);
    }

    private WriteOps requireWriteOps() {
        if (writeOps == null) {
            throw new IllegalStateException("a read-only transaction attempted to write");
        }
        return writeOps;
    }

    private interface Body {
        void writeTo(ProtoWriter out);
    }
}
