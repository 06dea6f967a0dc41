package io.fairlead.server.adapter.nacos;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistrySnapshot;
import java.util.Collection;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Looks up services for both HTTP and gRPC clients. */
record NacosCatalog(Registry registry, ServiceMetadataStore metadataStore) {
    private static final int MAX_INLINE_ITEMS = 2_000;

    /** Runs work that visits a number of services or instances, on another thread if there are many. */
    static <T> CompletionStage<T> scan(int items, Supplier<T> work) {
        return items > MAX_INLINE_ITEMS
                ? CompletableFuture.supplyAsync(work, WorkerPools.RENDER)
                : completedFuture(work).thenApply(Supplier::get);
    }

    CompletionStage<RegistrySnapshot> snapshot(Caller caller, NacosServiceName service) {
        return registry.snapshot(caller, service.range(), Freshness.LINEARIZABLE);
    }

    CompletionStage<ObjectNode> find(Caller caller, ServiceQuery lookup) {
        return snapshot(caller, lookup.service())
                .thenCompose(snapshot -> metadataStore
                        .protectThreshold(lookup.service().key())
                        .thenCompose(threshold -> scan(
                                snapshot.instances(lookup.service().key()).size(),
                                () -> lookup.evaluate(snapshot, threshold))));
    }

    /** The readable services of a group: those with instances and those that were created explicitly. */
    CompletionStage<Collection<String>> serviceNames(Caller caller, String namespace, String group) {
        return registry.list(caller, InstanceKey.ofGroup(namespace, group), Freshness.LINEARIZABLE)
                .thenCompose(snapshot -> metadataStore
                        .serviceNames(caller, namespace, group)
                        .thenCompose(declared -> scan(snapshot.size() + declared.size(), () -> {
                            Collection<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
                            snapshot.services().stream()
                                    .filter(service -> service.key().namespace().equals(namespace)
                                            && service.key().group().equals(group))
                                    .forEach(service -> names.add(service.name()));
                            names.addAll(declared);
                            return names;
                        })));
    }
}
