package io.fairlead.store;

import io.fairlead.kv.local.Backend;
import io.fairlead.kv.remote.MemberState;
import io.fairlead.kv.remote.ReplicationState;
import io.fairlead.store.StoreException.Reason;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Reports whether a store is ready, healthy or stopped. <b>Threads:</b> any; nothing blocks. */
final class StoreState implements Backend.Listener {
    private static final long POLL_NANOS = 10_000_000;

    private final StoreBackend backend;
    private final CompletableFuture<RuntimeException> stopped = new CompletableFuture<>();
    private final Set<CompletableFuture<?>> pending = ConcurrentHashMap.newKeySet();

    StoreState(StoreBackend backend) {
        this.backend = backend;
        backend.addListener(this);
    }

    /** Returns the future of an operation that the request timeout does not limit. It fails when the store stops. */
    @SuppressWarnings("CollectionUndefinedEquality") // Futures are compared by identity.
    CompletableFuture<Boolean> newOperation() {
        CompletableFuture<Boolean> operation = new CompletableFuture<>();
        pending.add(operation);
        var unused = operation.whenComplete((done, failure) -> pending.remove(operation));
        RuntimeException cause = backend.stopCause();
        if (cause != null) {
            operation.completeExceptionally(cause);
        }
        return operation;
    }

    @Override
    public void onStopped(RuntimeException cause) {
        pending.forEach(operation -> operation.completeExceptionally(cause));
        stopped.complete(cause);
    }

    CompletionStage<RuntimeException> stopped() {
        return stopped;
    }

    CompletionStage<Boolean> whenReady(Duration timeout) {
        CompletableFuture<Boolean> ready = newOperation();
        pollReady(ready, System.nanoTime(), TimeUnit.NANOSECONDS.convert(timeout));
        return ready;
    }

    private void pollReady(CompletableFuture<Boolean> ready, long startNanos, long timeoutNanos) {
        backend.rejection().ifPresent(ready::completeExceptionally);
        if (backend.isReady()) {
            ready.complete(true);
        } else if (System.nanoTime() - startNanos >= timeoutNanos) {
            ready.completeExceptionally(
                    new StoreException(Reason.UNAVAILABLE, "the store is not ready: " + backend.problem()));
        } else if (!ready.isDone()) {
            backend.worker().schedule(POLL_NANOS, () -> pollReady(ready, startNanos, timeoutNanos));
        }
    }

    StoreStatus status() {
        RuntimeException cause = backend.stopCause();
        ReplicationState replication = backend.replication();
        ClusterStatus cluster = describe(replication);
        StoreStatus.State running = backend.isReady() ? StoreStatus.State.READY : StoreStatus.State.UNAVAILABLE;
        return new StoreStatus(
                cause == null ? running : StoreStatus.State.STOPPED,
                backend.address(),
                cluster.members().stream()
                        .filter(member -> member.isLeader() && cause == null)
                        .map(ClusterStatus.Member::address)
                        .findFirst(),
                cluster.members().stream().map(ClusterStatus.Member::address).toList(),
                backend.revision(),
                Optional.ofNullable(cause == null ? problem(replication, cluster) : cause.getMessage())
                        .filter(text -> !text.isEmpty()));
    }

    private String problem(ReplicationState replication, ClusterStatus cluster) {
        String problem = backend.problem();
        List<String> unreachable = replication.getMembersList().stream()
                .filter(member -> member.hasReachable() && !member.getReachable())
                .map(MemberState::getAddress)
                .sorted()
                .toList();
        return problem.isEmpty() && !unreachable.isEmpty()
                ? "cannot reach " + String.join(", ", unreachable) + "; " + cluster.failureTolerance()
                        + " more members may fail"
                : problem;
    }

    ClusterStatus clusterStatus() {
        return describe(backend.replication());
    }

    private static ClusterStatus describe(ReplicationState state) {
        List<MemberState> voters =
                state.getMembersList().stream().filter(MemberState::getVoter).toList();
        long working = voters.stream()
                .filter(voter -> voter.getReachable() && !voter.getRepairing())
                .count();
        return new ClusterStatus(
                state.getMembersList().stream()
                        .map(member -> new ClusterStatus.Member(
                                member.getAddress(),
                                member.getLeader(),
                                member.getVoter(),
                                member.getReachable(),
                                member.getLagEntries()))
                        .sorted(Comparator.comparing(ClusterStatus.Member::address))
                        .toList(),
                voters.stream().anyMatch(MemberState::getLeader)
                        ? (int) Math.max(0, working - (voters.size() / 2 + 1))
                        : 0);
    }

    Map<String, Number> metrics() {
        Map<String, Number> values = new TreeMap<>();
        ClusterStatus cluster = clusterStatus();
        backend.addMetrics(values);
        values.put("store.ready", backend.isReady() ? 1L : 0L);
        values.put("store.revision", backend.revision());
        values.put("store.members", (long) cluster.members().size());
        values.put(
                "store.members_reachable",
                cluster.members().stream()
                        .filter(ClusterStatus.Member::isReachable)
                        .count());
        values.put("store.failure_tolerance", (long) cluster.failureTolerance());
        values.put(
                "store.max_member_lag_entries",
                cluster.members().stream()
                        .mapToLong(ClusterStatus.Member::lagEntries)
                        .max()
                        .orElse(0));
        return Collections.unmodifiableMap(values);
    }
}
