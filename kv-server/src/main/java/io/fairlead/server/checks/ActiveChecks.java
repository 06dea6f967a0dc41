package io.fairlead.server.checks;

import io.fairlead.raft.spi.Worker;
import io.fairlead.server.registry.Directory;
import io.fairlead.server.registry.HealthCheck;
import io.fairlead.server.registry.Instance;
import io.fairlead.server.registry.InstanceKey;
import io.fairlead.server.registry.Registered;
import io.fairlead.server.registry.Registry;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import java.time.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks instances that want to be asked, while this member leads. What it finds is written down when it changes: an instance
 * that fails as often as its check says is not available until it answers again.
 *
 * <p><b>Threads:</b> its worker owns everything here.
 */
public final class ActiveChecks implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ActiveChecks.class);
    private static final long TICK_NANOS = 1_000_000_000;

    /** More wait for their turn. */
    private static final int MAX_UNDER_WAY = 256;

    private final Registry registry;
    private final BooleanSupplier isLeader;
    private final Worker worker;
    private final Clock clock;
    private final CheckGuard guard;
    private @Nullable NetworkProbe network;
    private Map<InstanceKey, Turn> turns = new HashMap<>();
    private int underWay;

    /** When an instance is asked next, and how it has done. */
    private static final class Turn {
        private long nextMillis;
        private int failures;
        private boolean isUnderWay;

        Turn(long nextMillis) {
            this.nextMillis = nextMillis;
        }
    }

    /** Asks over the network from now on, whenever {@code isLeader}. */
    public ActiveChecks(Registry registry, BooleanSupplier isLeader, CheckGuard guard, Worker worker, Clock clock) {
        this.registry = registry;
        this.isLeader = isLeader;
        this.worker = worker;
        this.clock = clock;
        this.guard = guard;
        worker.execute(this::tick);
    }

    private void tick() {
        worker.schedule(TICK_NANOS, this::tick);
        if (!isLeader.getAsBoolean()) {
            turns.clear();
            return;
        }
        var unused = registry.directory(Caller.SERVER, InstanceKey.all(), Replica.Freshness.LOCAL)
                .whenComplete((directory, failure) -> {
                    if (failure == null) {
                        worker.execute(() -> look(directory));
                    }
                });
    }

    private void look(Directory directory) {
        long now = clock.millis();
        Map<InstanceKey, Turn> present = new HashMap<>();
        directory.instances().forEach(registered -> {
            Instance instance = registered.instance();
            HealthCheck check = instance.check();
            if (check != null) {
                InstanceKey key = instance.key();
                Turn turn = turns.get(key);
                present.put(key, turn == null ? new Turn(now + spread(key, check)) : turn);
            }
        });
        turns = present;
        present.forEach((key, turn) -> {
            Registered registered = directory.find(key);
            if (registered != null && hasFailedForLong(registered.instance(), now)) {
                var unused = registry.deregister(Caller.SERVER, key, "its check has failed for long");
            } else if (registered != null && !turn.isUnderWay && turn.nextMillis <= now && underWay < MAX_UNDER_WAY) {
                ask(registered.instance(), turn);
            }
        });
    }

    private static boolean hasFailedForLong(Instance instance, long now) {
        HealthCheck check = instance.check();
        return check != null
                && !instance.healthy()
                && check.leaveAfterSeconds() > 0
                && now - instance.change().atMillis() > check.leaveAfterSeconds() * 1000;
    }

    /** So that not all are asked in the same moment when this member begins to lead. */
    private static long spread(InstanceKey key, HealthCheck check) {
        return Math.floorMod(key.hashCode(), check.intervalSeconds() * 1000L);
    }

    /** Most clusters ask nobody: what that takes is there from the first question on. */
    private GuardedProbe probe() {
        NetworkProbe probe = network == null ? new NetworkProbe() : network;
        network = probe;
        return new GuardedProbe(probe::addressOf, guard, probe);
    }

    private void ask(Instance instance, Turn turn) {
        HealthCheck check = instance.check();
        if (check == null) {
            return;
        }
        turn.isUnderWay = true;
        underWay++;
        turn.nextMillis = clock.millis() + check.intervalSeconds() * 1000L;
        CompletionStage<Void> asked = probe().ask(instance, check);
        for (HealthCheck further : check.further()) {
            asked = asked.thenAcceptBoth(probe().ask(instance, further), (one, other) -> {});
        }
        var unused = asked.handle((done, failure) -> {
            worker.execute(() -> answered(instance, check, turn, failure));
            return true;
        });
    }

    private void answered(Instance instance, HealthCheck check, Turn turn, @Nullable Throwable failure) {
        turn.isUnderWay = false;
        underWay--;
        turn.failures = failure == null ? 0 : turn.failures + 1;
        boolean isHealthy = failure == null || (instance.healthy() && turn.failures < check.failures());
        if (isHealthy == instance.healthy() || !isLeader.getAsBoolean()) {
            return;
        }
        String why = failure == null ? "its check succeeds again" : "its check fails: " + reason(failure);
        var unused = registry.change(
                        Caller.SERVER,
                        instance.key(),
                        why,
                        old -> old.toBuilder().healthy(isHealthy).build())
                .exceptionally(problem -> {
                    LOG.debug("what a check found could not be written down: {}", instance.key(), problem);
                    return null; // It will be found again.
                });
    }

    private static String reason(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }

    @Override
    public void close() {
        worker.close();
        if (network != null) {
            network.close();
        }
    }
}
