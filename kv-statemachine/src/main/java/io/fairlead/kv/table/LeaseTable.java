package io.fairlead.kv.table;

import io.fairlead.kv.Lease;
import io.fairlead.kv.LeaseChange;
import io.fairlead.kv.auth.AttachedKeys;
import io.fairlead.kv.mvcc.Attachments;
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
 * Stores leases and their attached keys on disk. Only uncommitted changes are in memory, so heap use does not grow with
 * the number of leases.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
public final class LeaseTable implements Attachments {
    private static final byte[] NOTHING = {};

    private final LeaseReader committed;
    private final BatchBuffer batch;
    private final LimitTable limits;
    private final Map<Long, Optional<Lease>> changed = new HashMap<>();
    private final Set<Long> withChangedKeys = new HashSet<>();
    private final Map<String, Long> owned = new HashMap<>();
    private List<LeaseChange> made = new ArrayList<>();
    /** The lease whose keys are being deleted in parts. The next scan of its keys starts at {@code resumeKey}. */
    private long partLease;

    private byte[] partEnd = NOTHING;

    /** Opens the table. Changes are written to {@code batch}, and leases are counted in {@code limits}. */
    public LeaseTable(KvDatabase db, BatchBuffer batch, LimitTable limits) {
        this.limits = limits;
        committed = new LeaseReader(db, null);
        this.batch = batch;
    }

    /** Finds a lease; null if there is none. */
    public @Nullable Lease find(long id) {
        Optional<Lease> change = changed.get(id);
        return change != null ? change.orElse(null) : committed.find(id);
    }

    /** Creates a lease, whose ID must not be in use. */
    public void grant(long id, long seconds, String owner) {
        made.add(new LeaseChange(id, seconds));
        put(new Lease(id, seconds, 0, owner));
        limits.countLease(1);
        owned.computeIfPresent(owner, (any, count) -> count + 1);
    }

    /** Counts the committed leases by reading all of them. */
    public long countCommitted() {
        long[] count = {0};
        committed.scan(Long.MIN_VALUE, lease -> {
            count[0]++;
            return true;
        });
        return count[0];
    }

    /**
     * Returns the number of leases that a user owns. The first call scans all leases, and the count is then maintained
     * in memory.
     */
    public long ownedBy(String user) {
        return owned.computeIfAbsent(user, any -> {
            long[] count = {0};
            committed.scan(Long.MIN_VALUE, lease -> {
                count[0] += lease.owner().equals(user) && !changed.containsKey(lease.id()) ? 1 : 0;
                return true;
            });
            changed.values()
                    .forEach(lease ->
                            count[0] += lease.isPresent() && lease.get().owner().equals(user) ? 1 : 0);
            return count[0];
        });
    }

    /** Writes a lease record, replacing any previous one. */
    public void put(Lease lease) {
        changed.put(lease.id(), Optional.of(lease));
        batch.put(Family.LEASE, LeaseRecords.key(lease.id()), LeaseRecords.value(lease));
    }

    /** Removes a lease, whose keys must already be deleted. */
    public void remove(long id) {
        Lease ended = owned.isEmpty() ? null : find(id);
        if (ended != null) {
            owned.computeIfPresent(ended.owner(), (any, count) -> count - 1);
        }
        made.add(new LeaseChange(id, 0));
        limits.countLease(-1);
        changed.put(id, Optional.empty());
        batch.delete(Family.LEASE, LeaseRecords.key(id), LeaseRecords.ID_BYTES);
    }

    @Override
    public void moved(byte[] key, long from, long to) {
        if (from != 0) {
            withChangedKeys.add(from);
            byte[] record = LeaseRecords.attachedKey(from, key);
            batch.delete(Family.ATTACHED, record, record.length);
        }
        if (to != 0) {
            withChangedKeys.add(to);
            if (to == partLease) {
                partEnd = NOTHING;
            }
            batch.put(Family.ATTACHED, LeaseRecords.attachedKey(to, key), NOTHING);
        }
    }

    @Override
    public void written() {
        withChangedKeys.clear();
    }

    /**
     * Returns whether a lease has gained or lost keys since the last commit. {@link #keys} does not see such changes.
     */
    public boolean hasUncommittedKeys(long id) {
        return withChangedKeys.contains(id);
    }

    /**
     * Returns the first committed keys of a lease, stopping at {@code maxKeys} or once they total {@code maxBytes}. The
     * scan resumes after {@link #deletedUpTo}, so that RocksDB does not skip the same tombstones on every call.
     */
    public Keys keys(long id, int maxKeys, int maxBytes) {
        byte[] from = id == partLease ? partEnd : NOTHING;
        Keys found = keys(id, from, maxKeys, maxBytes);
        if (found.keys.isEmpty() && from.length > 0) {
            return keys(id, NOTHING, maxKeys, maxBytes);
        }
        return found;
    }

    /**
     * Returns an up-to-date lookup of the keys of leases. It runs {@code commit} first if those keys have uncommitted
     * changes.
     */
    public AttachedKeys attachedKeys(Runnable commit) {
        return new AttachedKeys() {
            @Override
            public byte @Nullable [] first(long lease, byte[] from) {
                if (hasUncommittedKeys(lease)) {
                    commit.run();
                }
                return committed.first(lease, from);
            }

            @Override
            public boolean allMatch(Predicate<byte[]> test) {
                if (!withChangedKeys.isEmpty()) {
                    commit.run();
                }
                return committed.allMatch(test);
            }
        };
    }

    /**
     * Records that the keys of a lease are deleted up to and including {@code last}, so that the next scan starts after
     * it.
     */
    public void deletedUpTo(long id, byte[] last) {
        partLease = id;
        partEnd = Arrays.copyOf(last, last.length + 1); // Exclude that key: its deletion may not be written yet.
    }

    private Keys keys(long id, byte[] from, int maxKeys, int maxBytes) {
        List<byte[]> keys = new ArrayList<>();
        int[] bytes = {0};
        boolean[] more = {false};
        committed.scanKeys(id, from, key -> {
            more[0] = keys.size() == maxKeys || bytes[0] >= maxBytes;
            if (!more[0]) {
                keys.add(key);
                bytes[0] += key.length;
            }
            return !more[0];
        });
        return new Keys(keys, !more[0]);
    }

    /**
     * One page of the keys of a lease.
     *
     * @param keys the keys in order
     * @param isAll whether the lease has no further keys
     */
    public record Keys(List<byte[]> keys, boolean isAll) {}

    /** Clears the pending changes after their batch was written to the database. */
    public void committed() {
        changed.clear();
        withChangedKeys.clear();
    }

    /** Returns and clears the lease grants and removals since the last call, in order. */
    public List<LeaseChange> takeChanges() {
        if (made.isEmpty()) {
            return List.of();
        }
        List<LeaseChange> taken = made;
        made = new ArrayList<>();
        return taken;
    }
}
