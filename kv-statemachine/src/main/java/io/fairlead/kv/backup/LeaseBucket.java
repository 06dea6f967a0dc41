package io.fairlead.kv.backup;

import io.fairlead.kv.Lease;
import io.fairlead.kv.bolt.BoltWriter;
import io.fairlead.kv.internal.LeaseClock;
import io.fairlead.kv.internal.StoredLease;
import io.fairlead.kv.mvcc.View;
import io.fairlead.kv.table.LeaseReader;
import io.fairlead.kv.wire.ProtoWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The {@code lease} bucket of etcd's database. The store orders lease IDs as signed numbers, but bbolt orders them as
 * bytes, so negative IDs are written last.
 */
final class LeaseBucket implements Bucket {
    private static final int USUAL_BYTES = 32;

    private final LeaseReader leases;
    private final LeaseClock clock;
    private long next;
    private boolean hasWrapped;

    LeaseBucket(View view) {
        leases = new LeaseReader(view);
        clock = view.inMemoryTable(LeaseClock.class);
    }

    @Override
    public String name() {
        return "lease";
    }

    @Override
    public boolean writeTo(BoltWriter out, int maxBytes) throws IOException {
        int maxCount = Math.max(1, maxBytes / USUAL_BYTES);
        List<StoredLease> batch = new ArrayList<>();
        leases.scan(next, stored -> {
            if (hasWrapped && stored.lease().id() >= 0) {
                return false;
            }
            batch.add(stored);
            return batch.size() < maxCount;
        });
        for (StoredLease stored : batch) {
            byte[] value = encodeLease(stored);
            out.put(ByteBuffer.allocate(8).putLong(stored.lease().id()).array(), value, value.length);
        }
        long last = batch.size() < maxCount
                ? Long.MAX_VALUE
                : batch.get(batch.size() - 1).lease().id();
        if (last < Long.MAX_VALUE && !(hasWrapped && last == -1)) {
            next = last + 1;
            return true;
        }
        next = Long.MIN_VALUE;
        boolean hasMore = !hasWrapped;
        hasWrapped = true;
        return hasMore;
    }

    /**
     * Encodes a {@code leasepb.Lease}. An expired lease whose keys are still being deleted gets a remaining TTL of 1
     * second.
     */
    private byte[] encodeLease(StoredLease stored) {
        Lease lease = clock.describe(stored);
        ProtoWriter out = new ProtoWriter(USUAL_BYTES);
        out.writeInt64(1, lease.id());
        out.writeInt64(2, lease.grantedSeconds());
        out.writeInt64(3, lease.isExpired() ? 1 : lease.checkpointSeconds());
        if (!lease.owner().isEmpty()) {
            out.writeBytes(EtcdBuckets.LEASE_OWNER_FIELD, lease.owner().getBytes(StandardCharsets.UTF_8));
            stored.holders().forEach(holder -> out.writeBytes(EtcdBuckets.LEASE_HOLDER_FIELD, holder.toByteArray()));
        }
        return out.toByteArray();
    }
}
