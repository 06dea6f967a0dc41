package io.fairlead.kv.apply;

import com.google.protobuf.ByteString;
import io.fairlead.kv.Feature;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.limit.NamespaceGrowth;
import io.fairlead.kv.mvcc.MvccWriter;
import io.fairlead.kv.mvcc.StoredVersion;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.Removal;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.table.FeatureLevelTable;
import io.fairlead.kv.table.LeaseTable;
import io.fairlead.kv.table.LimitTable;
import io.fairlead.kv.table.LimitTable.Exemption;
import io.fairlead.kv.txn.Txns;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Executes an {@link AtomicWriteRequest}. The store must not write its batch to RocksDB partway through the request: a
 * replay after a crash would find the comparisons failing, and leave the rest undone.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
public final class AtomicWriteExecutor {
    private static final int MAX_KEY_BYTES = 2 << 20;

    private final FeatureLevelTable featureLevel;
    private final MvccWriter keys;
    private final LeaseTable leases;
    private final LimitTable limits;
    private final KeyExecutor keyExecutor;
    private final LeaseExecutor leaseExecutor;
    private final TreeExecutor tree;
    private final RelativeWrites relativeWrites;
    private final Runnable writeBatch;
    private final StoredVersion found = new StoredVersion();

    /**
     * Creates an executor that writes to {@code store}.
     *
     * @param writeBatch writes the store's pending batch to RocksDB
     */
    public AtomicWriteExecutor(StoreWriter store, KeyExecutor keyExecutor, Runnable writeBatch) {
        this.keyExecutor = keyExecutor;
        this.writeBatch = writeBatch;
        featureLevel = store.featureLevel();
        keys = store.mvccWriter();
        leases = store.leases();
        limits = store.limits();
        leaseExecutor = new LeaseExecutor(store, writeBatch);
        tree = new TreeExecutor(store);
        relativeWrites = new RelativeWrites(keys);
    }

    /**
     * Executes an atomic write. The result has the body of a {@code TxnResponse} and the last revision that was
     * created.
     *
     * @param user the owner of the granted leases; empty if authentication is disabled
     * @param term the term of the command's log entry
     */
    public KvResult execute(AtomicWriteRequest write, String user, long term, int maxResponseBytes) {
        if (!RelativeWrites.isRelative(write) || !featureLevel.supports(Feature.STORE_CLIENTS)) {
            return executePlain(write, user, term, maxResponseBytes);
        }
        AtomicWriteRequest.Builder plain = write.toBuilder();
        return relativeWrites.resolve(plain).orElseGet(() -> executePlain(plain.build(), user, term, maxResponseBytes));
    }

    private KvResult executePlain(AtomicWriteRequest write, String user, long term, int maxResponseBytes) {
        TxnRequest txn = write.getTxn();
        if (write.getTerm() != 0 && write.getTerm() != term) {
            return KvResult.failed(KvError.LEADER_CHANGED);
        }
        boolean endsEntryLeases = write.getEndsEntryLeases()
                && Feature.ENTRY_LEASES.isAvailableAt(featureLevel.current().number());
        List<Long> releases = write.getReleasesCount() > 0
                        && Feature.LEASE_RELEASES.isAvailableAt(
                                featureLevel.current().number())
                ? write.getReleasesList()
                : List.of();
        if (!isWellFormed(write, endsEntryLeases, releases)) {
            return KvResult.failed(KvError.MALFORMED_COMMAND);
        }
        if (!Txns.comparesSucceed(keys, txn)) {
            return keyExecutor.executeTxn(txn, maxResponseBytes);
        }
        Optional<KvResult> overShare = limits.shareRefusal(keys, write, nested -> Txns.comparesSucceed(keys, nested));
        if (overShare.isPresent()) {
            return overShare.get();
        }
        Map<Long, List<byte[]>> revoked = collectKeysOfRevocableLeases(write.getRevokesList());
        Map<Long, List<byte[]>> released = collectKeysOfRevocableLeases(releases);
        Exemption exemption = limitExemptionOf(write);
        boolean isForInstance = write.getGrantsCount() > 0 && NamespaceGrowth.putsInstance(write);
        List<Long> granted = new ArrayList<>();
        for (LeaseGrantRequest grant : write.getGrantsList()) {
            KvResult result = leaseExecutor.grant(
                    grant, user, exemption, granted.size() < revoked.size() + released.size(), isForInstance);
            if (result.isError()) {
                granted.forEach(leases::remove);
                return result;
            }
            granted.add(grant.getID());
        }
        leases.setEndsEntryLeases(endsEntryLeases);
        KvResult result = keyExecutor.executeTxn(txn.toBuilder().clearCompare().build(), exemption, maxResponseBytes);
        leases.setEndsEntryLeases(false);
        if (result.isError() && result.error() != KvError.DONE_RESPONSE_TOO_LARGE) {
            granted.forEach(leases::remove);
            return result;
        }
        if (write.getRemovalsCount() == 0 && revoked.isEmpty() && released.isEmpty()) {
            return result;
        }
        writeValuesBeforeRemoval(write.getRemovalsList());
        removeKeysAndLeases(write.getRemovalsList(), revoked);
        released.forEach((lease, attached) -> {
            if (!revoked.containsKey(lease) && attached.stream().noneMatch(key -> isAttached(key, lease))) {
                leases.remove(lease);
            }
        });
        return result.isError()
                ? KvResult.responseTooLarge(keys.revision())
                : KvResult.of(keys.revision(), result.body());
    }

    /**
     * Returns the limits from which a write is exempt. A write that ignores the storage quota must not fail at a
     * default limit either.
     */
    private Exemption limitExemptionOf(AtomicWriteRequest write) {
        if (!write.getIgnoresQuota()) {
            return Exemption.NONE;
        }
        if (write.getChangesHealth() && featureLevel.supports(Feature.HEALTH_EXEMPTION)) {
            return Exemption.HEALTH;
        }
        return write.getRemovalsCount() > 0 ? Exemption.ALL : Exemption.STATUS;
    }

    private static boolean isWellFormed(AtomicWriteRequest write, boolean endsEntryLeases, List<Long> releases) {
        boolean writesBatchFirst = Txns.mayBeLargeWrite(write.getTxn()) || Txns.readsPastRevision(write.getTxn());
        if (endsEntryLeases) {
            return !writesBatchFirst
                    && write.getRevokesCount() == 0
                    && releases.isEmpty()
                    && write.getRemovalsCount() == 0;
        }
        return !(writesBatchFirst && write.getGrantsCount() > 0)
                && !attachesKeyToAnyLease(write.getTxn().getSuccessList(), write.getRevokesList())
                && !attachesKeyToAnyLease(write.getTxn().getSuccessList(), releases)
                && hasDistinctKeys(write.getRemovalsList());
    }

    private static boolean hasDistinctKeys(List<Removal> removals) {
        Set<ByteString> keys = new HashSet<>();
        for (Removal removal : removals) {
            if (removal.getKey().isEmpty() || !keys.add(removal.getKey())) {
                return false;
            }
        }
        return true;
    }

    private static boolean attachesKeyToAnyLease(List<RequestOp> branch, List<Long> leases) {
        return !leases.isEmpty()
                && branch.stream()
                        .anyMatch(op -> op.hasRequestTxn()
                                ? attachesKeyToAnyLease(op.getRequestTxn().getSuccessList(), leases)
                                        || attachesKeyToAnyLease(
                                                op.getRequestTxn().getFailureList(), leases)
                                : op.hasRequestPut()
                                        && leases.contains(op.getRequestPut().getLease()));
    }

    /**
     * Returns the keys of each lease before the write changes anything. Omits leases that are missing or have too many
     * keys to revoke.
     */
    private Map<Long, List<byte[]>> collectKeysOfRevocableLeases(List<Long> ids) {
        if (ids.isEmpty()) {
            return Map.of();
        }
        if (ids.stream().anyMatch(leases::hasPendingKeyChanges)) {
            writeBatch.run();
        }
        Map<Long, List<byte[]>> attached = new LinkedHashMap<>();
        for (long id : ids) {
            if (leases.find(id) != null) {
                LeaseTable.KeyPage first = leases.readAttachedKeys(id, LeaseExecutor.MAX_KEYS, MAX_KEY_BYTES);
                if (first.isLastPage()) {
                    attached.put(id, first.keys());
                }
            }
        }
        return attached;
    }

    private boolean isAttached(byte[] key, long lease) {
        return keys.get(key, 0, false, found) && found.lease() == lease;
    }

    private void writeValuesBeforeRemoval(List<Removal> removals) {
        keys.beginWrite();
        for (Removal removal : removals) {
            byte[] key = removal.getKey().toByteArray();
            if (!removal.getLastValue().isEmpty() && keys.get(key, 0, false, found)) {
                keys.put(key, removal.getLastValue(), found.lease());
            }
        }
        keys.endWrite();
    }

    private void removeKeysAndLeases(List<Removal> removals, Map<Long, List<byte[]>> revoked) {
        keys.beginWrite();
        removals.forEach(removal -> keys.delete(KeyRange.of(removal.getKey().toByteArray())));
        List<byte[]> deletedKeys = new ArrayList<>();
        revoked.forEach((lease, attached) ->
                attached.stream().filter(key -> isAttached(key, lease)).forEach(deletedKeys::add));
        keys.deleteExistingKeys(deletedKeys);
        tree.onLeaseKeysDeleted(deletedKeys);
        keys.endWrite();
        revoked.keySet().forEach(leases::remove);
    }
}
