package io.fairlead.server.adapter.consul;

import io.fairlead.server.service.registry.CatalogChecks;
import io.fairlead.server.service.registry.CheckStatus;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.RegistryScope;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The checks on which a session depends. Stored as JSON from feature level 2, so the component names are part of the
 * storage format.
 *
 * @param ttl the TTL as the client wrote it
 * @param checks the IDs in the field {@code Checks}
 * @param nodeChecks the IDs in {@code NodeChecks}
 * @param serviceChecks the IDs in {@code ServiceChecks}
 * @param bindings the records that had these checks when the session was created
 */
record SessionTerms(
        String ttl, List<String> checks, List<String> nodeChecks, List<String> serviceChecks, List<Binding> bindings) {
    static final List<String> DEFAULT_CHECKS = List.of(CatalogChecks.SERF_HEALTH);

    /** The dependency of a session on a record of the registry, and on one of its checks unless {@code check} is empty. */
    record Binding(String namespace, String group, String service, String id, String check) {
        Binding {
            var unused = new InstanceKey(namespace, group, service, id); // Rejects a malformed stored binding.
        }

        static Binding of(RegisteredInstance record, String check) {
            InstanceKey key = record.instance().key();
            return new Binding(key.namespace(), key.group(), key.service(), key.id(), check);
        }

        InstanceKey key() {
            return new InstanceKey(namespace, group, service, id);
        }

        boolean isMetBy(RegisteredInstance record) {
            return "".equals(check)
                    || CatalogChecks.forSessions(record.instance()).stream()
                            .anyMatch(one -> one.id().equals(check) && one.status() != CheckStatus.CRITICAL);
        }
    }

    SessionTerms {
        ttl = Objects.requireNonNullElse(ttl, "");
        checks = List.copyOf(checks);
        nodeChecks = List.copyOf(nodeChecks);
        serviceChecks = List.copyOf(serviceChecks);
        bindings = List.copyOf(bindings);
    }

    /** Reads a request. As in Consul, an empty list in either of the fields for node checks removes the default. */
    static SessionTerms parse(JsonBody body) {
        List<String> checks = body.get("Checks").asStrings();
        List<String> nodeChecks = body.get("NodeChecks").asStrings();
        boolean hasNoDefault = (checks.isEmpty() && body.has("Checks")) || body.has("NodeChecks");
        SessionTerms terms = new SessionTerms(
                body.get("TTL").json().isTextual() ? body.get("TTL").text() : "",
                checks.equals(DEFAULT_CHECKS) ? List.of() : checks,
                hasNoDefault ? nodeChecks : DEFAULT_CHECKS,
                body.get("ServiceChecks").elements().stream()
                        .map(one -> one.get("ID").text())
                        .toList(),
                List.of());
        ConsulResponses.check(ConsulLimits.SESSION_CHECKS, terms.checkIds().count());
        ConsulResponses.check(ConsulLimits.SESSION_NAME, terms.ttl.length());
        return terms;
    }

    Stream<String> checkIds() {
        return Stream.of(checks, nodeChecks, serviceChecks).flatMap(List::stream);
    }

    /** The namespace of a service's check for responses; empty for the default scope. */
    String namespaceOf(String check) {
        return bindings.stream()
                .filter(binding -> check.equals(binding.check) && !binding.key().isNode())
                .map(binding -> RegistryScope.of(binding.key()))
                .filter(scope -> !scope.isDefault())
                .map(ConsulNamespaces::nameOf)
                .findFirst()
                .orElse("");
    }

    SessionTerms withBindings(List<Binding> found) {
        return new SessionTerms(ttl, checks, nodeChecks, serviceChecks, found);
    }
}
