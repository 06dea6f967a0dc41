package io.fairlead.server.service.catalog;

import io.fairlead.raft.spi.Worker;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.registry.FencingToken;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.Node;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistryEvent;
import io.fairlead.server.service.registry.RegistrySnapshot;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * Writes a node's health and address into the records of its instances, while this member is the leader. Every protocol
 * therefore sees a node's failure as a change of the instances that it watches. A new leader completes what the
 * previous one has left.
 *
 * <p><b>Threads:</b> its worker; changes are noted on the store's watch thread.
 */
public final class NodeFollower {
    private static final long TICK_NANOS = 250_000_000;
    private static final int MAX_WRITES_IN_FLIGHT = 128;

    /** With more changed nodes than this, all instances are visited instead. */
    private static final int MAX_NOTED_NODES = 1_024;

    private final Replica replica;
    private final Registry registry;

    private final Worker worker;
    private final Set<String> changedNodes = new ConcurrentSkipListSet<>();
    private final AtomicBoolean needsScan = new AtomicBoolean();
    private long term;
    private boolean isWriting;

    /** Creates a follower, which does nothing until it is started. */
    public NodeFollower(Replica replica, Registry registry, Worker worker) {
        this.replica = replica;
        this.registry = registry;

        this.worker = worker;
    }

    /** Starts to follow the nodes. */
    public void start() {
        registry.addListener(this::onEvents);
        registry.addNodeListener(this::onNodeEvents);
        worker.execute(this::tick);
    }

    private void onNodeEvents(List<RegistryEvent> events) {
        if (replica.leaderTerm() != 0) {
            events.forEach(event -> note(Node.of(event.instance()).name()));
            worker.execute(this::update);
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
            worker.execute(this::update);
        }
    }

    private void note(String node) {
        if (changedNodes.size() < MAX_NOTED_NODES) {
            changedNodes.add(node);
        } else {
            needsScan.set(true);
        }
    }

    private void tick() {
        worker.schedule(TICK_NANOS, this::tick);
        update();
    }

    private void update() {
        long leaderTerm = replica.leaderTerm();
        needsScan.compareAndSet(false, leaderTerm != term);
        term = leaderTerm;
        if (isWriting || leaderTerm == 0 || (!needsScan.get() && changedNodes.isEmpty())) {
            return;
        }
        // Taken before the snapshot, so that a change in between is noted again.
        boolean scans = needsScan.getAndSet(false);
        List<String> nodes = List.copyOf(changedNodes);
        nodes.forEach(changedNodes::remove);
        RegistrySnapshot snapshot = registry.localSnapshot();
        Stream<RegisteredInstance> candidates =
                scans ? snapshot.instances() : nodes.stream().flatMap(snapshot::instancesOn);
        CompletableFuture<?>[] writes = candidates
                .filter(snapshot.nodes()::isOutdated)
                .limit(MAX_WRITES_IN_FLIGHT)
                .map(one -> write(one, snapshot))
                .toArray(CompletableFuture[]::new);
        if (writes.length == 0) {
            return;
        }
        isWriting = true;
        needsScan.compareAndSet(false, scans);
        nodes.forEach(this::note);
        var unused = CompletableFuture.allOf(writes)
                .whenCompleteAsync(
                        (any, failure) -> {
                            isWriting = false;
                            // Without progress, the next tick tries again.
                            if (failure == null && registry.localSnapshot().revision() > snapshot.revision()) {
                                update();
                            }
                        },
                        worker::execute);
    }

    private CompletableFuture<?> write(RegisteredInstance registered, RegistrySnapshot snapshot) {
        Instance instance = registered.instance();
        Instance followed = snapshot.nodes().applyTo(instance);
        String what = followed.nodeDown() == instance.nodeDown()
                ? "has a new address"
                : followed.nodeDown() ? "is down" : "is up";
        return registry.change(
                        FencingToken.of(registered, term),
                        instance.key(),
                        "node '" + instance.nodeName() + "' " + what,
                        same -> followed)
                .toCompletableFuture();
    }
}
