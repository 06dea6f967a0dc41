package io.fairlead.server.service.healthcheck;

import io.fairlead.raft.spi.Worker;
import io.fairlead.raft.spi.Workers;
import io.fairlead.server.RegistryRules;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistryLimits;
import io.fairlead.server.service.registry.SelfPreservation;
import java.time.Clock;

/** Starts the registry with its health checks and heartbeat monitoring. The server and the simulator both use this wiring. */
public final class RegistryServices implements AutoCloseable {
    private static final int MAX_MONITORS = 1_000;

    private final Worker worker;
    private final Worker checksWorker;
    private final InstanceProbe probe;
    private final Registry registry;

    /**
     * Starts them.
     *
     * @param clock for timestamps only
     * @param minTtlSeconds shorter times to live are raised to this
     * @param selfPreservation the one that the replica's lease keeper consults
     * @param probe closed with this
     */
    public RegistryServices(
            Replica replica,
            Workers workers,
            Clock clock,
            long minTtlSeconds,
            RegistryRules rules,
            SelfPreservation selfPreservation,
            InstanceProbe probe) {
        this.probe = probe;
        worker = workers.start("registry");
        checksWorker = workers.start("checks");
        registry = new Registry(replica, clock, worker, minTtlSeconds, rules, selfPreservation);
        ActiveCheck.Context context = new ActiveCheck.Context(registry, probe, checksWorker, replica::nanoTime);
        new LeaderTaskScheduler(
                        replica,
                        registry,
                        checksWorker,
                        RegistryLimits.PROBES.maxInt(),
                        RegistryLimits.PROBES::count,
                        one -> ActiveCheck.of(context, one))
                .start();
        new LeaderTaskScheduler(
                        replica,
                        registry,
                        checksWorker,
                        MAX_MONITORS,
                        () -> {},
                        one -> MissedHeartbeatMonitor.of(replica, registry, one))
                .start();
    }

    /** The registry. */
    public Registry registry() {
        return registry;
    }

    /** The registry's worker, which protocol adapters share for their timers. */
    public Worker worker() {
        return worker;
    }

    @Override
    public void close() {
        checksWorker.close();
        probe.close();
        worker.close();
    }
}
