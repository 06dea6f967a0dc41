package io.fairlead.server.adapter.consul;

import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.service.catalog.Catalog;
import io.fairlead.server.service.registry.Check;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.Node;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.RegistryScope;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Serves {@code /catalog/register} and {@code /catalog/deregister}, with which a client describes any node. */
record CatalogWriteRoutes(CatalogWriter writer, SessionInvalidator sessions, ConsulNamespaces namespaces) {
    static final String REMOVAL_REASON = "removed from the catalog";

    private static final String COMMON_FIELDS = "Node Address Datacenter Token WriteRequest ";
    private static final Set<String> REGISTRATION_FIELDS = UnsupportedInput.normalized(
            COMMON_FIELDS + "ID TaggedAddresses NodeMeta SkipNodeUpdate Service Check Checks");
    private static final Set<String> REMOVAL_FIELDS = UnsupportedInput.normalized(COMMON_FIELDS + "ServiceID CheckID");

    void addTo(ConsulRouter routes) {
        routes.addJson("PUT", "/catalog/register", this::register)
                .addJson("PUT", "/catalog/deregister", this::deregister);
    }

    private CompletionStage<WebResponse> register(WebRequest request, JsonBody body) {
        UnsupportedInput.checkOthers(body, REGISTRATION_FIELDS);
        JsonBody described = body.get("Service");
        ServiceDefinition service =
                UnsupportedInput.isEmpty(described) ? null : ServiceDefinition.ofCatalogWithChecks(described);
        // Consul has no checks inside the service, but earlier releases ran them like an agent's.
        List<Check> ownChecks = service == null ? List.of() : service.checks(described, "");
        NodeDefinition node =
                service == null ? NodeDefinition.parse(body, "NodeMeta") : NodeDefinition.parseFor(service, body);
        boolean skipsNode = skipsNode(body, node, service);
        List<JsonBody> definitions =
                UnsupportedInput.nonEmpty(body.get("Checks").elements(), List.of(body.get("Check")));
        ConsulResponses.check(ConsulLimits.OPERATIONS, definitions.size());
        for (JsonBody check : definitions) {
            String named = check.get("Node").textOr(node.name());
            if (!named.equalsIgnoreCase(node.name())) {
                throw new WebException(500, "check node \"" + named + "\" does not match node \"" + node.name() + "\"");
            }
        }
        List<CatalogCheck> checks = new ArrayList<>();
        for (JsonBody check : definitions) {
            checks.add(CatalogCheck.parse(check));
        }
        Length length = node.id().isEmpty() && checks.size() <= 2 ? Length.SHORT : Length.LONG;
        return writer.write(request.caller(), namespaces.of(request, body), node.name(), length, changes -> {
                    NodeScope scope = place(
                            changes,
                            service == null ? node : storable(changes, node, request),
                            skipsNode,
                            service,
                            !checks.isEmpty());
                    // The node's checks come first, so that a service on a failing node is never available.
                    for (CatalogCheck check : checks) {
                        if (check.serviceId().isEmpty()) {
                            putCheck(request.caller(), changes, scope, check);
                        }
                    }
                    if (service != null) {
                        changes.putService(scope, service, ownChecks, true);
                    }
                    for (CatalogCheck check : checks) {
                        if (!check.serviceId().isEmpty()) {
                            putCheck(request.caller(), changes, scope, check);
                        }
                    }
                })
                .thenApply(any -> ConsulResponses.ofBoolean(true));
    }

    /** A service with its own address needs none for its node, and then leaves an existing node as it is. */
    private static boolean skipsNode(JsonBody body, NodeDefinition node, @Nullable ServiceDefinition service) {
        boolean isRequested = body.get("SkipNodeUpdate").asBoolean();
        if (isRequested || !node.address().isEmpty()) {
            return isRequested;
        }
        if (service == null || service.address().isEmpty()) {
            throw new WebException(500, "Must provide address if SkipNodeUpdate is not set");
        }
        body.warnings().add("the field 'Address' is missing, so a new node gets the address of the service");
        return !node.needsRecord();
    }

    private void putCheck(Caller caller, CatalogChanges changes, NodeScope scope, CatalogCheck check) {
        Instance holder = holderOf(caller, writer, changes, scope, check);
        if (holder == null) {
            throw new WebException(
                    500,
                    "failed inserting check: Missing service registration on node \""
                            + scope.node().name() + "\"");
        }
        changes.putCheck(scope, holder, check.check(), check.description());
    }

    /**
     * Writes the node if the request needs that, or the caller may. A caller with permission only on a service names
     * the node and its address for that service alone.
     */
    private static NodeScope place(
            CatalogChanges changes,
            NodeDefinition given,
            boolean skipsNode,
            @Nullable ServiceDefinition service,
            boolean hasChecks) {
        // Only the checks of a node need to know whether its instances imply an agent, which visits all of them.
        Node described = hasChecks ? null : changes.catalog().described(given.name());
        Node old = described != null && described.record() != null
                ? described
                : changes.catalog().node(given.name());
        NodeDefinition wanted = !given.address().isEmpty()
                ? given
                : given.withAddress(
                        old != null
                                ? old.address()
                                : service == null || service.address().isEmpty() ? given.name() : service.address());
        boolean isKept = old != null && (skipsNode || (old.record() != null && wanted.describes(old)));
        boolean isOptional = (service != null || hasChecks) && (isKept || !wanted.needsRecord());
        boolean mayWrite = changes.hasNodes() && changes.edit().mayWrite(InstanceKey.ofNode(wanted.name()));
        if (old != null && isKept && (isOptional || mayWrite)) {
            String address = old.record() == null ? wanted.address() : old.address();
            return scope(changes, old.record() == null ? unrecorded(old.name(), address) : old, address);
        }
        if (isOptional && !mayWrite) {
            return scope(
                    changes,
                    old == null || old.record() == null ? unrecorded(wanted.name(), wanted.address()) : old,
                    wanted.address());
        }
        return scope(changes, changes.putNode(wanted), wanted.address());
    }

    /** During an upgrade a service is registered without its node's description, as the earlier release does. */
    private static NodeDefinition storable(CatalogChanges changes, NodeDefinition node, WebRequest request) {
        if (!node.needsRecord() || changes.hasNodes()) {
            return node;
        }
        request.warnings().add("the node's ID, NodeMeta and TaggedAddresses were ignored: they need feature level 2");
        return new NodeDefinition(node.name(), "", node.address(), Map.of(), Map.of());
    }

    private static Node unrecorded(String name, String address) {
        return new Node(name, address, false, null, 0);
    }

    private static NodeScope scope(CatalogChanges changes, Node node, String address) {
        return new NodeScope(node, address, false, changes.hasNodes());
    }

    /** The record that a check belongs to; null if its service is unknown. */
    static @Nullable Instance holderOf(
            Caller caller, CatalogWriter writer, CatalogChanges changes, NodeScope scope, CatalogCheck check) {
        if (check.serviceId().isEmpty()) {
            Node known = changes.catalog().node(scope.node().name());
            return changes.recordOf(known == null ? scope.node() : known);
        }
        return writer.choose(caller, changes.edit().rights(), scope.withServiceId(changes.catalog(), check.serviceId()))
                .orElse(null);
    }

    private CompletionStage<WebResponse> deregister(WebRequest request, JsonBody body) {
        String serviceId = body.get("ServiceID").text();
        if (!serviceId.isEmpty()) {
            return deregisterService(request, body, serviceId);
        }
        // With a misspelled ServiceID, the request would remove the whole node.
        UnsupportedInput.refuseOthers(body, REMOVAL_FIELDS);
        String node = NodeDefinition.nameIn(body);
        String checkId = body.get("CheckID").text();
        Caller caller = request.caller();
        RegistryScope registryScope = namespaces.of(request, body);
        return writer.write(caller, registryScope, node, Length.LONG, changes -> {
                    NodeScope scope = NodeScope.ofName(node, changes.hasNodes());
                    if (!checkId.isEmpty()) {
                        writer.choose(caller, changes.edit().rights(), scope.withCheckId(changes.catalog(), checkId))
                                .ifPresent(found -> changes.removeCheck(found, checkId));
                    } else {
                        changes.deregisterNode(node, request.warnings());
                    }
                })
                .thenCompose(any -> checkId.isEmpty()
                                && !Catalog.local(writer.registry())
                                        .in(registryScope)
                                        .isShared(node)
                        ? sessions.endSessionsOf(caller, node)
                        : CompletableFuture.completedFuture(false))
                .thenApply(any -> ConsulResponses.ofBoolean(true));
    }

    private CompletionStage<WebResponse> deregisterService(WebRequest request, JsonBody body, String id) {
        UnsupportedInput.checkOthers(body, REMOVAL_FIELDS);
        String node = body.get("Node").text();
        return writer.write(
                        request.caller(),
                        namespaces.of(request, body),
                        node,
                        Length.LONG,
                        changes -> writer.choose(
                                        request.caller(),
                                        changes.edit().rights(),
                                        candidates(changes, node, id).stream())
                                .ifPresentOrElse(
                                        found -> changes.edit().remove(found.key(), REMOVAL_REASON),
                                        () -> request.warnings()
                                                .add("nothing was removed: the node has no service with this ID")))
                .thenApply(any -> ConsulResponses.ofBoolean(true));
    }

    /** Earlier releases did not need the node, and listed an agent's service on a node named after the service's address. */
    private static List<RegisteredInstance> candidates(CatalogChanges changes, String node, String id) {
        Catalog catalog = changes.catalog();
        if (!node.isBlank()) {
            List<RegisteredInstance> onNode = NodeScope.ofName(node, changes.hasNodes())
                    .withServiceId(catalog, id)
                    .toList();
            if (!onNode.isEmpty() || catalog.hasNode(node)) {
                return onNode;
            }
        }
        List<RegisteredInstance> found = (node.isBlank() ? catalog.instances() : catalog.instancesAt(node))
                .filter(one -> one.instance().serviceId().equals(id)
                        && changes.edit().mayWrite(one.instance().key()))
                .toList();
        if (found.size() > 1) {
            throw new WebException(500, "Must provide node");
        }
        return found;
    }
}
