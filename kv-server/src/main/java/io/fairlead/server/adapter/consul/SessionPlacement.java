package io.fairlead.server.adapter.consul;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.Compare;
import io.fairlead.server.adapter.consul.SessionTerms.Binding;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.replica.StoreOps;
import io.fairlead.server.service.catalog.Catalog;
import io.fairlead.server.service.registry.CatalogChecks;
import io.fairlead.server.service.registry.Node;
import io.fairlead.server.service.registry.RegisteredInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The node and the checks of a new session, as found in the catalog.
 *
 * @param compares hold for as long as the records of these checks have not changed
 */
record SessionPlacement(String node, SessionTerms terms, List<Compare> compares) {
    /**
     * Looks up what a request names, and fails as Consul does if something is unknown or critical.
     *
     * @param catalog only what the caller may read, because the end of a session reveals the status of its checks
     * @param requested the node's name; empty for the calling host
     */
    static SessionPlacement find(Catalog catalog, Rights rights, NodeScope host, String requested, SessionTerms terms) {
        boolean isOwn = requested.isEmpty() || host.node().isNamed(requested);
        Node node = isOwn ? host.node() : catalog.node(requested);
        if (node == null) {
            throw new WebException(500, "Missing node registration");
        }
        NodeScope scope = isOwn ? host : NodeScope.ofName(node.name(), true);
        List<Binding> bindings = new ArrayList<>();
        List<Compare> compares = new ArrayList<>();
        RegisteredInstance described = node.record();
        // The record of a host that calls is optional, so its removal does not mean that the node is gone.
        if (described != null && !node.hasAgent()) {
            bindings.add(Binding.of(described, ""));
            compares.add(unchanged(described));
        }
        for (String id : terms.checkIds().distinct().toList()) {
            Optional<RegisteredInstance> found = scope.withCheckId(catalog, id)
                    .filter(one -> CatalogChecks.of(one.instance()).stream()
                            .anyMatch(check -> check.id().equals(id)))
                    .min(NodeScope.precedence(rights));
            if (found.isPresent()) {
                Binding binding = Binding.of(found.get(), id);
                if (!binding.isMetBy(found.get())) {
                    throw new WebException(500, "Check '" + id + "' is in critical state");
                }
                bindings.add(binding);
                compares.add(unchanged(found.get()));
            } else if (!id.equals(CatalogChecks.SERF_HEALTH) || !node.hasAgent()) {
                throw new WebException(500, "Missing check '" + id + "' registration");
            }
        }
        return new SessionPlacement(
                requested.isEmpty() ? node.name() : requested, terms.withBindings(bindings), compares);
    }

    private static Compare unchanged(RegisteredInstance record) {
        return StoreOps.unchanged(new String(record.instance().key().range().from(), UTF_8), record.revision());
    }
}
