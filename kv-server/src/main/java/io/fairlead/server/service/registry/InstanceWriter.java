package io.fairlead.server.service.registry;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.kv.Feature;
import io.fairlead.kv.KvError;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.server.auth.AuthException;
import io.fairlead.server.common.Failures;
import io.fairlead.server.replica.AtomicWrites;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.OptimisticUpdate;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.StoreOps;
import io.fairlead.server.replica.UpdateQueues;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Writes instances. Each change is computed from this member's store and becomes one conditional log entry, which also grants or
 * revokes the instance's lease. If nothing would change, a linearizable read confirms that instead, and nothing is written.
 *
 * <p><b>Threads:</b> any.
 */
final class InstanceWriter {
    /** An instance that never expires needs a lease if it has a heartbeat timeout: the lease records its last heartbeat. */
    private static final long FOREVER_SECONDS = 100L * 366 * 24 * 3600;

    /** A re-registration is accepted by a full store if it is larger by no more than a new timestamp or connection id. */
    private static final int SAME_SIZE_BYTES = 256;

    private final Replica replica;
    private final RegistryCache cache;
    private final long minTtlSeconds;
    private final UpdateQueues<InstanceKey> queues;

    /** Why an instance is written. */
    enum Kind {
        /** The client registers, which also counts as a heartbeat. */
        REGISTRATION,
        /** The client sends a heartbeat. */
        HEARTBEAT,
        /** Anything else; the instance's time to live is not renewed. */
        CHANGE
    }

    /**
     * The result of an update.
     *
     * @param instance as it is now, or as it was last if it was removed; null if there is none or the update did not apply to it
     * @param revision at which that is visible
     */
    record UpdateResult(@Nullable RegisteredInstance instance, long revision) {
        static final UpdateResult NONE = new UpdateResult(null, 0);
    }

    /** One try of an update. Its result is empty if the store had changed. */
    private interface Attempt extends Function<StoredInstance, CompletionStage<Optional<UpdateResult>>> {}

    InstanceWriter(Replica replica, RegistryCache cache, long minTtlSeconds, Executor executor) {
        this.replica = replica;
        this.cache = cache;
        this.minTtlSeconds = minTtlSeconds;
        this.queues = new UpdateQueues<>(executor);
    }

    /** Whether overrides are stored apart from the reported values, which needs feature level 2. */
    boolean separatesOverrides() {
        return replica.supports(Feature.INSTANCE_OVERRIDES);
    }

    /** An earlier release restored backups at level 1, although they can have separate overrides. */
    boolean separatesOverrides(StoredInstance stored) {
        return separatesOverrides() || stored.retainedRevision() != 0;
    }

    /**
     * Creates or replaces a record.
     *
     * @param fencingToken null if a client requested the write
     * @param update computes the new record, or null to leave the store as it is; may be called more than once
     */
    CompletionStage<UpdateResult> put(
            Caller caller,
            InstanceKey key,
            Kind kind,
            @Nullable FencingToken fencingToken,
            Function<StoredInstance, @Nullable Instance> update) {
        return run(key, fencingToken, stored -> {
            Instance updated = update.apply(stored);
            Instance after = updated == null ? null : CheckLeases.assign(stored.instance(), updated, replica::randomId);
            return after == null
                    ? confirmUnchanged(caller, stored, UpdateResult.NONE)
                    : authorizeAliases(caller, stored, after)
                            .thenCompose(allowed -> restartChecks(caller, kind, stored))
                            .thenCompose(restarted -> renewAndPut(caller, kind, fencingToken, stored, after));
        });
    }

    /** Fails if the new record claims an {@link Alias} that the caller has no permission for. */
    CompletionStage<?> authorizeAliases(Caller caller, StoredInstance stored, Instance after) {
        Alias alias = Alias.firstForbidden(replica.rights(caller), stored.instance(), after, cache.latest())
                .orElse(null);
        if (alias == null) {
            return completedFuture(true);
        }
        Need refused = new Need.OnRange(alias.range(), (rights, attached) -> false);
        return replica.require(caller, refused).exceptionally(failure -> {
            throw Failures.unwrap(failure) instanceof AuthException denied
                    ? RefusedException.of(denied.reason(), alias.refusal())
                    : new CompletionException(Failures.unwrap(failure));
        });
    }

    /** A registration restarts the time of every TTL check. */
    private CompletionStage<?> restartChecks(Caller caller, Kind kind, StoredInstance stored) {
        List<Long> leases = kind == Kind.REGISTRATION ? CheckLeases.ownLeases(stored.instance()) : List.of();
        return CompletableFuture.allOf(leases.stream()
                .map(lease -> replica.renew(caller, Need.writing(stored.key().range()), lease)
                        .toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new));
    }

    private CompletionStage<Optional<UpdateResult>> renewAndPut(
            Caller caller, Kind kind, @Nullable FencingToken fencingToken, StoredInstance stored, Instance after) {
        long lease = leaseFor(stored, after);
        if (lease == 0 || lease != stored.lease() || kind == Kind.CHANGE) {
            return put(caller, kind, fencingToken, stored, after, lease);
        }
        return replica.renew(caller, Need.writing(stored.key().range()), lease)
                .thenCompose(seconds -> seconds > 0
                        ? put(caller, kind, fencingToken, stored, after, lease)
                        : read(caller, stored.key()).thenApply(expired -> Optional.empty()));
    }

    private CompletionStage<Optional<UpdateResult>> put(
            Caller caller,
            Kind kind,
            @Nullable FencingToken fencingToken,
            StoredInstance stored,
            Instance after,
            long lease) {
        InstanceChange change = new InstanceChange(stored, after, lease, separatesOverrides(stored));
        if (change.isEmpty()) {
            return confirmUnchanged(caller, stored, new UpdateResult(stored.registered(), stored.revision()));
        }
        return execute(caller, fencingToken, toWrite(kind, stored, after, lease, change))
                .thenApply(applied -> applied.map(revision -> new UpdateResult(change.resultAt(revision), revision)));
    }

    /** The lease of a new record: none, the present one, or the id for a new one. */
    private long leaseFor(StoredInstance stored, Instance after) {
        if (after.ttlSeconds() == 0 && after.silence() == null) {
            return 0;
        }
        Instance old = stored.instance();
        return old != null && stored.lease() != 0 && old.ttlSeconds() == after.ttlSeconds()
                ? stored.lease()
                : replica.randomId();
    }

    /** The write that would store a record. */
    AtomicWriteRequest.Builder toWrite(Kind kind, StoredInstance stored, Instance merged) {
        Instance after = CheckLeases.assign(stored.instance(), merged, replica::randomId);
        long lease = leaseFor(stored, after);
        InstanceChange change = new InstanceChange(stored, after, lease, separatesOverrides(stored));
        return toWrite(kind, stored, after, lease, change);
    }

    private AtomicWriteRequest.Builder toWrite(
            Kind kind, StoredInstance stored, Instance after, long lease, InstanceChange change) {
        AtomicWriteRequest.Builder write = AtomicWriteRequest.newBuilder()
                .setIgnoresQuota(isQuotaExempt(kind, stored.instance(), after) && !change.addsSecrets());
        change.addTo(write);
        if (lease != stored.lease() && lease != 0) {
            write.addGrantsBuilder()
                    .setID(lease)
                    .setTTL(after.ttlSeconds() == 0 ? FOREVER_SECONDS : Math.max(after.ttlSeconds(), minTtlSeconds));
        }
        if (lease != stored.lease() && stored.lease() != 0) {
            write.addRevokes(stored.lease());
        }
        return write;
    }

    /**
     * Whether a full store still accepts the write. It must record health, status and reconnects of its instances, or
     * it would list dead ones and drop live ones.
     */
    private static boolean isQuotaExempt(Kind kind, @Nullable Instance old, Instance after) {
        if (old == null || !old.metadata().equals(after.metadata())) {
            return false;
        }
        return (kind != Kind.REGISTRATION && withoutResults(old).equals(withoutResults(after)))
                || InstanceJson.write(after).size() <= InstanceJson.write(old).size() + SAME_SIZE_BYTES;
    }

    private static List<Check> withoutResults(Instance instance) {
        return instance.checks().stream()
                .map(check -> check.withResult(CheckStatus.PASSING, "").withTimer(0))
                .toList();
    }

    /**
     * Deletes a record with its lease and its reported load.
     *
     * @param fencingToken null if a client requested the removal
     * @param last computes the last value for the history, or null to leave the instance; may be called more than once
     */
    CompletionStage<UpdateResult> remove(
            Caller caller,
            InstanceKey key,
            @Nullable FencingToken fencingToken,
            boolean retainsOverrides,
            Function<Instance, @Nullable Instance> last) {
        return run(key, fencingToken, stored -> {
            RegisteredInstance record = stored.registered(); // A malformed one can be removed too.
            Instance old = record == null ? null : record.instance();
            Instance after = old == null ? null : last.apply(old);
            boolean dropsRetained =
                    old == null && !retainsOverrides && !stored.retained().isEmpty();
            if (after == null && !dropsRetained) {
                return confirmUnchanged(caller, stored, UpdateResult.NONE);
            }
            return execute(caller, fencingToken, toRemoval(stored, after, retainsOverrides))
                    .thenApply(applied -> applied.map(revision -> new UpdateResult(stored.registered(), revision)));
        });
    }

    /**
     * The write that removes a record.
     *
     * @param last its last value; null if only its retained overrides are left
     */
    AtomicWriteRequest.Builder toRemoval(StoredInstance stored, @Nullable Instance last, boolean retainsOverrides) {
        InstanceKey key = stored.key();
        Instance old = stored.registered() == null ? null : stored.registered().instance();
        boolean separates = separatesOverrides(stored);
        Overrides retained = old != null && retainsOverrides ? old.overridesOrNone() : Overrides.NONE;
        AtomicWriteRequest.Builder write = AtomicWriteRequest.newBuilder().setIgnoresQuota(true);
        InstanceChange.addConditions(write, stored, separates ? retained : null);
        if (last != null) {
            write.addRemovalsBuilder()
                    .setKey(stored.recordKey())
                    .setLastValue(new InstanceChange(stored, last, 0, separates).serialize());
            CheckLeases.addTo(write, old, null);
            if (!stored.secrets().requests().isEmpty()) {
                write.getTxnBuilder().addSuccess(StoreOps.delete(CheckSecrets.keyOf(key)));
            }
            if (stored.lease() == 0) {
                write.addRemovalsBuilder().setKey(ConnectionCountStore.keyOf(key));
            } else {
                write.addRevokes(stored.lease());
            }
        }
        return write;
    }

    /** Reads both keys of an instance linearizably. The caller needs read and write permission. */
    CompletionStage<StoredInstance> read(Caller caller, InstanceKey key) {
        return replica.read(
                caller,
                Need.writing(key.range()),
                Freshness.LINEARIZABLE,
                Length.SHORT,
                store -> StoredInstance.read(store, key));
    }

    private CompletionStage<UpdateResult> run(InstanceKey key, @Nullable FencingToken fencingToken, Attempt attempt) {
        if (fencingToken != null) {
            // One attempt, outside the queue: queued updates may be waiting for this one, see LeaseKeeper.ifIdle.
            return attempt(
                            key,
                            stored -> stored.revision() == fencingToken.revision()
                                    ? attempt.apply(stored)
                                    : completedFuture(Optional.empty()))
                    .thenApply(result -> result.orElse(UpdateResult.NONE));
        }
        if (separatesOverrides()) {
            return runUntilDone(key, attempt);
        }
        // The cluster may have raised its level already. An override that is written in the old form would not last.
        return replica.read(Caller.SERVER, Need.NOTHING, Freshness.LINEARIZABLE, Length.SHORT, store -> key)
                .thenCompose(any -> runUntilDone(key, attempt));
    }

    private CompletionStage<UpdateResult> runUntilDone(InstanceKey key, Attempt attempt) {
        CompletionStage<Optional<UpdateResult>> first =
                queues.isBusy(key) ? completedFuture(Optional.empty()) : attempt(key, attempt);
        return first.thenCompose(result -> result.isPresent()
                ? completedFuture(result.get())
                : queues.run(
                        key, () -> OptimisticUpdate.run("instance " + key.path(), number -> attempt(key, attempt))));
    }

    /** After a failed attempt this member has applied whatever made it fail, so a local read is recent enough. */
    private CompletionStage<Optional<UpdateResult>> attempt(InstanceKey key, Attempt attempt) {
        return replica.read(
                        Caller.SERVER,
                        Need.NOTHING,
                        Freshness.LOCAL,
                        Length.SHORT,
                        store -> StoredInstance.read(store, key))
                .thenCompose(attempt);
    }

    private CompletionStage<Optional<UpdateResult>> confirmUnchanged(
            Caller caller, StoredInstance stored, UpdateResult result) {
        return read(caller, stored.key())
                .thenApply(now ->
                        now.revision() == stored.revision() && now.retainedRevision() == stored.retainedRevision()
                                ? Optional.of(result)
                                : Optional.empty());
    }

    /** The revision of the write; empty if it had no effect because the store or the term had changed. */
    CompletionStage<Optional<Long>> execute(
            Caller caller, @Nullable FencingToken fencingToken, AtomicWriteRequest.Builder write) {
        if (fencingToken != null && fencingToken.condition() != null) {
            write.getTxnBuilder().addCompare(fencingToken.condition());
        }
        return AtomicWrites.execute(
                        replica,
                        caller,
                        write.setTerm(fencingToken == null ? 0 : fencingToken.term())
                                .build())
                .handle((response, failure) -> {
                    if (failure == null) {
                        return response.getSucceeded()
                                ? Optional.of(response.getHeader().getRevision())
                                : Optional.empty();
                    }
                    Throwable cause = Failures.unwrap(failure);
                    if (cause instanceof RefusedException refused
                            && (refused.reason() == KvError.LEADER_CHANGED
                                    || refused.reason() == KvError.LEASE_NOT_FOUND)) {
                        return Optional.empty();
                    }
                    throw new CompletionException(cause);
                });
    }
}
