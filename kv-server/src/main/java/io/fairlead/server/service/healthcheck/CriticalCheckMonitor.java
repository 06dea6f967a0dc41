package io.fairlead.server.service.healthcheck;

import io.fairlead.server.service.registry.CheckStatus;
import io.fairlead.server.service.registry.FencingToken;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.RegisteredInstance;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * On the leader, deregisters an instance whose check has been critical for too long, unless self-preservation keeps it.
 * For a probed check the members measure the time, and {@linkplain ProbeReports vote}. For a reported one, the time starts
 * again in each term, and time without a quorum does not count. If heartbeats stop, the lease removes the instance instead.
 */
record CriticalCheckMonitor(
        ActiveCheck.Context context,
        long term,
        long registeredMillis,
        String checkId,
        long millis,
        boolean isProbed,
        long sinceMillis,
        long sinceRevision)
        implements TaskScheduler.Task {
    private static final long MIN_DELAY_MILLIS = 250;
    private static final long MAX_RETRY_MILLIS = 2_000;

    /** The monitors for the critical checks of an instance. */
    static Stream<CriticalCheckMonitor> of(ActiveCheck.Context context, long term, RegisteredInstance registered) {
        Instance instance = registered.instance();
        return instance.checks().stream()
                .filter(check -> check.status() == CheckStatus.CRITICAL
                        && check.definition().deregisterAfterMillis() > 0
                        && !(check.expired() && check.usesInstanceLease())
                        && !instance.key().isNode())
                .map(check -> new CriticalCheckMonitor(
                        context,
                        term,
                        instance.registeredMillis(),
                        check.id(),
                        check.definition().deregisterAfterMillis(),
                        check.kind().isProbed(),
                        context.replica().leaseClock().millis(),
                        registered.revision()));
    }

    @Override
    public Object subject() {
        return List.of(term, registeredMillis, checkId, millis, isProbed);
    }

    @Override
    public long firstDelayNanos() {
        return TimeUnit.MILLISECONDS.toNanos(isProbed ? MIN_DELAY_MILLIS : millis);
    }

    @Override
    public CompletionStage<Long> run(RegisteredInstance registered) {
        long left = millis - (context.replica().leaseClock().confirmedMillis() - sinceMillis);
        boolean isDue = isProbed
                ? context.reports().isRemovalConfirmed(registered.instance(), checkId, sinceRevision)
                : left <= 0;
        if (!isDue || context.selfPreservation().holds(registered)) {
            // Votes can come early, because the members may have started to measure in an earlier term.
            long delay = isDue || left <= 0
                    ? Math.min(-left / 10, MAX_RETRY_MILLIS)
                    : isProbed ? Math.min(left, millis / 20) : left;
            return CompletableFuture.completedFuture(TimeUnit.MILLISECONDS.toNanos(Math.max(delay, MIN_DELAY_MILLIS)));
        }
        return context.registry()
                .evict(
                        FencingToken.of(registered, term),
                        registered.instance().key(),
                        "health check failed for too long")
                .thenApply(any -> 0L);
    }
}
