package io.fairlead.server.adapter.zookeeper;

import io.fairlead.kv.Feature;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.TreeOp;
import io.fairlead.kv.proto.Znode;
import io.fairlead.server.limits.IndexAllowance;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistrySnapshot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.function.Predicate;

/**
 * Synchronizes service instances between the ZooKeeper tree and the registry: {@link ZnodeRegistrar} changes the
 * registry, and {@link InstanceMirror} and {@link CompanionPlanner} change the tree. It compares state instead of
 * following events, so a new leader continues where the previous one stopped. Entries that originate on one side are
 * never overwritten by the other.
 *
 * <p><b>Threads:</b> called on the adapter's event loop, one round at a time. A round visits all nodes and instances, so
 * it runs on a thread of its own, which owns the state. A node that changes meanwhile causes another round.
 */
final class RegistryBridge {
    /** Stands for the client in log lines. */
    static final String LOG_NAME = "registry-synchronization";

    /** A node's state and its entries in the maps of a round. The names in its key are about as long as its path. */
    private static final int STATE_BYTES = 256;

    private final Replica replica;
    private final TreeCache treeCache;
    private final Registry registry;
    private final ServiceTree services;
    private final Executor loop;
    private final ExecutorService thread = WorkerPools.single("zookeeper-registry-sync");
    private final ZnodeRegistrar registrar;
    private final InstanceMirror mirror;
    private final CompanionPlanner companions;
    private IdentityHashMap<Znode, ServiceNodeState> states = new IdentityHashMap<>();
    private boolean hasStates;

    /** The feature level of the last round. A higher one may allow changes that it had to leave out. */
    private int featureLevel;

    RegistryBridge(
            Replica replica,
            TreeCache treeCache,
            Registry registry,
            ServiceTree services,
            SpringPayload springPayload,
            Executor loop) {
        this.replica = replica;
        this.treeCache = treeCache;
        this.registry = registry;
        this.services = services;
        this.loop = loop;
        registrar = new ZnodeRegistrar(replica, registry, services, thread);
        mirror = new InstanceMirror(services, springPayload);
        companions = new CompanionPlanner(services);
    }

    /** Whether a round is needed although neither the tree nor the registry has changed. */
    boolean hasWorkDue() {
        return registrar.hasWorkDue() || featureLevel != replica.featureLevel();
    }

    /** Whether the instance of a znode would become silent, and not be removed, if its session expired. */
    boolean protects(String path) {
        InstanceKey key = replica.supports(Feature.SILENT_INSTANCES) ? services.keyOf(path) : null;
        RegisteredInstance registered = key == null ? null : registry.peek(key);
        return registered != null && path.equals(ServiceNodeCodec.pathOf(registered.instance()));
    }

    /** Runs one round as the leader of {@code term}. Its changes trigger another round, which does what remains. */
    CompletionStage<?> reconcile(long term) {
        featureLevel = replica.featureLevel();
        return treeCache
                .sync(Caller.SERVER, Need.NOTHING)
                .thenCompose(any -> registry.snapshot(Caller.SERVER, InstanceKey.all(), Freshness.LINEARIZABLE))
                .thenComposeAsync(
                        snapshot -> {
                            hasStates = true;
                            return CompletableFuture.completedFuture(treeCache.loadedTree())
                                    .thenComposeAsync(tree -> runRound(snapshot, tree, term), thread);
                        },
                        loop);
    }

    /** Releases what is remembered about the nodes, which only a leader with a loaded tree needs. */
    void forget() {
        if (hasStates) {
            hasStates = false;
            thread.execute(() -> remember(new IdentityHashMap<>(), 0));
        }
    }

    /** Ends the thread. May be called from any thread. */
    void close() {
        thread.shutdownNow();
    }

    private void remember(IdentityHashMap<Znode, ServiceNodeState> current, long heapBytes) {
        states = current;
        loop.execute(() -> treeCache.setDerivedBytes(heapBytes));
    }

    private CompletionStage<?> runRound(RegistrySnapshot snapshot, DataTree tree, long term) {
        IdentityHashMap<Znode, ServiceNodeState> current = new IdentityHashMap<>();
        long heapBytes = 0;
        List<ServiceNodeState> nodes = new ArrayList<>();
        Map<String, Znode> storedCompanions = new HashMap<>();
        Set<Chroot> chroots = new LinkedHashSet<>(List.of(Chroot.ROOT));
        for (Map.Entry<String, Znode> entry : tree.nodes().entrySet()) {
            String path = entry.getKey();
            if (Companion.of(path, entry.getValue()) != null) {
                storedCompanions.put(path, entry.getValue());
            } else if (services.isInstancePath(path)) {
                ServiceNodeState known = states.get(entry.getValue());
                ServiceNodeState state =
                        known == null ? new ServiceNodeState(path, services.chrootOf(path), entry.getValue()) : known;
                current.put(state.node, state);
                nodes.add(state);
                heapBytes += STATE_BYTES + IndexAllowance.sizeOf(path) + (state.chroot.isRoot() ? 0 : STATE_BYTES);
            } else if (path.startsWith(Chroot.MARKERS)) {
                chroots.add(services.chrootOfMarker(path));
            }
        }
        remember(current, heapBytes);

        BridgeRound round = new BridgeRound(term, snapshot, tree, nodes, chroots);
        CompletionStage<?> registered = registrar.synchronize(round);
        TreeUpdates updates = new TreeUpdates(tree, services);
        if (replica.supports(Feature.SILENT_INSTANCES)) {
            companions.addUpdates(round, storedCompanions, updates);
        }
        mirror.addUpdates(round, updates);
        return registered.thenCombine(write(term, updates.ops()), (one, other) -> true);
    }

    /**
     * Deletions are a command of their own: a full store rejects a command that creates a node, and dead instances
     * would stay listed.
     */
    private CompletionStage<?> write(long term, List<TreeOp> ops) {
        Predicate<TreeOp> deletes = op -> op.getType() == TreeOp.Type.DELETE;
        return treeCache
                .writeEach(term, ops.stream().filter(deletes.negate()).toList())
                .thenCombine(
                        treeCache.writeEach(term, ops.stream().filter(deletes).toList()), (one, other) -> true);
    }
}
