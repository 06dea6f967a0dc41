package io.fairlead.server.replica;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.fairlead.kv.Feature;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.limit.NamespaceGrowth;
import io.fairlead.kv.limit.NamespaceUsage;
import io.fairlead.kv.proto.AlarmType;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.TreeRequest;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.space.Quota;
import io.fairlead.kv.tree.TreeWrites;
import io.fairlead.server.common.Failures;
import io.fairlead.server.limits.CallerExecutor;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.ReplicaException.Reason;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a write may be proposed. It passes the {@link #checks} in order, and a check refuses it with an
 * exception. Permissions and replicated limits are checked later, by the state machine.
 *
 * <p><b>Threads:</b> any; nothing blocks. A write that has waited resumes on its caller's executor.
 */
public final class WriteAdmission {
    private final Check space = this::awaitSpace;

    private final List<Check> checks = List.of(
            immediate(this::checkRateLimits),
            this::awaitCaller,
            immediate(write -> checkSize(write.request)),
            this::awaitNewCluster,
            immediate(this::checkFeatureLevel),
            immediate(this::checkDefaultLimits),
            this::awaitNamespaceSpace,
            space,
            this::awaitCurrentUsers,
            immediate(this::authenticate),
            immediate(this::checkDirectWrite),
            immediate(this::reserveIndexMemory));

    private final WriteSizes sizes;
    private final DirectWriteChecks directWrites = new DirectWriteChecks();
    final IndexAdmission indexes;
    final NamespaceAdmission namespaces;

    private final Replica replica;
    private final KvStore store;
    private final Quota quota;
    private final Authorizer authorizer;
    private final NewClusterGate newClusterGate;
    private final Clock clock;
    private final AtomicLong requestIds = new AtomicLong();

    private interface Check {
        /** Returns null if the write passes now, or a stage if it has to wait. Throws, or fails the stage, to refuse it. */
        @Nullable CompletionStage<?> apply(Write write);
    }

    /** A write and its result, in one object so that admission allocates none of its own. */
    abstract static class Write extends CompletableFuture<KvResult> {
        final Caller caller;
        final KvCommand.Kind kind;
        final MessageLite request;
        private KvCommand.@Nullable Origin origin;
        private boolean mayMeetReplayedAlarm;

        Write(Caller caller, KvCommand.Kind kind, MessageLite request) {
            this.caller = caller;
            this.kind = kind;
            this.request = request;
        }

        /** Called when the write has passed all checks. */
        abstract void propose(KvCommand.Origin author);
    }

    WriteAdmission(
            Replica replica,
            KvStore store,
            Quota quota,
            Authorizer authorizer,
            NewClusterGate newClusterGate,
            Clock clock,
            int maxRequestBytes) {
        this.replica = replica;
        this.store = store;
        this.quota = quota;
        this.authorizer = authorizer;
        this.newClusterGate = newClusterGate;
        this.clock = clock;
        this.namespaces = new NamespaceAdmission(replica, store, quota.quotaBytes());
        this.sizes = new WriteSizes(maxRequestBytes);
        this.indexes = new IndexAdmission(
                replica.indexes(), store, Runtime.getRuntime().maxMemory(), replica::nanoTime);
    }

    /** {@return the size limits of requests and of configuration documents} */
    public DocumentSizes sizes() {
        return sizes.documents();
    }

    /** Accepts writes to the ZooKeeper tree of up to {@code bytes}, even if {@code --max-request-bytes} is lower. */
    public void allowTreeRequests(int bytes) {
        sizes.allowTreeRequests(bytes);
    }

    /**
     * Sets the versions that may be deleted to make space in a full namespace.
     *
     * @param forReviews those that give way to a change request or a rollback
     */
    public void setOldVersions(ReclaimableSpace versions, ReclaimableSpace forReviews) {
        namespaces.oldVersions = versions;
        namespaces.oldVersionsForReviews = forReviews;
    }

    /** Sets what is deleted in a full namespace before any old version. */
    public void setFinishedRequests(ReclaimableSpace texts) {
        namespaces.finishedRequests = texts;
    }

    /** Returns by how much a namespace would exceed its byte quota after a write. Needs a thread that allows long reads. */
    public long missingBytes(String namespace, MessageLite write) {
        return namespaces.excessBytes(namespace, namespaces.growth(write).getOrDefault(namespace, NamespaceUsage.NONE));
    }

    /** Has every put and delete below a prefix checked that a client makes through the etcd API. */
    public void checkDirectWrites(String prefix, DirectWriteCheck check) {
        directWrites.add(ByteString.copyFromUtf8(prefix), check);
    }

    /** Makes requests wait until a new cluster has raised its feature level. To be called before clients are served. */
    public void expectFeatureLevel() {
        newClusterGate.close();
    }

    /**
     * Waits as writes and linearizable reads do for a new cluster's feature level. It is for requests that choose their
     * format before either. The stage fails with a {@link ReplicaException} if no leader is elected in time.
     */
    public CompletionStage<?> awaitInitialFeatureLevel() {
        return CallerExecutor.resume(newClusterGate.pass());
    }

    private static Check immediate(Consumer<Write> check) {
        return write -> {
            check.accept(write);
            return null;
        };
    }

    /** Proposes a write, or completes it with its refusal. */
    void admit(Write write) {
        runChecks(write, 0);
    }

    /** Admits a write again if it has failed at an old NOSPACE alarm from the log, which a compaction may clear. */
    boolean retries(Write write, KvResult result) {
        if (!write.mayMeetReplayedAlarm || !result.isError() || result.error() != KvError.NO_SPACE) {
            return false;
        }
        write.mayMeetReplayedAlarm = false;
        continueAfter(awaitCompaction(write), write, checks.indexOf(space) + 1);
        return true;
    }

    private void runChecks(Write write, int first) {
        try {
            // Both can change during any wait.
            if (write.caller.isCancelled()) {
                throw replica.cancelledError();
            }
            if (replica.isFenced()) {
                throw replica.fencedError();
            }
            for (int i = first; i < checks.size(); i++) {
                CompletionStage<?> wait = checks.get(i).apply(write);
                if (wait != null) {
                    continueAfter(wait, write, i + 1);
                    return;
                }
            }
            write.propose(requireNonNull(write.origin));
        } catch (RuntimeException e) {
            refuse(write, e);
        }
    }

    private void continueAfter(CompletionStage<?> wait, Write write, int next) {
        var unused = CallerExecutor.resume(wait).whenComplete((any, failure) -> {
            if (failure == null) {
                runChecks(write, next);
            } else {
                refuse(write, failure);
            }
        });
    }

    /** {@link Replica#write} returns the store's errors as results, whether they are found here or by the store. */
    private static void refuse(Write write, Throwable failure) {
        Throwable cause = Failures.unwrap(failure);
        if (cause instanceof RefusedException refused) {
            write.complete(StoreLimits.counted(refused.toResult()));
        } else {
            write.completeExceptionally(cause);
        }
    }

    private ReplicaException refusal(Reason reason, String message) {
        return replica.refusals().record(new ReplicaException(reason, true, message));
    }

    private void checkRateLimits(Write write) {
        if (authorizer.isRateLimited(write.caller)) {
            String error = authorizer.countRequest(write.caller, requiredPermission(write.request), write.request);
            if (!error.isEmpty() && !authorizer.admitsDeregistration(write.caller, write.request)) {
                throw refusal(Reason.LIMITED, error);
            }
        }
    }

    private static Need requiredPermission(MessageLite change) {
        if (change instanceof PutRequest put) {
            return Need.of(put);
        }
        if (change instanceof DeleteRangeRequest delete) {
            return Need.of(delete);
        }
        if (change instanceof AtomicWriteRequest write) {
            return Need.of(write);
        }
        if (change instanceof TreeRequest tree) {
            return TreeWrites.requiredPermissions(tree.getWritesList());
        }
        return change instanceof TxnRequest txn ? Need.of(txn) : Need.USER;
    }

    /** A client must read its responses before it can write more. */
    private @Nullable CompletionStage<?> awaitCaller(Write write) {
        if (!write.caller.hasBackpressure()) {
            return null;
        }
        CompletableFuture<Boolean> caughtUp = new CompletableFuture<>();
        completeWhenCaughtUp(write.caller, caughtUp);
        return caughtUp;
    }

    private static void completeWhenCaughtUp(Caller caller, CompletableFuture<Boolean> caughtUp) {
        if (caller.hasBackpressure() && !caller.isCancelled()) {
            caller.whenCaughtUp(() -> completeWhenCaughtUp(caller, caughtUp));
        } else {
            caughtUp.complete(true);
        }
    }

    void checkSize(MessageLite request) {
        if (sizes.isTooLarge(request)
                && !WriteEffects.changesHealth(request)
                && !Deregistrations.isRegistryRemoval(request)) {
            throw refusal(
                    Reason.TOO_LARGE,
                    "the request is larger than " + sizes.limitOf(request) + " bytes (--max-request-bytes)"
                            + (replica.supports(Feature.ATOMIC_WRITES)
                                    ? ""
                                    : "; documents may be larger once all members are upgraded"));
        }
    }

    private @Nullable CompletionStage<?> awaitNewCluster(Write write) {
        Throwable earlierFailure = write.caller.featureLevelFailure();
        if (earlierFailure != null) {
            throw new CompletionException(Failures.unwrap(earlierFailure));
        }
        return newClusterGate.isOpen() ? null : newClusterGate.pass();
    }

    private void checkFeatureLevel(Write write) {
        int level = replica.featureLevel();
        if (write.kind.featureLevel() > level) {
            RefusedException.throwIfError(KvResult.failed(
                    KvError.NOT_CAPABLE,
                    "the request needs feature level " + write.kind.featureLevel() + ", the cluster has " + level
                            + "; upgrade all members"));
        }
    }

    private void checkDefaultLimits(Write write) {
        store.checkProposal(write.request).ifPresent(RefusedException::throwIfError);
    }

    /** Documents are refused before they fill the store, because its alarm would also stop registrations. */
    private @Nullable CompletionStage<?> awaitNamespaceSpace(Write write) {
        boolean putsDocuments = NamespaceGrowth.putsDocument(write.request);
        if (!putsDocuments && store.limits().quotas().isEmpty()) {
            return null;
        }
        Map<String, NamespaceUsage> bound = NamespaceGrowth.atMost(write.request);
        if (bound.isEmpty() || !KvCommand.grows(write.kind, write.request) || store.hasAlarm(AlarmType.NOSPACE)) {
            return null;
        }

        // A write without permission must neither delete old versions nor reveal the usage.
        CompletionStage<?> fits = authorizer.allows(write.caller, requiredPermission(write.request))
                ? namespaces.admit(write, bound)
                : null;
        if (!putsDocuments) {
            return fits;
        }
        return (fits == null ? CompletableFuture.completedFuture(true) : fits)
                .thenCompose(any -> awaitDocumentSpace(write.request.getSerializedSize(), write));
    }

    /** Fails unless documents of this size leave the store's reserve free. They count until {@code done} completes. */
    CompletionStage<?> awaitDocumentSpace(long bytes, CompletionStage<?> done) {
        return CallerExecutor.resume(quota.awaitSpaceBelowReserve(bytes, done)).thenAccept(outcome -> {
            if (!hasSpace(outcome)) {
                RefusedException.throwIfError(namespaces.shares.allExceeded());
            }
        });
    }

    private @Nullable CompletionStage<?> awaitSpace(Write write) {
        if (!quota.tryAdmit(write.kind, write.request)) {
            return awaitCompaction(write);
        }
        write.mayMeetReplayedAlarm = quota.isReplayingLog();
        return null;
    }

    private CompletionStage<?> awaitCompaction(Write write) {
        return quota.awaitSpace(write.request)
                .thenCompose(outcome -> hasSpace(outcome)
                        ? CompletableFuture.completedFuture(null)
                        : quota.raiseAlarmAndReject(write.request).thenAccept(RefusedException::throwIfError));
    }

    /** Fails unless the quota allows {@code bytes} more, if need be after a compaction. Raises no alarm. */
    CompletionStage<?> awaitPlannedSpace(long bytes) {
        if (quota.quotaBytes() < 0 || store.dbSizeInUseBytes() + bytes < quota.quotaBytes()) {
            return CompletableFuture.completedFuture(true);
        }
        CompletionStage<Quota.Outcome> freed = bytes < quota.quotaBytes()
                ? CallerExecutor.resume(quota.awaitSpace(bytes))
                : CompletableFuture.completedFuture(Quota.Outcome.FULL);
        return freed.thenAccept(outcome -> {
            if (!hasSpace(outcome)) {
                throw StoreLimits.STORE_BYTES.full(quota.quotaBytes() + " bytes (--quota-backend-bytes)");
            }
        });
    }

    private boolean hasSpace(Quota.Outcome outcome) {
        if (outcome == Quota.Outcome.OVERLOADED) {
            StoreLimits.WRITES_AWAITING_SPACE.count();
            throw refusal(Reason.OVERLOADED, "the store is at its quota and is still compacting history");
        }
        return outcome == Quota.Outcome.ADMITTED;
    }

    /** The caller's credentials may be newer than what this member has applied. */
    private @Nullable CompletionStage<?> awaitCurrentUsers(Write write) {
        return authorizer.isAuthStateStale(write.caller)
                ? replica.read(write.caller, Need.NOTHING, Freshness.LINEARIZABLE, Length.SHORT, any -> true)
                : null;
    }

    private void authenticate(Write write) {
        write.origin = authorizer.origin(write.caller, requestIds.incrementAndGet(), clock.millis());
    }

    private void checkDirectWrite(Write write) {
        String user = requireNonNull(write.origin).user();
        if (user.isEmpty() || write.caller.protocol() != Protocol.ETCD) {
            return;
        }
        Rights rights = Objects.requireNonNullElse(store.accounts().permissionsOf(user), Rights.NONE);
        if (!rights.isRoot()) {
            directWrites
                    .refusal(rights, write.request)
                    .ifPresent(reason ->
                            RefusedException.throwIfError(KvResult.failed(KvError.PERMISSION_DENIED, reason)));
        }
    }

    private void reserveIndexMemory(Write write) {
        indexes.checkLeaseShare(requireNonNull(write.origin).user(), write.request);
        indexes.admit(write.request, write);
    }
}
