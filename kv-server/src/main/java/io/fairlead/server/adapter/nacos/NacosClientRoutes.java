package io.fairlead.server.adapter.nacos;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.auth.Rights;
import io.fairlead.server.adapter.nacos.SubscriptionDirectory.Found;
import io.fairlead.server.adapter.nacos.SubscriptionDirectory.Subscription;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegisteredInstance;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;

/** Nacos HTTP routes for clients: what they have registered and subscribed to. */
record NacosClientRoutes(Replica replica, NacosCatalog catalog, SubscriptionDirectory directory) {
    void addTo(NacosHttpApi api) {
        add(
                api,
                "/list",
                request -> visible(request.caller(), Freshness.LINEARIZABLE)
                        .thenApplyAsync(Clients::ids, WorkerPools.RENDER));
        add(api, "", request -> ofClient(request, NacosClientRoutes::detail));
        add(api, "/publish/list", request -> ofClient(request, NacosClientRoutes::published));
        add(api, "/subscribe/list", request -> ofClient(request, NacosClientRoutes::subscribed));
        add(api, "/service/publisher/list", this::publishers);
        add(
                api,
                "/service/subscriber/list",
                request -> subscribersOf(request)
                        .thenApply(all -> JsonStream.lazy(
                                all.stream()
                                        .filter(one -> isAt(request, one.ip(), one.port()))
                                        .toList(),
                                one -> request.version() == 3
                                        ? subscriberInfo(one)
                                        : NacosHttpApi.object()
                                                .put("clientId", one.client().id())
                                                .put("ip", one.ip())
                                                .put("port", one.port()))));
        api.addResultRoutes(
                "GET",
                request -> subscribersOf(request)
                        .thenApply(
                                all -> NamingParams.page(request, "subscribers", all, one -> subscriber(request, one))),
                "/v1/ns/service/subscribers",
                "/v3/admin/ns/service/subscribers",
                "/v3/console/ns/service/subscribers");
    }

    private static void add(NacosHttpApi api, String path, Function<NacosHttpRequest, CompletionStage<?>> handler) {
        api.addResultRoutes("GET", handler, "/v2/ns/client" + path, "/v3/admin/ns/client" + path);
    }

    /** What clients have registered and subscribed to, and their connections. */
    record Clients(
            List<RegisteredInstance> instances, List<Subscription> subscriptions, List<ClientIdentity> connections) {
        Set<String> ids() {
            Set<String> ids = new TreeSet<>();
            instances.forEach(one -> ids.add(ClientIdentity.idOf(one)));
            subscriptions.forEach(one -> ids.add(one.client().id()));
            connections.forEach(one -> ids.add(one.id()));
            return ids;
        }
    }

    /** The clients that have registered an instance on any member, and those that are connected to this member. */
    CompletionStage<Clients> visible(Caller caller, Freshness freshness) {
        return catalog.registry()
                .list(caller, InstanceKey.all(), freshness)
                .thenApplyAsync(
                        snapshot -> readable(caller, snapshot.instances().toList(), directory.local()),
                        WorkerPools.RENDER);
    }

    /** A caller sees the clients of the services that it may read, and idle clients only if it may read all. */
    private Clients readable(Caller caller, List<RegisteredInstance> instances, Found found) {
        Rights rights = replica.rights(caller);
        List<Subscription> subscriptions = found.subscriptions().stream()
                .filter(one -> rights.mayRead(one.service().range()))
                .toList();
        Predicate<String> isVisible = rights.mayRead(InstanceKey.all())
                ? any -> true
                : new Clients(instances, subscriptions, List.of()).ids()::contains;
        return new Clients(
                instances,
                subscriptions,
                found.connections().stream()
                        .filter(one -> isVisible.test(one.id()))
                        .toList());
    }

    private CompletionStage<Object> ofClient(
            NacosHttpRequest request, BiFunction<NacosHttpRequest, Clients, Object> view) {
        String id = request.requiredParam("clientId");
        return catalog.registry()
                .list(request.caller(), InstanceKey.all(), Freshness.LINEARIZABLE)
                .thenCompose(snapshot -> directory
                        .ofClient(id)
                        .thenApplyAsync(
                                found -> {
                                    Clients own = readable(
                                            request.caller(),
                                            snapshot.instances()
                                                    .filter(one -> ClientIdentity.idOf(one)
                                                            .equals(id))
                                                    .toList(),
                                            found);
                                    if (own.ids().isEmpty()) {
                                        throw NacosError.NOT_FOUND.failure("clientId [ " + id + " ] not exist");
                                    }
                                    return view.apply(request, own);
                                },
                                WorkerPools.RENDER));
    }

    private static Object detail(NacosHttpRequest request, Clients client) {
        String id = request.requiredParam("clientId");
        long updatedMillis = client.instances.stream()
                .mapToLong(one -> one.instance().change().atMillis())
                .max()
                .orElseGet(System::currentTimeMillis);
        ObjectNode json = NacosHttpApi.object()
                .put("clientId", id)
                .put("ephemeral", !id.endsWith("#false"))
                .put("lastUpdatedTime", updatedMillis)
                .put("clientType", ClientIdentity.isConnection(id) ? "connection" : "ipPort");
        // The id of a connection is MILLIS_IP_PORT, with underscores for the colons of an IPv6 address.
        if (ClientIdentity.isConnection(id) && id.matches("\\d+_.+_\\d{1,5}")) {
            int port = id.lastIndexOf('_');
            json.put("connectType", "GRPC")
                    .put("clientIp", id.substring(id.indexOf('_') + 1, port).replace('_', ':'))
                    .put("clientPort", Integer.parseInt(id.substring(port + 1)));
        }
        client.connections.forEach(one -> json.put("appName", one.app()).put("version", one.agent()));
        return json;
    }

    private static ObjectNode serviceFields(NacosHttpRequest request, String namespace, String group, String name) {
        return NacosHttpApi.object()
                .put(request.version() == 3 ? "namespaceId" : "namespace", namespace)
                .put(request.version() == 3 ? "groupName" : "group", group)
                .put("serviceName", name);
    }

    private static Object published(NacosHttpRequest request, Clients client) {
        return JsonStream.lazy(
                client.instances,
                one -> serviceFields(
                                request,
                                one.instance().namespace(),
                                one.instance().group(),
                                one.instance().service())
                        .set(
                                request.version() == 3 ? "publisherInfo" : "registeredInstance",
                                publisherInfo(request, one)));
    }

    private static ObjectNode publisherInfo(NacosHttpRequest request, RegisteredInstance registered) {
        Instance instance = registered.instance();
        return NacosHttpApi.object()
                .put("clientId", ClientIdentity.idOf(registered))
                .put("ip", instance.host())
                .put("port", instance.primaryPort())
                .put(request.version() == 3 ? "clusterName" : "cluster", NacosInstanceMapper.cluster(instance));
    }

    private static Object subscribed(NacosHttpRequest request, Clients client) {
        return JsonStream.lazy(client.subscriptions, one -> {
            NacosServiceName service = one.service();
            return serviceFields(request, service.namespace(), service.group(), service.name())
                    .set(
                            "subscriberInfo",
                            request.version() == 3
                                    ? subscriberInfo(one)
                                    : NacosHttpApi.object()
                                            .put("app", one.client().app())
                                            .put("agent", one.client().agent())
                                            .put("addr", one.address()));
        });
    }

    private static ObjectNode subscriberInfo(Subscription subscriber) {
        return NacosHttpApi.object()
                .put("clientId", subscriber.client().id())
                .put("appName", subscriber.client().app())
                .put("agent", subscriber.client().agent())
                .put("address", subscriber.address());
    }

    private CompletionStage<Object> publishers(NacosHttpRequest request) {
        return catalog.snapshot(request.caller(), request.service()).thenCompose(snapshot -> {
            Collection<RegisteredInstance> all =
                    snapshot.instances(request.service().key());
            return WorkerPools.renderItems(
                    all.size(),
                    () -> JsonStream.lazy(
                            all.stream()
                                    .filter(one -> isAt(
                                            request,
                                            one.instance().host(),
                                            one.instance().primaryPort()))
                                    .toList(),
                            one -> publisherInfo(request, one)));
        });
    }

    /** The maintainer client sends the text "null" for a filter that is not set. */
    private static boolean isAt(NacosHttpRequest request, String ip, int port) {
        return List.of("", "null", ip).contains(request.param("ip"))
                && List.of("", "null", Integer.toString(port)).contains(request.param("port"));
    }

    private CompletionStage<List<Subscription>> subscribersOf(NacosHttpRequest request) {
        NacosServiceName service = request.service();
        return catalog.snapshot(request.caller(), service)
                .thenCompose(
                        allowed -> NamingParams.flag(request, "aggregation").orElse(true)
                                ? directory.ofService(service).thenApply(Found::subscriptions)
                                : completedFuture(directory.local(service.key())))
                .thenApply(all -> all.stream()
                        .sorted(Comparator.comparing(Subscription::address))
                        .toList());
    }

    private static ObjectNode subscriber(NacosHttpRequest request, Subscription one) {
        NacosServiceName service = request.service();
        ObjectNode json = NacosHttpApi.object()
                .put("namespaceId", service.namespace())
                .put("ip", one.ip())
                .put("port", one.port())
                .put("agent", one.client().agent());
        return request.version() == 3
                ? json.put("groupName", service.group())
                        .put("serviceName", service.name())
                        .put("appName", one.client().app())
                        .put("address", one.address())
                : json.put("serviceName", service.groupedName())
                        .put("app", one.client().app())
                        .put("addrStr", one.address())
                        .put("cluster", one.clusters());
    }
}
