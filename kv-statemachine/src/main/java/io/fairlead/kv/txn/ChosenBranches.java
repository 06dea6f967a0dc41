package io.fairlead.kv.txn;

import io.fairlead.kv.mvcc.KeySpace;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * The branches that a transaction and its nested transactions take. All comparisons are evaluated before any operation
 * runs.
 */
final class ChosenBranches {
    private final TxnRequest txn;
    private final boolean succeeded;
    private final List<ChosenBranches> nested = new ArrayList<>();

    private ChosenBranches(TxnRequest txn, boolean succeeded) {
        this.txn = txn;
        this.succeeded = succeeded;
    }

    static ChosenBranches choose(KeySpace keySpace, TxnRequest txn) {
        ChosenBranches branches = new ChosenBranches(txn, Compares.areAllSatisfied(keySpace, txn.getCompareList()));
        for (RequestOp op : branches.chosenOps()) {
            if (op.hasRequestTxn()) {
                branches.nested.add(choose(keySpace, op.getRequestTxn()));
            }
        }
        return branches;
    }

    boolean succeeded() {
        return succeeded;
    }

    List<RequestOp> chosenOps() {
        return succeeded ? txn.getSuccessList() : txn.getFailureList();
    }

    /** The choices of the nested transactions in the taken branch, in their order. */
    List<ChosenBranches> nestedChoices() {
        return nested;
    }
}
