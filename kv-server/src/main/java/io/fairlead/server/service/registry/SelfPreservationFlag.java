package io.fairlead.server.service.registry;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.MalformedRecords;
import io.fairlead.server.replica.AtomicWrites;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.StoreOps;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the leader's {@link SelfPreservation} state in a key that exists while it is active. Deleting the key ends it, and a new
 * leader reads from it how long it has lasted.
 *
 * <p><b>Threads:</b> its worker.
 */
final class SelfPreservationFlag {
    private static final String KEY = "@sys/registry/brake";
    private static final KeyRange REGISTRY = StoreOps.range("@sys/registry/");
    private static final Logger LOG = LoggerFactory.getLogger(SelfPreservationFlag.class);
    private static final long TICK_NANOS = 1_000_000_000;

    /** The stored duration is rounded down to this, which limits how often the key is written. */
    private static final long PRECISION_SECONDS = 10;

    /** A new leader gives held leases a few more seconds. The key stays until they can be overdue again. */
    private static final int INHERITED_TICKS = 15;

    private static final int MAX_VALUE_BYTES = 1024;

    private final Replica replica;
    private final SelfPreservation selfPreservation;
    private final Worker worker;
    private long term;
    private boolean isPublished;
    private int inheritedTicks;

    SelfPreservationFlag(Replica replica, SelfPreservation selfPreservation, Worker worker) {
        this.replica = replica;
        this.selfPreservation = selfPreservation;
        this.worker = worker;
    }

    /** Updates the key once a second. */
    void start() {
        worker.schedule(TICK_NANOS, () -> {
            var unused = tick().whenComplete((done, failure) -> {
                if (failure != null) {
                    LOG.debug("cannot publish the self-preservation state", failure);
                }
                worker.execute(this::start);
            });
        });
    }

    private CompletionStage<?> tick() {
        long leaderTerm = replica.leaderTerm();
        if (leaderTerm == 0) {
            return completedFuture(true);
        }
        return read(replica, Caller.SERVER, Need.NOTHING, leaderTerm == term ? Freshness.LOCAL : Freshness.LINEARIZABLE)
                .thenComposeAsync(flag -> update(leaderTerm, flag), worker::execute);
    }

    private CompletionStage<Boolean> update(long leaderTerm, Optional<KeyValue> flag) {
        if (leaderTerm != term) {
            term = leaderTerm;
            isPublished = flag.isPresent();
            inheritedTicks = 0;
            selfPreservation.onElected();
            flag.ifPresent(this::inherit);
        }
        if (isPublished && flag.isEmpty()) {
            LOG.info("self-preservation was ended by an operator");
            isPublished = false;
            selfPreservation.release();
        }
        SelfPreservation.State state = selfPreservation.state();
        if (state.held() > 0) {
            inheritedTicks = 0;
            selfPreservation.clearInherited();
            return publish(state, flag);
        }
        if (flag.isEmpty() || inheritedTicks-- > 0) {
            return completedFuture(true);
        }
        LOG.info("self-preservation ended");
        isPublished = false;
        selfPreservation.clearInherited();
        return write(flag, StoreOps.delete(KEY));
    }

    private void inherit(KeyValue flag) {
        JsonNode json = parseOrSkip(flag);
        if (json != null) {
            selfPreservation.inherit(
                    json.path("sinceMillis").asLong(),
                    json.path("activeSeconds").asLong());
            inheritedTicks = INHERITED_TICKS;
        }
    }

    private static @Nullable JsonNode parseOrSkip(KeyValue flag) {
        return MalformedRecords.parseOrSkip("self-preservation state", flag, SelfPreservationFlag::parse);
    }

    private static JsonNode parse(KeyValue flag) {
        if (flag.getValue().size() > MAX_VALUE_BYTES) {
            throw new IllegalArgumentException("the value is too long");
        }
        try {
            JsonNode json = Json.MAPPER.readTree(flag.getValue().toStringUtf8());
            long seconds = json.path("activeSeconds").asLong();
            if (!json.isObject() || seconds < 0 || seconds > Integer.MAX_VALUE) {
                throw new IllegalArgumentException("the value is not a JSON object with a valid 'activeSeconds'");
            }
            return json;
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("the value is not JSON", e);
        }
    }

    private CompletionStage<Boolean> publish(SelfPreservation.State state, Optional<KeyValue> flag) {
        ByteString value = ByteString.copyFromUtf8(Json.MAPPER
                .createObjectNode()
                .put("held", state.held())
                .put("of", state.total())
                .put("sinceMillis", state.sinceMillis())
                .put("activeSeconds", state.activeSeconds() / PRECISION_SECONDS * PRECISION_SECONDS)
                .toString());
        if (flag.isPresent() && flag.get().getValue().equals(value)) {
            isPublished = true;
            return completedFuture(true);
        }
        if (!isPublished) {
            LOG.warn(
                    "self-preservation started, expiry of instances is suspended because too many stopped sending"
                            + " heartbeats at once: held={} of={}",
                    state.held(),
                    state.total());
        }
        return write(flag, StoreOps.put(KEY, value, 0))
                .thenApplyAsync(isWritten -> isPublished |= isWritten, worker::execute);
    }

    private CompletionStage<Boolean> write(Optional<KeyValue> flag, RequestOp operation) {
        AtomicWriteRequest.Builder write =
                AtomicWriteRequest.newBuilder().setTerm(term).setIgnoresQuota(true);
        write.getTxnBuilder()
                .addCompare(StoreOps.unchanged(
                        KEY, flag.map(KeyValue::getModRevision).orElse(0L)))
                .addSuccess(operation);
        return AtomicWrites.execute(replica, Caller.SERVER, write.build())
                .thenApply(response -> response.getSucceeded());
    }

    private static CompletionStage<Optional<KeyValue>> read(
            Replica replica, Caller caller, Need need, Freshness freshness) {
        return replica.read(
                caller,
                need,
                freshness,
                Length.SHORT,
                store -> StoreOps.read(store, StoreOps.key(KEY)).getKvsList().stream()
                        .findFirst());
    }

    /**
     * The published state as JSON; empty while self-preservation is inactive. It names no service and concerns them
     * all, so it is hidden only from a caller that may read nothing of the registry.
     */
    static CompletionStage<Optional<String>> readState(Replica replica, Caller caller) {
        return read(replica, caller, Need.listing(REGISTRY), Freshness.LOCAL)
                .thenApply(flag -> flag.filter(any -> replica.rights(caller).mayReadAny(REGISTRY))
                        .map(SelfPreservationFlag::parseOrSkip)
                        .map(JsonNode::toString));
    }

    /** Makes the leader end self-preservation. */
    static CompletionStage<Void> release(Replica replica, Caller caller) {
        return StoreOps.transact(replica, caller, TxnRequest.newBuilder().addSuccess(StoreOps.delete(KEY)))
                .thenAccept(response -> {});
    }
}
