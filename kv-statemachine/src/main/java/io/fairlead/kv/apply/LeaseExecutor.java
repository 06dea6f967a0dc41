package io.fairlead.kv.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.fairlead.kv.Feature;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.Lease;
import io.fairlead.kv.StoreCounters;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.internal.LeaseClock;
import io.fairlead.kv.internal.StoredLease;
import io.fairlead.kv.internal.StoredLease.Mode;
import io.fairlead.kv.keys.LockPatterns;
import io.fairlead.kv.limit.DefaultLimit;
import io.fairlead.kv.limit.Limit;
import io.fairlead.kv.limit.Limit.Kind;
import io.fairlead.kv.limit.Limits;
import io.fairlead.kv.mvcc.MvccWriter;
import io.fairlead.kv.proto.CheckpointLeasesRequest;
import io.fairlead.kv.proto.ExpireLeasesRequest;
import io.fairlead.kv.proto.LeaseCheckpoint;
import io.fairlead.kv.proto.LeaseClockRequest;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseHoldersRequest;
import io.fairlead.kv.proto.User;
import io.fairlead.kv.table.FeatureLevelTable;
import io.fairlead.kv.table.LeaseClockTable;
import io.fairlead.kv.table.LeaseTable;
import io.fairlead.kv.table.LimitTable;
import io.fairlead.kv.table.LimitTable.Exemption;
import io.fairlead.kv.wire.ProtoWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Grants, revokes and expires leases, and records their times. All keys of a lease are deleted in one revision, with
 * two exceptions.
 *
 * <p>A lease that expires with more than {@value #MAX_EXPIRING_KEYS} keys is deleted in parts, so that it does not
 * delay other writes. A revocation uses one revision per {@value #MAX_KEYS} ZooKeeper nodes, because their parents are
 * updated in memory. After a crash between these revisions, the replayed command deletes the remaining nodes, with the
 * same result.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
public final class LeaseExecutor {
    /** How many keys a revocation has in memory at a time. */
    static final int MAX_KEYS = 1_000;

    /**
     * The maximum number of keys that expire in one revision. Deleting them delays other writes by tens of
     * milliseconds.
     */
    static final int MAX_EXPIRING_KEYS = 10_000;

    /**
     * The number of keys deleted per command when a lease is too large to expire at once. Other writes run between the
     * commands.
     */
    static final int PART_KEYS = 100;

    /** After deleting this many keys, an expiry command leaves its remaining leases to the next command. */
    static final int EXPIRY_KEY_BUDGET = 200;

    /** A lease that more tokens share loses its holders, so that its renewals need no further log entries. */
    private static final int MAX_HOLDERS = 8;

    private static final int MAX_KEY_BYTES = 2 << 20;
    private static final int GRANTED_ID = 2;
    private static final int GRANTED_TTL = 3;
    private static final int EXPIRED = 2;

    private final MvccWriter keys;
    private final Accounts accounts;
    private final FeatureLevelTable featureLevel;
    private final LeaseTable leases;
    private final LeaseClockTable clock;
    private final LimitTable limits;
    private final TreeExecutor tree;
    private final Runnable writeBatch;

    /**
     * Creates an executor that writes to {@code store}.
     *
     * @param writeBatch writes the store's pending batch to RocksDB
     */
    public LeaseExecutor(StoreWriter store, Runnable writeBatch) {
        keys = store.mvccWriter();
        accounts = store.auth().accounts();
        featureLevel = store.featureLevel();
        leases = store.leases();
        clock = store.leaseClock();
        limits = store.limits();
        tree = new TreeExecutor(store);
        this.writeBatch = writeBatch;
    }

    /**
     * Grants a lease with the ID and TTL that the proposer chose. {@code user} is empty if authentication is disabled.
     */
    public KvResult grant(LeaseGrantRequest request, String user) {
        return grant(request, user, Exemption.NONE, false, false);
    }

    /**
     * Grants a lease. The cluster's lease limit does not apply if the write has any exemption, or if the lease
     * replaces another.
     */
    KvResult grant(
            LeaseGrantRequest request, String user, Exemption exemption, boolean isReplacement, boolean isForInstance) {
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
        Limit limit = exemption == Exemption.HEALTH ? null : limits.limits().ofUser(user);
        if (limit != null && limit.isLimited(Kind.LEASES) && leases.countOwnedBy(user) >= limit.max(Kind.LEASES)) {
            return KvResult.failed(KvError.LIMIT_EXCEEDED, limit.exceeded(Kind.LEASES));
        }
        Optional<KvResult> rejection = limits.limits().leaseRefusal().or(() -> shareRefusal(user, isForInstance));
        if (rejection.isPresent() && limits.enforcesDefaultLimits() && exemption == Exemption.NONE && !isReplacement) {
            return rejection.get();
        }
        // A lagging proposer cannot distinguish a new sign-in session from a new token.
        User named = accounts.apiToken(request.getHolder());
        ByteString holder = named == null ? request.getHolder() : Accounts.longLivedHash(named.getApiToken());
        boolean isHeld = !holder.isEmpty() && featureLevel.supports(Feature.TOKEN_TRACKING);
        if (isHeld && !isToken(holder)) {
            return KvResult.failed(KvError.INVALID_AUTH_TOKEN); // It was revoked after the proposal.
        }
        leases.grant(id, Math.max(1, seconds), user, isHeld ? List.of(holder) : List.of());
        keys.counters().add(StoreCounters.Kind.LEASES_GRANTED, 1);
        ProtoWriter out = new ProtoWriter(32);
        out.writeInt64(GRANTED_ID, id);
        out.writeInt64(GRANTED_TTL, Math.max(1, seconds));
        return KvResult.of(keys.revision(), out.toByteArray());
    }

    /** Adds a holder to a lease, or ends a lease whose holders have ended. */
    public KvResult changeHolders(LeaseHoldersRequest request) {
        StoredLease lease = leases.find(request.getLease());
        if (lease == null || lease.holders().contains(LeaseTable.ENDED_HOLDER)) {
            return KvResult.failed(KvError.LEASE_NOT_FOUND);
        }
        List<ByteString> holders = new ArrayList<>(lease.holders());
        if (request.getEndedCount() > 0) {
            return !holders.isEmpty() && request.getEndedList().containsAll(holders)
                    ? endWithHolders(lease)
                    : KvResult.failed(KvError.LEASE_EXISTS);
        }
        ByteString renewer = request.getRenewer();
        if (!renewer.isEmpty() && !isToken(renewer)) {
            return KvResult.failed(KvError.INVALID_AUTH_TOKEN);
        }
        if (!holders.isEmpty() && !holders.contains(renewer)) {
            holders.removeIf(holder -> !isToken(holder));
            holders.add(renewer);
            leases.put(lease.withHolders(renewer.isEmpty() || holders.size() > MAX_HOLDERS ? List.of() : holders));
        }
        return KvResult.of(keys.revision());
    }

    /** The holder of a lock may be cut off and trust it until the lease expires, so only the other keys end now. */
    private KvResult endWithHolders(StoredLease lease) {
        long id = lease.lease().id();
        if (leases.hasPendingKeyChanges(id)) {
            writeBatch.run();
        }
        if (!featureLevel.supports(Feature.LOCKS_OUTLAST_TOKENS)
                || lease.lease().isExpired()
                || !leases.hasLockRequest(id)) {
            return revoke(id);
        }
        List<byte[]> others = leases.readAttachedKeys(id, MAX_EXPIRING_KEYS, MAX_KEY_BYTES).keys().stream()
                .filter(key -> !LockPatterns.isRequest(UnsafeByteOperations.unsafeWrap(key), id))
                .toList();
        keys.beginWrite();
        deleteAttachedKeys(id, new LeaseTable.KeyPage(others, true));
        keys.endWrite();
        leases.put(lease.withHolders(List.of(LeaseTable.ENDED_HOLDER)));
        return KvResult.of(keys.revision());
    }

    private boolean isToken(ByteString hash) {
        return hash.size() == LeaseTable.HOLDER_BYTES && accounts.apiToken(hash) != null;
    }

    /** Keeps leases free for other users, and for registrations however many users take part. */
    @SuppressWarnings("deprecation") // Deprecated only for applications.
    private Optional<KvResult> shareRefusal(String user, boolean isForInstance) {
        if (!limits.enforcesQuotas()) {
            return Optional.empty();
        }
        Limits all = limits.limits();
        Optional<KvResult> ofUser = user.isEmpty() || leases.countOwnedBy(user) == 0
                ? Optional.empty()
                : all.leaseShareRefusal(
                        user, all.effective(DefaultLimit.CLUSTER).max(Kind.LEASES));
        return isForInstance ? ofUser : ofUser.or(all::leaseReserveRefusal);
    }

    /** Ends a lease and deletes its keys. */
    public KvResult revoke(long id) {
        if (leases.find(id) == null) {
            return KvResult.failed(KvError.LEASE_NOT_FOUND);
        }
        boolean isEmpty = false;
        while (!isEmpty) {
            if (leases.hasPendingKeyChanges(id)) {
                writeBatch.run();
            }
            LeaseTable.KeyPage attached = leases.readAttachedKeys(id, MAX_KEYS, MAX_KEY_BYTES);
            if (attached.isLastPage()) {
                keys.beginWrite();
            } else {
                writeBatch.run(); // A large write flushes partial batches, which must not contain earlier commands.
                keys.beginLargeWrite();
            }
            while (!attached.isLastPage() && !TreeExecutor.containsZnodeKey(attached.keys())) {
                deleteAttachedKeys(id, attached);
                attached = leases.readAttachedKeys(id, MAX_KEYS, MAX_KEY_BYTES);
            }
            deleteAttachedKeys(id, attached);
            keys.endWrite();
            isEmpty = attached.isLastPage();
        }
        leases.remove(id);
        keys.counters().add(StoreCounters.Kind.LEASES_ENDED, 1);
        return KvResult.of(keys.revision());
    }

    /**
     * Expires leases, one revision each, and skips those that no longer exist. The request has no effect in another
     * term, because a new leader has extended the leases.
     *
     * <p>The store must not write its batch to RocksDB between the leases. A replay after a crash would skip the
     * deleted ones, and so expire more leases within its key budget than other members did.
     *
     * @param term the term of the command's log entry
     */
    public KvResult expire(ExpireLeasesRequest request, long term) {
        if (request.getTerm() != term) {
            return KvResult.failed(KvError.LEADER_CHANGED);
        }
        if (request.getIDsList().stream().anyMatch(leases::hasPendingKeyChanges)) {
            writeBatch.run();
        }
        int expired = 0;
        int deleted = 0;
        for (int i = 0; i < request.getIDsCount() && deleted < EXPIRY_KEY_BUDGET; i++) {
            StoredLease stored = leases.find(request.getIDs(i));
            if (stored != null) {
                Lease lease = stored.lease();
                LeaseTable.KeyPage attached = nextKeysToExpire(lease);
                keys.beginWrite();
                deleteAttachedKeys(lease.id(), attached);
                keys.endWrite();
                deleted += attached.keys().size();
                if (!attached.isLastPage()) {
                    leases.put(stored.asExpired());
                    break;
                }
                leases.remove(lease.id());
                keys.counters().add(StoreCounters.Kind.LEASES_ENDED, 1);
                keys.counters().add(StoreCounters.Kind.LEASES_EXPIRED, 1);
            }
            expired++;
        }
        ProtoWriter out = new ProtoWriter(16);
        out.writeInt64(EXPIRED, expired);
        return KvResult.of(keys.revision(), out.toByteArray());
    }

    private LeaseTable.KeyPage nextKeysToExpire(Lease lease) {
        if (!lease.isExpired()) {
            LeaseTable.KeyPage all = leases.readAttachedKeys(lease.id(), MAX_EXPIRING_KEYS, MAX_KEY_BYTES);
            if (all.isLastPage()) {
                return all;
            }
        }
        return leases.readAttachedKeys(lease.id(), PART_KEYS, MAX_KEY_BYTES);
    }

    private void deleteAttachedKeys(long lease, LeaseTable.KeyPage attached) {
        keys.deleteExistingKeys(attached.keys());
        keys.counters().add(StoreCounters.Kind.DELETES, attached.keys().size());
        tree.onLeaseKeysDeleted(attached.keys());
        if (!attached.isLastPage()) {
            leases.markKeysDeletedUpTo(
                    lease, attached.keys().get(attached.keys().size() - 1));
        }
    }

    /**
     * Records the remaining TTL of leases that are not on the lease clock.
     *
     * @param term the term of the command's log entry
     */
    public KvResult checkpointRemainingTtls(CheckpointLeasesRequest request, long term) {
        if (request.getTerm() != term) {
            return KvResult.failed(KvError.LEADER_CHANGED);
        }
        for (LeaseCheckpoint checkpoint : request.getCheckpointsList()) {
            StoredLease stored = leases.find(checkpoint.getID());
            if (stored != null
                    && stored.mode() == Mode.CHECKPOINTED
                    && !stored.lease().isExpired()) {
                Lease lease = stored.lease();
                long remainingSeconds = Math.min(lease.grantedSeconds(), Math.max(0, checkpoint.getRemainingTTL()));
                leases.put(StoredLease.checkpointed(lease.withCheckpoint(remainingSeconds), stored.holders()));
            }
        }
        return KvResult.of(keys.revision());
    }

    /**
     * Advances the lease clock, and records which leases are open and which have a fixed deadline.
     *
     * @param term the term of the command's log entry
     */
    public KvResult advanceClock(LeaseClockRequest request, long term) {
        if (request.getTerm() != term) {
            return KvResult.failed(KvError.LEADER_CHANGED);
        }
        if (request.getSequence() > clock.current().sequence()) {
            clock.advance(request);
            request.getOpenedList().forEach(id -> setMode(id, Mode.OPEN, 0));
            request.getFixedList().forEach(fixed -> setMode(fixed.getID(), Mode.FIXED, fixed.getDeadlineMillis()));
        }
        return KvResult.of(keys.revision());
    }

    /**
     * The leader may have meant an earlier lease with this ID, so the deadline of a grant is never shortened. That of an
     * open or checkpointed lease is only an upper bound.
     */
    private void setMode(long id, Mode mode, long deadlineMillis) {
        StoredLease stored = leases.find(id);
        if (stored != null && !stored.lease().isExpired()) {
            LeaseClock current = clock.current();
            boolean mayBeFromGrant = stored.mode() == Mode.NEW || stored.mode() == Mode.FIXED;
            long deadline = Math.min(
                    current.horizonMillis() + stored.lease().grantedSeconds() * 1000,
                    mayBeFromGrant ? Math.max(stored.deadlineMillis(), deadlineMillis) : deadlineMillis);
            leases.put(new StoredLease(
                    stored.lease().withCheckpoint(0), stored.holders(), mode, deadline, current.epoch()));
        }
    }
}
