package io.fairlead.server.service.healthcheck;

import io.fairlead.raft.spi.Worker;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.SelfPreservation;
import java.util.List;

/** Runs this member's share of the probes. <b>Threads:</b> its worker. */
final class ProbeTasks implements TaskScheduler.Source {
    private final TaskScheduler scheduler;
    private final ActiveCheck.Context context;

    ProbeTasks(
            Replica replica,
            Registry registry,
            SelfPreservation selfPreservation,
            Worker worker,
            InstanceProbe probe,
            TaskStatistics statistics) {
        TaskQueue queue = new TaskQueue(worker, replica::nanoTime, probe::capacity, statistics);
        scheduler = new TaskScheduler(registry, worker, queue, this);
        ProberRoster roster = new ProberRoster(replica, registry, worker, this::onRosterRead);
        context = new ActiveCheck.Context(
                replica,
                registry,
                selfPreservation,
                roster,
                new ProbeReports(replica, roster),
                probe,
                worker,
                statistics);
    }

    private void onRosterRead() {
        scheduler.scanIfNeeded();
        context.reports().deleteAbandoned();
    }

    ActiveCheck.Context context() {
        return context;
    }

    void start() {
        scheduler.start();
    }

    @Override
    public long epoch() {
        return context.roster().epoch();
    }

    @Override
    public List<TaskScheduler.Task> tasksOf(RegisteredInstance instance) {
        return ActiveCheck.of(context, instance);
    }
}
