package io.fairlead.server.service.release;

import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.ResponseHeader;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import io.fairlead.server.limits.LimitGroup;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.replica.AtomicWrites;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.OptimisticUpdate;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.WritePlan;
import io.fairlead.server.service.configcenter.ChangeResult;
import io.fairlead.server.service.configcenter.ConfigCenter;
import io.fairlead.server.service.configcenter.ConfigChange;
import io.fairlead.server.service.configcenter.ConfigLimits;
import io.fairlead.server.service.registry.InstanceChange;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Applies releases. Weights, statuses and configuration change in one transaction, so watchers never see a partial
 * release.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 */
public final class ReleaseService {
    /** The reads of one release that are queued at a time, so that those of other clients get in between. */
    private static final int BATCH_SIZE = 32;

    private final Replica replica;
    private final Registry registry;
    private final ConfigCenter configs;

    /** Creates the service. {@code registry} and {@code configs} must both use {@code replica}. */
    public ReleaseService(Replica replica, Registry registry, ConfigCenter configs) {
        this.replica = replica;
        this.registry = registry;
        this.configs = configs;
    }

    /**
     * The result of a release.
     *
     * @param revision the revision at which it took effect
     * @param instances the instances after the release
     * @param documents the published documents
     */
    public record Result(long revision, List<RegisteredInstance> instances, List<ChangeResult> documents) {}

    /** Thrown if an instance of the release is not registered. Nothing has changed. */
    public static final class InstanceNotFoundException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        InstanceNotFoundException(InstanceKey key) {
            super("service '" + key.service() + "' has no instance '" + key.id() + "'");
        }
    }

    /** Applies a release atomically. */
    public CompletionStage<Result> apply(Caller caller, Release release) {
        return OptimisticUpdate.run("the instances or documents of the release", number -> attempt(caller, release))
                .thenCompose(released -> release.instances().isEmpty()
                        ? CompletableFuture.completedFuture(released)
                        : registry.awaitRevision(released.revision()).thenApply(visible -> released));
    }

    /** Adds the write that {@link #apply} would make to a plan. */
    public CompletionStage<?> plan(WritePlan plan, Release release) {
        return withPrepared(plan.caller(), release, prepared -> plan.add(List.of(prepared.toRequest())));
    }

    /** Prepares any changes of documents as one release, and passes them and their write to {@code commit}. */
    public <U, T> CompletionStage<T> withDocuments(
            List<U> updates,
            Function<U, CompletionStage<ConfigChange>> prepare,
            BiFunction<List<ConfigChange>, AtomicWriteRequest, CompletionStage<T>> commit) {
        return mapWithinBudget(
                updates,
                BATCH_SIZE,
                prepare,
                ConfigChange::heapBytes,
                changes -> commit.apply(changes, new PreparedRelease(List.of(), changes).toRequest()));
    }

    /** Maps the parts of a release, a few at a time. The results count toward its memory limit until {@code action} is done. */
    public <U, C, T> CompletionStage<T> mapWithinBudget(
            List<U> parts,
            int batchSize,
            Function<U, CompletionStage<C>> map,
            ToLongFunction<C> heapBytes,
            Function<List<C>, CompletionStage<T>> action) {
        MemoryBudget.Account account = replica.memory().open(MemoryBudget.Use.RESPONSES);
        return inBatches(
                        parts,
                        batchSize,
                        part -> map.apply(part).thenApply(result -> {
                            reserve(account, heapBytes.applyAsLong(result));
                            return result;
                        }))
                .thenCompose(action)
                .whenComplete((result, failure) -> account.close());
    }

    private CompletionStage<Optional<Result>> attempt(Caller caller, Release release) {
        return withPrepared(
                caller,
                release,
                prepared -> execute(caller, prepared.toRequest())
                        .thenApply(response -> response.getSucceeded()
                                ? Optional.of(
                                        prepared.resultAt(response.getHeader().getRevision()))
                                : Optional.<Result>empty()));
    }

    private <T> CompletionStage<T> withPrepared(
            Caller caller, Release release, Function<PreparedRelease, CompletionStage<T>> action) {
        MemoryBudget.Account account = replica.memory().open(MemoryBudget.Use.RESPONSES);
        return inBatches(release.instances(), BATCH_SIZE, one -> prepare(caller, release.reason(), one, account))
                .thenCombine(prepareDocuments(release, account), PreparedRelease::new)
                .thenCompose(action)
                .whenComplete((result, failure) -> account.close());
    }

    /** A release that changes nothing makes no log entry: its compares are evaluated by a linearizable read. */
    private CompletionStage<TxnResponse> execute(Caller caller, AtomicWriteRequest write) {
        if (write.getTxn().getSuccessCount() > 0) {
            return AtomicWrites.execute(replica, caller, write);
        }
        return replica.read(
                caller,
                Need.of(write),
                Freshness.LINEARIZABLE,
                Length.LONG,
                store -> RefusedException.throwIfError(store.txn(write.getTxn()))
                        .toMessage(ResponseHeader.getDefaultInstance(), TxnResponse.parser()));
    }

    private CompletionStage<InstanceChange> prepare(
            Caller caller, String reason, Release.InstanceUpdate update, MemoryBudget.Account account) {
        return registry.prepare(caller, update.key(), reason, update.change()).thenApply(change -> {
            if (change == null) {
                throw new InstanceNotFoundException(update.key());
            }
            reserve(account, 2 * change.resultAt(0).heapBytes());
            return change;
        });
    }

    private CompletionStage<List<ConfigChange>> prepareDocuments(Release release, MemoryBudget.Account account) {
        return inBatches(
                        release.documents(),
                        BATCH_SIZE,
                        one -> charged(configs.prepare(one.edit(), one.draft()), account))
                .thenCombine(
                        inBatches(
                                release.deletions(), BATCH_SIZE, one -> charged(configs.prepareDeletion(one), account)),
                        (published, deleted) -> Stream.concat(published.stream(), deleted.stream())
                                .toList());
    }

    private CompletionStage<ConfigChange> charged(
            CompletionStage<ConfigChange> prepared, MemoryBudget.Account account) {
        return prepared.thenApply(change -> {
            reserve(account, change.heapBytes());
            return change;
        });
    }

    /** A short request can name large stored records, which are all held until the release is written. */
    private void reserve(MemoryBudget.Account account, long bytes) {
        long maxBytes = replica.memory().maxResponseBytes();
        if (account.bytes() + bytes > maxBytes) {
            throw ConfigLimits.RELEASE_BYTES.tooLarge(LimitGroup.formatBytes(maxBytes));
        }
        account.reserve(bytes);
    }

    private static <U, C> CompletionStage<List<C>> inBatches(
            List<U> updates, int batchSize, Function<U, CompletionStage<C>> prepare) {
        CompletionStage<List<C>> all = CompletableFuture.completedFuture(new ArrayList<>());
        for (int start = 0; start < updates.size(); start += batchSize) {
            List<U> batch = updates.subList(start, Math.min(updates.size(), start + batchSize));
            all = all.thenCompose(earlier -> {
                CompletionStage<List<C>> prepared = CompletableFuture.completedFuture(earlier);
                for (U update : batch) {
                    prepared = prepared.thenCombine(prepare.apply(update), (list, one) -> {
                        list.add(one);
                        return list;
                    });
                }
                return prepared;
            });
        }
        return all;
    }

    private record PreparedRelease(List<InstanceChange> instances, List<ConfigChange> documents) {
        AtomicWriteRequest toRequest() {
            AtomicWriteRequest.Builder write = AtomicWriteRequest.newBuilder();
            TxnRequest.Builder txn = write.getTxnBuilder();
            documents.forEach(change -> change.addTo(txn));
            // An instance's permission covers its overrides, so the keys that need one are named: here those of the
            // documents.
            txn.getCompareList().forEach(compare -> write.addPermissionKeys(compare.getKey()));
            txn.getSuccessList().stream()
                    .filter(RequestOp::hasRequestPut)
                    .forEach(op -> write.addPermissionKeys(op.getRequestPut().getKey()));
            instances.forEach(change -> change.addTo(write));
            return write.build();
        }

        Result resultAt(long revision) {
            return new Result(
                    revision,
                    instances.stream().map(change -> change.resultAt(revision)).toList(),
                    documents.stream().map(change -> change.resultAt(revision)).toList());
        }
    }
}
