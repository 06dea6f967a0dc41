package io.fairlead.kv.table;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.fairlead.kv.Feature;
import io.fairlead.kv.Lease;
import io.fairlead.kv.LeaseChange;
import io.fairlead.kv.auth.AttachedKeys;
import io.fairlead.kv.internal.LeaseClock;
import io.fairlead.kv.internal.StoredLease;
import io.fairlead.kv.internal.StoredLease.Mode;
import io.fairlead.kv.keys.LockPatterns;
import io.fairlead.kv.mvcc.LeaseAttachmentListener;
import io.fairlead.kv.rocks.BatchBuffer;
import io.fairlead.kv.rocks.Family;
import io.fairlead.kv.rocks.KvDatabase;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Stores leases and their attached keys on disk. Only the changes in the pending RocksDB batch are in memory, so heap
 * use does not grow with the number of leases.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
@SuppressWarnings("deprecation") // Deprecated only for applications.
public final class LeaseTable implements LeaseAttachmentListener {
    /** The size of a holder, which is the SHA-256 hash of an API token. */
    public static final int HOLDER_BYTES = 32;

    /** The only holder of a lease whose tokens have ended, and whose locks wait for its expiry. */
    public static final ByteString ENDED_HOLDER = ByteString.copyFrom(new byte[HOLDER_BYTES]);

    private static final byte[] NOTHING = {};

    private final LeaseReader storedLeases;
    private final BatchBuffer batch;
    private final LimitTable limits;
    private final FeatureLevelTable featureLevel;
    private final LeaseClockTable clock;

    /** Leases that were read from RocksDB and have not changed since. Every put with a lease looks it up. */
    private final @Nullable StoredLease[] recent = new StoredLease[1_024];

    private final Map<Long, Optional<StoredLease>> changed = new HashMap<>();
    private final Set<Long> withChangedKeys = new HashSet<>();
    private boolean countsOwners;
    private List<LeaseChange> leaseChanges = new ArrayList<>();
    /** The lease whose keys are being deleted in parts. The next scan of its keys starts at {@code resumeKey}. */
    private long resumeLease;

    private byte[] resumeKey = NOTHING;

    private boolean endsEntryLeases;

    /** Opens the table. Changes are written to {@code batch}, and leases are counted in {@code limits}. */
    public LeaseTable(
            KvDatabase db,
            BatchBuffer batch,
            LimitTable limits,
            FeatureLevelTable featureLevel,
            LeaseClockTable clock) {
        this.featureLevel = featureLevel;
        this.clock = clock;
        this.limits = limits;
        storedLeases = new LeaseReader(db, null);
        this.batch = batch;
    }

    /** Finds a lease; null if there is none. */
    public @Nullable StoredLease find(long id) {
        Optional<StoredLease> change = changed.get(id);
        if (change != null) {
            return change.orElse(null);
        }
        StoredLease found = recent[slotOf(id)];
        if (found == null || found.lease().id() != id) {
            found = storedLeases.find(id);
            recent[slotOf(id)] = found;
        }
        return found;
    }

    private int slotOf(long id) {
        return Long.hashCode(id) & (recent.length - 1);
    }

    /** Creates a lease, whose ID must not be in use. */
    public void grant(long id, long seconds, String owner, List<ByteString> holders) {
        leaseChanges.add(new LeaseChange(id, seconds));
        Lease lease = new Lease(id, seconds, 0, owner);
        if (featureLevel.supports(Feature.LEASE_CLOCK)) {
            LeaseClock current = clock.inCommandTerm();
            Mode mode = StoredLease.isRenewalExpected(id) ? Mode.NEW : Mode.FIXED;
            put(new StoredLease(lease, holders, mode, current.horizonMillis() + seconds * 1000, current.epoch()));
        } else {
            put(StoredLease.checkpointed(lease, holders));
        }
        limits.adjustLeaseCount(1);
        if (countsOwners) {
            limits.limits().countLease(owner, 1);
        }
    }

    /** Counts the leases in RocksDB by reading all of them. Pending changes are not included. */
    public long countStoredLeases() {
        long[] count = {0};
        storedLeases.scan(Long.MIN_VALUE, lease -> {
            count[0]++;
            return true;
        });
        return count[0];
    }

    /**
     * Returns the number of leases that a user owns. The first call scans all leases, and the counts of all users are then maintained
     * in memory.
     */
    public long countOwnedBy(String user) {
        if (!countsOwners) {
            countsOwners = true;
            storedLeases.scan(Long.MIN_VALUE, stored -> {
                if (!changed.containsKey(stored.lease().id())) {
                    countOwner(stored, 1);
                }
                return true;
            });
            changed.values().forEach(change -> change.ifPresent(stored -> countOwner(stored, 1)));
        }
        return limits.limits().leasesOf(user);
    }

    private void countOwner(StoredLease stored, int change) {
        limits.limits().countLease(stored.lease().owner(), change);
    }

    /** Writes a lease record, replacing any previous one. */
    public void put(StoredLease stored) {
        long id = stored.lease().id();
        changed.put(id, Optional.of(stored));
        recent[slotOf(id)] = null;
        batch.put(Family.LEASE, LeaseRecords.encodeKey(id), LeaseRecords.encodeValue(stored));
    }

    /** Removes a lease, whose keys must already be deleted. */
    public void remove(long id) {
        StoredLease ended = countsOwners ? find(id) : null;
        if (ended != null) {
            countOwner(ended, -1);
        }
        leaseChanges.add(new LeaseChange(id, 0));
        limits.adjustLeaseCount(-1);
        changed.put(id, Optional.empty());
        recent[slotOf(id)] = null;
        batch.delete(Family.LEASE, LeaseRecords.encodeKey(id), LeaseRecords.ID_BYTES);
    }

    /** Sets whether a lease with a negative ID ends when a key is detached from it, which must be its only key. */
    public void setEndsEntryLeases(boolean ends) {
        endsEntryLeases = ends;
    }

    @Override
    public void onLeaseChanged(byte[] key, long from, long to) {
        if (from != 0) {
            withChangedKeys.add(from);
            byte[] record = LeaseRecords.encodeAttachment(from, key);
            batch.delete(Family.ATTACHED, record, record.length);
            if (endsEntryLeases && from < 0 && find(from) != null) {
                remove(from);
            }
        }
        if (to != 0) {
            withChangedKeys.add(to);
            if (to == resumeLease) {
                resumeKey = NOTHING;
            }
            batch.put(Family.ATTACHED, LeaseRecords.encodeAttachment(to, key), NOTHING);
        }
    }

    @Override
    public void onBatchWritten() {
        withChangedKeys.clear();
    }

    /**
     * Returns whether the pending RocksDB batch attaches keys to a lease or detaches any. {@link #readAttachedKeys}
     * does not see such changes.
     */
    public boolean hasPendingKeyChanges(long id) {
        return withChangedKeys.contains(id);
    }

    /**
     * Returns the first keys of a lease from RocksDB, stopping at {@code maxKeys} or once they total {@code maxBytes}.
     * The scan resumes after {@link #markKeysDeletedUpTo}, so that RocksDB does not skip the same tombstones on every
     * call.
     */
    public KeyPage readAttachedKeys(long id, int maxKeys, int maxBytes) {
        byte[] from = id == resumeLease ? resumeKey : NOTHING;
        KeyPage found = readAttachedKeysFrom(id, from, maxKeys, maxBytes);
        if (found.keys.isEmpty() && from.length > 0) {
            return readAttachedKeysFrom(id, NOTHING, maxKeys, maxBytes);
        }
        return found;
    }

    /**
     * Returns an up-to-date lookup of the keys of leases.
     *
     * @param writeBatch writes the pending batch to RocksDB; runs before a lookup if that batch changes the keys
     */
    public AttachedKeys attachedKeyLookup(Runnable writeBatch) {
        return new AttachedKeys() {
            @Override
            public byte @Nullable [] first(long lease, byte[] from) {
                if (hasPendingKeyChanges(lease)) {
                    writeBatch.run();
                }
                return storedLeases.first(lease, from);
            }

            @Override
            public boolean allMatch(Predicate<byte[]> test) {
                if (!withChangedKeys.isEmpty()) {
                    writeBatch.run();
                }
                return storedLeases.allMatch(test);
            }
        };
    }

    /**
     * Records that the keys of a lease are deleted up to and including {@code last}, so that the next scan starts after
     * it.
     */
    public void markKeysDeletedUpTo(long id, byte[] last) {
        resumeLease = id;
        resumeKey = Arrays.copyOf(last, last.length + 1); // Exclude that key: its deletion may not be written yet.
    }

    /** Returns whether a lease without pending key changes has a lock request. */
    public boolean hasLockRequest(long id) {
        boolean[] found = {false};
        storedLeases.scanKeys(id, NOTHING, key -> {
            found[0] = LockPatterns.isRequest(UnsafeByteOperations.unsafeWrap(key), id);
            return !found[0];
        });
        return found[0];
    }

    private KeyPage readAttachedKeysFrom(long id, byte[] from, int maxKeys, int maxBytes) {
        List<byte[]> keys = new ArrayList<>();
        int[] bytes = {0};
        boolean[] more = {false};
        storedLeases.scanKeys(id, from, key -> {
            more[0] = keys.size() == maxKeys || bytes[0] >= maxBytes;
            if (!more[0]) {
                keys.add(key);
                bytes[0] += key.length;
            }
            return !more[0];
        });
        return new KeyPage(keys, !more[0]);
    }

    /**
     * One page of the keys of a lease.
     *
     * @param keys the keys in order
     * @param isLastPage whether the lease has no further keys
     */
    public record KeyPage(List<byte[]> keys, boolean isLastPage) {}

    /** Clears the pending changes after their batch was written to the database. */
    public void clearPendingChanges() {
        changed.clear();
        withChangedKeys.clear();
    }

    /** Returns and clears the lease grants and removals since the last call, in order. */
    public List<LeaseChange> takeChanges() {
        if (leaseChanges.isEmpty()) {
            return List.of();
        }
        List<LeaseChange> taken = leaseChanges;
        leaseChanges = new ArrayList<>();
        return taken;
    }
}
