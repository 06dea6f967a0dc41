package io.fairlead.server.adapter.consul;

import io.fairlead.server.api.http.WebException;
import io.fairlead.server.service.registry.Node;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A node as a catalog request describes it.
 *
 * @param id a UUID, or empty
 */
record NodeDefinition(
        String name, String id, String address, Map<String, String> taggedAddresses, Map<String, String> metadata) {
    private static final Pattern UUID = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");
    private static final int UUID_LENGTH = 36;

    /** Parses a node. Consul reports these errors with status 500. */
    static NodeDefinition parse(JsonBody body, String metadataField) {
        String id = body.get("ID").text().toLowerCase(Locale.ROOT);
        if (!id.isEmpty() && !UUID.matcher(id).matches()) {
            throw new WebException(
                    500,
                    "Bad node ID: "
                            + (id.length() == UUID_LENGTH
                                    ? "uuid is improperly formatted"
                                    : "uuid string is wrong length"));
        }
        return of(nameIn(body), id, body, metadataField);
    }

    private static NodeDefinition of(String name, String id, JsonBody body, String metadataField) {
        return new NodeDefinition(
                name,
                id,
                body.get("Address").text(),
                body.get("TaggedAddresses").asStringMap(),
                body.get(metadataField).asStringMap());
    }

    /** Parses the node of a service. It needs no valid ID, and is named after its address if it has no name. */
    static NodeDefinition parseFor(ServiceDefinition service, JsonBody body) {
        String id = body.get("ID").text().toLowerCase(Locale.ROOT);
        if (!id.isEmpty() && !UUID.matcher(id).matches()) {
            id = "";
            body.warnings().add("the field 'ID' of the node is not a UUID, and was ignored");
        }
        String name = body.get("Node").text();
        if (name.isEmpty()) {
            name = body.get("Address").textOr(service.address());
            body.warnings().add("the field 'Node' is missing, so the node is named after its address");
        }
        return of(requireName(name), id, body, "NodeMeta");
    }

    static String nameIn(JsonBody body) {
        return requireName(body.get("Node").text());
    }

    private static String requireName(String name) {
        if (name.isBlank()) {
            throw new WebException(500, "Must provide node");
        }
        return name;
    }

    /** Whether there is anything that only a node's record can hold. */
    boolean needsRecord() {
        return !id.isEmpty() || !taggedAddresses.isEmpty() || !metadata.isEmpty();
    }

    boolean describes(Node node) {
        return id.equals(node.id())
                && address.equals(node.address())
                && taggedAddresses.equals(node.taggedAddresses())
                && metadata.equals(node.metadata());
    }

    NodeDefinition withAddress(String other) {
        return new NodeDefinition(name, id, other, taggedAddresses, metadata);
    }
}
