package io.fairlead.server.adapter.consul;

import io.fairlead.kv.auth.Rights;
import io.fairlead.server.service.catalog.Catalog;
import io.fairlead.server.service.registry.CatalogChecks;
import io.fairlead.server.service.registry.CatalogTerms;
import io.fairlead.server.service.registry.ConsulAttributes;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.Node;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.RegistryScope;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The node that a request is about, and the instances that its service and check IDs can stand for.
 *
 * @param node it may not exist yet
 * @param address the calling host's address, or the address that a catalog request gives for the node
 * @param isAgent whether the request is an agent call
 * @param linksInstances false if new instances get no node: below feature level 2, and if a proxy hides the host
 */
record NodeScope(Node node, String address, boolean isAgent, boolean linksInstances) {
    /** The {@link #precedence} for a caller that may write all of the instances, or none. */
    static final Comparator<RegisteredInstance> LINKED_FIRST = Comparator.<RegisteredInstance, Boolean>comparing(
                    one -> one.instance().node() == null)
            .thenComparing(RegisteredInstance.OLDEST_FIRST);

    /** The scope of a catalog request that only refers to a node. */
    static NodeScope ofName(String name, boolean linksInstances) {
        return new NodeScope(new Node(name, name, false, null, 0), name, false, linksInstances);
    }

    /**
     * Orders instances for the choice among those with the same ID. Those that the caller may write come first, so that
     * another team cannot take over an ID. Then come those of the node itself, and among equals the oldest.
     */
    static Comparator<RegisteredInstance> precedence(Rights rights) {
        return rights.isRoot()
                ? LINKED_FIRST
                : Comparator.<RegisteredInstance, Boolean>comparing(
                                one -> !rights.mayWrite(one.instance().key().range()))
                        .thenComparing(LINKED_FIRST);
    }

    /** Whether {@link #precedence} has an order of its own for this caller. */
    static boolean mayWriteOnlySome(Rights rights, RegistryScope scope) {
        return !rights.isRoot() && rights.mayWriteAny(scope.range()) && !rights.mayWrite(scope.range());
    }

    /** Whether an instance was registered through the Consul API. */
    static boolean isOfConsul(Instance instance) {
        return instance.extras().containsKey(ConsulAttributes.TAGS);
    }

    Stream<RegisteredInstance> instances(Catalog catalog) {
        return search(catalog::ofHost);
    }

    Stream<RegisteredInstance> withServiceId(Catalog catalog, String id) {
        return search(host -> catalog.withServiceId(host, id));
    }

    /** False if {@link #withServiceId} is certain to be empty, as it is for a new service. This is much cheaper. */
    boolean mayHaveServiceId(Catalog catalog, String id) {
        return catalog.mayHaveServiceId(node.name(), id)
                || catalog.mayHaveServiceId(CatalogTerms.ANY_HOST, id)
                || (isAgent && catalog.mayHaveServiceId(address, id));
    }

    /** The instances that answer to a check ID, and the node's record if it does. */
    Stream<RegisteredInstance> withCheckId(Catalog catalog, String id) {
        return Stream.concat(
                Stream.ofNullable(linksInstances ? catalog.record(node.name()) : null)
                        .filter(record -> CatalogChecks.ids(record.instance()).contains(id)),
                search(host -> catalog.withCheckId(host, id)));
    }

    /** A host keeps the instances that it registered before its node got another name. */
    private Stream<RegisteredInstance> search(Function<String, Stream<RegisteredInstance>> ofHost) {
        Set<InstanceKey> seen = new HashSet<>();
        Stream<String> hosts = !isAgent
                ? Stream.of(node.name(), CatalogTerms.ANY_HOST)
                : linksInstances
                        ? Stream.of(node.name(), address, CatalogTerms.ANY_HOST)
                        : Stream.of(CatalogTerms.ANY_HOST);
        return hosts.distinct()
                .flatMap(ofHost)
                .filter(one -> covers(one.instance()) && seen.add(one.instance().key()));
    }

    /** Feature level 1 does not record the host of an agent call, so such an instance is on every node. */
    private boolean covers(Instance instance) {
        if (isAgent || node.isNamed(instance.nodeName())) {
            return true;
        }
        return instance.node() == null
                && isOfConsul(instance)
                && !instance.extras().containsKey(ConsulAttributes.NODE);
    }
}
