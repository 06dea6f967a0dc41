package io.fairlead.server.adapter.eureka;

import io.fairlead.server.limits.Limit;
import io.fairlead.server.limits.LimitGroup;
import io.fairlead.server.service.registry.InstanceKey;

/** The limits of the Eureka API. */
final class EurekaLimits {
    static final LimitGroup GROUP = new LimitGroup("Eureka");

    static final Limit REGISTRATION = GROUP.bytes("eureka_registration_bytes", "Size of a registration", 512 << 10);
    /** Twice the nesting of an instance document. */
    static final Limit XML_DEPTH = GROUP.number("eureka_xml_depth", "Nesting in an XML request", 8, "levels");

    static final Limit XML_NODES =
            GROUP.number("eureka_xml_nodes", "Number of elements and attributes in an XML request", 10_000, "");
    /** The most that the JDK's XML parser accepts in a name. */
    static final Limit XML_KEY = GROUP.number(
            "eureka_xml_key_characters",
            "Length of an escaped metadata key in an XML response",
            1_000,
            "characters",
            "The entry is left out.");

    static final Limit JSON_KEY = GROUP.number(
            "eureka_key_characters",
            "Length of a metadata key in any response",
            10_000,
            "characters",
            "The entry is left out.");
    static final Limit BATCH_MESSAGES =
            GROUP.number("eureka_batch_messages", "Number of messages in a replication batch", 2_500, "");
    static final Limit PEER_RESPONSE = GROUP.bytes(
            "eureka_peer_response_bytes", "Size of a response from a peer", 2 << 20, "The batch counts as failed.");
    static final Limit PEER_QUEUE = GROUP.variable(
            "eureka_peer_queue_bytes",
            "Memory for the changes that are queued for one peer",
            "1/16 of the memory budget",
            "Further changes are dropped. Later heartbeats repair the peer's copy.");
    static final Limit RECENT_CHANGES = GROUP.variable(
            "eureka_recent_changes_bytes",
            "Memory for the changes of the last 3 minutes",
            "1/8 of the memory budget",
            "Clients fetch the full registry instead of a delta.");

    private EurekaLimits() {}

    /** Estimates the heap of a key in a collection. */
    static long heapBytes(InstanceKey key) {
        return 256 + 2L * (key.service().length() + key.id().length());
    }
}
