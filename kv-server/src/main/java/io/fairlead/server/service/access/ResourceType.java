package io.fairlead.server.service.access;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** The kinds of resources that a role can be granted. */
public enum ResourceType {
    /** All services, documents and stores of a namespace. */
    NAMESPACE("namespace", "name"),
    /** All services and documents of a group. */
    GROUP("group", "namespace", "name"),
    /** The instances of a service. */
    SERVICE("service", "namespace", "group", "name"),
    /** The description, checks and maintenance mode of a node. */
    NODE("node", "name"),
    /** A configuration document and its history. */
    DOCUMENT("document", "namespace", "group", "name"),
    /** A znode and all znodes below it. */
    ZNODE("znode", "name"),
    /** The Consul keys that start with a prefix. */
    CONSUL_KEY("consul-key", "name"),
    /** The maps, counters and locks of {@code fairlead-store} with one key prefix. */
    STORE("store", "namespace", "name");

    private final String label;

    @SuppressWarnings("ImmutableEnumChecker") // List.of returns an immutable list.
    private final List<String> fields;

    ResourceType(String label, String... fields) {
        this.label = label;
        this.fields = List.of(fields);
    }

    /** {@return the name in the API and in kvctl} */
    public String label() {
        return label;
    }

    /** {@return the fields that identify a resource of this type, from the outermost to the innermost} */
    public List<String> fields() {
        return fields;
    }

    /**
     * Returns the type with a {@link #label}.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static ResourceType labeled(String label) {
        return Arrays.stream(values())
                .filter(type -> type.label.equals(label))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("'type' must be one of "
                        + Arrays.stream(values()).map(ResourceType::label).collect(Collectors.joining(", "))));
    }
}
