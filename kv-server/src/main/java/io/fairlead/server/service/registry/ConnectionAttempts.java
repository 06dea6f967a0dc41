package io.fairlead.server.service.registry;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The leader's recent attempts to connect to instances that seem live. Times are milliseconds of its lease clock.
 *
 * <p><b>Threads:</b> one at a time.
 */
final class ConnectionAttempts {
    /** For how long a result is kept, which is also the time between two attempts. */
    private static final long KEPT_MILLIS = 1_000;

    private final Function<Instance, CompletionStage<Reachability>> connector;
    private final Map<InstanceKey, Attempt> attempts = new HashMap<>();

    private record Attempt(long startedAt, CompletableFuture<Reachability> result) {}

    ConnectionAttempts(Function<Instance, CompletionStage<Reachability>> connector) {
        this.connector = connector;
    }

    /** Whether an instance has accepted a connection since a given time. Starts an attempt unless there is a recent one. */
    boolean hasAcceptedSince(Instance instance, long since, long now) {
        Attempt last = attempts.computeIfAbsent(
                instance.key(),
                any -> new Attempt(now, connector.apply(instance).toCompletableFuture()));
        return last.startedAt >= since && last.result.getNow(Reachability.UNKNOWN) == Reachability.CONNECTED;
    }

    void forgetOld(long now) {
        attempts.values().removeIf(one -> one.result.isDone() && now - one.startedAt > KEPT_MILLIS);
    }
}
