package io.fairlead.server.registry;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.ResponseHeader;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.StoreOps;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Writes instances to the store, each with a lease of its own. A record is replaced only if it still is what the new one was
 * made of; else it is made anew, so that of two who change one at a time neither is lost.
 *
 * <p><b>Threads:</b> any.
 */
final class Records {
    /** As good as for ever: an instance without an end has a lease all the same if it may fall silent. */
    private static final long FOR_EVER_SECONDS = 100L * 366 * 24 * 3600;

    private final Replica replica;
    private final long minTtlSeconds;

    Records(Replica replica, long minTtlSeconds) {
        this.replica = replica;
        this.minTtlSeconds = minTtlSeconds;
    }

    /** An instance as the cluster has it now; null if there is none. */
    CompletionStage<@Nullable Registered> find(Caller caller, InstanceKey key) {
        RangeRequest request = RangeRequest.newBuilder().setKey(key.bytes()).build();
        return replica.read(
                caller,
                Need.reading(KeyRange.of(key.bytes().toByteArray())),
                Freshness.LINEARIZABLE,
                Length.SHORT,
                store -> first(key, response(store.range(request))));
    }

    private static RangeResponse response(KvResult result) {
        return RefusedException.unlessDone(result)
                .toMessage(ResponseHeader.getDefaultInstance(), RangeResponse.parser());
    }

    /**
     * Writes an instance that may be there already, and has it live for its whole time.
     *
     * @param known what is probably there
     * @param make makes the record of what is really there
     */
    CompletionStage<Registered> put(
            Caller caller, InstanceKey key, @Nullable Registered known, Function<@Nullable Registered, Instance> make) {
        Instance instance = make.apply(known);
        long before = known == null ? 0 : known.lease();
        return lease(caller, instance, known).thenCompose(lease -> {
            CompletionStage<Registered> put = replace(caller, key, known, instance, lease)
                    .thenCompose(outcome -> outcome.written() == null
                            ? put(caller, key, outcome.found(), make)
                            : CompletableFuture.completedFuture(outcome.written()));
            return before == 0 || before == lease
                    ? put
                    : put.thenCompose(written -> revoke(caller, before).thenApply(any -> written));
        });
    }

    /** Changes an instance if there is one. */
    CompletionStage<@Nullable Registered> change(
            Caller caller, InstanceKey key, @Nullable Registered known, UnaryOperator<Instance> change) {
        if (known == null) {
            return find(caller, key)
                    .thenCompose(found -> found == null
                            ? CompletableFuture.completedFuture(null)
                            : change(caller, key, found, change));
        }
        return replace(caller, key, known, change.apply(known.instance()), known.lease())
                .thenCompose(outcome -> {
                    if (outcome.written() != null) {
                        return CompletableFuture.completedFuture(outcome.written());
                    }
                    return outcome.found() == null
                            ? CompletableFuture.completedFuture(null)
                            : change(caller, key, outcome.found(), change);
                });
    }

    /** Deletes a record with its lease. Returns the revision. */
    CompletionStage<Long> delete(Caller caller, InstanceKey key, Registered last) {
        CompletionStage<KvResult> deleted = last.lease() == 0
                ? replica.write(
                        caller,
                        KvCommand.Kind.DELETE_RANGE,
                        DeleteRangeRequest.newBuilder().setKey(key.bytes()).build())
                : revoke(caller, last.lease());
        return deleted.thenApply(result -> result.isError() && result.error() == KvError.LEASE_NOT_FOUND
                ? last.revision()
                : RefusedException.unlessDone(result).revision());
    }

    /** The lease that an instance has, with its whole time before it; another one if that has ended or was for another time. */
    private CompletionStage<Long> lease(Caller caller, Instance instance, @Nullable Registered known) {
        if (instance.ttlSeconds() == 0 && instance.silence() == null) {
            return CompletableFuture.completedFuture(0L);
        }
        long seconds = instance.ttlSeconds() == 0 ? FOR_EVER_SECONDS : instance.ttlSeconds();
        if (known == null || known.lease() == 0 || known.instance().ttlSeconds() != instance.ttlSeconds()) {
            return grant(caller, seconds);
        }
        return replica.renew(caller, known.lease())
                .thenCompose(
                        left -> left > 0 ? CompletableFuture.completedFuture(known.lease()) : grant(caller, seconds));
    }

    private CompletionStage<Long> grant(Caller caller, long seconds) {
        return StoreOps.grant(replica, caller, Math.max(seconds, minTtlSeconds));
    }

    private CompletionStage<KvResult> revoke(Caller caller, long lease) {
        return replica.write(
                caller,
                KvCommand.Kind.LEASE_REVOKE,
                LeaseRevokeRequest.newBuilder().setID(lease).build());
    }

    /**
     * What became of a change.
     *
     * @param written what is there now; null if something else was there than was known
     * @param found what was there then; null if nothing was
     */
    private record Outcome(
            @Nullable Registered written, @Nullable Registered found) {}

    private CompletionStage<Outcome> replace(
            Caller caller, InstanceKey key, @Nullable Registered known, Instance instance, long lease) {
        InstanceChange change = new InstanceChange(known, instance, lease);
        TxnRequest.Builder request = TxnRequest.newBuilder();
        change.addTo(request);
        return replica.write(caller, KvCommand.Kind.TXN, request.build()).thenCompose(result -> {
            if (result.isError() && result.error() == KvError.LEASE_NOT_FOUND) {
                return find(caller, key).thenApply(found -> new Outcome(null, found)); // it expired just now
            }
            TxnResponse response = RefusedException.unlessDone(result)
                    .toMessage(ResponseHeader.getDefaultInstance(), TxnResponse.parser());
            return CompletableFuture.completedFuture(
                    response.getSucceeded()
                            ? new Outcome(change.madeAt(result.revision()), null)
                            : new Outcome(
                                    null, first(key, response.getResponses(0).getResponseRange())));
        });
    }

    private static @Nullable Registered first(InstanceKey key, RangeResponse response) {
        if (response.getKvsCount() == 0) {
            return null;
        }
        KeyValue written = response.getKvs(0);
        try {
            return StoredInstances.read(key, written);
        } catch (IllegalArgumentException e) {
            // Somebody has put something else there. It is replaced by the next who registers.
            return new Registered(
                    new InstanceBuilder()
                            .namespace(key.namespace())
                            .group(key.group())
                            .service(key.service())
                            .id(key.id())
                            .host("unknown")
                            .build(),
                    written.getLease(),
                    written.getModRevision());
        }
    }
}
