package io.fairlead.server.replica;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.kv.Feature;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.proto.Removal;
import io.fairlead.kv.proto.ResponseHeader;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Executes an {@link AtomicWriteRequest}: as one log entry, or as several during a rolling upgrade from a release that does not know
 * the command. In that case the transaction is still atomic, but a lease can be left over until it expires, the term and
 * {@code permission_keys} are checked before the write instead of at commit, {@code ignores_quota} has no effect, and a removal with a last
 * value is skipped if its key is written in between.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 */
public final class AtomicWrites {
    private AtomicWrites() {}

    /**
     * Executes a write. Fails with a {@link RefusedException} if the store rejects it, and then nothing has changed.
     *
     * @return the transaction's response; its header has the last revision that was made
     */
    public static CompletionStage<TxnResponse> execute(Replica replica, Caller caller, AtomicWriteRequest write) {
        if (write.getReleasesCount() > 0 && !replica.supports(Feature.LEASE_RELEASES)) {
            return execute(replica, caller, write.toBuilder().clearReleases().build())
                    .thenCompose(response -> response.getSucceeded()
                            ? revokeUnused(replica, write.getReleasesList()).thenApply(any -> response)
                            : completedFuture(response));
        }
        return replica.supports(Feature.ATOMIC_WRITES)
                ? replica.write(caller, KvCommand.Kind.ATOMIC_WRITE, withStoreQuota(replica, write))
                        .thenApply(AtomicWrites::response)
                : executeInSteps(replica, stepCaller(replica, caller, write), write);
    }

    /** Like {@link #execute}, but returns only the last revision that was made; empty if a comparison has failed. */
    public static CompletionStage<Optional<Long>> commit(Replica replica, Caller caller, AtomicWriteRequest write) {
        if (replica.supports(Feature.ATOMIC_WRITES) && replica.supports(Feature.LEASE_RELEASES)) {
            return replica.write(caller, KvCommand.Kind.ATOMIC_WRITE, withStoreQuota(replica, write))
                    .thenApply(result -> WriteEffects.hasSucceeded(
                                    RefusedException.throwIfError(result).body())
                            ? Optional.of(result.revision())
                            : Optional.empty());
        }
        return execute(replica, caller, write)
                .thenApply(response -> response.getSucceeded()
                        ? Optional.of(response.getHeader().getRevision())
                        : Optional.empty());
    }

    /** Like {@link #execute}, for a write that protected namespaces accept. The calling code must have checked their rules. */
    public static CompletionStage<TxnResponse> executeReviewed(
            Replica replica, Caller caller, AtomicWriteRequest write) {
        return replica.supports(Feature.CHANGE_REQUESTS)
                ? replica.write(caller, KvCommand.Kind.REVIEWED_WRITE, withStoreQuota(replica, write))
                        .thenApply(AtomicWrites::response)
                : execute(replica, caller, write);
    }

    /** The storage quota is a setting of this member, so the state machine needs it in a write of documents. */
    private static AtomicWriteRequest withStoreQuota(Replica replica, AtomicWriteRequest write) {
        return !write.getIgnoresQuota()
                        && replica.quotaBytes() > 0
                        && replica.supports(Feature.NAMESPACE_QUOTAS)
                        && DocumentSizes.putsDocument(write.getTxn())
                ? write.toBuilder().setStoreQuotaBytes(replica.quotaBytes()).build()
                : write;
    }

    /** Executes a write that has only a transaction, and returns a rejection as a result. */
    public static CompletionStage<KvResult> submit(Replica replica, Caller caller, AtomicWriteRequest write) {
        return replica.supports(Feature.ATOMIC_WRITES)
                ? replica.write(caller, KvCommand.Kind.ATOMIC_WRITE, write)
                : replica.write(stepCaller(replica, caller, write), KvCommand.Kind.TXN, write.getTxn());
    }

    /** A plain transaction has no permission keys, so the server writes what only they would allow. */
    private static Caller stepCaller(Replica replica, Caller caller, AtomicWriteRequest write) {
        return replica.allows(caller, Need.of(write)) && !replica.allows(caller, Need.of(write.getTxn()))
                ? Caller.SERVER
                : caller;
    }

    private static TxnResponse response(KvResult result) {
        return RefusedException.throwIfError(result)
                .toMessage(ResponseHeader.getDefaultInstance(), TxnResponse.parser());
    }

    private static CompletionStage<TxnResponse> executeInSteps(
            Replica replica, Caller caller, AtomicWriteRequest write) {
        if (write.getTerm() != 0 && write.getTerm() != replica.leaderTerm()) {
            return CompletableFuture.failedFuture(RefusedException.of(KvError.LEADER_CHANGED));
        }
        CompletionStage<?> granted = completedFuture(true);
        for (LeaseGrantRequest grant : write.getGrantsList()) {
            granted = granted.thenCompose(previous -> replica.write(caller, KvCommand.Kind.LEASE_GRANT, grant))
                    .thenApply(RefusedException::throwIfError);
        }
        List<Long> grants =
                write.getGrantsList().stream().map(LeaseGrantRequest::getID).toList();
        return granted.thenCompose(any -> transact(replica, caller, write))
                .thenCompose(response -> response.getSucceeded()
                        ? completedFuture(response)
                        : revoke(replica, grants).thenApply(any -> response));
    }

    private static CompletionStage<TxnResponse> transact(Replica replica, Caller caller, AtomicWriteRequest write) {
        List<Removal> withLastValue = write.getRemovalsList().stream()
                .filter(removal -> !removal.getLastValue().isEmpty())
                .toList();
        TxnRequest.Builder removalTxn = write.getTxn().toBuilder();
        write.getRemovalsList()
                .forEach(removal ->
                        removalTxn.addSuccess(StoreOps.delete(removal.getKey().toStringUtf8())));
        if (withLastValue.isEmpty()) {
            return thenRevoke(replica, write, StoreOps.transact(replica, caller, removalTxn));
        }
        TxnRequest.Builder lastValueTxn = write.getTxn().toBuilder();
        withLastValue.forEach(removal -> lastValueTxn
                .addSuccessBuilder()
                .getRequestPutBuilder()
                .setKey(removal.getKey())
                .setValue(removal.getLastValue())
                .setIgnoreLease(true));
        return replica.write(caller, KvCommand.Kind.TXN, lastValueTxn.build()).thenCompose(result -> {
            if (result.isError()
                    && (result.error() == KvError.NO_SPACE
                            || result.error() == KvError.LIMIT_EXCEEDED
                            || !result.exceededLimits().isEmpty())) {
                return thenRevoke(replica, write, StoreOps.transact(replica, caller, removalTxn));
            }
            TxnResponse response = response(result);
            if (!response.getSucceeded()) {
                return completedFuture(response);
            }
            TxnRequest.Builder rest = TxnRequest.newBuilder();
            withLastValue.forEach(removal ->
                    rest.addCompare(StoreOps.unchanged(removal.getKey().toStringUtf8(), result.revision())));
            write.getRemovalsList()
                    .forEach(removal ->
                            rest.addSuccess(StoreOps.delete(removal.getKey().toStringUtf8())));
            // The first step has checked the caller's permissions.
            return thenRevoke(replica, write, StoreOps.transact(replica, Caller.SERVER, rest))
                    .thenApply(last ->
                            response.toBuilder().setHeader(last.getHeader()).build());
        });
    }

    private static CompletionStage<TxnResponse> thenRevoke(
            Replica replica, AtomicWriteRequest write, CompletionStage<TxnResponse> txn) {
        return txn.thenCompose(response -> revoke(replica, response.getSucceeded() ? write.getRevokesList() : List.of())
                .thenApply(any -> response));
    }

    /** Unlike a release in the log entry, this would delete a key that is attached just after the read. */
    private static CompletionStage<?> revokeUnused(Replica replica, List<Long> leases) {
        return ServerReads.localShort(
                        replica,
                        store -> leases.stream()
                                .filter(lease -> !hasKeys(store, lease))
                                .toList())
                .exceptionally(unreadable -> List.of())
                .thenCompose(unused -> revoke(replica, unused));
    }

    private static boolean hasKeys(KvStore store, long lease) {
        AtomicBoolean isFound = new AtomicBoolean();
        store.leaseKeys(lease, key -> {
            isFound.set(true);
            return false;
        });
        return isFound.get();
    }

    /** A failure is ignored: the write has its result already, and the lease expires by itself. */
    private static CompletionStage<?> revoke(Replica replica, List<Long> leases) {
        CompletionStage<?> revoked = completedFuture(true);
        for (long lease : leases) {
            LeaseRevokeRequest request =
                    LeaseRevokeRequest.newBuilder().setID(lease).build();
            revoked = revoked.thenCompose(
                            previous -> replica.write(Caller.SERVER, KvCommand.Kind.LEASE_REVOKE, request))
                    .handle((result, failure) -> true);
        }
        return revoked;
    }
}
