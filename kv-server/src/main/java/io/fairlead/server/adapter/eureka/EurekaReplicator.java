package io.fairlead.server.adapter.eureka;

import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegistryScope;
import java.net.URI;
import java.net.http.HttpClient;
import java.util.List;

/**
 * Replicates to the Eureka servers that run alongside this cluster. Each member forwards the requests that it receives
 * from clients of the default scope. A Eureka server has one registry, in which it would mix all scopes.
 */
final class EurekaReplicator {
    /** The header that marks replicated requests, which are not replicated again. */
    static final String REPLICATION_HEADER = "x-netflix-discovery-replication";

    private final List<EurekaPeerClient> peers;

    EurekaReplicator(List<URI> addresses, EurekaRegistrar registrations, MemoryBudget memory) {
        if (addresses.isEmpty()) {
            peers = List.of();
            return;
        }
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        peers = addresses.stream()
                .map(address -> new EurekaPeerClient(
                        http,
                        address,
                        () -> registrations.directory(Caller.SERVER),
                        newer -> registrations.registerReplicated(Caller.SERVER, newer),
                        memory))
                .toList();
    }

    void replicate(WebRequest request, InstanceKey instance, ReplicationAction action) {
        if (!peers.isEmpty()
                && RegistryScope.of(instance).isDefault()
                && !request.headers().isEnabled(REPLICATION_HEADER)) {
            peers.forEach(peer -> peer.enqueue(instance, action));
        }
    }
}
