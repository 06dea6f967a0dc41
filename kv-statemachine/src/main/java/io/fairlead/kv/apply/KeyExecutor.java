package io.fairlead.kv.apply;

import io.fairlead.kv.KvError;
import io.fairlead.kv.KvRequests;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.StoreCounters;
import io.fairlead.kv.mvcc.MvccWriter;
import io.fairlead.kv.proto.CompactionRequest;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.table.LimitTable.Exemption;
import io.fairlead.kv.txn.Txns;
import io.fairlead.kv.txn.WriteOps;
import io.fairlead.kv.wire.ProtoWriter;
import java.util.Optional;

/**
 * Executes puts, deletes, transactions and compactions. A command is executed regardless of its response size; an
 * oversized response is replaced by {@link KvError#DONE_RESPONSE_TOO_LARGE}.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
public final class KeyExecutor {
    private final StoreWriter store;
    private final MvccWriter keys;
    private final WriteOps writing;
    private final Runnable commit;
    private final ProtoWriter out = new ProtoWriter(4 << 10);

    /** Creates an executor that writes to {@code store}. {@code commit} commits the store's pending changes. */
    public KeyExecutor(StoreWriter store, Runnable commit) {
        this.store = store;
        this.commit = commit;
        keys = store.keys();
        writing = new WriteOps(keys, store.leases(), store.limits());
    }

    /** Sets a key. */
    public KvResult put(PutRequest put, int maxAnswerBytes) {
        Optional<KvError> wrong = KvRequests.validate(put);
        if (wrong.isEmpty()) {
            store.limits().begin(Exemption.NONE);
            wrong = writing.check(put);
        }
        if (wrong.isPresent()) {
            return store.limits().refused(wrong.get());
        }
        out.clear(maxAnswerBytes);
        keys.beginWrite();
        writing.put(put, out);
        return answer(keys.endWrite());
    }

    /** Deletes the keys of a range. */
    public KvResult deleteRange(DeleteRangeRequest delete, int maxAnswerBytes) {
        Optional<KvError> wrong = KvRequests.validate(delete);
        if (wrong.isPresent()) {
            return KvResult.failed(wrong.get());
        }
        out.clear(maxAnswerBytes);
        begin(!delete.getRangeEnd().isEmpty());
        writing.delete(delete, out);
        return answer(keys.endWrite());
    }

    /** Executes a transaction: evaluates its comparisons, then runs the success or the failure branch. */
    public KvResult txn(TxnRequest txn, int maxAnswerBytes) {
        return txn(txn, Exemption.NONE, maxAnswerBytes);
    }

    KvResult txn(TxnRequest txn, Exemption exemption, int maxAnswerBytes) {
        Optional<KvError> wrong = KvRequests.validate(txn, Integer.MAX_VALUE);
        if (wrong.isPresent()) {
            return KvResult.failed(wrong.get());
        }
        keys.counters().add(StoreCounters.Kind.TXNS, 1);
        if (Txns.readsPast(txn) && store.hasUncommitted()) {
            commit.run(); // Reads at past revisions see only committed data.
        }
        out.clear(maxAnswerBytes);
        begin(Txns.mayChangeMuch(txn));
        store.limits().begin(exemption);
        wrong = Txns.write(keys, writing, txn, out);
        long revision = keys.endWrite();
        return wrong.isPresent() ? store.limits().refused(wrong.get()) : answer(revision);
    }

    /**
     * Begins a write. A large write reaches the database in several batches, so earlier commands are committed first:
     * otherwise a crash could leave them partly stored.
     */
    private void begin(boolean mayChangeMuch) {
        if (!mayChangeMuch) {
            keys.beginWrite();
            return;
        }
        if (store.hasUncommitted()) {
            commit.run();
        }
        keys.beginLargeWrite();
    }

    /** Compacts the history, which makes revisions before the requested one unreadable. */
    public KvResult compact(CompactionRequest compaction) {
        long revision = compaction.getRevision();
        if (revision <= keys.compactedRevision()) {
            return KvResult.failed(KvError.COMPACTED);
        }
        if (revision > keys.revision()) {
            return KvResult.failed(KvError.FUTURE_REVISION);
        }
        keys.compact(revision);
        return KvResult.of(keys.revision());
    }

    private KvResult answer(long revision) {
        if (out.hasOverflowed()) {
            return KvResult.unanswered(revision);
        }
        if (out.size() == 0) {
            return KvResult.of(revision);
        }
        byte[] body = out.toByteArray();
        out.clear(0); // Release the buffer, so that a large response is not kept in memory twice.
        return KvResult.of(revision, body);
    }
}
