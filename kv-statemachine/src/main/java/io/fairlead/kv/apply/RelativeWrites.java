package io.fairlead.kv.apply;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.mvcc.MvccWriter;
import io.fairlead.kv.mvcc.StoredVersion;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.txn.Txns;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Turns the parts of an atomic write that depend on stored values into plain ones. An addition is sent as a put, so
 * that permissions, limits and the audit log need not know about counters.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
final class RelativeWrites {
    private static final ByteString ZERO = encode(0);

    private final MvccWriter keys;
    private final StoredVersion found = new StoredVersion();

    RelativeWrites(MvccWriter keys) {
        this.keys = keys;
    }

    static boolean isRelative(AtomicWriteRequest write) {
        return write.getAdditionsCount() > 0 || write.getCounterComparesCount() > 0 || write.getReleasesEntryLeases();
    }

    /** Changes the write, or returns why it is rejected. */
    Optional<KvResult> resolve(AtomicWriteRequest.Builder write) {
        TxnRequest.Builder txn = write.getTxnBuilder();
        if (!areAscendingBelow(write.getCounterComparesList(), txn.getCompareCount())
                || !areAscendingBelow(write.getAdditionsList(), txn.getSuccessCount())) {
            return Optional.of(KvResult.failed(KvError.MALFORMED_COMMAND));
        }
        for (int position : write.getCounterComparesList()) {
            Compare compare = txn.getCompare(position);
            if (compare.getValue().equals(ZERO) && !find(compare.getKey(), false)) {
                txn.setCompare(
                        position,
                        compare.toBuilder().setTarget(Compare.CompareTarget.MOD).setModRevision(0));
            }
        }
        if (write.getReleasesEntryLeases()) {
            write.addAllReleases(replacedEntryLeases(txn.getSuccessList()));
        }
        return write.getAdditionsCount() > 0 && Txns.comparesSucceed(keys, txn.build())
                ? add(txn, write.getAdditionsList())
                : Optional.empty();
    }

    private Optional<KvResult> add(TxnRequest.Builder txn, List<Integer> positions) {
        for (int position : positions) {
            PutRequest put = txn.getSuccess(position).getRequestPut();
            byte[] before = find(put.getKey(), true) ? found.value() : new byte[Long.BYTES];
            if (before.length != Long.BYTES || put.getValue().size() != Long.BYTES) {
                return Optional.of(
                        KvResult.failed(KvError.MALFORMED_COMMAND, "the value of a counter must have 8 bytes"));
            }
            try {
                long sum = Math.addExact(
                        ByteBuffer.wrap(before).getLong(),
                        put.getValue().asReadOnlyByteBuffer().getLong());
                txn.setSuccess(
                        position,
                        RequestOp.newBuilder().setRequestPut(put.toBuilder().setValue(encode(sum))));
            } catch (ArithmeticException overflow) {
                return Optional.of(KvResult.failed(KvError.COUNTER_OVERFLOW));
            }
        }
        return Optional.empty();
    }

    private List<Long> replacedEntryLeases(List<RequestOp> operations) {
        List<Long> leases = new ArrayList<>();
        for (RequestOp operation : operations) {
            ByteString key = operation.hasRequestPut()
                    ? operation.getRequestPut().getKey()
                    : operation.getRequestDeleteRange().getKey();
            if (find(key, false) && found.lease() < 0) {
                leases.add(found.lease());
            }
        }
        return leases;
    }

    private boolean find(ByteString key, boolean withValue) {
        return !key.isEmpty() && keys.get(key.toByteArray(), 0, withValue, found);
    }

    private static boolean areAscendingBelow(List<Integer> positions, int count) {
        int previous = -1;
        for (int position : positions) {
            if (position <= previous) {
                return false;
            }
            previous = position;
        }
        return previous < count;
    }

    private static ByteString encode(long number) {
        return ByteString.copyFrom(
                ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }
}
