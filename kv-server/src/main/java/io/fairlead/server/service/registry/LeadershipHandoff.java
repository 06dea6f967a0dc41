package io.fairlead.server.service.registry;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.raft.message.FollowerStatus;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.common.Failures;
import io.fairlead.server.replica.AtomicWrites;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.ServerReads;
import io.fairlead.server.replica.StoreOps;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership away from a member whose heap cannot hold the registry, because such a leader expires no
 * instances. Each such member first stores a marker, and a member with a marker is never chosen. The transfers
 * therefore end even if the registry fits no member, and resume when one removes its marker.
 *
 * <p><b>Threads:</b> any; one step at a time.
 */
final class LeadershipHandoff {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipHandoff.class);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** Writes wait during a transfer, so one that fails must not be repeated often. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Replica replica;
    private final RegistryCache cache;
    private final Worker worker;

    LeadershipHandoff(Replica replica, RegistryCache cache, Worker worker) {
        this.replica = replica;
        this.cache = cache;
        this.worker = worker;
    }

    void start() {
        worker.execute(this::tick);
    }

    private void tick() {
        var unused = step().whenCompleteAsync(
                        (done, failure) -> {
                            if (failure != null && cache.isDropped()) {
                                LOG.warn(
                                        "cannot leave leadership to a member with a larger heap yet: cause={}",
                                        Failures.unwrap(failure).toString());
                            }
                            worker.schedule(failure == null ? INTERVAL_NANOS : RETRY_NANOS, this::tick);
                        },
                        worker::execute);
    }

    private CompletionStage<?> step() {
        long self = replica.memberId();
        return read(store -> hasMarker(store, self)).thenCompose(hasMarker -> {
            if (!cache.isDropped()) {
                return hasMarker && !cache.isLoading() && replica.hasCaughtUp()
                        ? write(StoreOps.delete(markerOf(self)))
                        : completedFuture(null);
            }
            if (!hasMarker) {
                return write(StoreOps.put(markerOf(self), ByteString.EMPTY, 0));
            }
            return replica.followers()
                    .thenCompose(followers -> read(store -> successor(store, followers)))
                    .thenCompose(successor -> successor.map(this::transferTo).orElseGet(() -> completedFuture(null)));
        });
    }

    private Optional<Long> successor(KvStore store, List<FollowerStatus> followers) {
        return followers.stream()
                .filter(one -> one.isIntact() && one.sinceContactNanos() < MAX_SILENCE_NANOS)
                .filter(one -> replica.configuration().isVoter(one.member()) && !hasMarker(store, one.member()))
                .max(Comparator.comparingLong(FollowerStatus::matchIndex))
                .map(FollowerStatus::member);
    }

    private CompletionStage<Void> transferTo(long member) {
        LOG.warn(
                "transferring leadership because the service registry does not fit the heap: target={}",
                Long.toHexString(member));
        return replica.moveLeader(Caller.SERVER, member);
    }

    private static String markerOf(long member) {
        return SystemKeys.MEMBERS_WITHOUT_REGISTRY + Long.toHexString(member);
    }

    private static boolean hasMarker(KvStore store, long member) {
        return store.storedSize(ByteString.copyFromUtf8(markerOf(member))) > 0;
    }

    private <T> CompletionStage<T> read(Function<KvStore, T> read) {
        return ServerReads.localShort(replica, read);
    }

    private CompletionStage<Void> write(RequestOp operation) {
        AtomicWriteRequest.Builder write =
                AtomicWriteRequest.newBuilder().setIgnoresQuota(true).setChangesHealth(true);
        write.getTxnBuilder().addSuccess(operation);
        return AtomicWrites.execute(replica, Caller.SERVER, write.build()).thenAccept(response -> {});
    }
}
