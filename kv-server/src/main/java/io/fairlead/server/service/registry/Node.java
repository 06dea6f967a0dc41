package io.fairlead.server.service.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A host on which instances run. A node exists while it is a member, or has instances or a record. The record is stored
 * as an instance with the key {@link InstanceKey#ofNode}, so that it is written, cached and checked like one.
 *
 * @param name unique, ignoring case
 * @param address an IP address or a host name
 * @param hasAgent false if it is known only because a client has described it; such a node has no {@code serfHealth}
 * @param record its metadata, checks and maintenance mode; null if it has none of these
 * @param revision of the record, or of the instance that the node is derived from
 */
public record Node(
        String name,
        String address,
        boolean hasAgent,
        @Nullable RegisteredInstance record,
        long revision) {
    private static final String ID = "node.id";
    private static final String AGENT = "node.agent";
    private static final String ADDRESS_PREFIX = "node.address.";

    /** What each of Consul's agents has. */
    private static final Map<String, String> AGENT_METADATA = Map.of("consul-network-segment", "");

    /** The node of an instance, if nothing else describes it. */
    public static Node impliedBy(RegisteredInstance registered) {
        Instance instance = registered.instance();
        return new Node(
                instance.nodeName(), addressOf(instance), impliesAgent(instance), null, registered.createRevision());
    }

    static String addressOf(Instance instance) {
        return instance.node() == null ? instance.host() : instance.node().address();
    }

    /** Whether an instance gives its node an agent. */
    public static boolean impliesAgent(Instance instance) {
        return instance.node() == null || instance.node().byAgent();
    }

    /** This node with or without an agent. */
    public Node withAgent(boolean newHasAgent) {
        return new Node(name, address, newHasAgent, record, revision);
    }

    /** The node of a host that has no record. */
    public static Node ofHost(String name, String address) {
        return new Node(name, address, true, null, 1);
    }

    /** The node that a record describes. */
    public static Node of(RegisteredInstance record) {
        Instance stored = record.instance();
        return new Node(stored.service(), stored.host(), stored.extras().containsKey(AGENT), record, record.revision());
    }

    /** The form in which names are compared. */
    public static String folded(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    /** Whether this node has a name. */
    public boolean isNamed(String other) {
        return folded(name).equals(folded(other));
    }

    /** A UUID; empty if its record has none. */
    public String id() {
        if (record != null) {
            return record.instance().extras().getOrDefault(ID, "");
        }
        return hasAgent ? UUID.nameUUIDFromBytes(name.getBytes(UTF_8)).toString() : "";
    }

    /** Further addresses, by purpose. */
    public Map<String, String> taggedAddresses() {
        Map<String, String> addresses = new TreeMap<>();
        if (record != null) {
            record.instance().extras().forEach((key, value) -> {
                if (key.startsWith(ADDRESS_PREFIX)) {
                    addresses.put(key.substring(ADDRESS_PREFIX.length()), value);
                }
            });
        } else if (hasAgent) {
            String family = address.contains(":") ? "_ipv6" : "_ipv4";
            for (String network : new String[] {"lan", "wan"}) {
                addresses.put(network, address);
                addresses.put(network + family, address);
            }
        }
        return addresses;
    }

    /** User-defined key-value pairs. */
    public Map<String, String> metadata() {
        if (record != null) {
            return record.instance().metadata();
        }
        return hasAgent ? AGENT_METADATA : Map.of();
    }

    /** Whether a check of the node is critical, or it is in maintenance mode. */
    public boolean isDown() {
        return record != null && record.instance().effectiveStatus() != InstanceStatus.UP;
    }

    /** The record of this node; one that changes nothing about it if it has none. */
    public Instance toRecord() {
        return record != null ? record.instance() : toRecord(name, address, id(), taggedAddresses(), metadata());
    }

    /** The record of this node with another description. Its checks and maintenance mode stay. */
    public Instance toRecord(
            String newName, String newAddress, String id, Map<String, String> tagged, Map<String, String> metadata) {
        Map<String, String> extras =
                new TreeMap<>(record == null ? Map.of() : record.instance().extras());
        extras.keySet().removeIf(key -> key.equals(ID) || key.startsWith(ADDRESS_PREFIX));
        tagged.forEach((purpose, value) -> extras.put(ADDRESS_PREFIX + purpose, value));
        if (!id.isEmpty()) {
            extras.put(ID, id);
        }
        if (hasAgent) {
            extras.put(AGENT, "true");
        }
        InstanceKey key = InstanceKey.ofNode(newName);
        return (record == null ? new InstanceBuilder() : record.instance().toBuilder())
                .namespace(key.namespace())
                .group(key.group())
                .service(newName)
                .id(key.id())
                .host(newAddress)
                .metadata(metadata)
                .extras(extras)
                .build();
    }
}
