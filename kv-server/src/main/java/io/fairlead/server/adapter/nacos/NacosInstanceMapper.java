package io.fairlead.server.adapter.nacos;

import static io.fairlead.server.service.registry.RegistrationApi.NACOS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.Feature;
import io.fairlead.server.common.Json;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.registry.CheckStatus;
import io.fairlead.server.service.registry.HeartbeatTimeout;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceBuilder;
import io.fairlead.server.service.registry.InstanceMapping;
import io.fairlead.server.service.registry.InstanceStatus;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.ServiceWeights;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Converts instances to and from Nacos's JSON format. */
final class NacosInstanceMapper {
    static final String CLUSTER = "nacos.cluster";
    static final String CONNECTION = "nacos.connection";
    static final long DEFAULT_BEAT_MILLIS = 5_000;

    private static final String INSTANCE_ID = "nacos.instanceId";
    private static final String DEFAULT_CLUSTER = "DEFAULT";

    private NacosInstanceMapper() {}

    /** Parses an instance as persistent: it stays until it is deregistered. */
    static Instance fromJson(NacosServiceName service, JsonNode input) {
        String cluster = cluster(input.path("clusterName").asText(""));
        String host = input.path("ip").asText("");
        int port = input.path("port").asInt(0);
        String ownId = NacosLimits.checkField(input.path("instanceId").asText(""));
        InstanceStatus health = input.path("healthy").asBoolean(true) ? InstanceStatus.UP : InstanceStatus.DOWN;
        return new InstanceBuilder()
                .api(NACOS)
                .namespace(service.namespace())
                .group(service.group())
                .service(service.name())
                .id(id(host, port, cluster))
                .host(host)
                .port(port)
                .weight(input.path("weight").asDouble(1))
                .status(input.path("enabled").asBoolean(true) ? health : InstanceStatus.OUT_OF_SERVICE)
                .metadata(textFields(input.path("metadata")))
                .ttlSeconds(0)
                .extras(ownId.isEmpty() ? Map.of(CLUSTER, cluster) : Map.of(CLUSTER, cluster, INSTANCE_ID, ownId))
                .build();
    }

    static Map<String, String> textFields(JsonNode object) {
        Map<String, String> fields = new TreeMap<>();
        object.properties()
                .forEach(field -> fields.put(field.getKey(), field.getValue().asText("")));
        return fields;
    }

    private static String id(String host, int port, String cluster) {
        return host + "#" + port + "#" + cluster;
    }

    /** The host, port and cluster, which is how Nacos' API names an instance. Several instances can share them. */
    static String idOf(Instance instance) {
        return id(host(instance), InstanceMapping.port(instance), cluster(instance));
    }

    /** Whether an ID has the address that Nacos clients see, or the one that the instance has registered. */
    static boolean hasId(Instance instance, Predicate<String> isWanted) {
        return isWanted.test(idOf(instance))
                || (instance.securePort() != 0
                        && isWanted.test(id(instance.host(), instance.primaryPort(), cluster(instance))));
    }

    private static String host(Instance instance) {
        return InstanceMapping.host(instance, InstanceMapping.isSecure(instance));
    }

    static String address(Instance instance) {
        return host(instance) + ":" + InstanceMapping.port(instance);
    }

    /** Returns an ephemeral copy whose heartbeat timeouts come from its metadata. */
    static Instance withHeartbeatTtl(Instance instance) {
        return instance.toBuilder()
                .ttlSeconds((deleteTimeoutMillis(instance) + 999) / 1000)
                .silence(new HeartbeatTimeout((heartbeatTimeoutMillis(instance) + 999) / 1000, false))
                .build();
    }

    /** Wraps a change of overrides, so that they end a minute after the instance has left, as in Nacos. */
    static UnaryOperator<Instance> shortLived(Replica replica, UnaryOperator<Instance> change) {
        return !replica.supports(Feature.SHORT_LIVED_OVERRIDES)
                ? change
                : old -> change.apply(old).withOverrides(set -> set.shortLivedSince(old.overridesOrNone()));
    }

    static long heartbeatIntervalMillis(Instance instance) {
        return metadataMillis(instance, "preserved.heart.beat.interval", DEFAULT_BEAT_MILLIS);
    }

    private static long heartbeatTimeoutMillis(Instance instance) {
        return metadataMillis(instance, "preserved.heart.beat.timeout", 15_000);
    }

    private static long deleteTimeoutMillis(Instance instance) {
        return metadataMillis(instance, "preserved.ip.delete.timeout", 30_000);
    }

    private static long metadataMillis(Instance instance, String name, long defaultMillis) {
        String input = instance.metadata().get(name);
        return input != null && input.matches("[1-9]\\d{0,9}") ? Long.parseLong(input) : defaultMillis;
    }

    static String cluster(String written) {
        return written.isEmpty() || written.equals("null") ? DEFAULT_CLUSTER : written;
    }

    static String cluster(Instance instance) {
        return instance.extras().getOrDefault(CLUSTER, DEFAULT_CLUSTER);
    }

    static boolean isEnabled(Instance instance) {
        return instance.override() != InstanceStatus.OUT_OF_SERVICE
                && instance.effectiveStatus() != InstanceStatus.OUT_OF_SERVICE
                && instance.effectiveStatus() != InstanceStatus.DRAINING;
    }

    static boolean isHealthy(Instance instance) {
        return instance.effectiveStatus() == InstanceStatus.UP;
    }

    /** Like {@link #isHealthy}, but a disabled instance can be healthy, as in Nacos. */
    static boolean isAlive(Instance instance) {
        return isEnabled(instance)
                ? isHealthy(instance)
                : instance.checkStatus() != CheckStatus.CRITICAL
                        && instance.withoutOverrides().status() != InstanceStatus.DOWN;
    }

    /** For administration. Consoles send back the metadata that they have read, so a Nacos instance gets no more entries. */
    static ObjectNode toJson(RegisteredInstance registered, NacosServiceName service) {
        ObjectNode json = toJson(registered, service, ServiceWeights.UNSCALED);
        if (registered.instance().reported().api() == NACOS) {
            registered.instance().metadata().forEach(json.putObject("metadata")::put);
        }
        return json;
    }

    /** For callers of the service. */
    static ObjectNode toJson(RegisteredInstance registered, NacosServiceName service, ServiceWeights weights) {
        Instance instance = registered.instance();
        ObjectNode host = Json.MAPPER.createObjectNode();
        host.put(
                "instanceId",
                instance.extras().getOrDefault(INSTANCE_ID, idOf(instance) + "#" + service.groupedName()));
        host.put("ip", host(instance)).put("port", InstanceMapping.port(instance));
        host.put("weight", InstanceMapping.weight(instance, NACOS, weights));
        host.put("healthy", isAlive(instance)).put("enabled", isEnabled(instance));
        host.put("ephemeral", registered.lease() != 0);
        host.put("clusterName", cluster(instance)).put("serviceName", service.groupedName());
        InstanceMapping.metadata(instance, NACOS, weights).forEach(host.putObject("metadata")::put);
        host.put("instanceHeartBeatInterval", heartbeatIntervalMillis(instance));
        host.put("instanceHeartBeatTimeOut", heartbeatTimeoutMillis(instance));
        return host.put("ipDeleteTimeout", deleteTimeoutMillis(instance));
    }
}
