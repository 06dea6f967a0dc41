package io.fairlead.server.adapter.nacos;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.KeyRange;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.OptimisticUpdate;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistrySnapshot;
import io.fairlead.server.service.registry.Service;
import io.fairlead.server.service.registry.ServiceKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Looks up and changes services for both HTTP and gRPC clients. */
record NacosCatalog(Registry registry, ServiceMetadataStore metadataStore, RefTimes refTimes) {
    CompletionStage<RegistrySnapshot> snapshot(Caller caller, NacosServiceName service) {
        return registry.snapshot(caller, service.range(), Freshness.LINEARIZABLE);
    }

    CompletionStage<ObjectNode> find(Caller caller, ServiceQuery lookup) {
        ServiceKey key = lookup.service().key();
        return snapshot(caller, lookup.service())
                .thenCompose(snapshot -> refTimes.current()
                        .thenCompose(refTime -> metadataStore
                                .protectThreshold(key)
                                .thenCompose(threshold -> WorkerPools.renderItems(
                                        snapshot.instances(key).size(),
                                        () -> lookup.evaluate(snapshot, threshold, refTime)))));
    }

    CompletionStage<NacosService> service(Caller caller, NacosServiceName name) {
        return snapshot(caller, name)
                .thenCompose(snapshot -> metadataStore
                        .get(name.key(), Freshness.LOCAL)
                        .thenApply(declared -> new NacosService(name, declared, snapshot.instances(name.key()))));
    }

    /**
     * The readable services, in order: those with instances and those that were created explicitly.
     *
     * @param scope nothing, a namespace, or a namespace and a group
     * @param withMetadata whether their records must be complete
     */
    CompletionStage<Collection<NacosService>> services(Caller caller, List<String> scope, boolean withMetadata) {
        KeyRange range = scope.isEmpty() ? InstanceKey.all() : InstanceKey.below(scope, false);
        return registry.list(caller, range, Freshness.LINEARIZABLE)
                .thenCompose(snapshot -> metadataStore
                        .list(caller, scope, withMetadata)
                        .thenCompose(declared -> WorkerPools.renderItems(snapshot.size() + declared.size(), () -> {
                            Map<ServiceKey, NacosService> all = new TreeMap<>();
                            declared.forEach(one -> all.put(one.name().key(), one));
                            for (Service service : snapshot.services()) {
                                ServiceKey key = service.key();
                                if (List.of(key.namespace(), key.group())
                                        .subList(0, scope.size())
                                        .equals(scope)) {
                                    NacosService known = all.get(key);
                                    all.put(
                                            key,
                                            new NacosService(
                                                    new NacosServiceName(key.namespace(), key.group(), service.name()),
                                                    known == null ? NacosHttpApi.object() : known.declared(),
                                                    service.instances()));
                                }
                            }
                            return all.values();
                        })));
    }

    CompletionStage<List<String>> serviceNames(Caller caller, String namespace, String group) {
        return services(caller, List.of(namespace, group), false)
                .thenApply(all -> all.stream().map(one -> one.name().name()).toList());
    }

    /**
     * Replaces the record of a service atomically.
     *
     * @param change returns the new record, or an empty one to remove it; may be called more than once
     */
    CompletionStage<?> redeclare(Caller caller, NacosServiceName name, Function<NacosService, ObjectNode> change) {
        return OptimisticUpdate.run(name.groupedName(), attempt -> {
            long revision = metadataStore.revision();
            return service(caller, name)
                    .thenCompose(service -> {
                        boolean existed = !service.declared().isEmpty();
                        return metadataStore.replace(caller, name, change.apply(service), existed, revision);
                    })
                    .thenApply(isDone -> isDone ? Optional.of(true) : Optional.empty());
        });
    }

    /** Changes instances one at a time, and returns them. After a failure the request can be repeated. */
    CompletionStage<List<RegisteredInstance>> changeEach(
            Caller caller,
            NacosServiceName name,
            Predicate<RegisteredInstance> filter,
            String reason,
            UnaryOperator<Instance> change) {
        return snapshot(caller, name)
                .thenComposeAsync(
                        snapshot -> {
                            List<RegisteredInstance> changed = new ArrayList<>();
                            CompletionStage<?> done = completedFuture(true);
                            for (RegisteredInstance one : snapshot.instances(name.key())) {
                                if (filter.test(one)) {
                                    done = done.thenComposeAsync(
                                                    any -> registry.change(
                                                            caller,
                                                            one.instance().key(),
                                                            reason,
                                                            change),
                                                    WorkerPools.RENDER)
                                            .thenApply(now -> now != null && changed.add(now));
                                }
                            }
                            return done.thenApply(any -> changed);
                        },
                        WorkerPools.RENDER);
    }

    /** Registers a persistent instance with the check of its cluster, which may be changing at the same time. */
    CompletionStage<?> registerPersistent(Caller caller, Instance instance) {
        return registry.authorizeWrite(caller, instance.key())
                .thenCompose(allowed -> OptimisticUpdate.run(
                        "the cluster",
                        attempt -> settingsOf(instance)
                                .thenCompose(used -> registry.register(caller, used.applyTo(instance))
                                        .thenCompose(any -> settingsOf(instance))
                                        .thenApply(now -> Optional.of(now).filter(used::equals)))));
    }

    private CompletionStage<ClusterSettings> settingsOf(Instance instance) {
        return metadataStore
                .get(ServiceKey.of(instance.key()), Freshness.LINEARIZABLE)
                .thenApply(declared -> NacosService.settingsIn(declared, NacosInstanceMapper.cluster(instance)));
    }

    /** Whether an operator has set the health checker of an instance's cluster. */
    CompletionStage<Boolean> hasChosenChecker(Instance instance) {
        return metadataStore
                .get(ServiceKey.of(instance.key()), Freshness.LINEARIZABLE)
                .thenApply(declared -> declared.path(NacosService.CLUSTERS).has(NacosInstanceMapper.cluster(instance)));
    }
}
