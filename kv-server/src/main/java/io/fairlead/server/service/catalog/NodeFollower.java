package io.fairlead.server.service.catalog;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.server.replica.JobRun;
import io.fairlead.server.replica.LeaderJobs;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.registry.FencingToken;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.Node;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistryEvent;
import io.fairlead.server.service.registry.RegistrySnapshot;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * Writes a node's health and address into the records of its instances, while this member is the leader. Every protocol
 * therefore sees a node's failure as a change of the instances that it watches. A new leader completes what the
 * previous one has left.
 *
 * <p><b>Threads:</b> the worker of the leader jobs; changes are noted on the store's watch thread.
 */
public final class NodeFollower {
    private static final Duration INTERVAL = Duration.ofMillis(250);
    private static final int MAX_WRITES_IN_FLIGHT = 128;

    /** With more changed nodes than this, all instances are visited instead. */
    private static final int MAX_NOTED_NODES = 1_024;

    private final Replica replica;
    private final Registry registry;
    private final LeaderJobs.Job job;
    private final Set<String> changedNodes = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean needsScan = new AtomicBoolean();

    /** Starts to follow the nodes. */
    public NodeFollower(Replica replica, Registry registry, LeaderJobs jobs) {
        this.replica = replica;
        this.registry = registry;
        job = jobs.every(INTERVAL, "node-health", this::update);
        registry.addListener(this::onEvents);
        registry.addNodeListener(this::onNodeEvents);
    }

    private void onNodeEvents(List<RegistryEvent> events) {
        if (replica.leaderTerm() != 0) {
            events.forEach(event -> note(Node.of(event.instance()).name()));
            job.runSoon();
        }
    }

    private void onEvents(List<RegistryEvent> events) {
        if (replica.leaderTerm() == 0) {
            return;
        }
        boolean isRelevant = events.isEmpty();
        needsScan.compareAndSet(false, events.isEmpty());
        for (RegistryEvent event : events) {
            if (registry.localSnapshot().nodes().isOutdated(event.instance())) {
                note(event.instance().instance().nodeName()); // It has registered while its node changed.
                isRelevant = true;
            }
        }
        if (isRelevant) {
            job.runSoon();
        }
    }

    private void note(String node) {
        if (changedNodes.size() < MAX_NOTED_NODES) {
            changedNodes.add(node);
        } else {
            needsScan.set(true);
        }
    }

    private CompletionStage<?> update(JobRun run) {
        // Taken before the snapshot, so that a change in between is noted again.
        boolean scans = needsScan.getAndSet(false) || run.isFirstInTerm();
        List<String> nodes = List.copyOf(changedNodes);
        nodes.forEach(changedNodes::remove);
        RegistrySnapshot snapshot = registry.localSnapshot();
        Stream<RegisteredInstance> candidates =
                scans ? snapshot.instances() : nodes.stream().flatMap(snapshot::instancesOn);
        List<RegisteredInstance> outdated = candidates
                .filter(snapshot.nodes()::isOutdated)
                .limit(MAX_WRITES_IN_FLIGHT)
                .toList();
        if (outdated.isEmpty()) {
            return completedFuture(null);
        }
        needsScan.compareAndSet(false, scans);
        nodes.forEach(this::note);
        CompletableFuture<?>[] writes =
                outdated.stream().map(one -> write(run, one, snapshot)).toArray(CompletableFuture[]::new);
        return CompletableFuture.allOf(writes).thenRun(() -> {
            // Without progress, the next attempt waits for the interval.
            if (registry.localSnapshot().revision() > snapshot.revision()) {
                job.runSoon();
            }
        });
    }

    private CompletableFuture<?> write(JobRun run, RegisteredInstance registered, RegistrySnapshot snapshot) {
        Instance instance = registered.instance();
        Instance followed = snapshot.nodes().applyTo(instance);
        String what = followed.nodeDown() == instance.nodeDown()
                ? "has a new address"
                : followed.nodeDown() ? "is down" : "is up";
        return registry.change(
                        FencingToken.of(registered, run.term()),
                        instance.key(),
                        "node '" + instance.nodeName() + "' " + what,
                        same -> followed)
                .toCompletableFuture();
    }
}
