package io.fairlead.server.service.registry;

import java.util.Objects;

/**
 * The node on which an instance was registered.
 *
 * @param name the node's name
 * @param address the node's address at that time. It applies while the node has no record, and only to this instance,
 *     so that a client cannot redirect other instances.
 * @param serviceId the id that is unique on the node; empty if it is the instance's id
 * @param byAgent whether the host at {@code address} registered the instance itself
 * @param inheritsAddress whether the instance has no address of its own, and follows that of its node
 */
public record NodeLink(String name, String address, String serviceId, boolean byAgent, boolean inheritsAddress) {
    /** Validates the names, and fills in what JSON omits. */
    public NodeLink {
        serviceId = Objects.requireNonNullElse(serviceId, "");
        InstanceKey.validateName("node name", Objects.requireNonNullElse(name, ""));
        InstanceKey.validateName("node address", Objects.requireNonNullElse(address, ""));
        if (!serviceId.isEmpty()) {
            InstanceKey.validateName("id", serviceId);
        }
        address = address.equals(name) ? name : address;
    }
}
