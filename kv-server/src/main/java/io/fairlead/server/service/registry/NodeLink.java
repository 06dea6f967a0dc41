package io.fairlead.server.service.registry;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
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
@JsonInclude(Include.NON_EMPTY)
@JsonIgnoreProperties(ignoreUnknown = true)
public record NodeLink(
        String name,
        String address,
        String serviceId,
        @JsonInclude(Include.NON_DEFAULT) boolean byAgent,
        @JsonInclude(Include.NON_DEFAULT) boolean inheritsAddress) {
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
