package io.fairlead.server.service.registry;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.Compare;
import io.fairlead.server.common.Failures;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Deregistrations;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.ReplicaException;
import io.fairlead.server.replica.ServerReads;
import io.fairlead.server.replica.StoreOps;
import io.fairlead.server.service.registry.RegistryEdit.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Computes {@link RegistryEdit}s from a linearizable snapshot, and has the {@link InstanceWriter} write them.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 */
public final class RegistryEditor {
    private final Replica replica;
    private final Registry registry;
    private final InstanceWriter writer;
    private final BiFunction<Caller, String, ChangeInfo> changeInfo;

    /**
     * An edit that is authorized, and ready to be written alone or with other operations.
     *
     * @param result what the edit's function returned
     * @param write its conditions and operations
     * @param nodes the names of the nodes whose records it changes
     */
    public record Prepared<T>(T result, AtomicWriteRequest write, List<String> nodes) {
        /** Whether there is nothing to write. */
        public boolean isEmpty() {
            return write.getTxn().getSuccessCount() == 0 && write.getRemovalsCount() == 0;
        }
    }

    private record Draft<T>(T result, RegistryEdit edit) {}

    RegistryEditor(
            Replica replica,
            Registry registry,
            InstanceWriter writer,
            BiFunction<Caller, String, ChangeInfo> changeInfo) {
        this.replica = replica;
        this.registry = registry;
        this.writer = writer;
        this.changeInfo = changeInfo;
    }

    /**
     * Makes an edit, and completes when this member's snapshot has it.
     *
     * @param subject edits of the same subject take turns once they have collided
     * @param length whether the edit may read many records
     * @param change may be called more than once; if it throws, nothing is changed
     */
    public <T> CompletionStage<T> run(Caller caller, String subject, Length length, Function<RegistryEdit, T> change) {
        return writer.retry(subject, isFirst -> attempt(caller, length, isFirst, change));
    }

    private <T> CompletionStage<Optional<T>> attempt(
            Caller caller, Length length, boolean isFirst, Function<RegistryEdit, T> change) {
        return prepare(caller, length, isFirst, change).thenCompose(prepared -> {
            if (prepared.isEmpty() || prepared.get().isEmpty()) {
                return completedFuture(prepared.map(Prepared::result));
            }
            return writer.execute(caller, null, prepared.get().write.toBuilder())
                    .thenCompose(revision -> revision.isEmpty()
                            ? completedFuture(Optional.empty())
                            : awaitVisible(prepared.get(), revision.get())
                                    .thenApply(visible -> prepared.map(Prepared::result)));
        });
    }

    /** Completes when this member's snapshot has an edit that it has just written, and its effects on instances. */
    public CompletionStage<?> awaitVisible(Prepared<?> written) {
        return awaitVisible(written, replica.revision());
    }

    private CompletionStage<?> awaitVisible(Prepared<?> written, long revision) {
        CompletionStage<?> visible = registry.awaitRevision(revision);
        for (String node : written.nodes) {
            visible = visible.thenCompose(any -> registry.awaitInstancesOf(node));
        }
        return visible;
    }

    /** Computes an edit. The result is empty if a concurrent write has already made it outdated. */
    public <T> CompletionStage<Optional<Prepared<T>>> prepare(
            Caller caller, Length length, Function<RegistryEdit, T> change) {
        return prepare(caller, length, false, change);
    }

    private <T> CompletionStage<Optional<Prepared<T>>> prepare(
            Caller caller, Length length, boolean assumesAbsence, Function<RegistryEdit, T> change) {
        CompletionStage<Optional<Prepared<T>>> counted = compute(caller, length, assumesAbsence, change);
        return counted.exceptionallyCompose(failure -> {
            if (!(Failures.unwrap(failure) instanceof ReplicaException refused)
                    || refused.reason() != ReplicaException.Reason.LIMITED) {
                return counted;
            }
            // Only the computed edit shows whether a rate limit may refuse it.
            return compute(replica.withoutRateLimit(caller), length, assumesAbsence, change)
                    .thenCompose(prepared -> prepared.isEmpty() || isExemptFromRateLimits(prepared.get())
                            ? completedFuture(prepared)
                            : counted)
                    .exceptionallyCompose(other -> counted);
        });
    }

    private static boolean isExemptFromRateLimits(Prepared<?> edit) {
        return (edit.write.getChangesHealth() && !edit.isEmpty()) || Deregistrations.isRegistryRemoval(edit.write);
    }

    private <T> CompletionStage<Optional<Prepared<T>>> compute(
            Caller caller, Length length, boolean assumesAbsence, Function<RegistryEdit, T> change) {
        return registry.currentSnapshot(caller, InstanceKey.all(), Freshness.LINEARIZABLE)
                .thenCompose(now -> ServerReads.read(replica, Freshness.LOCAL, length, store -> {
                    RegistryEdit edit = new RegistryEdit(
                            key -> assumesAbsence && now.snapshot().find(key) == null
                                    ? StoredInstance.absent(key)
                                    : StoredInstance.read(store, key),
                            now.snapshot(),
                            replica.rights(caller),
                            reason -> changeInfo.apply(caller, reason));
                    return new Draft<>(change.apply(edit), edit);
                }))
                .thenCompose(
                        draft -> draft.edit.isStale() ? completedFuture(Optional.empty()) : toWrite(caller, draft));
    }

    private <T> CompletionStage<Optional<Prepared<T>>> toWrite(Caller caller, Draft<T> draft) {
        RegistryEdit edit = draft.edit;
        for (Entry entry : edit.entries()) {
            if (entry.kind != null && !edit.mayWrite(entry.permission)) {
                return registry.authorizeWrite(caller, entry.permission).thenApply(grantedSince -> Optional.empty());
            }
        }
        List<InstanceChange> changes = new ArrayList<>();
        List<Compare> reads = new ArrayList<>();
        List<String> nodes = new ArrayList<>();
        for (Entry entry : edit.entries()) {
            if (entry.kind == null) {
                reads.add(StoreOps.unchanged(entry.stored.recordKey(), entry.stored.revision()));
                continue;
            }
            changes.add(entry.toChange(writer));
            if (entry.stored.key().isNode()) {
                nodes.add(entry.stored.key().service());
            }
        }
        AtomicWriteRequest.Builder write = writer.toWrite(caller, changes);
        write.getTxnBuilder().addAllCompare(reads);
        Prepared<T> prepared = new Prepared<>(draft.result, write.build(), nodes);
        return writer.prepare(caller, changes)
                .thenApply(isCurrent -> isCurrent ? Optional.of(prepared) : Optional.empty());
    }
}
