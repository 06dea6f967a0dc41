package io.fairlead.server.adapter.nacos;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.KeyRange;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.adapter.nacos.NacosConnection.OwnedInstance;
import io.fairlead.server.adapter.nacos.ServiceSubscribers.Subscriber;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.common.Failures;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.WritePlan;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistryEvent;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Handles Nacos naming requests over gRPC. Ephemeral instances and subscriptions are bound to a connection. */
final class NamingRpcHandler {
    /** Long enough for a client to notice that its member hangs, connect to another one and register there. */
    private static final long TTL_SECONDS = 30;

    private final Replica replica;
    private final Registry registry;
    private final NacosCatalog catalog;
    private final ServiceSubscribers subscribers;
    private final NamingConnections connections;
    private final Worker worker;

    /** Identifies a subscription on its connection. */
    private record Subject(ClientOwner owner, ServiceQuery lookup) {}

    NamingRpcHandler(
            Replica replica,
            NacosCatalog catalog,
            ServiceSubscribers subscribers,
            NamingConnections connections,
            Worker worker) {
        this.worker = worker;
        this.replica = replica;
        this.registry = catalog.registry();
        this.catalog = catalog;
        this.subscribers = subscribers;
        this.connections = connections;
        registry.addListener(events -> events.forEach(this::onEvent));
    }

    NamingConnections connections() {
        return connections;
    }

    /** Restores an instance at once if a client of another member has replaced it and then left. */
    private void onEvent(RegistryEvent event) {
        Instance instance = event.instance().instance();
        RegisteredInstance before = event.before();
        String owner = instance.extras().get(NacosInstanceMapper.CONNECTION);
        if (owner != null && event.kind() == RegistryEvent.Kind.LEFT) {
            connections
                    .successor(instance.key(), owner, NamingRpcHandler::isRenewable)
                    .ifPresent(next -> worker.execute(() -> {
                        var unused = next.runSequentially(() -> registerAgain(next, instance.key()));
                    }));
        } else if (owner != null && before != null) {
            connections.noteReplaced(before.instance(), instance);
        }
    }

    private static NacosServiceName service(NacosGrpcRequest request) {
        return NacosServiceName.of(request.text("namespace"), request.text("groupName"), request.text("serviceName"));
    }

    CompletionStage<NacosMessage> register(NacosConnection connection, NacosGrpcRequest request, boolean isPersistent) {
        boolean isDeregistration = request.text("type").startsWith("deregister");
        JsonNode instanceJson = request.json().path("instance");
        CompletionStage<?> done;
        if (isPersistent) {
            Instance instance = NacosInstanceMapper.fromJson(service(request), instanceJson);
            done = isDeregistration
                    ? registry.disconnect(request.caller(), instance.key(), "deregistered by its client", any -> true)
                    : catalog.registerPersistent(request.caller(), instance);
        } else {
            done = replace(connection, request, isDeregistration ? List.of() : List.of(instanceJson));
        }
        return done.thenApply(any -> NacosMessage.success("InstanceResponse").with("type", request.text("type")));
    }

    CompletionStage<NacosMessage> registerAll(NacosConnection connection, NacosGrpcRequest request) {
        JsonNode instances = request.json().path("instances");
        NacosLimits.BATCH_INSTANCES.check(instances.size());
        return replace(connection, request, instances)
                .thenApply(any -> NacosMessage.success("BatchInstanceResponse").with("type", request.text("type")));
    }

    /**
     * Replaces a user's instances of a service on a connection; a client has one instance or one batch per service. New
     * instances are registered first, so that the service never appears empty. Only instances that the store accepted
     * from this client are renewed for it.
     */
    private CompletionStage<Void> replace(
            NacosConnection connection, NacosGrpcRequest request, Iterable<JsonNode> instanceJson) {
        NacosServiceName service = service(request);
        Map<InstanceKey, Instance> wanted = parseEphemeral(connection, service, instanceJson);
        ClientOwner owner = connection.ownerOf(replica, request.caller());
        return connection.update(wanted.values(), () -> {
            List<InstanceKey> obsolete = connection.instancesOf(service.key()).stream()
                    .filter(kept -> kept.owner().yieldsTo(owner))
                    .map(kept -> kept.instance().key())
                    .filter(key -> !wanted.containsKey(key))
                    .toList();
            List<Instance> batch = List.copyOf(wanted.values());
            if (batch.isEmpty()) {
                // Even if this is refused, the client's own instances must not return with the permission.
                obsolete.stream()
                        .filter(key -> !isRenewable(connection.instances().get(key)))
                        .forEach(key -> {
                            connection.forget(key);
                            withdraw(connection, key);
                        });
                if (obsolete.isEmpty()) {
                    return replica.require(request.caller(), service.anyWrite()).thenAccept(allowed -> {});
                }
            }
            // A client deregisters a part of its batch by sending the rest again.
            Caller caller = !obsolete.isEmpty() && hasAll(connection, service, batch)
                    ? replica.withoutRateLimit(request.caller())
                    : request.caller();
            if (batch.size() + obsolete.size() <= 1) {
                return batch.isEmpty()
                        ? deregister(connection, caller, obsolete.stream())
                        : register(connection, caller, new OwnedInstance(batch.get(0), owner));
            }
            WritePlan plan = new WritePlan(replica, caller);
            return registry.verify(plan, batch, obsolete)
                    .thenComposeAsync(
                            any -> registerAllOrNone(connection, plan.caller(), owner, batch), WorkerPools.RENDER)
                    .thenCompose(none -> deregister(connection, plan.caller(), obsolete.stream())
                            .exceptionallyCompose(failure -> incomplete(
                                    "all instances were registered, but not all earlier ones were removed", failure)));
        });
    }

    /** Whether a connection has registered these instances already. The numbers in their IDs may have changed. */
    private static boolean hasAll(NacosConnection connection, NacosServiceName service, List<Instance> batch) {
        Set<Instance> registered = connection.instancesOf(service.key()).stream()
                .map(OwnedInstance::instance)
                .map(NamingRpcHandler::withoutNumber)
                .collect(Collectors.toSet());
        return batch.stream().map(NamingRpcHandler::withoutNumber).allMatch(registered::contains);
    }

    private static Instance withoutNumber(Instance instance) {
        return instance.toBuilder().id("any").build();
    }

    /** Different instances of a batch can have one address, as Dubbo's protocols do. The later ones get a number. */
    private static Map<InstanceKey, Instance> parseEphemeral(
            NacosConnection connection, NacosServiceName service, Iterable<JsonNode> instanceJson) {
        Map<InstanceKey, Instance> parsed = new LinkedHashMap<>();
        Map<String, Integer> counts = new HashMap<>();
        Set<Instance> seen = new HashSet<>();
        for (JsonNode one : instanceJson) {
            Instance given = NacosInstanceMapper.fromJson(service, one);
            if (seen.add(given)) {
                int number = counts.merge(given.id(), 1, Integer::sum);
                Map<String, String> extras = new HashMap<>(given.extras());
                extras.put(NacosInstanceMapper.CONNECTION, connection.id());
                Instance instance = given.toBuilder()
                        .id(number == 1 ? given.id() : given.id() + "#" + number)
                        .ttlSeconds(TTL_SECONDS)
                        .extras(extras)
                        .build();
                parsed.put(instance.key(), instance);
            }
        }
        return parsed;
    }

    private CompletionStage<Void> register(NacosConnection connection, Caller caller, OwnedInstance owned) {
        Instance instance = owned.instance();
        return completedFuture(instance.key())
                .thenCompose(key -> registry.register(caller, key, found -> {
                    if (found != null) {
                        connections.noteReplaced(found, instance); // The event may come after the next request.
                    }
                    return instance;
                }))
                .thenAccept(any -> connection.keep(owned));
    }

    /** Removes the connection's instance, or replaces it with that of another client with the same address. */
    private CompletionStage<?> release(NacosConnection connection, Caller caller, InstanceKey key, String reason) {
        OwnedInstance next = connections
                .successor(key, connection.id(), NamingRpcHandler::isRenewable)
                .map(other -> other.instances().get(key))
                .orElse(null);
        CompletionStage<?> replaced = next == null
                ? completedFuture(true)
                : registry.register(
                                caller,
                                key,
                                found -> found != null && isOwnedBy(connection, found) ? next.instance() : null)
                        // A quota may refuse the other instance, but not the removal. Its client tries again later.
                        .handle((registered, refusal) -> true);
        // The other client may have left meanwhile, and found nothing of its own to remove.
        return replaced.thenCompose(any -> registry.disconnect(
                caller,
                key,
                reason,
                found -> isOwnedBy(connection, found)
                        || (next != null
                                && found.extras().equals(next.instance().extras())
                                && connections
                                        .successor(key, connection.id(), owned -> true)
                                        .isEmpty())));
    }

    /** The instances are separate writes. If one fails although the batch was verified, the others are undone. */
    private CompletionStage<Void> registerAllOrNone(
            NacosConnection connection, Caller caller, ClientOwner owner, List<Instance> batch) {
        Queue<Supplier<CompletionStage<?>>> undo = new ConcurrentLinkedQueue<>();
        return allOf(batch.stream().map(instance -> {
                    RegisteredInstance stored = registry.peek(instance.key());
                    OwnedInstance kept = connection.instances().get(instance.key());
                    return register(connection, caller, new OwnedInstance(instance, owner))
                            .thenRun(() -> undo.add(() -> restore(connection, instance.key(), stored, kept)));
                }))
                .exceptionallyCompose(failure -> allOf(undo.stream().map(Supplier::get))
                        .exceptionallyCompose(notUndone -> incomplete(
                                undo.size() + " of " + batch.size()
                                        + " instances were registered, and not all of them could be restored",
                                failure))
                        .thenCompose(none -> CompletableFuture.failedFuture(failure)));
    }

    /** Acts as the server, because the caller may have lost its permission. */
    private CompletionStage<?> restore(
            NacosConnection connection,
            InstanceKey key,
            @Nullable RegisteredInstance stored,
            @Nullable OwnedInstance kept) {
        if (kept == null) {
            connection.forget(key);
        } else {
            connection.keep(kept);
        }
        return stored == null
                ? registry.disconnect(
                        Caller.SERVER, key, "its batch was refused", found -> isOwnedBy(connection, found))
                : registry.register(
                        Caller.SERVER,
                        key,
                        found -> found != null && isOwnedBy(connection, found)
                                ? stored.instance().withoutOverrides()
                                : null);
    }

    private static CompletionStage<Void> incomplete(String state, Throwable failure) {
        return CompletableFuture.failedFuture(new WebException(
                500,
                "the request is incomplete: " + state + ". Repeat it. Cause: "
                        + NacosHttpApi.messageOf(Failures.unwrap(failure))));
    }

    private CompletionStage<Void> deregister(NacosConnection connection, Caller caller, Stream<InstanceKey> keys) {
        return allOf(keys.map(key -> release(connection, caller, key, "deregistered by its client")
                .thenAccept(any -> connection.forget(key))));
    }

    private static CompletionStage<Void> allOf(Stream<CompletionStage<?>> stages) {
        return CompletableFuture.allOf(
                stages.map(CompletionStage::toCompletableFuture).toArray(CompletableFuture<?>[]::new));
    }

    /**
     * Renews the connection's instances as their owners, and removes those whose owner may no longer write them. An
     * instance is registered again if it expired while there was no leader, or if its permission has returned.
     */
    void renew(NacosConnection connection) {
        connection.instances().forEach((key, owned) -> {
            if (isRenewable(owned)) {
                var unused = registry.renew(owned.owner().caller(), key)
                        .thenCompose(exists -> exists
                                ? completedFuture(null)
                                : connection.runSequentially(() -> registerAgain(connection, key)));
            } else if (!owned.owner().user().isEmpty()
                    && !replica.tokenLeases().isSuspended(owned.owner().caller())) {
                // If authentication has only just been enabled, the client has the rest of the TTL to log in.
                withdraw(connection, key);
            }
        });
    }

    private static boolean isRenewable(@Nullable OwnedInstance owned) {
        return owned != null
                && owned.owner()
                        .mayStillWrite(KeyRange.of(owned.instance().key().storeKeyBytes()));
    }

    private CompletionStage<Void> registerAgain(NacosConnection connection, InstanceKey key) {
        OwnedInstance owned =
                connection.isClosed ? null : connection.instances().get(key);
        if (owned == null) {
            return allOf(Stream.empty());
        }
        return allOf(Stream.of(
                registry.register(owned.owner().caller(), key, found -> found == null ? owned.instance() : null)));
    }

    /** Removes an instance that its owner may no longer remove, unless it has been registered again meanwhile. */
    private void withdraw(NacosConnection connection, InstanceKey key) {
        RegisteredInstance stored = registry.peek(key);
        if (stored != null && isOwnedBy(connection, stored.instance())) {
            var unused = registry.disconnect(
                    Caller.SERVER,
                    key,
                    "its Nacos client lost the permission",
                    found -> isOwnedBy(connection, found)
                            && !isRenewable(connection.instances().get(key)));
        }
    }

    /** Deregisters the instances of a closed connection, except those re-registered on another connection. */
    void deregisterAll(NacosConnection connection) {
        var unused = connection.runSequentially(() -> allOf(connection.instances().keySet().stream()
                .map(key -> release(connection, Caller.SERVER, key, "Nacos client connection closed"))));
    }

    private static boolean isOwnedBy(NacosConnection connection, Instance found) {
        return connection.id().equals(found.extras().get(NacosInstanceMapper.CONNECTION));
    }

    CompletionStage<NacosMessage> query(NacosGrpcRequest request) {
        ServiceQuery lookup = new ServiceQuery(
                service(request),
                request.text("cluster"),
                request.json().path("healthyOnly").asBoolean(false),
                false);
        return catalog.find(request.caller(), lookup)
                .thenApply(info -> serviceInfoResponse("QueryServiceResponse", info));
    }

    private static NacosMessage serviceInfoResponse(String type, ObjectNode info) {
        NacosMessage response = NacosMessage.success(type);
        response.json().set("serviceInfo", info);
        return response;
    }

    CompletionStage<NacosMessage> list(NacosGrpcRequest request) {
        int size = Math.max(1, request.json().path("pageSize").asInt(10));
        int page = Math.max(1, request.json().path("pageNo").asInt(1));
        return catalog.serviceNames(
                        request.caller(),
                        NacosServiceName.namespace(request.text("namespace")),
                        NacosServiceName.group(request.text("groupName")))
                .thenApply(names -> {
                    NacosMessage response = NacosMessage.success("ServiceListResponse");
                    response.json()
                            .put("count", names.size())
                            .putPOJO(
                                    "serviceNames",
                                    names.stream()
                                            .skip((page - 1L) * size)
                                            .limit(size)
                                            .toList());
                    return response;
                });
    }

    CompletionStage<NacosMessage> subscribe(NacosConnection connection, NacosGrpcRequest request) {
        ServiceQuery lookup = new ServiceQuery(service(request), request.text("clusters"), false, false);
        Subject subject = new Subject(connection.ownerOf(replica, request.caller()), lookup);
        boolean isWanted = request.json().path("subscribe").asBoolean(true);
        if (!isWanted) {
            connection.unsubscribe(subject); // Only the response needs a permission.
        }
        return catalog.find(request.caller(), lookup).thenApply(info -> {
            if (isWanted) {
                connection.subscribeAll(
                        List.of(subject),
                        same -> lookup.subscriptionBytes(),
                        same -> subject.owner.countWatch(lookup.service().range()),
                        same -> {
                            Subscriber subscriber =
                                    new GrpcSubscriber(subject, request.caller().address(), connection);
                            subscribers.add(subscriber);
                            return () -> subscribers.remove(subscriber);
                        });
            }
            return serviceInfoResponse("SubscribeServiceResponse", info);
        });
    }

    private final class GrpcSubscriber extends Subscriber {
        private final Subject subject;
        private final NacosConnection connection;

        GrpcSubscriber(Subject subject, String address, NacosConnection connection) {
            super(subject.lookup, address, subject.owner, connection.client);
            this.subject = subject;
            this.connection = connection;
        }

        @Override
        boolean isReady() {
            return connection.isReading();
        }

        @Override
        void push(List<byte[]> serviceInfo) {
            NacosMessage push = NacosMessage.push("NotifySubscriberRequest")
                    .with("namespace", lookup.service().namespace())
                    .with("serviceName", lookup.service().name())
                    .with("groupName", lookup.service().group());
            connection.push(
                    subject,
                    requestId -> push.with("requestId", requestId).encodeWith("serviceInfo", serviceInfo),
                    () -> subscribers.resend(this));
        }

        @Override
        void skip() {
            connection.postpone(subject, () -> subscribers.resend(this));
        }
    }
}
