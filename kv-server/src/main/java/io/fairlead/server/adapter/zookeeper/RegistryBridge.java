package io.fairlead.server.adapter.zookeeper;

import com.google.protobuf.ByteString;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.TreeOp;
import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.tree.TreePaths;
import io.fairlead.server.adapter.zookeeper.ServiceNodeCodec.ServiceNode;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.service.registry.FencingToken;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistrySnapshot;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Synchronizes service instances between the ZooKeeper tree and the registry, in both directions. It compares state
 * instead of following events, so a new leader continues where the previous one stopped. Entries that originate on one
 * side are never overwritten by the other.
 */
final class RegistryBridge {
    private static final int MAX_REGISTRATIONS = 200;

    private final TreeCache treeCache;
    private final Registry registry;
    private final ServiceNodeCodec codec;
    private final Executor loop;
    private final Memo<Znode, Optional<Instance>> instances = new Memo<>();
    private final Memo<Instance, Optional<ServiceNode>> nodes = new Memo<>();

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

    /** Runs one round as the leader of {@code term}. Its changes trigger another round, which does what remains. */
    CompletionStage<?> reconcile(long term) {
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
                .writeEach(term, ops.stream().filter(deletes.negate()).toList())
                .thenCombine(
                        treeCache.writeEach(term, ops.stream().filter(deletes).toList()), (one, other) -> true);
    }

    private static boolean isFromTree(Instance instance) {
        return instance.extras().containsKey(ServiceNodeCodec.PATH_EXTRA);
    }

    private CompletionStage<Void> syncToRegistry(RegistrySnapshot snapshot, DataTree tree, long term) {
        Map<InstanceKey, Instance> wanted = new HashMap<>();
        codec.instancePaths(tree)
                .filter(path -> !tree.get(path).getOfRegistry())
                .forEach(path -> instances
                        .get(tree.get(path), node -> codec.toInstance(path, node))
                        .ifPresent(instance -> wanted.put(instance.key(), instance)));
        instances.endRound();
        Stream<CompletionStage<?>> registrations = wanted.values().stream()
                .filter(instance -> needsRegistration(instance, snapshot.find(instance.key())))
                .limit(MAX_REGISTRATIONS)
                .map(instance -> registry.register(FencingToken.of(snapshot.find(instance.key()), term), instance));
        Stream<CompletionStage<?>> evictions = snapshot.instances()
                .map(RegisteredInstance::instance)
                .filter(instance -> isFromTree(instance) && !wanted.containsKey(instance.key()))
                .limit(MAX_REGISTRATIONS)
                .map(instance -> registry.evict(
                        FencingToken.of(snapshot.find(instance.key()), term), instance.key(), "znode deleted"));
        return CompletableFuture.allOf(Stream.concat(registrations, evictions)
                .map(CompletionStage::toCompletableFuture)
                .toArray(CompletableFuture<?>[]::new));
    }

    private static boolean needsRegistration(Instance wanted, @Nullable RegisteredInstance existing) {
        return existing == null
                || (isFromTree(existing.instance())
                        && !comparedFields(wanted)
                                .equals(comparedFields(existing.instance().withoutOverrides())));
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
