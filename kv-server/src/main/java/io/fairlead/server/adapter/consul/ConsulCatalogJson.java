package io.fairlead.server.adapter.consul;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.common.Json;
import io.fairlead.server.service.registry.Check;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceStatus;
import io.fairlead.server.service.registry.RegisteredInstance;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;

/** Formats instances as Consul's JSON. Each host on which a service runs is presented as a node. */
final class ConsulCatalogJson {
    static final String DATACENTER = "dc1";
    private static final String PASSING = "passing";
    private static final String CRITICAL = "critical";

    private ConsulCatalogJson() {}

    private static ObjectNode object() {
        return Json.MAPPER.createObjectNode();
    }

    static ArrayNode array() {
        return Json.MAPPER.createArrayNode();
    }

    static String nodeName(Instance instance) {
        return instance.extras().getOrDefault(ConsulMetadata.NODE, instance.host());
    }

    private static String nodeId(Instance instance) {
        return UUID.nameUUIDFromBytes(nodeName(instance).getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    /** An entry of {@code /health/service}. */
    static ObjectNode healthEntry(RegisteredInstance registered) {
        ObjectNode json = object();
        json.set("Node", nodeJson(registered));
        json.set("Service", service(registered));
        json.set("Checks", checks(registered));
        return json;
    }

    static ObjectNode nodeJson(RegisteredInstance registered) {
        Instance instance = registered.instance();
        ObjectNode json = object();
        json.put("ID", nodeId(instance));
        json.put("Node", nodeName(instance));
        json.put("Address", instance.host());
        json.put("Datacenter", DATACENTER);
        json.putObject("TaggedAddresses").put("lan", instance.host()).put("wan", instance.host());
        json.putObject("Meta");
        return withIndexes(json, registered);
    }

    private static ObjectNode withIndexes(ObjectNode json, RegisteredInstance registered) {
        return json.put("CreateIndex", registered.revision()).put("ModifyIndex", registered.revision());
    }

    static ObjectNode service(RegisteredInstance registered) {
        Instance instance = registered.instance();
        ObjectNode json = object();
        json.put("ID", instance.id());
        json.put("Service", instance.service());
        json.set("Tags", tags(registered));
        json.put("Address", instance.host());
        json.set("TaggedAddresses", ConsulMetadata.taggedAddresses(registered));
        json.set("Meta", Json.MAPPER.valueToTree(instance.metadata()));
        json.put("Port", instance.primaryPort());
        json.set("Weights", weights(instance));
        json.put("EnableTagOverride", instance.extras().containsKey(ConsulMetadata.TAG_OVERRIDE));
        return withIndexes(json, registered);
    }

    private static JsonNode tags(RegisteredInstance registered) {
        return Json.MAPPER.valueToTree(ConsulMetadata.tags(registered));
    }

    private static ObjectNode weights(Instance instance) {
        String warning = instance.extras().getOrDefault(ConsulMetadata.WARNING_WEIGHT, "1");
        return object().put("Passing", Math.round(instance.weight()))
                .put("Warning", warning.matches("\\d{1,9}") ? Integer.parseInt(warning) : 1);
    }

    /** An entry of {@code /catalog/service}: node and service fields in one flat object. */
    static ObjectNode catalogEntry(RegisteredInstance registered) {
        Instance instance = registered.instance();
        ObjectNode json = object();
        json.put("ID", nodeId(instance));
        json.put("Node", nodeName(instance));
        json.put("Address", instance.host());
        json.put("Datacenter", DATACENTER);
        json.putObject("TaggedAddresses").put("lan", instance.host()).put("wan", instance.host());
        json.putObject("NodeMeta");
        json.put("ServiceID", instance.id());
        json.put("ServiceName", instance.service());
        json.put("ServiceAddress", instance.host());
        json.put("ServicePort", instance.primaryPort());
        json.set("ServiceTags", tags(registered));
        json.set("ServiceMeta", Json.MAPPER.valueToTree(instance.metadata()));
        json.set("ServiceWeights", weights(instance));
        json.set("ServiceTaggedAddresses", ConsulMetadata.taggedAddresses(registered));
        json.put("ServiceEnableTagOverride", instance.extras().containsKey(ConsulMetadata.TAG_OVERRIDE));
        return withIndexes(json, registered);
    }

    // ------------------------------------------------------------------------------------------------ checks

    /** The checks of an instance and its node, from which clients derive its health. */
    static ArrayNode checks(RegisteredInstance registered) {
        Instance instance = registered.instance();
        ArrayNode checks = array();
        JsonNode tags = tags(registered);
        checks.add(check(
                registered, tags, "serfHealth", "Serf Health Status", PASSING, "", "Agent alive and reachable", ""));
        List<Check> definitions = instance.checks();
        for (Check check : definitions) {
            ObjectNode json = check(
                    registered,
                    tags,
                    check.id(),
                    check.name(),
                    check.status().text(),
                    check.notes(),
                    check.output(),
                    check.kind().text());
            json.set("Definition", CheckDefinition.toJson(check.definition()));
            checks.add(json);
        }
        boolean isDrained = instance.status() == InstanceStatus.DRAINING;
        if (definitions.isEmpty()
                && instance.override() == null
                && !isDrained
                && instance.effectiveStatus() != InstanceStatus.UP) {
            String why = instance.change().why();
            checks.add(check(
                    registered,
                    tags,
                    ServiceIdIndex.defaultCheckId(instance.id(), 1, 1),
                    "Service status",
                    CRITICAL,
                    "",
                    why,
                    "ttl"));
        }
        if (isDrained || (instance.override() != null && instance.override() != InstanceStatus.UP)) {
            checks.add(check(
                    registered,
                    tags,
                    "_service_maintenance:" + instance.id(),
                    "Service Maintenance Mode",
                    CRITICAL,
                    instance.extras()
                            .getOrDefault(
                                    ConsulMetadata.MAINTENANCE,
                                    instance.override() == null
                                            ? "draining"
                                            : instance.overridesOrNone().reason()),
                    "",
                    "maintenance"));
        }
        return checks;
    }

    private static ObjectNode check(
            RegisteredInstance registered,
            JsonNode tags,
            String id,
            String name,
            String status,
            String notes,
            String output,
            String type) {
        Instance instance = registered.instance();
        boolean isNodeCheck = id.equals("serfHealth");
        ObjectNode json = object();
        json.put("Node", nodeName(instance));
        json.put("CheckID", id);
        json.put("Name", name);
        json.put("Status", status);
        json.put("Notes", notes);
        json.put("Output", output);
        json.put("ServiceID", isNodeCheck ? "" : instance.id());
        json.put("ServiceName", isNodeCheck ? "" : instance.service());
        json.set("ServiceTags", isNodeCheck ? array() : tags);
        json.put("Type", type);
        json.putObject("Definition"); // without it, Go's client crashes
        return withIndexes(json, registered);
    }

    /** The worst status of an instance's checks. */
    static String worstStatus(JsonNode checks) {
        String worst = PASSING;
        for (JsonNode check : checks) {
            String status = check.path("Status").asText();
            if (status.equals(CRITICAL) || worst.equals(PASSING)) {
                worst = status;
            }
        }
        return worst;
    }
}
