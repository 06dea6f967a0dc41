package io.fairlead.server.service.healthcheck;

import io.fairlead.raft.spi.Worker;
import io.fairlead.raft.spi.Workers;
import io.fairlead.server.RegistryRules;
import io.fairlead.server.replica.LeaderJobs;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.catalog.NodeFollower;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.SelfPreservation;
import java.time.Clock;
import java.util.List;
import java.util.stream.Stream;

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
     * @param probeStatistics counts this member's probes
     */
    public RegistryServices(
            Replica replica,
            Workers workers,
            LeaderJobs jobs,
            Clock clock,
            long minTtlSeconds,
            RegistryRules rules,
            SelfPreservation selfPreservation,
            InstanceProbe probe,
            TaskStatistics probeStatistics) {
        this.probe = probe;
        worker = workers.start("registry");
        checksWorker = workers.start("checks");
        registry = new Registry(replica, clock, worker, jobs, minTtlSeconds, rules, selfPreservation);
        selfPreservation.testConnectionsWith(new ConnectionTests(probe, checksWorker)::test);
        new NodeFollower(replica, registry, jobs);
        ProbeTasks probes = new ProbeTasks(replica, registry, selfPreservation, checksWorker, probe, probeStatistics);
        probes.start();
        TaskQueue monitors =
                new TaskQueue(checksWorker, replica::nanoTime, () -> MAX_MONITORS, new TaskStatistics(() -> {}));
        new TaskScheduler(registry, checksWorker, monitors, new LeaderTasks(replica, probes.context())).start();
    }

    /** The leader watches over the checks that clients report, and removes instances for critical checks. */
    private record LeaderTasks(Replica replica, ActiveCheck.Context context) implements TaskScheduler.Source {
        @Override
        public long epoch() {
            return replica.leaderTerm();
        }

        @Override
        public List<TaskScheduler.Task> tasksOf(RegisteredInstance registered) {
            long term = replica.leaderTerm();
            return term == 0
                    ? List.of()
                    : Stream.<TaskScheduler.Task>concat(
                                    MissedHeartbeatMonitor.of(context, term, registered),
                                    CriticalCheckMonitor.of(context, term, registered))
                            .toList();
        }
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
