package io.fairlead.server.adapter.zookeeper;

import com.google.protobuf.ByteString;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.TreeOp;
import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.tree.Acls;
import io.fairlead.kv.tree.TreePaths;
import io.fairlead.server.adapter.zookeeper.ServiceNodeCodec.NodeFormat;
import io.fairlead.server.adapter.zookeeper.ServiceNodeCodec.ServiceNode;
import io.fairlead.server.adapter.zookeeper.SpringPayload.Framework;
import io.fairlead.server.common.Failures;
import io.fairlead.server.limits.IndexAllowance;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Owner;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.service.registry.FencingToken;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistryScope;
import io.fairlead.server.service.registry.RegistrySnapshot;
import io.fairlead.server.service.registry.Service;
import io.fairlead.server.service.registry.ServiceKey;
import io.fairlead.server.service.registry.ServiceWeights;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Synchronizes service instances between the ZooKeeper tree and the registry, in both directions. It compares state
 * instead of following events, so a new leader continues where the previous one stopped. Entries that originate on one
 * side are never overwritten by the other. A node is an instance for as long as ACLs let everybody list and read it and
 * its writer may write the service.
 *
 * <p><b>Threads:</b> called on the adapter's event loop, one round at a time. A round visits all nodes and instances, so
 * it runs on a thread of its own, which owns the state. A node that changes meanwhile causes another round.
 */
final class RegistryBridge {
    /** Stands for the client in log lines. */
    static final String LOG_NAME = "registry-synchronization";

    private static final int MAX_REGISTRATIONS = 200;

    /** A node's state and its entries in the maps of a round. The names in its key are about as long as its path. */
    private static final int STATE_BYTES = 256;

    /** The time that one round may spend on parsing znodes. */
    private static final long PARSE_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

    private static final long FIRST_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LAST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Replica replica;
    private final TreeCache treeCache;
    private final Registry registry;
    private final ServiceTree services;
    private final SpringPayload springPayload;
    private final Executor loop;
    private final ExecutorService thread = WorkerPools.single("zookeeper-registry-sync");
    private IdentityHashMap<Znode, NodeState> states = new IdentityHashMap<>();
    private long parseNanosLeft;
    private boolean hasStates;
    private volatile boolean hasWorkLeft;
    private volatile long workDueNanos;

    /** The permissions of the nodes' writers, as the last round saw them. */
    private volatile Map<String, Rights> writers = Map.of();

    /** What is known about one version of a znode. The parsed instance is not kept, as it can be many times larger. */
    private static final class NodeState {
        final String path;
        final Chroot chroot;
        final Znode node;
        boolean isParsed;

        /** For a znode that was made from the registry: the instance that it was last found to match. */
        @Nullable Instance source;

        /** The format in which it matched {@link #source}. */
        @Nullable NodeFormat format;

        /** For the znode of a Curator client; null until it is known. */
        @Nullable Framework framework;

        /** Null if the znode describes no instance. */
        @Nullable InstanceKey key;

        /** The revision of the registry's instance that was last found to match. */
        long matchedRevision = -1;

        long retryDelayNanos;
        long retryAtNanos;

        NodeState(String path, Chroot chroot, Znode node) {
            this.chroot = chroot;
            this.path = path;
            this.node = node;
        }
    }

    RegistryBridge(
            Replica replica,
            TreeCache treeCache,
            Registry registry,
            ServiceTree services,
            SpringPayload springPayload,
            Executor loop) {
        this.springPayload = springPayload;
        this.replica = replica;
        this.treeCache = treeCache;
        this.registry = registry;
        this.services = services;
        this.loop = loop;
    }

    /** Whether an earlier round has postponed work that is now due, or has used permissions that may have changed. */
    boolean hasWorkDue() {
        return (hasWorkLeft && System.nanoTime() - workDueNanos >= 0)
                || writers.entrySet().stream()
                        .anyMatch(writer -> isOutdated(writer.getValue(), rightsOf(writer.getKey())));
    }

    /** When an API token expires, the auth revision stays, but the token's permissions no longer have one. */
    private static boolean isOutdated(Rights used, Rights current) {
        return used.revision() != current.revision() || used.isRoot() != current.isRoot();
    }

    /** A node without a writer was stored by an earlier release, or without authentication. */
    private static Caller ownerOf(String writer) {
        return writer.isEmpty() ? Caller.SERVER : Owner.ofUser(writer, LOG_NAME);
    }

    private Rights rightsOf(String writer) {
        return replica.rights(ownerOf(writer));
    }

    private void postponeUntil(long nanos) {
        workDueNanos = hasWorkLeft && workDueNanos - nanos < 0 ? workDueNanos : nanos;
        hasWorkLeft = true;
    }

    /** Runs one round as the leader of {@code term}. Its changes trigger another round, which does what remains. */
    CompletionStage<?> reconcile(long term) {
        hasWorkLeft = false;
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

    private void remember(IdentityHashMap<Znode, NodeState> current, long heapBytes) {
        states = current;
        loop.execute(() -> treeCache.setDerivedBytes(heapBytes));
    }

    private CompletionStage<?> runRound(RegistrySnapshot snapshot, DataTree tree, long term) {
        IdentityHashMap<Znode, NodeState> current = new IdentityHashMap<>();
        long heapBytes = 0;
        // This order is stable, so the same node wins each time if several describe one instance.
        List<NodeState> nodes = new ArrayList<>();
        Set<Chroot> chroots = new LinkedHashSet<>(List.of(Chroot.ROOT));
        for (Map.Entry<String, Znode> entry : tree.nodes().entrySet()) {
            if (services.isInstancePath(entry.getKey())) {
                NodeState known = states.get(entry.getValue());
                NodeState state = known == null
                        ? new NodeState(entry.getKey(), services.chrootOf(entry.getKey()), entry.getValue())
                        : known;
                current.put(state.node, state);
                nodes.add(state);
                heapBytes +=
                        STATE_BYTES + IndexAllowance.sizeOf(state.path) + (state.chroot.isRoot() ? 0 : STATE_BYTES);
            } else if (entry.getKey().startsWith(Chroot.MARKERS)) {
                chroots.add(services.chrootOfMarker(entry.getKey()));
            }
        }
        remember(current, heapBytes);
        nodes.removeIf(state -> !state.node.getOfRegistry() && !chroots.contains(state.chroot));
        return syncToRegistry(snapshot, tree, nodes, term)
                .thenCombine(write(term, treeUpdates(snapshot, tree, nodes, chroots)), (one, other) -> true);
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

    private static boolean isFromTree(Instance instance) {
        return instance.extras().containsKey(ServiceNodeCodec.PATH_EXTRA);
    }

    private CompletionStage<Void> syncToRegistry(
            RegistrySnapshot snapshot, DataTree tree, List<NodeState> nodes, long term) {
        parseNanosLeft = PARSE_NANOS;
        Map<InstanceKey, NodeState> wanted = new HashMap<>();
        Set<String> unparsed = new HashSet<>();
        Map<String, Rights> used = new HashMap<>();
        for (NodeState state : nodes) {
            if (state.node.getOfRegistry()
                    || !isPublic(state.node)
                    || !isPublic(tree.find(TreePaths.parent(state.path)))) {
                continue;
            }
            if (!state.isParsed && hasParseTime()) {
                state.key = parse(state).map(Instance::key).orElse(null);
                state.isParsed = true;
            }
            if (!state.isParsed) {
                unparsed.add(state.path);
            } else if (state.key != null
                    && new ZnodeRights(used.computeIfAbsent(state.node.getWriter(), this::rightsOf), services)
                            .mayPublish(state.path, state.key)) {
                wanted.put(state.key, state);
            }
        }
        writers = used;
        parseNanosLeft = PARSE_NANOS;
        List<CompletionStage<?>> changes = new ArrayList<>();
        wanted.forEach((key, state) -> {
            RegisteredInstance existing = snapshot.find(key);
            if (changes.size() < MAX_REGISTRATIONS && mayDiffer(state, existing) && isDue(state) && hasParseTime()) {
                Instance instance = parse(state).orElseThrow();
                if (existing != null
                        && comparedFields(instance)
                                .equals(comparedFields(existing.instance().withoutOverrides()))) {
                    state.matchedRevision = existing.revision();
                } else {
                    changes.add(register(state, FencingToken.of(existing, term), instance));
                }
            }
        });
        snapshot.instances()
                .map(RegisteredInstance::instance)
                .filter(instance -> isFromTree(instance)
                        && !wanted.containsKey(instance.key())
                        && !unparsed.contains(instance.extras().get(ServiceNodeCodec.PATH_EXTRA)))
                .limit(MAX_REGISTRATIONS)
                .forEach(instance -> changes.add(registry.evict(
                        FencingToken.of(snapshot.find(instance.key()), term), instance.key(), "znode deleted")));
        return CompletableFuture.allOf(
                changes.stream().map(CompletionStage::toCompletableFuture).toArray(CompletableFuture<?>[]::new));
    }

    /** The parent counts too: its ACL guards the names of its children, and a name is all that Dubbo stores. */
    private static boolean isPublic(@Nullable Znode node) {
        return node == null || Acls.allows(node, Acls.READ, List.of());
    }

    private boolean hasParseTime() {
        if (parseNanosLeft <= 0) {
            postponeUntil(System.nanoTime());
        }
        return parseNanosLeft > 0;
    }

    private Optional<Instance> parse(NodeState state) {
        long start = System.nanoTime();
        Optional<Instance> instance = services.toInstance(state.path, state.node);
        parseNanosLeft -= System.nanoTime() - start;
        return instance;
    }

    private static boolean mayDiffer(NodeState state, @Nullable RegisteredInstance existing) {
        return existing == null || (isFromTree(existing.instance()) && existing.revision() != state.matchedRevision);
    }

    private boolean isDue(NodeState state) {
        boolean isDue = state.retryDelayNanos == 0 || System.nanoTime() - state.retryAtNanos >= 0;
        if (!isDue) {
            postponeUntil(state.retryAtNanos);
        }
        return isDue;
    }

    /** An instance that the registry rejects is retried less and less often, so that it does not hold up the others. */
    private CompletionStage<?> register(NodeState state, FencingToken token, Instance instance) {
        String writer = state.node.getWriter();
        // The store does not know that a permission on the znodes of one service counts as one on the service.
        Caller caller = new ZnodeRights(rightsOf(writer), services).mayPublishOnlyByPath(state.path, instance.key())
                ? Caller.SERVER
                : ownerOf(writer);
        return CompletableFuture.completedFuture(instance)
                .thenCompose(same -> registry.register(caller, token, same))
                .handleAsync(
                        (any, failure) -> {
                            if (failure == null) {
                                state.retryDelayNanos = 0;
                                return true;
                            }
                            Throwable cause = Failures.unwrap(failure);
                            if (cause instanceof LimitExceededException || cause instanceof RefusedException) {
                                RefusalLog.log(cause, LOG_NAME);
                            }
                            state.retryDelayNanos =
                                    Math.min(LAST_RETRY_NANOS, Math.max(FIRST_RETRY_NANOS, 2 * state.retryDelayNanos));
                            state.retryAtNanos = System.nanoTime() + state.retryDelayNanos;
                            postponeUntil(state.retryAtNanos);
                            return false;
                        },
                        thread);
    }

    private static List<Object> comparedFields(Instance instance) {
        return List.of(instance.host(), instance.port(), instance.securePort(), instance.status(), instance.metadata());
    }

    /** Chooses the format of each service's znodes, so that they fit those that clients have registered. */
    private Function<Instance, NodeFormat> formats(RegistrySnapshot snapshot, List<NodeState> nodes) {
        Map<RegistryScope, Set<Framework>> frameworks = new HashMap<>();
        Set<ServiceKey> withClientNodes = new HashSet<>();
        for (NodeState state : nodes) {
            InstanceKey key = state.key;
            if (key != null && !ServiceNodeCodec.isDubboService(key.service())) {
                Framework framework = state.framework == null ? Framework.of(state.node.getData()) : state.framework;
                state.framework = framework;
                frameworks
                        .computeIfAbsent(RegistryScope.of(key), any -> new HashSet<>())
                        .add(framework);
                withClientNodes.add(ServiceKey.of(key));
            }
        }

        Map<ServiceKey, NodeFormat> formats = new HashMap<>();
        return instance -> formats.computeIfAbsent(
                ServiceKey.of(instance.key()),
                service -> new NodeFormat(
                        // The weights in the znodes of clients cannot be scaled along with the others.
                        withClientNodes.contains(service)
                                ? ServiceWeights.UNSCALED
                                : ServiceWeights.of(snapshot, service),
                        springPayload.isUsedAmong(frameworks.getOrDefault(RegistryScope.of(service), Set.of()))));
    }

    /** Keeps no copy of the nodes' data: a node that matches its instance only refers to it. */
    private List<TreeOp> treeUpdates(
            RegistrySnapshot snapshot, DataTree tree, List<NodeState> nodes, Set<Chroot> chroots) {
        Map<String, NodeState> unclaimed = new HashMap<>();
        Function<Instance, NodeFormat> formats = formats(snapshot, nodes);
        Map<Chroot, IdentityHashMap<Instance, String>> matching = new HashMap<>();
        for (NodeState state : nodes) {
            if (state.node.getOfRegistry()) {
                unclaimed.put(state.path, state);
            }
            if (state.source != null && formats.apply(state.source).equals(state.format)) {
                matching.computeIfAbsent(state.chroot, any -> new IdentityHashMap<>())
                        .put(state.source, state.path);
            }
        }
        Map<RegistryScope, List<Service>> byScope =
                snapshot.unsortedServices().collect(Collectors.groupingBy(service -> RegistryScope.of(service.key())));
        TreeUpdates updates = new TreeUpdates(tree, services);
        for (Chroot chroot : chroots) {
            IdentityHashMap<Instance, String> matched = matching.getOrDefault(chroot, new IdentityHashMap<>());
            for (Service service : byScope.getOrDefault(chroot.scope(), List.of())) {
                for (RegisteredInstance registered : service.instances()) {
                    Instance instance = registered.instance();
                    if (!isFrom(chroot, instance) && unclaimed.remove(matched.get(instance)) == null) {
                        NodeFormat format = formats.apply(instance);
                        services.toNode(chroot, instance, format)
                                .ifPresent(wanted ->
                                        update(updates, instance, format, wanted, unclaimed.remove(wanted.path())));
                    }
                }
            }
            updates.markReady(chroot);
        }
        unclaimed.forEach((path, state) -> updates.delete(path, state.node));
        return updates.ops();
    }

    private boolean isFrom(Chroot chroot, Instance instance) {
        String path = instance.extras().get(ServiceNodeCodec.PATH_EXTRA);
        return path != null && services.chrootOf(path).equals(chroot);
    }

    private static void update(
            TreeUpdates updates,
            Instance instance,
            NodeFormat format,
            ServiceNode wanted,
            @Nullable NodeState existing) {
        if (updates.isFull()) {
            return;
        }
        if (existing == null) {
            updates.createIfAbsent(wanted);
            return;
        }
        ByteString data = wanted.data().get();
        existing.source = data.equals(existing.node.getData()) ? instance : null;
        existing.format = format;
        if (existing.source == null) {
            updates.setData(existing.path, existing.node, data);
        }
    }
}
