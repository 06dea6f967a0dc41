package io.fairlead.server.service.healthcheck;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.raft.spi.Worker;
import io.fairlead.server.common.Failures;
import io.fairlead.server.service.registry.FencingToken;
import io.fairlead.server.service.registry.HealthCheck;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Probes one instance during one term, and records changes of its health. The instance is deregistered only after this
 * leader has seen it fail for all of {@code leaveAfterSeconds}; time without probes does not count.
 *
 * <p><b>Threads:</b> the worker of its scheduler.
 */
final class ActiveCheck implements LeaderTaskScheduler.Task {
    /** The reason is stored in the instance, and can quote what the target has sent. */
    private static final int MAX_REASON_LENGTH = 200;

    private final Context context;
    private final int keyHash;
    private final String host;
    private final int port;
    private final long registeredMillis;
    private final HealthCheck check;
    private int failures;
    private @Nullable Long unhealthySinceNanos;

    /** What all checks share. */
    record Context(Registry registry, InstanceProbe probe, Worker worker, LongSupplier nanoTime) {}

    private ActiveCheck(Context context, Instance target, HealthCheck check) {
        this.context = context;
        this.keyHash = target.key().hashCode();
        this.host = target.host();
        this.port = target.primaryPort();
        this.registeredMillis = target.registeredMillis();
        this.check = check;
    }

    /** The check of an instance; null if it has none. */
    static @Nullable ActiveCheck of(Context context, RegisteredInstance registered) {
        HealthCheck check = registered.instance().check();
        return check == null ? null : new ActiveCheck(context, registered.instance(), check);
    }

    /** Spreads the probes over their interval when this member becomes the leader. */
    @Override
    public long firstDelayNanos() {
        return TimeUnit.MILLISECONDS.toNanos(Math.floorMod(keyHash, check.intervalSeconds() * 1000L));
    }

    @Override
    public boolean appliesTo(RegisteredInstance registered) {
        Instance now = registered.instance();
        return check.equals(now.check())
                && now.host().equals(host)
                && now.primaryPort() == port
                && now.registeredMillis() == registeredMillis;
    }

    @Override
    public CompletionStage<Long> run(RegisteredInstance registered, long term) {
        long startedNanos = context.nanoTime.getAsLong();
        CompletionStage<Void> probed = context.probe.probe(registered.instance(), check);
        for (HealthCheck further : check.further()) {
            probed = probed.thenAcceptBoth(context.probe.probe(registered.instance(), further), (one, other) -> {});
        }
        return probed.handleAsync(
                        (none, failure) -> recordResult(registered, term, startedNanos, failure),
                        context.worker::execute)
                .thenCompose(written -> written)
                .thenApplyAsync(any -> nextDelayNanos(startedNanos), context.worker::execute);
    }

    private CompletionStage<?> recordResult(
            RegisteredInstance registered, long term, long startedNanos, @Nullable Throwable failure) {
        Instance instance = registered.instance();
        failures = failure == null ? 0 : Math.min(failures, Integer.MAX_VALUE - 1) + 1;
        boolean isHealthy = failure == null || (instance.healthy() && failures < check.failures());
        if (isHealthy) {
            unhealthySinceNanos = null;
        } else if (unhealthySinceNanos == null) {
            unhealthySinceNanos = context.nanoTime.getAsLong();
        }
        FencingToken fencingToken = FencingToken.of(registered, term);
        if (isHealthy != instance.healthy()) {
            String description =
                    failure == null ? "health check passed again" : "health check failed: " + reason(failure);
            return context.registry.change(
                    fencingToken,
                    instance.key(),
                    description,
                    old -> old.toBuilder().healthy(isHealthy).build());
        }
        // By the start of the probe: one that timed out while this process was paused must not be the last.
        return nanosUntilEviction(startedNanos) <= 0
                ? context.registry.evict(fencingToken, instance.key(), "health check failed for too long")
                : completedFuture(true);
    }

    private long nanosUntilEviction(long now) {
        return unhealthySinceNanos == null || check.leaveAfterSeconds() <= 0
                ? Long.MAX_VALUE
                : TimeUnit.SECONDS.toNanos(check.leaveAfterSeconds()) - Math.max(0, now - unhealthySinceNanos);
    }

    private long nextDelayNanos(long startedNanos) {
        long now = context.nanoTime.getAsLong();
        long interval = TimeUnit.SECONDS.toNanos(check.intervalSeconds()) - (now - startedNanos);
        return Math.min(interval, nanosUntilEviction(now));
    }

    private static String reason(Throwable failure) {
        Throwable cause = Failures.unwrap(failure);
        String reason = cause.getMessage() == null ? cause.toString() : cause.getMessage();
        return reason.length() > MAX_REASON_LENGTH ? reason.substring(0, MAX_REASON_LENGTH) + "..." : reason;
    }
}
