package io.fairlead.cli.kvctl.bridge.connector;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.cli.kvctl.bridge.Copies;
import io.fairlead.server.common.Json;
import io.fairlead.server.service.registry.ConsulAttributes;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceBuilder;
import io.fairlead.server.service.registry.InstanceMapping;
import io.fairlead.server.service.registry.InstanceStatus;
import io.fairlead.server.service.registry.RegistrationApi;
import io.fairlead.server.service.registry.ServiceWeights;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Converts between instances and the JSON of a Consul server. The values are those of {@link InstanceMapping}. */
final class ConsulMapping {
    private static final String TAGGED_ADDRESSES = "consul.taggedAddresses";
    private static final Pattern VALID_KEY = Pattern.compile("(?!consul-)[\\w-]{1,128}");
    private static final int MAX_VALUE_BYTES = 512;
    private static final int MAX_ENTRIES = 64;
    private static final List<String> ESSENTIAL_KEYS =
            List.of(Copies.MARK, Copies.ORIGIN, "secure", "weight", InstanceMapping.ZONE);

    private ConsulMapping() {}

    /** Parses an entry of {@code /v1/health/service}. */
    static Instance toInstance(JsonNode entry, String group) {
        JsonNode service = entry.path("Service");
        Map<String, String> metadata = new TreeMap<>();
        service.path("Meta")
                .properties()
                .forEach(one -> metadata.put(one.getKey(), one.getValue().asText()));
        Map<String, String> extras = new TreeMap<>();
        extras.put(
                ConsulAttributes.TAGS,
                service.path("Tags").isArray() ? service.path("Tags").toString() : "[]");
        extras.put(
                ConsulAttributes.WARNING_WEIGHT,
                service.path("Weights").path("Warning").asText("1"));
        if (!service.path("TaggedAddresses").isEmpty()) {
            extras.put(TAGGED_ADDRESSES, service.path("TaggedAddresses").toString());
        }
        List<String> critical = criticalChecks(entry)
                .map(check -> check.path("CheckID").asText())
                .toList();
        String address = service.path("Address").asText("");
        return new InstanceBuilder()
                .api(RegistrationApi.CONSUL)
                .group(group)
                .service(service.path("Service").asText())
                .id(service.path("ID").asText())
                .host(address.isEmpty() ? entry.path("Node").path("Address").asText() : address)
                .port(service.path("Port").asInt())
                .weight(Math.max(1, service.path("Weights").path("Passing").asInt(1)))
                .status(
                        critical.isEmpty()
                                ? InstanceStatus.UP
                                : critical.stream().allMatch(id -> id.matches("_(node|service)_maintenance.*"))
                                        ? InstanceStatus.OUT_OF_SERVICE
                                        : InstanceStatus.DOWN)
                .metadata(metadata)
                .extras(extras)
                .build();
    }

    static Stream<JsonNode> criticalChecks(JsonNode entry) {
        return entry.path("Checks")
                .valueStream()
                .filter(check -> check.path("Status").asText().equals("critical"));
    }

    /** The body of an agent's registration, without a check. */
    static ObjectNode toRegistration(Instance copy) {
        ObjectNode json = Json.MAPPER
                .createObjectNode()
                .put("ID", copy.id())
                .put("Name", copy.service())
                .put("Address", InstanceMapping.host(copy, InstanceMapping.isSecure(copy)))
                .put("Port", InstanceMapping.port(copy));
        json.set(
                "Tags",
                ConsulAttributes.fromJson(copy.extras().getOrDefault(ConsulAttributes.TAGS, "[]"), JsonNode.class));
        if (copy.extras().containsKey(TAGGED_ADDRESSES)) {
            json.set("TaggedAddresses", ConsulAttributes.fromJson(copy.extras().get(TAGGED_ADDRESSES), JsonNode.class));
        }
        json.putObject("Weights")
                .put(
                        "Passing",
                        Math.min(
                                65_535,
                                InstanceMapping.integerWeight(copy, RegistrationApi.CONSUL, ServiceWeights.UNSCALED)))
                .put("Warning", ConsulAttributes.warningWeight(copy));
        Map<String, String> metadata =
                new TreeMap<>(InstanceMapping.metadata(copy, RegistrationApi.CONSUL, ServiceWeights.UNSCALED));
        metadata.keySet().removeAll(refusedKeys(copy));
        metadata.forEach(json.putObject("Meta")::put);
        return json;
    }

    /** The metadata entries for which Consul would refuse the whole registration. */
    static Set<String> refusedKeys(Instance instance) {
        Set<String> refused = new TreeSet<>();
        int count = ESSENTIAL_KEYS.size();
        for (Map.Entry<String, String> entry : new TreeMap<>(instance.metadata()).entrySet()) {
            if (!VALID_KEY.matcher(entry.getKey()).matches()
                    || entry.getValue().getBytes(UTF_8).length > MAX_VALUE_BYTES
                    || (!ESSENTIAL_KEYS.contains(entry.getKey()) && ++count > MAX_ENTRIES)) {
                refused.add(entry.getKey());
            }
        }
        return refused;
    }
}
