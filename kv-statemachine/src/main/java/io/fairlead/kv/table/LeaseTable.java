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
 * The leases and the keys that are attached to them. Both stand on disk; in memory is only what has changed since the
 * last commit, so a million leases cost a member no heap.
 *
 * <p><b>Threads:</b> the applier.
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
    /** The lease whose first keys were asked for last and not all, and where the next ones begin. */
    private long partLease;

    private byte[] partEnd = NOTHING;

    /** Goes on where the database ends; changes go to {@code batch}, and are counted in {@code limits}. */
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

    /** Makes a lease, which is not there. */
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

    /** How many leases a user has: counted when somebody first asks, and kept up to date from then on. */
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

    /** Sets what is known of a lease. */
    public void put(Lease lease) {
        changed.put(lease.id(), Optional.of(lease));
        batch.put(Family.LEASE, LeaseRecords.key(lease.id()), LeaseRecords.value(lease));
    }

    /** Forgets a lease, which has no keys any more. */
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

    /** Tells if a lease has got or lost keys since the last commit, which {@link #keys} does not know of. */
    public boolean hasUncommittedKeys(long id) {
        return withChangedKeys.contains(id);
    }

    /**
     * The first committed keys of a lease: no more than {@code maxKeys}, and none behind {@code maxBytes} of them. Whoever
     * deletes what it is given, and asks again, costs no more for all that was deleted before: RocksDB would walk over it
     * each time.
     */
    public Keys keys(long id, int maxKeys, int maxBytes) {
        byte[] from = id == partLease ? partEnd : NOTHING;
        Keys found = keys(id, from, maxKeys, maxBytes);
        if (found.keys.isEmpty() && from.length > 0) {
            return keys(id, NOTHING, maxKeys, maxBytes);
        }
        return found;
    }

    /** All keys of leases as they are when somebody asks; {@code commit} commits what has changed. */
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

    /** The first keys of a lease were deleted, up to this one: the next ones come behind. */
    public void deletedUpTo(long id, byte[] last) {
        partLease = id;
        partEnd = Arrays.copyOf(last, last.length + 1); // The deletion may not be in the database yet.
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
     * Keys of a lease.
     *
     * @param keys in their order
     * @param isAll whether the lease has no others
     */
    public record Keys(List<byte[]> keys, boolean isAll) {}

    /** Everything so far is committed. */
    public void committed() {
        changed.clear();
        withChangedKeys.clear();
    }

    /** Which leases were granted and ended since this was asked before, in their order. */
    public List<LeaseChange> takeChanges() {
        if (made.isEmpty()) {
            return List.of();
        }
        List<LeaseChange> taken = made;
        made = new ArrayList<>();
        return taken;
    }
}
