package io.fairlead.server.adapter.consul;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.common.Json;
import io.fairlead.server.service.registry.Check;
import io.fairlead.server.service.registry.ConsulAttributes;
import io.fairlead.server.service.registry.RegistryLimits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A service as a client registers it.
 *
 * @param id unique on its node
 * @param address empty for that of its node
 * @param extras the attributes that the registry has no field for
 */
record ServiceDefinition(
        String name,
        String id,
        String address,
        int port,
        int weight,
        Map<String, String> metadata,
        Map<String, String> extras) {
    private static final Set<String> ANY_ADDRESS = Set.of("0.0.0.0", "::", "[::]");
    private static final String FIELDS =
            "ID Name Service Tags Address TaggedAddresses Meta Port Weights EnableTagOverride ";
    private static final Set<String> AGENT_FIELDS = UnsupportedInput.normalized(FIELDS + "Check Checks Token");
    private static final Set<String> CATALOG_FIELDS =
            UnsupportedInput.normalized(FIELDS + "Kind Proxy Connect Datacenter ContentHash CreateIndex ModifyIndex");
    private static final Set<String> CATALOG_FIELDS_WITH_CHECKS =
            UnsupportedInput.normalized(String.join(" ", CATALOG_FIELDS) + " Check Checks");
    private static final Set<String> WEIGHT_FIELDS = UnsupportedInput.normalized("Passing Warning");
    private static final Set<String> ADDRESS_FIELDS = UnsupportedInput.normalized("Address Port");

    /** Parses the body of an agent's registration, apart from its checks. */
    static ServiceDefinition ofAgent(JsonBody body) {
        UnsupportedInput.checkOthers(body, AGENT_FIELDS);
        String name = body.get("Name").textOr(body.get("Service").text());
        if (name.isEmpty()) {
            throw new WebException(400, "Missing service name");
        }
        if (ANY_ADDRESS.contains(body.get("Address").text())) {
            throw new WebException(400, "Invalid service address");
        }
        return parse(body, name, new HashMap<>());
    }

    /** Like {@link #ofCatalog(JsonBody)}, for a caller that reads the service's {@link #checks} too. */
    static ServiceDefinition ofCatalogWithChecks(JsonBody body) {
        return ofCatalog(body, CATALOG_FIELDS_WITH_CHECKS);
    }

    /** Parses the service of a catalog request. Consul reports these errors with status 500. */
    static ServiceDefinition ofCatalog(JsonBody body) {
        return ofCatalog(body, CATALOG_FIELDS);
    }

    private static ServiceDefinition ofCatalog(JsonBody body, Set<String> fields) {
        UnsupportedInput.checkOthers(body, fields);
        String name = body.get("Service").textOr(body.get("Name").text());
        if (name.isEmpty()) {
            throw new WebException(500, "Must provide service name with ID");
        }
        if (ANY_ADDRESS.contains(body.get("Address").text())) {
            throw new WebException(500, "Invalid service address");
        }
        Map<String, String> extras = new HashMap<>();
        ObjectNode mesh = MeshFields.of(body);
        if (!mesh.isEmpty()) {
            extras.put(ConsulMetadata.MESH, ConsulMetadata.toJson(mesh));
        }
        return parse(body, name, extras);
    }

    private static ServiceDefinition parse(JsonBody body, String name, Map<String, String> extras) {
        List<String> tags = body.get("Tags").asStrings();
        extras.put(ConsulAttributes.TAGS, tags.isEmpty() ? "[]" : ConsulMetadata.toJson(tags));
        ObjectNode addresses = Json.MAPPER.createObjectNode();
        body.get("TaggedAddresses").asObject().properties().forEach(tagged -> {
            JsonBody address = body.child(
                    tagged.getValue().isTextual()
                            ? Json.MAPPER
                                    .createObjectNode()
                                    .put("Address", tagged.getValue().asText())
                            : tagged.getValue());
            UnsupportedInput.checkOthers(address, ADDRESS_FIELDS);
            addresses
                    .putObject(tagged.getKey())
                    .put("Address", address.get("Address").text())
                    .put("Port", address.get("Port").asInt(0));
        });
        if (!addresses.isEmpty()) {
            extras.put(ConsulMetadata.ADDRESSES, ConsulMetadata.toJson(addresses));
        }
        if (body.get("EnableTagOverride").asBoolean()) {
            extras.put(ConsulMetadata.TAG_OVERRIDE, "true");
        }
        UnsupportedInput.checkOthers(body.get("Weights"), WEIGHT_FIELDS);
        JsonBody weights = body.get("Weights");
        int passing = weights.get("Passing").asInt(1);
        int warning = weights.get("Warning").asInt(0);
        // Go's client sends zeros if no weights are set.
        boolean hasWeights = !UnsupportedInput.isEmpty(weights);
        if (passing < 0 || warning < 0) {
            throw new WebException(
                    400,
                    "Invalid Weights: "
                            + (passing < 0
                                    ? "Passing must be greater than 0"
                                    : "Warning must be greater or equal than 0"));
        }
        extras.put(ConsulAttributes.WARNING_WEIGHT, Integer.toString(hasWeights ? warning : 1));
        return new ServiceDefinition(
                name,
                body.get("ID").textOr(name),
                body.get("Address").text(),
                body.get("Port").asInt(0),
                hasWeights ? passing : 1,
                body.get("Meta").asStringMap(),
                extras);
    }

    /**
     * Parses the checks of an agent's registration. Of several with the same ID, the last one applies.
     *
     * @param localHost the address that a loopback host in a target stands for
     */
    List<Check> checks(JsonBody body, String localHost) {
        List<JsonBody> definitions = UnsupportedInput.nonEmpty(
                List.of(body.get("Check")), body.get("Checks").elements());
        List<Check> checks = new ArrayList<>();
        for (int i = 0; i < definitions.size(); i++) {
            String defaultId = "service:" + id + (definitions.size() == 1 ? "" : ":" + (i + 1));
            Check check = CheckDefinition.parse(
                    definitions.get(i), defaultId, "Service '" + name + "' check", localHost, port);
            checks.removeIf(earlier -> earlier.id().equals(check.id()));
            checks.add(check);
            RegistryLimits.CHECKS.check(checks.size());
        }
        return checks;
    }
}
