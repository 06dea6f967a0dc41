package io.fairlead.cli.kvctl.bridge.connector;

import static java.util.Objects.requireNonNull;

import io.fairlead.cli.kvctl.bridge.BridgeRecords;
import io.fairlead.server.service.registry.RegistryScope;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a bridge covers, apart from its selection of services.
 *
 * @param namespaces the peer's name for each local namespace
 * @param group null for all groups
 * @param prefixes the keys or subtrees to copy
 * @param exclusions the beginnings of the keys, paths and {@code GROUP/DOCUMENT} names to leave behind
 */
public record BridgeScope(
        Map<String, String> namespaces, @Nullable String group, List<String> prefixes, List<String> exclusions) {
    boolean isExcluded(String name) {
        return name.startsWith(BridgeRecords.PREFIX) || exclusions.stream().anyMatch(name::startsWith);
    }

    /** The local place of the services of a peer that has no namespaces. */
    RegistryScope single() {
        return new RegistryScope(namespaces.keySet().iterator().next(), requireNonNull(group));
    }
}
