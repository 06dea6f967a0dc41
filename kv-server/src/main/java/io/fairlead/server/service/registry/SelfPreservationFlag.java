package io.fairlead.server.service.registry;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import io.fairlead.server.limits.MalformedRecords;
import io.fairlead.server.replica.AtomicWrites;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.JobRun;
import io.fairlead.server.replica.LeaderJobs;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.ServerReads;
import io.fairlead.server.replica.StoreOps;
import io.fairlead.server.service.registry.SelfPreservationState.Hold;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the leader's {@link SelfPreservation} state in a key that exists while it is active. Deleting the key ends it
 * everywhere, and marking a namespace ends it there. A new leader continues from the key.
 *
 * <p><b>Threads:</b> the worker of the leader jobs.
 */
final class SelfPreservationFlag {
    private static final String KEY = SystemKeys.SELF_PRESERVATION;
    private static final KeyRange REGISTRY = StoreOps.range(SystemKeys.REGISTRY_ROOT);
    private static final Logger LOG = LoggerFactory.getLogger(SelfPreservationFlag.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private static final long MAX_PRECISION_SECONDS = 10;

    private final Replica replica;
    private final SelfPreservation selfPreservation;

    /** The stored duration is rounded down to this, which limits how often the key is written. */
    private final long precisionSeconds;

    private long term;
    private boolean isPublished;
    private SelfPreservationState logged = SelfPreservationState.INACTIVE;

    SelfPreservationFlag(Replica replica, SelfPreservation selfPreservation, Duration maxDuration) {
        precisionSeconds = Math.max(1, Math.min(maxDuration.toSeconds() / 60, MAX_PRECISION_SECONDS));
        this.replica = replica;
        this.selfPreservation = selfPreservation;
    }

    void start(LeaderJobs jobs) {
        jobs.every(
                INTERVAL,
                "self-preservation",
                run -> ServerReads.read(
                                replica,
                                run.term() == term ? Freshness.LOCAL : Freshness.LINEARIZABLE,
                                Length.SHORT,
                                SelfPreservationFlag::find)
                        .thenComposeAsync(flag -> update(run, flag), run.worker()));
    }

    private CompletionStage<Boolean> update(JobRun run, Optional<KeyValue> flag) {
        SelfPreservationState inherited = selfPreservation.inheritedIn(run.term());
        if (inherited == null) {
            return completedFuture(true);
        }
        if (run.term() != term) {
            term = run.term();
            isPublished = !inherited.holds().isEmpty();
            logged = inherited;
        }
        if (isPublished && flag.isEmpty()) {
            LOG.info("self-preservation was ended by an operator");
            isPublished = false;
            selfPreservation.release(any -> true);
        }
        selfPreservation.release(parse(flag).filter(Hold::isEnded)::has);
        SelfPreservationState state = selfPreservation.state();
        logChanges(state);
        if (!state.holds().isEmpty()) {
            return publish(run, state, flag);
        }
        isPublished = false;
        return flag.isEmpty()
                ? completedFuture(true)
                : run.write(replacing(flag, StoreOps.delete(KEY))).thenApply(TxnResponse::getSucceeded);
    }

    private void logChanges(SelfPreservationState state) {
        for (Hold hold : state.filter(one -> !logged.has(one.namespace())).holds()) {
            LOG.warn(
                    "self-preservation started, removal of instances is suspended because too many missed their"
                            + " heartbeats or failed their checks at once, in the namespace or in one service: namespace={} held={} of={}",
                    hold.namespace(),
                    hold.held(),
                    hold.total());
        }
        for (Hold hold : logged.filter(one -> !state.has(one.namespace())).holds()) {
            LOG.info("self-preservation ended: namespace={}", hold.namespace());
        }
        logged = state;
    }

    private static SelfPreservationState parse(Optional<KeyValue> flag) {
        return flag.map(stored -> MalformedRecords.parseOrSkip(
                        "self-preservation state", stored, one -> SelfPreservationState.parse(one.getValue())))
                .orElse(SelfPreservationState.INACTIVE);
    }

    private CompletionStage<Boolean> publish(JobRun run, SelfPreservationState state, Optional<KeyValue> flag) {
        ByteString value = ByteString.copyFromUtf8(state.toJson(precisionSeconds));
        if (flag.isPresent() && flag.get().getValue().equals(value)) {
            isPublished = true;
            return completedFuture(true);
        }

        return run.write(replacing(flag, StoreOps.put(KEY, value, 0)))
                .thenApplyAsync(response -> isPublished |= response.getSucceeded(), run.worker());
    }

    /** A write that has no effect if the key has changed since it was read. */
    private static AtomicWriteRequest.Builder replacing(Optional<KeyValue> flag, RequestOp operation) {
        AtomicWriteRequest.Builder write = AtomicWriteRequest.newBuilder();
        write.setIgnoresQuota(true)
                .setChangesHealth(true)
                .getTxnBuilder()
                .addCompare(StoreOps.unchanged(
                        KEY, flag.map(KeyValue::getModRevision).orElse(0L)))
                .addSuccess(operation);
        return write;
    }

    private static CompletionStage<Optional<KeyValue>> read(
            Replica replica, Caller caller, Need need, Freshness freshness) {
        return replica.read(caller, need, freshness, Length.SHORT, SelfPreservationFlag::find);
    }

    private static Optional<KeyValue> find(KvStore store) {
        return StoreOps.read(store, StoreOps.key(KEY)).getKvsList().stream().findFirst();
    }

    /** The published state. */
    static SelfPreservationState read(KvStore store) {
        return parse(find(store));
    }

    /** The published state of one namespace or of all, as JSON. It has only those in which the caller may read. */
    static CompletionStage<String> readState(Replica replica, Caller caller, Optional<String> namespace) {
        return read(replica, caller, Need.listing(REGISTRY), Freshness.LOCAL)
                .thenApply(flag -> parse(flag)
                        .filter(hold -> !hold.isEnded())
                        .filter(hold -> hold.namespace().isEmpty()
                                ? replica.rights(caller).mayReadAny(REGISTRY)
                                : namespace.map(hold.namespace()::equals).orElse(true)
                                        && replica.rights(caller).mayReadAny(InstanceKey.ofNamespace(hold.namespace())))
                        .toJson(1));
    }

    /** Makes the leader end self-preservation in a namespace. The caller must be allowed to write all its instances. */
    static CompletionStage<Void> release(Replica replica, Caller caller, String namespace) {
        KeyRange instances = InstanceKey.ofNamespace(namespace);
        return read(replica, caller, Need.writing(instances), Freshness.LINEARIZABLE)
                .thenCompose(flag -> {
                    SelfPreservationState state = parse(flag);
                    if (state.has("")) {
                        throw new IllegalArgumentException("the leader runs an earlier release, which can end"
                                + " self-preservation only in all namespaces; omit 'namespace'");
                    }
                    if (!state.has(namespace)) {
                        return completedFuture(null);
                    }
                    ByteString value =
                            ByteString.copyFromUtf8(state.withEnded(namespace).toJson(1));
                    AtomicWriteRequest write = replacing(flag, StoreOps.put(KEY, value, 0))
                            .addPermissionKeys(ByteString.copyFrom(instances.from()))
                            .build();
                    return AtomicWrites.execute(replica, caller, write)
                            .thenCompose(response -> response.getSucceeded()
                                    ? completedFuture(null)
                                    : release(replica, caller, namespace));
                });
    }

    /** Makes the leader end self-preservation in all namespaces. */
    static CompletionStage<Void> release(Replica replica, Caller caller) {
        return StoreOps.transact(replica, caller, TxnRequest.newBuilder().addSuccess(StoreOps.delete(KEY)))
                .thenAccept(response -> {});
    }
}
