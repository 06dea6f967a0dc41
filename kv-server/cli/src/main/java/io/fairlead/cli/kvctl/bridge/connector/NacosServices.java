package io.fairlead.cli.kvctl.bridge.connector;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.bridge.Copies;
import io.fairlead.cli.kvctl.bridge.Finding;
import io.fairlead.cli.kvctl.bridge.Finding.Kind;
import io.fairlead.cli.kvctl.bridge.InstanceStore;
import io.fairlead.cli.kvctl.bridge.Parallel;
import io.fairlead.server.adapter.nacos.NacosInstances;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.service.registry.Instance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The instances of a Nacos namespace. A copy is an ephemeral instance with a long heartbeat timeout. */
final class NacosServices implements InstanceStore {
    private final NacosClient nacos;
    private final String namespace;
    private final Duration ttl;

    /** The listings of the services, by the digest of their JSON. */
    private Map<String, Listing> services = Map.of();

    private ByteString lastBody = ByteString.EMPTY;

    NacosServices(NacosClient nacos, String namespace, Duration ttl) {
        this.nacos = nacos;
        this.namespace = namespace;
        this.ttl = ttl;
    }

    /** Unlike a lookup, the catalog covers all groups and ignores the protection threshold. Pages could skip a service. */
    @Override
    public Listing read() {
        HttpPeer.Response response = nacos.send(
                        "GET",
                        "/ns/catalog/services",
                        HttpPeer.form(
                                "namespaceId", namespace, "withInstances", true, "pageNo", 1, "pageSize", 1_000_000))
                .checked();
        if (lastBody.isEmpty() || !response.body().equals(lastBody)) {
            Map<String, Listing> found = new HashMap<>();
            response.forEach(service -> {
                String digest = Copies.digest(service.toString());
                found.put(digest, Objects.requireNonNullElseGet(services.get(digest), () -> parse(service)));
            });
            services = found;
            lastBody = response.body();
        }
        // Nacos lists a service for a minute after its last instance has left.
        return Listing.join(services.values(), !services.isEmpty());
    }

    private Listing parse(JsonNode service) {
        String name = service.required("serviceName").asText();
        Listing listing = new Listing(new ArrayList<>(), true, new ArrayList<>());
        service.path("clusterMap").properties().forEach(cluster -> {
            for (JsonNode host : cluster.getValue().path("hosts")) {
                ((ObjectNode) host).put("clusterName", cluster.getKey()).set("healthy", host.required("valid"));
                try {
                    listing.registrations()
                            .add(new Registration(
                                    NacosInstances.fromJson(
                                            service.path("groupName").asText(""), name, host),
                                    cluster.getKey(),
                                    0,
                                    host.path("metadata")
                                                    .path("preserved.ip.delete.timeout")
                                                    .asLong()
                                            == ttl.toMillis()));
                } catch (IllegalArgumentException | LimitExceededException e) {
                    listing.findings()
                            .add(new Finding(Kind.NOT_COPIED, namespace + "/" + name, String.valueOf(e.getMessage())));
                }
            }
        });
        return listing;
    }

    @Override
    public void put(Instance copy, @Nullable Registration previous) {
        ObjectNode json = NacosInstances.toJson(copy);
        ObjectNode metadata = json.withObjectProperty("metadata");
        metadata.remove("preserved.heart.beat.interval"); // Nacos refuses one above the timeouts.
        String millis = Long.toString(ttl.toMillis());
        metadata.put("preserved.heart.beat.timeout", millis).put("preserved.ip.delete.timeout", millis);
        nacos.send(
                        "POST",
                        "/ns/instance",
                        identify(copy) + "&"
                                + HttpPeer.form("weight", json.path("weight").asDouble(), "metadata", metadata))
                .checked();
    }

    @Override
    public void remove(Registration copy) {
        nacos.send("DELETE", "/ns/instance", identify(copy.instance())).checked();
    }

    /** A heartbeat without the instance's data cannot bring back a copy that has just been removed. */
    @Override
    public void renew(List<Registration> copies) {
        Parallel.THREADS.forEachDespiteRejections(
                copies,
                copy -> nacos.send("PUT", "/ns/instance/beat", identify(copy.instance()))
                        .checked());
    }

    private String identify(Instance instance) {
        JsonNode json = NacosInstances.toJson(instance);
        return HttpPeer.form("namespaceId", namespace, "groupName", instance.group(), "ephemeral", true)
                + Stream.of("serviceName", "clusterName", "ip", "port")
                        .map(field ->
                                "&" + HttpPeer.form(field, json.path(field).asText()))
                        .collect(Collectors.joining());
    }

    @Override
    public boolean identifiesByAddress() {
        return true;
    }
}
