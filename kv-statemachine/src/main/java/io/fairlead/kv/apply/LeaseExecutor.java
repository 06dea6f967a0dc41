package io.fairlead.kv.apply;

import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.Lease;
import io.fairlead.kv.StoreCounters;
import io.fairlead.kv.limit.Limit;
import io.fairlead.kv.limit.Limit.Kind;
import io.fairlead.kv.mvcc.MvccWriter;
import io.fairlead.kv.proto.CheckpointLeasesRequest;
import io.fairlead.kv.proto.ExpireLeasesRequest;
import io.fairlead.kv.proto.LeaseCheckpoint;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.table.LeaseTable;
import io.fairlead.kv.table.LimitTable;
import io.fairlead.kv.wire.ProtoWriter;
import java.util.Optional;

/**
 * Executes what the log says of leases. A lease ends with all its keys in one revision, with two exceptions. One that expires
 * with more than {@value #MAX_EXPIRING_KEYS} goes in parts, since nobody has asked that all others wait for it. And a
 * revocation takes a revision for each {@value #MAX_KEYS} nodes of ZooKeeper's tree, whose parents are changed in memory;
 * after a crash between them the command is applied again, to what is left, with the same result.
 *
 * <p><b>Threads:</b> the applier.
 */
public final class LeaseExecutor {
    /** How many keys a revocation has in memory at a time. */
    static final int MAX_KEYS = 1_000;

    /** So many keys expire in one revision, for which other writes wait some tens of milliseconds. */
    static final int MAX_EXPIRING_KEYS = 10_000;

    /** What expires with more keys than that goes in small parts: between them the writes of others have their turn. */
    static final int PART_KEYS = 100;

    /** An expiry leaves the rest to the next command once it has deleted so many keys. */
    static final int ENOUGH_KEYS = 200;

    private static final int MAX_KEY_BYTES = 2 << 20;
    private static final int GRANTED_ID = 2;
    private static final int GRANTED_TTL = 3;
    private static final int EXPIRED = 2;

    private final MvccWriter keys;
    private final LeaseTable leases;
    private final LimitTable limits;
    private final TreeExecutor tree;
    private final Runnable commit;

    /** Changes go to {@code store}; {@code commit} commits what it has so far. */
    public LeaseExecutor(StoreWriter store, Runnable commit) {
        keys = store.keys();
        leases = store.leases();
        limits = store.limits();
        tree = new TreeExecutor(store);
        this.commit = commit;
    }

    /** Makes a lease, whose id and time to live whoever proposed it has chosen; {@code user} is empty if users do not count. */
    public KvResult grant(LeaseGrantRequest request, String user) {
        return grant(request, user, false);
    }

    /** A lease that {@code isExempt}, because it replaces another, is granted even at the cluster's limit. */
    KvResult grant(LeaseGrantRequest request, String user, boolean isExempt) {
        long id = request.getID();
        long seconds = request.getTTL();
        if (id == 0) {
            return KvResult.failed(KvError.LEASE_NOT_FOUND);
        }
        if (seconds > Lease.MAX_SECONDS) {
            return KvResult.failed(KvError.LEASE_TTL_TOO_LARGE);
        }
        if (leases.find(id) != null) {
            return KvResult.failed(KvError.LEASE_EXISTS);
        }
        Limit limit = limits.limits().ofUser(user);
        if (limit != null && limit.isOf(Kind.LEASES) && leases.ownedBy(user) >= limit.most(Kind.LEASES)) {
            return KvResult.failed(KvError.LIMIT_EXCEEDED, limit.exceeded(Kind.LEASES));
        }
        Optional<KvResult> refusal = limits.limits().leaseRefusal();
        if (refusal.isPresent() && limits.hasDefaults() && !isExempt) {
            return refusal.get();
        }
        leases.grant(id, Math.max(1, seconds), user);
        keys.counters().add(StoreCounters.Kind.LEASES_GRANTED, 1);
        ProtoWriter out = new ProtoWriter(32);
        out.int64(GRANTED_ID, id);
        out.int64(GRANTED_TTL, Math.max(1, seconds));
        return KvResult.of(keys.revision(), out.toByteArray());
    }

    /** Ends a lease and deletes its keys. */
    public KvResult revoke(long id) {
        if (leases.find(id) == null) {
            return KvResult.failed(KvError.LEASE_NOT_FOUND);
        }
        boolean isEmpty = false;
        while (!isEmpty) {
            if (leases.hasUncommittedKeys(id)) {
                commit.run();
            }
            LeaseTable.Keys attached = leases.keys(id, MAX_KEYS, MAX_KEY_BYTES);
            if (attached.isAll()) {
                keys.beginWrite();
            } else {
                commit.run(); // A large write must not take half of earlier commands into the database.
                keys.beginLargeWrite();
            }
            while (!attached.isAll() && !TreeExecutor.hasNodes(attached.keys())) {
                delete(id, attached);
                attached = leases.keys(id, MAX_KEYS, MAX_KEY_BYTES);
            }
            delete(id, attached);
            keys.endWrite();
            isEmpty = attached.isAll();
        }
        leases.remove(id);
        keys.counters().add(StoreCounters.Kind.LEASES_ENDED, 1);
        return KvResult.of(keys.revision());
    }

    /**
     * Ends leases whose time is over, one revision each; those that are gone already are passed over. What a leader has
     * decided has no effect in the term of another, who has given the leases more time.
     *
     * <p>Nothing is committed between the leases: after a crash the command would find others to be the first ones, and
     * would come further than on other members.
     *
     * @param term that of the command's log entry
     */
    public KvResult expire(ExpireLeasesRequest request, long term) {
        if (request.getTerm() != term) {
            return KvResult.failed(KvError.LEADER_CHANGED);
        }
        if (request.getIDsList().stream().anyMatch(leases::hasUncommittedKeys)) {
            commit.run();
        }
        int expired = 0;
        int deleted = 0;
        for (int i = 0; i < request.getIDsCount() && deleted < ENOUGH_KEYS; i++) {
            Lease lease = leases.find(request.getIDs(i));
            if (lease != null) {
                LeaseTable.Keys attached = expiring(lease);
                keys.beginWrite();
                delete(lease.id(), attached);
                keys.endWrite();
                deleted += attached.keys().size();
                if (!attached.isAll()) {
                    leases.put(lease.withCheckpoint(-1));
                    break;
                }
                leases.remove(lease.id());
                keys.counters().add(StoreCounters.Kind.LEASES_ENDED, 1);
                keys.counters().add(StoreCounters.Kind.LEASES_EXPIRED, 1);
            }
            expired++;
        }
        ProtoWriter out = new ProtoWriter(16);
        out.int64(EXPIRED, expired);
        return KvResult.of(keys.revision(), out.toByteArray());
    }

    private LeaseTable.Keys expiring(Lease lease) {
        if (!lease.isExpired()) {
            LeaseTable.Keys all = leases.keys(lease.id(), MAX_EXPIRING_KEYS, MAX_KEY_BYTES);
            if (all.isAll()) {
                return all;
            }
        }
        return leases.keys(lease.id(), PART_KEYS, MAX_KEY_BYTES);
    }

    private void delete(long lease, LeaseTable.Keys attached) {
        keys.deleteLive(attached.keys());
        keys.counters().add(StoreCounters.Kind.DELETES, attached.keys().size());
        tree.deleted(attached.keys());
        if (!attached.isAll()) {
            leases.deletedUpTo(lease, attached.keys().get(attached.keys().size() - 1));
        }
    }

    /**
     * Notes what is left of leases.
     *
     * @param term that of the command's log entry
     */
    public KvResult checkpoint(CheckpointLeasesRequest request, long term) {
        if (request.getTerm() != term) {
            return KvResult.failed(KvError.LEADER_CHANGED);
        }
        for (LeaseCheckpoint checkpoint : request.getCheckpointsList()) {
            Lease lease = leases.find(checkpoint.getID());
            if (lease != null && !lease.isExpired()) {
                long granted = lease.grantedSeconds();
                long left = Math.min(granted, Math.max(0, checkpoint.getRemainingTTL()));
                leases.put(lease.withCheckpoint(left));
            }
        }
        return KvResult.of(keys.revision());
    }
}
