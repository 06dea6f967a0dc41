package io.fairlead.server.adapter.consul;

import static io.fairlead.server.service.registry.RegistrationApi.CONSUL;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.common.Json;
import io.fairlead.server.service.registry.CatalogChecks;
import io.fairlead.server.service.registry.Check;
import io.fairlead.server.service.registry.CheckKind;
import io.fairlead.server.service.registry.ConsulAttributes;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceMapping;
import io.fairlead.server.service.registry.Node;
import io.fairlead.server.service.registry.NodeLink;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.RegistryScope;
import io.fairlead.server.service.registry.ServiceWeights;
import io.netty.util.NetUtil;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Formats nodes, services and checks as Consul's JSON. */
record ConsulCatalogJson(String datacenter) {
    private static ObjectNode object() {
        return Json.MAPPER.createObjectNode();
    }

    static ArrayNode array() {
        return Json.MAPPER.createArrayNode();
    }

    private static ObjectNode withIndexes(ObjectNode json, RegisteredInstance registered) {
        return json.put("CreateIndex", registered.createRevision()).put("ModifyIndex", registered.revision());
    }

    private static ObjectNode withIndexes(ObjectNode json, Node node) {
        return node.record() != null
                ? withIndexes(json, node.record())
                : json.put("CreateIndex", node.revision()).put("ModifyIndex", node.revision());
    }

    private static JsonNode orNull(Map<String, String> entries) {
        return entries.isEmpty() ? Json.MAPPER.nullNode() : Json.MAPPER.valueToTree(entries);
    }

    ObjectNode node(Node node) {
        return withIndexes(nodeFields(node, "Meta"), node);
    }

    private ObjectNode nodeFields(Node node, String metadataField) {
        ObjectNode json = object();
        json.put("ID", node.id());
        json.put("Node", node.name());
        json.put("Address", node.address());
        json.put("Datacenter", datacenter);
        json.set("TaggedAddresses", orNull(node.taggedAddresses()));
        json.set(metadataField, orNull(node.metadata()));
        return json;
    }

    /** An entry of {@code /health/service}. */
    ObjectNode healthEntry(Node node, RegisteredInstance registered, ServiceWeights weights) {
        ObjectNode json = object();
        json.set("Node", node(node));
        json.set("Service", service(registered, weights));
        json.set("Checks", checks(node, registered));
        return json;
    }

    /** An entry of {@code /catalog/service}: node and service fields in one flat object. */
    ObjectNode catalogEntry(Node node, RegisteredInstance registered, ServiceWeights weights) {
        ObjectNode json = nodeFields(node, "NodeMeta").put("ServiceKind", "");
        // Scripts call this address with the service's port, so it must not be a placeholder.
        json.put("Address", node.address());
        service(registered, weights).properties().forEach(field -> {
            String name = field.getKey();
            json.set(
                    name.endsWith("Index") || name.equals(ConsulNamespaces.FIELD)
                            ? name
                            : name.equals("Service") ? "ServiceName" : "Service" + name,
                    field.getValue());
        });
        return json;
    }

    /** A service as the catalog has it. */
    static ObjectNode service(RegisteredInstance registered) {
        return service(registered, ServiceWeights.UNSCALED);
    }

    private static ObjectNode service(RegisteredInstance registered, ServiceWeights weights) {
        ObjectNode json = agentService(registered, weights);
        json.setAll(ConsulMetadata.meshFields(registered));
        ObjectNode proxy = json.withObjectProperty("Proxy");
        proxy.putObject("MeshGateway");
        proxy.putObject("Expose");
        json.withObjectProperty("Connect");
        return withIndexes(json, registered);
    }

    /** A service as its agent has it. */
    static ObjectNode agentService(RegisteredInstance registered) {
        return agentService(registered, ServiceWeights.UNSCALED);
    }

    private static ObjectNode agentService(RegisteredInstance registered, ServiceWeights weights) {
        Instance instance = registered.instance();
        NodeLink link = instance.node();
        String address = link != null && link.inheritsAddress()
                ? ""
                : InstanceMapping.host(instance, InstanceMapping.isSecure(instance));
        ObjectNode json = object();
        json.put("ID", instance.serviceId());
        json.put("Service", InstanceMapping.serviceName(instance));
        putNamespace(json, instance);
        json.set("Tags", tags(registered));
        json.put("Address", address);
        ObjectNode tagged = ConsulMetadata.taggedAddresses(registered);
        String family =
                NetUtil.isValidIpV4Address(address) ? "_ipv4" : NetUtil.isValidIpV6Address(address) ? "_ipv6" : "";
        if (link != null && link.byAgent() && !family.isEmpty()) {
            for (String network : List.of("lan", "wan")) {
                tagged.putIfAbsent(
                        network + family, object().put("Address", address).put("Port", InstanceMapping.port(instance)));
            }
        }
        // Clients of instances without a node, such as those from feature level 1, expect this field.
        if (!tagged.isEmpty() || link == null) {
            json.set("TaggedAddresses", tagged);
        }
        json.set("Meta", Json.MAPPER.valueToTree(InstanceMapping.metadata(instance, CONSUL, weights)));
        json.put("Port", InstanceMapping.port(instance));
        json.putObject("Weights")
                .put("Passing", InstanceMapping.integerWeight(instance, CONSUL, weights))
                .put("Warning", ConsulAttributes.warningWeight(instance));
        return json.put("EnableTagOverride", instance.extras().containsKey(ConsulMetadata.TAG_OVERRIDE));
    }

    /** Only Consul Enterprise has this field, and strict clients reject it, so the default scope goes without. */
    private static void putNamespace(ObjectNode json, Instance instance) {
        if (!RegistryScope.DEFAULT.contains(instance)) {
            json.put(ConsulNamespaces.FIELD, ConsulNamespaces.nameOf(RegistryScope.of(instance)));
        }
    }

    private static JsonNode tags(RegisteredInstance registered) {
        return Json.MAPPER.valueToTree(ConsulAttributes.tags(registered));
    }

    /** The checks of an instance's node and its own, from which clients derive its health. */
    static ArrayNode checks(Node node, RegisteredInstance registered) {
        ArrayNode checks = array();
        CatalogChecks.of(node).forEach(check -> checks.add(check(node, null, check)));
        JsonNode tags = tags(registered);
        CatalogChecks.of(registered.instance()).forEach(check -> checks.add(check(node, registered, tags, check)));
        return checks;
    }

    /** A check of an instance, or of the node if that is null. */
    static ObjectNode check(Node node, @Nullable RegisteredInstance registered, Check check) {
        return check(node, registered, registered == null ? array() : tags(registered), check);
    }

    private static ObjectNode check(Node node, @Nullable RegisteredInstance registered, JsonNode tags, Check check) {
        ObjectNode json = object();
        json.put("Node", node.name());
        json.put("CheckID", check.id());
        json.put("Name", check.name());
        json.put("Status", check.status().text());
        json.put("Notes", check.notes());
        json.put("Output", check.output());
        json.put("ServiceID", registered == null ? "" : registered.instance().serviceId());
        json.put("ServiceName", registered == null ? "" : InstanceMapping.serviceName(registered.instance()));
        json.set("ServiceTags", tags);
        if (registered != null) {
            putNamespace(json, registered.instance());
        }
        json.put(
                "Type",
                CatalogChecks.isMaintenance(check)
                        ? "maintenance"
                        : check.kind() == CheckKind.NONE ? "" : check.kind().text());
        json.putObject("Definition"); // Without it, Go's client crashes.
        RegisteredInstance holder = registered == null ? node.record() : registered;
        if (holder != null && check.kind() == CheckKind.NONE) {
            // A value of another type, which only another protocol can have written, would break clients.
            ConsulMetadata.checkDescription(holder, check.id()).properties().stream()
                    .filter(field -> field.getValue().getNodeType()
                            == json.path(field.getKey()).getNodeType())
                    .forEach(field -> json.set(field.getKey(), field.getValue()));
        }
        return registered == null ? withIndexes(json, node) : withIndexes(json, registered);
    }
}
