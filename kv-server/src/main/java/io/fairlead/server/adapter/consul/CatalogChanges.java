package io.fairlead.server.adapter.consul;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.fairlead.kv.KvError;
import io.fairlead.server.api.http.Warnings;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.service.catalog.Catalog;
import io.fairlead.server.service.registry.CatalogChecks;
import io.fairlead.server.service.registry.Check;
import io.fairlead.server.service.registry.CheckStatus;
import io.fairlead.server.service.registry.ConsulAttributes;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceBuilder;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.InstanceStatus;
import io.fairlead.server.service.registry.Node;
import io.fairlead.server.service.registry.NodeLink;
import io.fairlead.server.service.registry.Overrides;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.RegistrationApi;
import io.fairlead.server.service.registry.RegistryEdit;
import io.fairlead.server.service.registry.RegistryScope;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Consul's rules for changing nodes, services and checks, within one atomic edit of the registry. The agent, catalog and
 * transaction endpoints share them.
 *
 * <p><b>Threads:</b> that of the edit.
 *
 * @param hasNodes false below feature level 2
 */
record CatalogChanges(RegistryEdit edit, RegistryScope registryScope, List<Node> members, boolean hasNodes) {
    /** Longer keys are abbreviated, so that an ID and a node name that are each valid are valid together. */
    private static final int MAX_READABLE_KEY = 512;

    Catalog catalog() {
        return new Catalog(edit.snapshot(), members).in(registryScope);
    }

    // ------------------------------------------------------------------------------------------------ nodes

    /** A node's record, or one that would change nothing about the node. */
    Instance recordOf(Node node) {
        requireNodes();
        Instance stored = edit.get(InstanceKey.ofNode(node.name()));
        return stored == null ? node.toRecord() : stored;
    }

    /** Makes the edit fail if the node's record is written in the meantime. */
    void dependOnNode(String name) {
        var unused = edit.get(InstanceKey.ofNode(name));
    }

    void requireNodes() {
        if (!hasNodes) {
            throw RefusedException.of(
                    KvError.NOT_CAPABLE,
                    "a node's ID, metadata, tagged addresses, checks and maintenance mode, and transactions on the catalog,"
                            + " need feature level 2; upgrade all members");
        }
    }

    /** Creates a node or replaces its description. A node with the same ID and another name is removed, as in Consul. */
    Node putNode(NodeDefinition wanted) {
        requireNodes();
        InstanceKey key = InstanceKey.ofNode(wanted.name());
        Node old = catalog().node(wanted.name());
        if (!wanted.id().isEmpty() && edit.mayWrite(key)) {
            requireNameIsFree(wanted, old);
            Node renamed = catalog().nodeWithId(wanted.id());
            if (renamed != null && !renamed.isNamed(wanted.name())) {
                removeNode(renamed.name(), false, "its node was renamed");
            }
        }
        Node base = old == null ? new Node(wanted.name(), wanted.address(), false, null, 0) : old;
        edit.change(
                base.toRecord(
                        wanted.name(), wanted.address(), wanted.id(), wanted.taggedAddresses(), wanted.metadata()),
                "node updated");
        return requireNonNull(catalog().node(wanted.name()));
    }

    /**
     * Removes a node's instances in this scope, and then the node, unless instances of other scopes have registered on it.
     * Without its checks and maintenance mode, those could become available.
     */
    void deregisterNode(String name, Warnings warnings) {
        boolean isShared = catalog().isShared(name);
        removeNode(name, isShared, "its node was " + CatalogWriteRoutes.REMOVAL_REASON);
        if (isShared && edit.mayWrite(InstanceKey.ofNode(name))) {
            warnings.add("the node was kept, because it has services in other namespaces or groups");
        }
    }

    /** Permission on a node names no namespace, so it covers only the instances of the default scope. */
    private void removeNode(String name, boolean keepsRecord, String reason) {
        InstanceKey node = InstanceKey.ofNode(name);
        List<InstanceKey> instances =
                catalog().storedOn(name).map(one -> one.instance().key()).toList();

        // A caller without permission on the node is refused whether or not other scopes use it.
        if ((edit.get(node) != null || instances.isEmpty()) && !(keepsRecord && edit.mayWrite(node))) {
            edit.remove(node, reason);
        }
        for (InstanceKey key : instances) {
            if (registryScope.isDefault()) {
                edit.removeWithNode(key, node, reason);
            } else {
                edit.remove(key, reason);
            }
        }
    }

    /** A live node keeps its name. The ID that a host has until it gets a record reserves nothing. */
    private void requireNameIsFree(NodeDefinition wanted, @Nullable Node old) {
        if (old == null || old.id().isEmpty() || old.id().equals(wanted.id())) {
            return;
        }
        Check liveness = catalog().findCheck(old.name(), CatalogChecks.SERF_HEALTH);
        boolean isDerived =
                old.id().equals(Node.ofHost(old.name(), old.address()).id());
        if (liveness != null && liveness.status() != CheckStatus.CRITICAL && !isDerived) {
            throw new WebException(
                    500,
                    "failed inserting node: Error while renaming Node ID: \"" + wanted.id() + "\": Node name "
                            + wanted.name() + " is reserved by node " + old.id() + " with name " + old.name() + " ("
                            + old.address() + ")");
        }
    }

    // ------------------------------------------------------------------------------------------------ services

    /**
     * Registers a service. It replaces the one with its ID on the node, whatever that one's name.
     *
     * @param keepsChecks whether the previous checks stay, apart from those with the ID of a new one
     */
    InstanceKey putService(NodeScope scope, ServiceDefinition service, List<Check> checks, boolean keepsChecks) {
        InstanceKey plain = registryScope.instance(service.name(), service.id());
        List<Instance> replaced = replacedBy(service, scope);
        Instance same = null;
        for (Instance old : replaced) {
            if (same == null && old.key().service().equals(plain.service())) {
                same = old;
            }
        }
        InstanceKey key = same != null ? same.key() : freeKey(plain, scope);
        Instance previous = same != null || replaced.isEmpty() ? same : replaced.get(0);

        Map<String, Check> allChecks = new LinkedHashMap<>();
        Map<String, String> extras = new HashMap<>(service.extras());
        if (previous != null && keepsChecks && previous.check() == null) {
            List<Check> kept = same == null ? edit.completeChecks(previous.key()) : previous.checks();
            kept.forEach(check -> allChecks.put(check.id(), check));
            extras.putAll(ConsulMetadata.checkDescriptions(previous));
        }
        for (Check check : checks) {
            allChecks.put(check.id(), check);
            extras.remove(ConsulMetadata.descriptionKey(check.id()));
        }
        if (!scope.linksInstances() && !scope.isAgent()) {
            extras.put(ConsulAttributes.NODE, scope.node().name());
        }
        // An address that the node's record does not have is the service's own.
        boolean inherits = service.address().isEmpty()
                && (scope.isAgent() || scope.address().equals(scope.node().address()));
        Instance instance = new InstanceBuilder()
                .api(RegistrationApi.CONSUL)
                .namespace(key.namespace())
                .group(key.group())
                .service(service.name())
                .id(key.id())
                .host(service.address().isEmpty() ? scope.address() : service.address())
                .port(service.port())
                .weight(service.weight())
                .metadata(service.metadata())
                .extras(extras)
                .node(scope.linksInstances() ? link(scope, previous, key, service, inherits) : null)
                .overrides(previous == null ? Overrides.NONE : previous.overridesOrNone())
                .checks(List.copyOf(allChecks.values()))
                .build();
        for (Instance old : replaced) {
            if (!old.key().equals(key)) {
                edit.remove(old.key(), "its ID was registered for the service " + service.name());
            }
        }
        for (Check check : checks) {
            releaseCheckId(scope, check.id(), key);
        }
        edit.register(instance);
        return key;
    }

    private List<Instance> replacedBy(ServiceDefinition service, NodeScope scope) {
        if (!scope.mayHaveServiceId(catalog(), service.id())) {
            return List.of();
        }
        return scope.withServiceId(catalog(), service.id())
                .sorted(NodeScope.precedence(edit.rights()))
                .map(RegisteredInstance::instance)
                .filter(old -> isReplaced(old, scope, service))
                .toList();
    }

    private static NodeLink link(
            NodeScope scope,
            @Nullable Instance previous,
            InstanceKey key,
            ServiceDefinition service,
            boolean inherits) {
        // A service that is changed through the catalog still belongs to the host that registered it.
        NodeLink old = previous == null ? null : previous.node();
        boolean keepsHost = old != null && old.byAgent() && !scope.isAgent();
        return new NodeLink(
                scope.node().name(),
                old != null && keepsHost ? old.address() : scope.address(),
                key.id().equals(service.id()) ? "" : service.id(),
                scope.isAgent() || keepsHost,
                inherits);
    }

    /** An instance without a node may be another host's, so it is replaced only if it is probably the same. */
    private boolean isReplaced(Instance old, NodeScope scope, ServiceDefinition service) {
        boolean hasSameName = old.key().service().equals(Node.folded(service.name()));
        if (!hasSameName && !edit.mayWrite(old.key())) {
            return false;
        }
        if (old.node() != null) {
            return true;
        }
        boolean namesNode = old.extras().containsKey(ConsulAttributes.NODE);
        boolean isHere = scope.node().isNamed(old.nodeName())
                || (!namesNode && old.host().equals(service.address().isEmpty() ? scope.address() : service.address()));
        // A host that registers itself says nothing about an instance at another address.
        boolean wasLocalClient = old.host().equals("127.0.0.1")
                && catalog().members().stream()
                        .anyMatch(member -> member.isNamed(scope.node().name()));
        boolean isOtherHost = scope.linksInstances()
                && !wasLocalClient
                && (service.address().isEmpty() || service.address().equals(scope.address()));
        return hasSameName
                ? isHere || (scope.isAgent() && !namesNode && !isOtherHost)
                : isHere && NodeScope.isOfConsul(old);
    }

    /** The plain ID while it is free, so that other protocols see the ID that the client gave. */
    private InstanceKey freeKey(InstanceKey plain, NodeScope scope) {
        InstanceKey key = plain;
        for (int attempt = 1; scope.linksInstances() && edit.get(key) != null; attempt++) {
            String id = plain.id() + "@" + scope.node().name() + (attempt == 1 ? "" : "-" + attempt);
            key = registryScope.instance(
                    plain.service(),
                    id.length() <= MAX_READABLE_KEY
                            ? id
                            : UUID.nameUUIDFromBytes(id.getBytes(UTF_8)).toString());
        }
        return key;
    }

    // ------------------------------------------------------------------------------------------------ checks

    /**
     * Adds a check to an instance or a node's record, or replaces the one with its ID.
     *
     * @param description see {@link CatalogCheck#description}
     */
    void putCheck(NodeScope scope, Instance holder, Check check, String description) {
        Check taken = releaseCheckId(scope, check.id(), holder.key());
        Check own = holder.findCheck(check.id());
        Check old = own == null ? taken : own;
        Instance changed = holder.withCheck(old == null ? check : check.replacing(old));
        edit.change(
                withExtra(changed, ConsulMetadata.descriptionKey(check.id()), description),
                "check '" + check.id() + "' " + (old == null ? "registered" : "updated"));
    }

    /** A check ID is unique on its node, but a team cannot take one from another team. Returns the check that had it. */
    private @Nullable Check releaseCheckId(NodeScope scope, String id, InstanceKey newHolder) {
        List<Instance> others = scope.withCheckId(catalog(), id)
                .map(RegisteredInstance::instance)
                .filter(other -> other.node() != null || other.key().isNode())
                .filter(other -> !other.key().equals(newHolder) && edit.mayWrite(other.key()))
                .toList();
        others.forEach(other -> removeCheck(other, id));
        return others.isEmpty() ? null : others.get(0).findCheck(id);
    }

    /** Removes a check. Removing the one that stands for maintenance mode ends that mode. */
    void removeCheck(Instance holder, String id) {
        Check check = CatalogChecks.stored(holder, id);
        if (check == null && id.equals(CatalogChecks.maintenanceId(holder))) {
            endMaintenance(holder);
            return;
        }
        Instance changed = check == null ? holder : holder.withoutCheck(check.id());
        edit.change(withExtra(changed, ConsulMetadata.descriptionKey(id), ""), "check '" + id + "' removed");
    }

    /** Members at feature level 1 read the reason only from the instance's extras. */
    void startMaintenance(Instance holder, String reason) {
        edit.change(
                holder.override() == InstanceStatus.OUT_OF_SERVICE
                        ? holder
                        : withExtra(holder, ConsulAttributes.MAINTENANCE, hasNodes ? "" : reason)
                                .withOverrides(set -> set.withStatus(InstanceStatus.OUT_OF_SERVICE, reason)),
                "maintenance: " + reason);
    }

    void endMaintenance(Instance holder) {
        edit.change(
                withExtra(holder.undrained(), ConsulAttributes.MAINTENANCE, "")
                        .withOverrides(set -> set.withStatus(null)),
                "maintenance mode disabled");
    }

    private static Instance withExtra(Instance instance, String name, String value) {
        Map<String, String> extras = new HashMap<>(instance.extras());
        if (value.isEmpty()) {
            extras.remove(name);
        } else {
            extras.put(name, value);
        }
        return instance.toBuilder().extras(extras).build();
    }
}
