package io.fairlead.server.service.healthcheck;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.kv.Feature;
import io.fairlead.server.replica.ServerReads;
import io.fairlead.server.service.registry.Check;
import io.fairlead.server.service.registry.CheckKind;
import io.fairlead.server.service.registry.CheckLeases;
import io.fairlead.server.service.registry.FencingToken;
import io.fairlead.server.service.registry.HeartbeatTimeout;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.SilentState;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * On the leader, records that the time of a TTL check or of an instance's heartbeat timeout has passed. It runs when the
 * time can have passed, not earlier.
 *
 * @param checkId the TTL check; empty for the heartbeat timeout of an instance that has none
 * @param lease measures the time since the last heartbeat
 */
record MissedHeartbeatMonitor(ActiveCheck.Context context, long term, String checkId, long lease, long millis)
        implements TaskScheduler.Task {

    /** The monitors for the times of an instance that have not passed yet. */
    static Stream<MissedHeartbeatMonitor> of(ActiveCheck.Context context, long term, RegisteredInstance registered) {
        List<Check> checks = registered.instance().checks();
        HeartbeatTimeout timeout = registered.instance().silence();
        Stream<MissedHeartbeatMonitor> ofChecks = checks.stream()
                .filter(check -> check.kind() == CheckKind.TTL && !check.expired())
                .map(check -> new MissedHeartbeatMonitor(
                        context,
                        term,
                        check.id(),
                        CheckLeases.leaseOf(registered, check),
                        check.definition().ttlMillis()));
        if (timeout == null
                || timeout.isOver()
                || registered.lease() == 0
                || checks.stream().anyMatch(Check::usesInstanceLease)) {
            return ofChecks;
        }
        long millis = timeout.afterMillis();
        return Stream.concat(
                ofChecks, Stream.of(new MissedHeartbeatMonitor(context, term, "", registered.lease(), millis)));
    }

    @Override
    public Object subject() {
        return this;
    }

    @Override
    public long firstDelayNanos() {
        return 0;
    }

    @Override
    public CompletionStage<Long> run(RegisteredInstance registered) {
        AtomicBoolean isTried = new AtomicBoolean();
        return context.replica()
                .ifLeaseIdle(lease, millis, () -> {
                    isTried.set(true);
                    return expire(registered);
                })
                .thenCompose(left -> left > 0 || isTried.get() || lease == registered.lease()
                        ? completedFuture(TimeUnit.MILLISECONDS.toNanos(left))
                        : expireIfLeaseIsGone(registered));
    }

    /** A check's own lease can end without its record, for example while no leader has the registry in memory. */
    private CompletionStage<Long> expireIfLeaseIsGone(RegisteredInstance registered) {
        return ServerReads.localShort(
                        context.replica(), store -> store.lease(lease).isEmpty())
                .thenCompose(isGone -> isGone ? expire(registered).thenApply(any -> 0L) : completedFuture(0L));
    }

    private CompletionStage<?> expire(RegisteredInstance registered) {
        SilentState state = lease == registered.lease() && context.replica().supports(Feature.SILENT_INSTANCES)
                ? context.selfPreservation().stateAfterTimeout(registered, millis)
                : SilentState.NONE;
        if (state == null) {
            return completedFuture(false); // The next run asks again.
        }
        return context.registry()
                .change(
                        FencingToken.of(registered, term),
                        registered.instance().key(),
                        "no heartbeat for " + (millis + 999) / 1000 + " s",
                        old -> old.silenced(
                                checkId.isEmpty()
                                        ? old.withTimedOut(true)
                                        : old.withEachCheck(
                                                check -> check.id().equals(checkId) ? check.asExpired() : check),
                                state));
    }
}
