package io.fairlead.server.adapter.xds;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.Any;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UInt32Value;
import io.fairlead.kv.auth.Rights;
import io.fairlead.server.adapter.xds.proto.Xds;
import io.fairlead.server.adapter.xds.proto.Xds.LbEndpoint.HealthStatus;
import io.fairlead.server.adapter.xds.proto.Xds.LocalityLbEndpoints.Locality;
import io.fairlead.server.limits.BudgetedCache;
import io.fairlead.server.service.registry.DomainNameIndex;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.InstanceMapping;
import io.fairlead.server.service.registry.InstanceStatus;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.RegistrySnapshot;
import io.fairlead.server.service.registry.Service;
import io.fairlead.server.service.registry.ServiceKey;
import io.fairlead.server.service.registry.WeightScaler;
import io.netty.util.NetUtil;
import java.lang.ref.WeakReference;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The xDS resources of one registry snapshot that a user may read. Each is built once and cached until its service changes. */
final class XdsResources {
    private static final String ENVOY = "type.googleapis.com/envoy.";
    static final String LISTENER = ENVOY + "config.listener.v3.Listener";
    static final String CLUSTER = ENVOY + "config.cluster.v3.Cluster";
    static final String ENDPOINTS = ENVOY + "config.endpoint.v3.ClusterLoadAssignment";

    /** All weights together have to fit 32 bits. */
    private static final int MAX_WEIGHT = 10_000;

    private static final int CACHED_OVERHEAD_BYTES = 400;

    private static final Comparator<Locality> LOCALITY_ORDER =
            Comparator.comparing(Locality::getZone).thenComparing(Locality::getSubZone);

    private final DomainNameIndex names;
    private final RegistrySnapshot visible;
    private final long generation;
    private final BudgetedCache<List<String>, Cached> cache;
    private @Nullable List<String> clusterNames;

    /** How the endpoints of a service are grouped into localities. */
    enum Localities {
        /** For Envoy, which applies the weights of endpoints. Its zone-aware routing needs whole zones. */
        BY_ZONE,

        /** For gRPC, which applies only the weights of localities, and uses the endpoints of each in turn (gRFC A27). */
        BY_ZONE_AND_WEIGHT;

        static Localities forClient(Xds.Node node) {
            return node.getUserAgentName().equals("envoy") ? BY_ZONE : BY_ZONE_AND_WEIGHT;
        }

        /** Depends on no other instance, because a client reconnects to an endpoint whose locality changes. */
        private Locality of(Instance instance) {
            return Locality.newBuilder()
                    .setZone(InstanceMapping.zone(instance))
                    .setSubZone(
                            this == BY_ZONE || InstanceMapping.weight(instance) == 1
                                    ? ""
                                    : "weight-" + InstanceMapping.weight(instance))
                    .build();
        }
    }

    /** A resource and the service that it was built from, if any. The cache must not keep old instances alive. */
    record Cached(Xds.Resource resource, @Nullable WeakReference<Service> source) {
        boolean isBuiltFrom(@Nullable Service service) {
            return source == null ? service == null : service != null && source.refersTo(service);
        }
    }

    /** {@code generation} is different for each snapshot, and not 0. The cache is shared by all snapshots. */
    XdsResources(RegistrySnapshot snapshot, long generation, BudgetedCache<List<String>, Cached> cache) {
        this(new DomainNameIndex(snapshot), snapshot, generation, cache);
    }

    private XdsResources(
            DomainNameIndex names,
            RegistrySnapshot visible,
            long generation,
            BudgetedCache<List<String>, Cached> cache) {
        this.names = names;
        this.visible = visible;
        this.generation = generation;
        this.cache = cache;
    }

    /** The same resources, in which a service that a user may not read looks like one that does not exist. */
    XdsResources readableBy(Rights rights) {
        RegistrySnapshot readable = visible.readableBy(rights, InstanceKey.all());
        return readable == visible ? this : new XdsResources(names, readable, generation, cache);
    }

    long generation() {
        return generation;
    }

    RegistrySnapshot snapshot() {
        return visible;
    }

    /** The names that a wildcard subscribes to. Envoy rejects gRPC API listeners, so those are served by name only. */
    List<String> wildcardNames(String type) {
        if (!type.equals(CLUSTER)) {
            return List.of();
        }
        if (clusterNames == null) {
            clusterNames = snapshot().services().stream()
                    .map(Service::key)
                    .flatMap(key -> Stream.ofNullable(nameOf(key)))
                    .toList();
        }
        return clusterNames;
    }

    /** Null if the service's name belongs to another. */
    private @Nullable String nameOf(ServiceKey key) {
        String name = key.equals(ServiceKey.of(key.service())) && !isDomainName(key.service())
                ? key.service()
                : DomainNameIndex.nameOf(key);
        if (key.equals(owner(name))) {
            return name;
        }
        String spelled = DomainNameIndex.spelledNameOf(key);
        return key.equals(owner(spelled)) ? spelled : null;
    }

    private static boolean isDomainName(String name) {
        return name.toLowerCase(Locale.ROOT).endsWith("." + DomainNameIndex.ZONE);
    }

    private @Nullable ServiceKey owner(String name) {
        return isDomainName(name) ? names.owner(name) : ServiceKey.of(name);
    }

    private @Nullable Service find(String name) {
        ServiceKey key = owner(name);
        return key == null ? null : visible.find(key);
    }

    /** Returns a resource for any name; an unknown service has no endpoints. */
    Xds.Resource get(String type, String name, Localities localities) {
        Service service = type.equals(ENDPOINTS) ? find(name) : null;
        // The empty resource of a user who may not read a service must not displace that of the others.
        List<String> key = List.of(type, name, service == null ? "absent" : localities.name());
        Cached cached = cache.get(key);
        if (cached != null && cached.isBuiltFrom(service)) {
            return cached.resource;
        }
        Any content = any(
                type,
                type.equals(LISTENER)
                        ? listener(name)
                        : type.equals(CLUSTER) ? cluster(name) : endpoints(name, localities));
        // The version is a content hash, so that it is the same on every member.
        Xds.Resource resource = Xds.Resource.newBuilder()
                .setName(name)
                .setVersion(UUID.nameUUIDFromBytes(content.toByteArray()).toString())
                .setResource(content)
                .build();
        cache.put(
                key,
                new Cached(resource, service == null ? null : new WeakReference<>(service)),
                CACHED_OVERHEAD_BYTES + 2L * name.length() + content.getValue().size());
        return resource;
    }

    private static Any any(String type, MessageLite message) {
        return Any.newBuilder()
                .setTypeUrl(type)
                .setValue(message.toByteString())
                .build();
    }

    private static Xds.Listener listener(String name) {
        Xds.HttpConnectionManager.Builder manager = Xds.HttpConnectionManager.newBuilder();
        var route = manager.getRouteConfigBuilder()
                .setName(name)
                .addVirtualHostsBuilder()
                .setName(name)
                .addDomains("*")
                .addRoutesBuilder();
        route.getMatchBuilder().setPrefix("/");
        route.getRouteBuilder().setCluster(name);
        manager.addHttpFiltersBuilder()
                .setName("router")
                .getTypedConfigBuilder()
                .setTypeUrl(ENVOY + "extensions.filters.http.router.v3.Router");
        Xds.Listener.Builder listener = Xds.Listener.newBuilder().setName(name);
        listener.getApiListenerBuilder()
                .setApiListener(any(
                        ENVOY + "extensions.filters.network.http_connection_manager.v3.HttpConnectionManager",
                        manager.build()));
        return listener.build();
    }

    private static Xds.Cluster cluster(String name) {
        Xds.Cluster.Builder cluster = Xds.Cluster.newBuilder().setName(name).setType(Xds.Cluster.DiscoveryType.EDS);
        cluster.getEdsClusterConfigBuilder()
                .getEdsConfigBuilder()
                .setResourceApiVersion(Xds.Cluster.ApiVersion.V3)
                .setAds(com.google.protobuf.Empty.getDefaultInstance());
        return cluster.build();
    }

    private Xds.ClusterLoadAssignment endpoints(String name, Localities localities) {
        Collection<Instance> instances = instancesWithUniqueAddress(find(name));
        ToIntFunction<Instance> weight = WeightScaler.toIntegers(instances, MAX_WEIGHT);
        Xds.ClusterLoadAssignment.Builder assignment =
                Xds.ClusterLoadAssignment.newBuilder().setClusterName(name);
        instances.stream()
                .collect(
                        Collectors.groupingBy(localities::of, () -> new TreeMap<>(LOCALITY_ORDER), Collectors.toList()))
                .forEach((key, members) -> {
                    Xds.LocalityLbEndpoints.Builder locality =
                            assignment.addEndpointsBuilder().setLocality(key);
                    locality.setLoadBalancingWeight(UInt32Value.of(Math.max(
                            1,
                            members.stream()
                                    .filter(Instance::isAvailable)
                                    .mapToInt(weight)
                                    .sum())));
                    for (Instance instance : members) {
                        locality.addLbEndpointsBuilder()
                                .setHealthStatus(health(instance))
                                .setLoadBalancingWeight(UInt32Value.of(weight.applyAsInt(instance)))
                                .getEndpointBuilder()
                                .getAddressBuilder()
                                .getSocketAddressBuilder()
                                .setAddress(requireNonNull(address(instance)))
                                .setPortValue(instance.primaryPort());
                    }
                });
        return assignment.build();
    }

    /** Drops host names and duplicates, because either makes clients reject all endpoints. */
    private static Collection<Instance> instancesWithUniqueAddress(@Nullable Service service) {
        Map<String, Instance> byAddress = new LinkedHashMap<>();
        for (RegisteredInstance registered : service == null ? List.<RegisteredInstance>of() : service.instances()) {
            Instance instance = registered.instance();
            String address = address(instance);
            if (address != null && instance.effectiveStatus() != InstanceStatus.STARTING && !instance.isOnlyKept()) {
                byAddress.merge(
                        address + " " + instance.primaryPort(),
                        instance,
                        (one, other) -> one.isAvailable() ? one : other);
            }
        }
        return byAddress.values();
    }

    private static @Nullable String address(Instance instance) {
        byte[] bytes = NetUtil.createByteArrayFromIpAddressString(instance.host());
        return bytes == null ? null : NetUtil.bytesToIpAddress(bytes);
    }

    private static HealthStatus health(Instance instance) {
        return switch (instance.effectiveStatus()) {
            case UP -> InstanceMapping.weight(instance) > 0 ? HealthStatus.HEALTHY : HealthStatus.DRAINING;
            case DRAINING, OUT_OF_SERVICE -> HealthStatus.DRAINING;
            case DOWN, STARTING, UNKNOWN -> HealthStatus.UNHEALTHY;
        };
    }
}
