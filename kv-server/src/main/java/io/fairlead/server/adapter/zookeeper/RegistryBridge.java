package io.fairlead.server.adapter.zookeeper;

import com.google.protobuf.ByteString;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.TreeOp;
import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.tree.TreePaths;
import io.fairlead.server.adapter.zookeeper.ServiceNodeCodec.ServiceNode;
import io.fairlead.server.common.Failures;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.service.registry.FencingToken;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistrySnapshot;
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
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Synchronizes service instances between the ZooKeeper tree and the registry, in both directions. It compares state
 * instead of following events, so a new leader continues where the previous one stopped. Entries that originate on one
 * side are never overwritten by the other.
 */
final class RegistryBridge {
    /** Stands for the client in log lines. */
    static final String LOG_NAME = "registry-synchronization";

    private static final int MAX_REGISTRATIONS = 200;
    private static final int MAX_TREE_UPDATES = 10_000;

    /** The time that one round may spend on parsing znodes. */
    private static final long PARSE_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

    private static final long FIRST_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LAST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final TreeCache treeCache;
    private final Registry registry;
    private final ServiceNodeCodec codec;
    private final Executor loop;
    private final Memo<Znode, NodeState> states = new Memo<>();
    private final Memo<Instance, Optional<ServiceNode>> nodes = new Memo<>();
    private long parseNanosLeft;
    private boolean hasWorkLeft;
    private long workDueNanos;

    /** What is known about one version of a znode. The parsed instance is not kept, as it can be many times larger. */
    private static final class NodeState {
        boolean isParsed;

        /** Null if the znode describes no instance. */
        @Nullable
        InstanceKey key;

        /** The revision of the registry's instance that was last found to match. */
        long matchedRevision = -1;

        long retryDelayNanos;
        long retryAtNanos;
    }

    /** Caches conversions by object identity from one round to the next. */
    private static final class Memo<K, V> {
        private IdentityHashMap<K, V> last = new IdentityHashMap<>();
        private IdentityHashMap<K, V> next = new IdentityHashMap<>();

        V get(K key, Function<K, V> make) {
            V value = last.computeIfAbsent(key, make);
            next.put(key, value);
            return value;
        }

        void endRound() {
            last = next;
            next = new IdentityHashMap<>();
        }
    }

    RegistryBridge(TreeCache treeCache, Registry registry, ServiceNodeCodec codec, Executor loop) {
        this.treeCache = treeCache;
        this.registry = registry;
        this.codec = codec;
        this.loop = loop;
    }

    /** Whether an earlier round has postponed work that is now due. */
    boolean hasWorkDue() {
        return hasWorkLeft && System.nanoTime() - workDueNanos >= 0;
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
                        snapshot -> syncToRegistry(snapshot, treeCache.loadedTree(), term)
                                .thenCombine(
                                        write(term, treeUpdates(snapshot, treeCache.loadedTree())),
                                        (one, other) -> true),
                        loop);
    }

    /**
     * Deletions are a command of their own: a full store rejects a command that creates a node, and dead instances
     * would stay listed.
     */
    private CompletionStage<?> write(long term, List<TreeOp> ops) {
        Predicate<TreeOp> deletes = op -> op.getType() == TreeOp.Type.DELETE;
        return treeCache
                .writeEach(
                        term,
                        ops.stream()
                                .filter(deletes.negate())
                                .limit(MAX_TREE_UPDATES)
                                .toList())
                .thenCombine(
                        treeCache.writeEach(term, ops.stream().filter(deletes).toList()), (one, other) -> true);
    }

    private static boolean isFromTree(Instance instance) {
        return instance.extras().containsKey(ServiceNodeCodec.PATH_EXTRA);
    }

    private CompletionStage<Void> syncToRegistry(RegistrySnapshot snapshot, DataTree tree, long term) {
        parseNanosLeft = PARSE_NANOS;
        Map<InstanceKey, String> wanted = new HashMap<>();
        Set<String> unparsed = new HashSet<>();
        codec.instancePaths(tree)
                .filter(path -> !tree.get(path).getOfRegistry())
                .forEach(path -> {
                    NodeState state = states.get(tree.get(path), any -> new NodeState());
                    if (!state.isParsed && hasParseTime()) {
                        state.key = parse(path, tree).map(Instance::key).orElse(null);
                        state.isParsed = true;
                    }
                    if (!state.isParsed) {
                        unparsed.add(path);
                    } else if (state.key != null) {
                        wanted.put(state.key, path);
                    }
                });
        parseNanosLeft = PARSE_NANOS;
        List<CompletionStage<?>> changes = new ArrayList<>();
        wanted.forEach((key, path) -> {
            RegisteredInstance existing = snapshot.find(key);
            NodeState state = states.get(tree.get(path), any -> new NodeState());
            if (changes.size() < MAX_REGISTRATIONS && mayDiffer(state, existing) && isDue(state) && hasParseTime()) {
                Instance instance = parse(path, tree).orElseThrow();
                if (existing != null
                        && comparedFields(instance)
                                .equals(comparedFields(existing.instance().withoutOverrides()))) {
                    state.matchedRevision = existing.revision();
                } else {
                    changes.add(register(state, FencingToken.of(existing, term), instance));
                }
            }
        });
        states.endRound();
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

    private boolean hasParseTime() {
        if (parseNanosLeft <= 0) {
            postponeUntil(System.nanoTime());
        }
        return parseNanosLeft > 0;
    }

    private Optional<Instance> parse(String path, DataTree tree) {
        long start = System.nanoTime();
        Optional<Instance> instance = codec.toInstance(path, tree.get(path));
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
        return CompletableFuture.completedFuture(instance)
                .thenCompose(same -> registry.register(token, same))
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
                        loop);
    }

    private static List<Object> comparedFields(Instance instance) {
        return List.of(instance.host(), instance.port(), instance.securePort(), instance.status(), instance.metadata());
    }

    private List<TreeOp> treeUpdates(RegistrySnapshot snapshot, DataTree tree) {
        Map<String, ByteString> wanted = new HashMap<>();
        snapshot.instances()
                .map(RegisteredInstance::instance)
                .filter(instance -> !isFromTree(instance))
                .forEach(instance -> nodes.get(instance, codec::toNode)
                        .ifPresent(serviceNode -> wanted.put(serviceNode.path(), serviceNode.data())));
        nodes.endRound();
        Set<TreeOp> ops = new LinkedHashSet<>();
        wanted.forEach((path, data) -> {
            Znode existing = tree.find(path);
            if (existing == null) {
                // Dubbo needs persistent parents; Curator itself creates containers.
                TreeOps.ancestors(path).stream()
                        .filter(ancestor -> tree.find(ancestor) == null)
                        .forEach(ancestor -> ops.add(TreeOps.create(
                                ancestor,
                                TreePaths.UNWRITTEN.toBuilder()
                                        .setContainer(TreePaths.parent(ancestor).equals(codec.servicesPath())))));
                ops.add(TreeOps.create(path, Znode.newBuilder().setData(data).setOfRegistry(true)));
            } else if (existing.getOfRegistry() && !existing.getData().equals(data)) {
                ops.add(TreeOps.setData(path, data)
                        .setMzxid(existing.getMzxid())
                        .build());
            }
        });
        codec.instancePaths(tree)
                .filter(path -> tree.get(path).getOfRegistry() && !wanted.containsKey(path))
                .forEach(path -> ops.add(
                        TreeOps.delete(path).setMzxid(tree.get(path).getMzxid()).build()));
        return List.copyOf(ops);
    }
}
