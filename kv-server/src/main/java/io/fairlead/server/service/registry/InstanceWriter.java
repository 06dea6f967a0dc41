package io.fairlead.server.service.registry;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.fairlead.kv.Feature;
import io.fairlead.kv.KvError;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.server.auth.AuthException;
import io.fairlead.server.common.Failures;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.replica.AtomicWrites;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.OptimisticUpdate;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.ServerReads;
import io.fairlead.server.replica.UpdateQueues;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The write path of all protocols. Changes are computed from this member's store, {@linkplain #prepare prepared}, and
 * become one conditional log entry. If nothing would change, a linearizable read confirms that, and nothing is written.
 *
 * <p>If the cache lacks the instance, the first attempt assumes that it is new, and reads nothing.
 *
 * <p><b>Threads:</b> any.
 */
final class InstanceWriter {
    private static final int SHORT_OUTPUT_BYTES = 64;

    private final Replica replica;
    private final RegistryCache cache;
    private final long minTtlSeconds;
    private final UpdateQueues<Object> queues;

    /** Why an instance is written. */
    enum Kind {
        /** The client registers, which also counts as a heartbeat. */
        REGISTRATION,
        /** The client sends a heartbeat. */
        HEARTBEAT,
        /** Any other update; the instance's time to live is not renewed. */
        CHANGE,
        /** A kept status is removed from the retained overrides of an absent instance. */
        RETURN_TO_SERVICE,
        /** The instance is removed together with its overrides, apart from a kept status. */
        DEREGISTRATION,
        /** The instance is removed, but is expected to return. Its overrides are retained. */
        DISCONNECTION;

        /** What stays of the overrides of an instance that is absent after the write. */
        Overrides retain(Overrides overrides) {
            return switch (this) {
                case DEREGISTRATION -> overrides.afterDeregistration();
                case RETURN_TO_SERVICE -> overrides.isKept() ? overrides.withStatus(null) : overrides;
                default -> overrides;
            };
        }

        boolean removes() {
            return this == DEREGISTRATION || this == DISCONNECTION;
        }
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

    /** One try of a write. Its result is empty if it has to be repeated. */
    interface Attempt<T> {
        /**
         * Computes the write and makes it.
         *
         * @param isFirst whether it may assume that an instance is {@linkplain StoredInstance#absent absent} if the cache lacks it. The write compares both keys, and later attempts read them
         */
        CompletionStage<Optional<T>> run(boolean isFirst);
    }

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

    /** Computes a change; see {@link InstanceChange#InstanceChange}. */
    InstanceChange change(Kind kind, StoredInstance stored, @Nullable Instance value, InstanceKey permission) {
        // An earlier release restored backups at level 1, although they can have separate overrides.
        boolean hasOverridesKey = separatesOverrides() || stored.retainedRevision() != 0;
        return new InstanceChange(
                kind,
                stored,
                value,
                permission,
                new InstanceChange.Rules(hasOverridesKey, minTtlSeconds, replica::randomId));
    }

    /**
     * Creates, replaces or removes one record.
     *
     * @param fencingToken null if a client requested the write
     * @param update computes the new or last value, or null to leave the record; may be called more than once
     */
    CompletionStage<UpdateResult> write(
            Caller caller,
            InstanceKey key,
            Kind kind,
            @Nullable FencingToken fencingToken,
            Function<StoredInstance, @Nullable Instance> update) {
        // After a failed attempt this member has applied whatever made it fail, so a local read is recent enough.
        Attempt<UpdateResult> attempt = isFirst -> (isFirst && kind == Kind.REGISTRATION && isNew(key)
                        ? completedFuture(StoredInstance.absent(key))
                        : ServerReads.localShort(replica, store -> StoredInstance.read(store, key)))
                .thenCompose(stored -> fencingToken == null || stored.revision() == fencingToken.revision()
                        ? attempt(caller, kind, fencingToken, stored, update.apply(stored))
                        : completedFuture(Optional.empty()));
        if (fencingToken != null) {
            // One attempt, outside the queue: queued updates may be waiting for this one, see LeaseKeeper.ifIdle.
            return attempt.run(false).thenApply(result -> result.orElse(UpdateResult.NONE));
        }
        if (separatesOverrides()) {
            return retry(key, attempt);
        }
        // The cluster may have raised its level already. An override that is written in the old form would not last.
        return ServerReads.read(replica, Freshness.LINEARIZABLE, Length.SHORT, store -> key)
                .thenCompose(any -> retry(key, attempt));
    }

    private boolean isNew(InstanceKey key) {
        RegistrySnapshot snapshot = cache.snapshot();
        return snapshot != null && snapshot.find(key) == null;
    }

    private CompletionStage<Optional<UpdateResult>> attempt(
            Caller caller,
            Kind kind,
            @Nullable FencingToken fencingToken,
            StoredInstance stored,
            @Nullable Instance value) {
        InstanceChange change = change(kind, stored, value, stored.key());
        List<InstanceChange> changes = List.of(change);
        return prepare(caller, changes)
                .thenCompose(isCurrent -> !isCurrent
                        ? completedFuture(Optional.<Long>empty())
                        : change.isEmpty()
                                ? completedFuture(Optional.of(stored.revision()))
                                : executeChange(caller, kind, fencingToken, changes))
                .thenApply(applied -> applied.map(revision ->
                        value == null ? UpdateResult.NONE : new UpdateResult(change.resultAt(revision), revision)));
    }

    /** Repeats an attempt until it has a result. Writes of the same subject take turns once they have collided. */
    <T> CompletionStage<T> retry(Object subject, Attempt<T> attempt) {
        CompletionStage<Optional<T>> first =
                queues.isBusy(subject) ? completedFuture(Optional.empty()) : attempt.run(true);
        return first.thenCompose(result -> result.isPresent()
                ? completedFuture(result.get())
                : queues.run(
                        subject,
                        () -> OptimisticUpdate.run(
                                subject instanceof InstanceKey key ? "instance " + key.path() : "the catalog",
                                number -> attempt.run(false))));
    }

    /**
     * Does what has to precede the log entry: authorizes new aliases, and then renews leases. If no entry is needed,
     * it confirms that the records are current, because the leader may have recorded a timeout before the renewal.
     *
     * @return false if the changes are outdated and have to be computed again
     */
    CompletionStage<Boolean> prepare(Caller caller, List<InstanceChange> changes) {
        if (changes.size() == 1 && changes.get(0).isPlainCreation()) {
            return authorizeAliases(caller, changes.get(0));
        }
        return all(changes, change -> authorizeAliases(caller, change))
                .thenCompose(allowed -> all(changes, change -> renewLeases(caller, change)))
                .thenCompose(isRenewed -> isRenewed && areEmpty(changes)
                        ? all(changes, change -> isCurrent(caller, change))
                        : completedFuture(isRenewed));
    }

    private static boolean areEmpty(List<InstanceChange> changes) {
        for (InstanceChange change : changes) {
            if (!change.isEmpty()) {
                return false;
            }
        }
        return true;
    }

    private static CompletionStage<Boolean> all(
            List<InstanceChange> changes, Function<InstanceChange, CompletionStage<Boolean>> step) {
        CompletionStage<Boolean> result = changes.isEmpty() ? completedFuture(true) : step.apply(changes.get(0));
        for (int i = 1; i < changes.size(); i++) {
            result = result.thenCombine(step.apply(changes.get(i)), Boolean::logicalAnd);
        }
        return result;
    }

    /** Fails if the new record claims an {@link Alias} that the caller has no permission for. */
    CompletionStage<Boolean> authorizeAliases(Caller caller, InstanceChange change) {
        Instance after = change.after();
        Alias alias = after == null
                ? null
                : Alias.firstForbidden(replica.rights(caller), change.before().instance(), after, cache.latest())
                        .orElse(null);
        if (alias == null) {
            return completedFuture(true);
        }
        Need refused = new Need.OnRange(alias.range(), (rights, attached) -> false);
        return replica.require(caller, refused).thenApply(allowed -> true).exceptionally(failure -> {
            throw Failures.unwrap(failure) instanceof AuthException denied
                    ? RefusedException.of(denied.reason(), alias.refusal())
                    : new CompletionException(Failures.unwrap(failure));
        });
    }

    /** Returns false if the instance has expired, once this member has applied that. */
    private CompletionStage<Boolean> renewLeases(Caller caller, InstanceChange change) {
        StoredInstance stored = change.before();
        CompletionStage<Boolean> renewed = !change.renewsLease()
                ? completedFuture(true)
                : replica.renew(caller, Need.writing(stored.key().range()), stored.lease())
                        .thenCompose(seconds -> seconds > 0
                                ? completedFuture(true)
                                : read(caller, stored.key()).thenApply(expired -> false));
        for (long lease : change.checkLeasesToRenew()) {
            // If such a lease has ended, the leader marks its check as expired.
            renewed = renewed.thenCombine(
                    replica.renew(caller, Need.writing(stored.key().range()), lease), (exists, seconds) -> exists);
        }
        return renewed;
    }

    private CompletionStage<Boolean> isCurrent(Caller caller, InstanceChange change) {
        return replica.read(
                caller,
                Need.writing(change.permission().range()),
                Freshness.LINEARIZABLE,
                Length.SHORT,
                change.before()::isCurrentIn);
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

    /** Combines changes into one write. The caller's API token holds the instances that it registers with a TTL. */
    AtomicWriteRequest.Builder toWrite(Caller caller, List<InstanceChange> changes) {
        AtomicWriteRequest.Builder write = InstanceChange.toWrite(changes);
        ByteString holder = write.getGrantsCount() == 0
                ? ByteString.EMPTY
                : replica.tokenLeases().holderOf(caller);
        if (!holder.isEmpty()) {
            for (LeaseGrantRequest.Builder grant : write.getGrantsBuilderList()) {
                if (changes.stream().anyMatch(change -> change.registersWithTtl(grant.getID()))) {
                    grant.setHolder(holder);
                }
            }
        }
        return write;
    }

    /** The revision of the write; empty if it had no effect because the store or the term had changed. */
    CompletionStage<Optional<Long>> execute(
            Caller caller, @Nullable FencingToken fencingToken, AtomicWriteRequest.Builder write) {
        if (fencingToken != null && fencingToken.condition() != null) {
            write.getTxnBuilder().addCompare(fencingToken.condition());
        }
        return AtomicWrites.commit(
                        replica,
                        caller,
                        write.setTerm(fencingToken == null ? 0 : fencingToken.term())
                                .build())
                .handle((revision, failure) -> {
                    if (failure == null) {
                        return revision;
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

    /** If the heap is too full for the outputs of checks, their status is still recorded, with short outputs. */
    private CompletionStage<Optional<Long>> executeChange(
            Caller caller, Kind kind, @Nullable FencingToken fencingToken, List<InstanceChange> single) {
        AtomicWriteRequest.Builder write = toWrite(caller, single);
        CompletionStage<Optional<Long>> applied = execute(caller, fencingToken, write);
        InstanceChange full = single.get(0);
        Instance after = full.after();
        if (!write.getChangesHealth() || after == null) {
            return applied;
        }
        return applied.exceptionallyCompose(failure -> {
            if (!(Failures.unwrap(failure) instanceof LimitExceededException)) {
                return applied;
            }
            Instance brief = after.withEachCheck(check -> check.withOutputWithin(SHORT_OUTPUT_BYTES));
            return execute(
                    caller,
                    fencingToken,
                    toWrite(caller, List.of(change(kind, full.before(), brief, full.permission()))));
        });
    }
}
