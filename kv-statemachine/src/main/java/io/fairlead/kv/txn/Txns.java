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
    private final @Nullable WriteOps writing;

    private Txns(KeySpace keySpace, @Nullable WriteOps writing) {
        this.keySpace = keySpace;
        this.writing = writing;
    }

    /**
     * Executes a read-only transaction.
     *
     * @param out receives the response without its header
     */
    public static Optional<KvError> read(KeySpace keySpace, TxnRequest txn, ProtoWriter out) {
        return new Txns(keySpace, null).execute(txn, out);
    }

    /**
     * Executes a transaction within a write that the caller has begun.
     *
     * @param out receives the response without its header
     */
    public static Optional<KvError> write(KeySpace keySpace, WriteOps writing, TxnRequest txn, ProtoWriter out) {
        return new Txns(keySpace, writing).execute(txn, out);
    }

    /** Returns whether the transaction's top-level comparisons succeed in the current state. */
    public static boolean holds(KeySpace keySpace, TxnRequest txn) {
        return Compares.allHold(keySpace, txn.getCompareList());
    }

    /** Returns whether an operation of the transaction, in either branch, puts a key. */
    public static boolean puts(TxnRequest txn) {
        return puts(txn.getSuccessList()) || puts(txn.getFailureList());
    }

    private static boolean puts(List<RequestOp> branch) {
        for (RequestOp op : branch) {
            if (op.hasRequestPut() || (op.hasRequestTxn() && puts(op.getRequestTxn()))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether either branch may write far more than the size of the request, because it deletes a range or uses
     * {@code ignore_value}.
     */
    public static boolean mayChangeMuch(TxnRequest txn) {
        return mayChangeMuch(txn.getSuccessList()) || mayChangeMuch(txn.getFailureList());
    }

    private static boolean mayChangeMuch(List<RequestOp> branch) {
        for (RequestOp op : branch) {
            if ((op.hasRequestDeleteRange()
                            && !op.getRequestDeleteRange().getRangeEnd().isEmpty())
                    || (op.hasRequestPut() && op.getRequestPut().getIgnoreValue())
                    || (op.hasRequestTxn() && mayChangeMuch(op.getRequestTxn()))) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether either branch reads at an explicit revision. */
    public static boolean readsPast(TxnRequest txn) {
        return readsPast(txn.getSuccessList()) || readsPast(txn.getFailureList());
    }

    private static boolean readsPast(List<RequestOp> branch) {
        for (RequestOp op : branch) {
            if ((op.hasRequestRange() && op.getRequestRange().getRevision() > 0)
                    || (op.hasRequestTxn() && readsPast(op.getRequestTxn()))) {
                return true;
            }
        }
        return false;
    }

    private Optional<KvError> execute(TxnRequest txn, ProtoWriter out) {
        Branches branches = Branches.choose(keySpace, txn);
        Optional<KvError> wrong = check(branches);
        if (wrong.isEmpty()) {
            respond(branches, out);
        }
        return wrong;
    }

    private Optional<KvError> check(Branches branches) {
        int nested = 0;
        for (RequestOp op : branches.ops()) {
            Optional<KvError> wrong = Optional.empty();
            if (op.hasRequestRange()) {
                wrong = RangeQuery.check(keySpace, op.getRequestRange());
            } else if (op.hasRequestPut()) {
                wrong = writing().checkInTxn(op.getRequestPut());
            } else if (op.hasRequestTxn()) {
                wrong = check(branches.nested().get(nested++));
            }
            if (wrong.isPresent()) {
                return wrong;
            }
        }
        return Optional.empty();
    }

    private void respond(Branches branches, ProtoWriter out) {
        out.bool(SUCCEEDED, branches.succeeded());
        int nested = 0;
        for (RequestOp op : branches.ops()) {
            ProtoWriter response = new ProtoWriter(64, out.maxBytes());
            int field = op.getRequestCase().getNumber();
            switch (op.getRequestCase()) {
                case REQUEST_RANGE -> range(op.getRequestRange(), response);
                case REQUEST_PUT -> withHeader(response, body -> writing().put(op.getRequestPut(), body));
                case REQUEST_DELETE_RANGE ->
                    withHeader(response, body -> writing().delete(op.getRequestDeleteRange(), body));
                case REQUEST_TXN -> {
                    response.header(HEADER, 0); // etcd leaves the header of a nested transaction empty
                    respond(branches.nested().get(nested++), response);
                }
                default ->
                    throw new IllegalStateException("a transaction operation without a request passed validation");
            }
            out.header(RESPONSES, ProtoWriter.messageSize(field, response.size()));
            out.header(field, response.size());
            out.raw(response);
        }
    }

    /**
     * Executes a range operation. A read does not change the revision, so the header is written first, which avoids
     * copying the body.
     */
    private void range(RangeRequest request, ProtoWriter response) {
        header(response);
        RangeQuery.answer(keySpace, request, response);
    }

    /** Runs a write operation, and prefixes its response with a header that contains only the resulting revision. */
    private void withHeader(ProtoWriter response, Body body) {
        ProtoWriter rest = new ProtoWriter(64, response.maxBytes());
        body.writeTo(rest);
        header(response);
        response.raw(rest);
    }

    private void header(ProtoWriter response) {
        long revision = keySpace.revision();
        response.header(HEADER, ProtoWriter.int64Size(HEADER_REVISION, revision));
        response.int64(HEADER_REVISION, revision);
    }

    private WriteOps writing() {
        if (writing == null) {
            throw new IllegalStateException("a read-only transaction attempted to write");
        }
        return writing;
    }

    private interface Body {
        void writeTo(ProtoWriter out);
    }
}
