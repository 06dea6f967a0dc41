package io.fairlead.kv.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvRequests;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.StoreCounters;
import io.fairlead.kv.mvcc.MvccWriter;
import io.fairlead.kv.mvcc.StoredVersion;
import io.fairlead.kv.proto.AddRequest;
import io.fairlead.kv.proto.CompactionRequest;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.table.LimitTable.Exemption;
import io.fairlead.kv.txn.Txns;
import io.fairlead.kv.txn.WriteOps;
import io.fairlead.kv.wire.ProtoWriter;
import java.nio.ByteBuffer;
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
    private final WriteOps writeOps;
    private final Runnable writeBatch;
    private final ProtoWriter out = new ProtoWriter(4 << 10);

    /**
     * Creates an executor that writes to {@code store}.
     *
     * @param writeBatch writes the store's pending batch to RocksDB
     */
    public KeyExecutor(StoreWriter store, Runnable writeBatch) {
        this.store = store;
        this.writeBatch = writeBatch;
        keys = store.mvccWriter();
        writeOps = new WriteOps(keys, store.leases(), store.limits());
    }

    /** Sets a key. */
    public KvResult put(PutRequest put, int maxResponseBytes) {
        Optional<KvError> error = KvRequests.validate(put);
        if (error.isEmpty()) {
            store.limits().beginWrite(Exemption.NONE);
            error = writeOps.checkPut(put);
        }
        if (error.isPresent()) {
            return store.limits().rejectionResult(error.get());
        }
        Optional<KvResult> overQuota = quotaRefusal(put);
        if (overQuota.isPresent()) {
            return overQuota.get();
        }
        out.clear(maxResponseBytes);
        keys.beginWrite();
        writeOps.put(put, out);
        return buildResultFromOutput(keys.endWrite());
    }

    private Optional<KvResult> quotaRefusal(MessageLite write) {
        return store.limits().quotaRefusal(keys, write, txn -> Txns.comparesSucceed(keys, txn));
    }

    /** Adds to a counter. The body of the result is the new value, or empty if the sum would overflow. */
    public KvResult add(AddRequest add) {
        StoredVersion found = new StoredVersion();
        byte[] before = keys.get(add.getKey().toByteArray(), 0, true, found) ? found.value() : new byte[Long.BYTES];
        if (before.length != Long.BYTES) {
            return KvResult.failed(KvError.MALFORMED_COMMAND);
        }
        long sum;
        try {
            sum = Math.addExact(ByteBuffer.wrap(before).getLong(), add.getDelta());
        } catch (ArithmeticException overflow) {
            return KvResult.of(keys.revision());
        }
        byte[] after = ByteBuffer.allocate(Long.BYTES).putLong(sum).array();
        PutRequest put = PutRequest.newBuilder()
                .setKey(add.getKey())
                .setValue(ByteString.copyFrom(after))
                .build();
        KvResult result = put(put, KvResult.MAX_BODY_BYTES);
        return result.isError() ? result : KvResult.of(result.revision(), after);
    }

    /** Deletes the keys of a range. */
    public KvResult deleteRange(DeleteRangeRequest delete, int maxResponseBytes) {
        Optional<KvError> error = KvRequests.validate(delete);
        if (error.isPresent()) {
            return KvResult.failed(error.get());
        }
        out.clear(maxResponseBytes);
        beginWrite(!delete.getRangeEnd().isEmpty());
        writeOps.delete(delete, out);
        return buildResultFromOutput(keys.endWrite());
    }

    /** Executes a transaction: evaluates its comparisons, then runs the success or the failure branch. */
    public KvResult executeTxn(TxnRequest txn, int maxResponseBytes) {
        return executeTxn(txn, Exemption.NONE, maxResponseBytes);
    }

    KvResult executeTxn(TxnRequest txn, Exemption exemption, int maxResponseBytes) {
        Optional<KvError> error = KvRequests.validate(txn, Integer.MAX_VALUE);
        if (error.isPresent()) {
            return KvResult.failed(error.get());
        }
        Optional<KvResult> overQuota = exemption == Exemption.NONE ? quotaRefusal(txn) : Optional.empty();
        if (overQuota.isPresent()) {
            return overQuota.get();
        }
        keys.counters().add(StoreCounters.Kind.TXNS, 1);
        if (Txns.readsPastRevision(txn) && store.hasPendingChanges()) {
            writeBatch.run(); // Reads at past revisions do not see the pending batch.
        }
        out.clear(maxResponseBytes);
        beginWrite(Txns.mayBeLargeWrite(txn));
        store.limits().beginWrite(exemption);
        error = Txns.executeWithWrites(keys, writeOps, txn, out);
        long revision = keys.endWrite();
        return error.isPresent() ? store.limits().rejectionResult(error.get()) : buildResultFromOutput(revision);
    }

    /**
     * Begins a write. A large write reaches RocksDB in several batches, so the changes of earlier commands are written
     * first: otherwise a crash could leave them partly stored.
     */
    private void beginWrite(boolean mayBeLarge) {
        if (!mayBeLarge) {
            keys.beginWrite();
            return;
        }
        if (store.hasPendingChanges()) {
            writeBatch.run();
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
        keys.setCompactedRevision(revision);
        return KvResult.of(keys.revision());
    }

    private KvResult buildResultFromOutput(long revision) {
        if (out.hasOverflowed()) {
            return KvResult.responseTooLarge(revision);
        }
        if (out.size() == 0) {
            return KvResult.of(revision);
        }
        byte[] body = out.toByteArray();
        out.clear(0); // Release the buffer, so that a large response is not kept in memory twice.
        return KvResult.of(revision, body);
    }
}
