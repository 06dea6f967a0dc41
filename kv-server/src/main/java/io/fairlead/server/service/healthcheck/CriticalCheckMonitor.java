package io.fairlead.server.service.healthcheck;

import io.fairlead.kv.lease.QuorumClock;
import io.fairlead.server.service.registry.CheckStatus;
import io.fairlead.server.service.registry.FencingToken;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * On the leader, deregisters an instance whose client has left a check critical for too long. The time starts again in
 * each term, and time without a quorum does not count.
 *
 * <p>If the heartbeats of an instance stop, its lease removes it instead, so that self-preservation applies.
 */
record CriticalCheckMonitor(
        Registry registry,
        QuorumClock clock,
        long term,
        long registeredMillis,
        String checkId,
        long millis,
        long sinceMillis)
        implements TaskScheduler.Task {
    private static final long MIN_DELAY_MILLIS = 250;

    /** The monitors for the critical checks of an instance that are not probed. */
    static Stream<CriticalCheckMonitor> of(Registry registry, QuorumClock clock, long term, Instance instance) {
        return instance.checks().stream()
                .filter(check -> check.status() == CheckStatus.CRITICAL
                        && !check.kind().isProbed()
                        && check.definition().deregisterAfterMillis() > 0
                        && !(check.expired() && check.usesInstanceLease())
                        && !instance.key().isNode())
                .map(check -> new CriticalCheckMonitor(
                        registry,
                        clock,
                        term,
                        instance.registeredMillis(),
                        check.id(),
                        check.definition().deregisterAfterMillis(),
                        clock.millis()));
    }

    @Override
    public Object subject() {
        return List.of(term, registeredMillis, checkId, millis);
    }

    @Override
    public long firstDelayNanos() {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }

    @Override
    public CompletionStage<Long> run(RegisteredInstance registered) {
        long left = millis - (clock.confirmedMillis() - sinceMillis);
        if (left > 0) {
            return CompletableFuture.completedFuture(TimeUnit.MILLISECONDS.toNanos(Math.max(left, MIN_DELAY_MILLIS)));
        }
        return registry.evict(
                        FencingToken.of(registered, term),
                        registered.instance().key(),
                        "health check failed for too long")
                .thenApply(any -> 0L);
    }
}
