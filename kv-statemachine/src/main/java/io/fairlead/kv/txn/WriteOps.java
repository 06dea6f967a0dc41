package io.fairlead.kv.txn;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import io.fairlead.kv.mvcc.MvccWriter;
import io.fairlead.kv.mvcc.StoredVersion;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.table.LeaseTable;
import io.fairlead.kv.table.LimitTable;
import io.fairlead.kv.wire.ProtoWriter;
import java.util.Optional;

/**
 * Put and delete, alone or as parts of a transaction.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
public final class WriteOps {
    private static final int PREV_KV = 2;
    private static final int DELETED = 2;
    private static final int PREV_KVS = 3;

    private final MvccWriter writer;
    private final LeaseTable leases;
    private final LimitTable limits;

    /** Changes go to {@code writer}; keys can be attached to {@code leases}, and are kept within {@code limits}. */
    public WriteOps(MvccWriter writer, LeaseTable leases, LimitTable limits) {
        this.writer = writer;
        this.leases = leases;
        this.limits = limits;
    }

    /** Returns the error if a standalone put cannot be executed in the current state. */
    public Optional<KvError> checkPut(PutRequest put) {
        return checkLeaseExists(put).or(() -> checkKeyExistsIfRequired(put)).or(() -> checkAndReserveLimits(put));
    }

    /**
     * Returns the error if a put in a transaction cannot be executed. Here etcd checks the key before the lease, unlike
     * for a standalone put.
     */
    Optional<KvError> checkPutInTxn(PutRequest put) {
        return checkKeyExistsIfRequired(put).or(() -> checkLeaseExists(put)).or(() -> checkAndReserveLimits(put));
    }

    private Optional<KvError> checkAndReserveLimits(PutRequest put) {
        return put.getIgnoreValue()
                ? Optional.empty()
                : limits.checkPutAndReserveUsage(writer, put.getKey(), put.getValue());
    }

    private Optional<KvError> checkLeaseExists(PutRequest put) {
        boolean isUnknown = put.getLease() != 0 && leases.find(put.getLease()) == null;
        return isUnknown ? Optional.of(KvError.LEASE_NOT_FOUND) : Optional.empty();
    }

    private Optional<KvError> checkKeyExistsIfRequired(PutRequest put) {
        boolean isMissing = (put.getIgnoreValue() || put.getIgnoreLease())
                && !writer.get(put.getKey().toByteArray(), 0, false, new StoredVersion());
        return isMissing ? Optional.of(KvError.KEY_NOT_FOUND) : Optional.empty();
    }

    /** Executes a validated put, and writes the response without its header to {@code out}. */
    public void put(PutRequest put, ProtoWriter out) {
        byte[] key = put.getKey().toByteArray();
        ByteString value = put.getValue();
        long lease = put.getLease();
        if (put.getPrevKv() || put.getIgnoreValue() || put.getIgnoreLease()) {
            StoredVersion previous = new StoredVersion();
            if (writer.get(key, 0, true, previous)) {
                value = put.getIgnoreValue() ? ByteString.copyFrom(previous.value()) : value;
                lease = put.getIgnoreLease() ? previous.lease() : lease;
                if (put.getPrevKv()) {
                    previous.writeTo(out, PREV_KV, true);
                }
            }
        }
        writer.put(key, value, lease);
    }

    /** Executes a deletion, and writes the response without its header to {@code out}. */
    public void delete(DeleteRangeRequest delete, ProtoWriter out) {
        KeyRange range =
                KeyRange.of(delete.getKey().toByteArray(), delete.getRangeEnd().toByteArray());
        ProtoWriter previous = new ProtoWriter(delete.getPrevKv() ? 256 : 0, out.maxBytes());
        if (delete.getPrevKv()) {
            if (range.isSingle()) {
                StoredVersion version = new StoredVersion();
                if (writer.get(range.from(), 0, true, version)) {
                    version.writeTo(previous, PREV_KVS, true);
                }
            } else {
                writer.scan(range, 0, true, version -> {
                    version.writeTo(previous, PREV_KVS, true);
                    return !previous.hasOverflowed();
                });
            }
        }
        out.writeInt64(DELETED, writer.delete(range));
        out.writeRaw(previous);
    }
}
