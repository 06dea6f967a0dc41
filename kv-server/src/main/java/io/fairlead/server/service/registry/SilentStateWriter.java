package io.fairlead.server.service.registry;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.kv.Feature;
import io.fairlead.server.replica.JobRun;
import io.fairlead.server.replica.LeaderJobs;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.registry.SilentInstances.Decision;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Writes the decisions of {@link SilentInstances} to the instances' records.
 *
 * <p><b>Threads:</b> the worker of the leader jobs.
 */
final class SilentStateWriter {
    /** Only for retries: a decision starts a run at once. */
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private static final int MAX_WRITES_IN_FLIGHT = 128;

    private final Replica replica;
    private final Registry registry;
    private final SelfPreservation selfPreservation;
    private final LeaderJobs.Job job;

    SilentStateWriter(Replica replica, Registry registry, SelfPreservation selfPreservation, LeaderJobs jobs) {
        this.replica = replica;
        this.registry = registry;
        this.selfPreservation = selfPreservation;
        job = jobs.every(INTERVAL, "silent-instances", this::write);
        selfPreservation.whenDecided(job::runSoon);
    }

    private CompletionStage<?> write(JobRun run) {
        List<Decision> decisions = selfPreservation.takeDecisions(run.term(), MAX_WRITES_IN_FLIGHT);
        if (decisions.isEmpty() || !replica.supports(Feature.SILENT_INSTANCES)) {
            return completedFuture(null);
        }
        CompletableFuture<?>[] writes = decisions.stream()
                .map(decision -> registry.change(
                                FencingToken.of(decision.reviewed(), run.term()),
                                decision.reviewed().instance().key(),
                                decision.reason(),
                                decision::applyTo)
                        .toCompletableFuture())
                .toArray(CompletableFuture[]::new);
        return CompletableFuture.allOf(writes).thenRun(job::runSoon);
    }
}
