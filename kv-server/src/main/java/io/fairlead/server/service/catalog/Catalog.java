package io.fairlead.server.service.catalog;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Rights;
import io.fairlead.server.service.registry.CatalogChecks;
import io.fairlead.server.service.registry.CatalogTerms;
import io.fairlead.server.service.registry.Check;
import io.fairlead.server.service.registry.CheckStatus;
import io.fairlead.server.service.registry.ConsulAttributes;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceBuilder;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.Node;
import io.fairlead.server.service.registry.NodeLink;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.RegistrationApi;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistryScope;
import io.fairlead.server.service.registry.RegistrySnapshot;
import io.fairlead.server.service.registry.Service;
import io.fairlead.server.service.registry.ServiceWeights;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The registry by node, as Consul's API and DNS names present it: the instances of one {@link RegistryScope}, and
 * their nodes. The members and the nodes that have a record are in every scope. Immutable.
 *
 * <p>In a filtered snapshot, a node is visible if the user may read its record or one of its instances.
 */
public final class Catalog {
    /** The service that each member has in the default scope. */
    public static final String MEMBER_SERVICE = "consul";

    private static final int SERVER_PORT = 8300;

    private final RegistrySnapshot snapshot;
    private final List<Node> members;
    private final RegistryScope scope;

    /**
     * The catalog of a snapshot's default scope.
     *
     * @param members ordered by name
     */
    public Catalog(RegistrySnapshot snapshot, List<Node> members) {
        this(snapshot, members, RegistryScope.DEFAULT);
    }

    private Catalog(RegistrySnapshot snapshot, List<Node> members, RegistryScope scope) {
        this.snapshot = snapshot;
        this.scope = scope;
        this.members = members;
    }

    /** The catalog of a snapshot's default scope, with the cluster's current members. */
    public static Catalog of(Registry registry, RegistrySnapshot snapshot) {
        return new Catalog(snapshot, registry.memberNodes());
    }

    /** The catalog as this member knows it now; see {@link Registry#localSnapshot}. */
    public static Catalog local(Registry registry) {
        return of(registry, registry.localSnapshot());
    }

    /** The catalog of another scope in the same snapshot. */
    public Catalog in(RegistryScope other) {
        return other.equals(scope) ? this : new Catalog(snapshot, members, other);
    }

    /** The namespace and group of the instances. */
    public RegistryScope scope() {
        return scope;
    }

    private boolean includes(RegisteredInstance registered) {
        return scope.contains(registered.instance());
    }

    private Stream<Service> services() {
        return snapshot.unsortedServices().filter(service -> scope.contains(service.key()));
    }

    /** The snapshot that this is a view of. */
    public RegistrySnapshot snapshot() {
        return snapshot;
    }

    /** The part of this catalog that a user may read. */
    public Catalog readableBy(Rights rights) {
        return readableBy(rights, scope.range());
    }

    /** Like {@link #readableBy(Rights)}, for a caller that uses only the instances of a range. */
    public Catalog readableBy(Rights rights, KeyRange range) {
        return new Catalog(snapshot.readableBy(rights, range), members, scope);
    }

    /** A revision since which nothing in this catalog has changed. */
    public long lastChange() {
        return snapshot.catalogRevisions().any(scope);
    }

    /** A revision since which the names and tags of the services have not changed. */
    public long lastChangeOfNames() {
        return snapshot.catalogRevisions().names(scope);
    }

    /** A revision since which the list of nodes and their records have not changed. */
    public long lastChangeOfNodes() {
        return snapshot.catalogRevisions().nodes(scope);
    }

    /** The members, without their records. */
    public List<Node> members() {
        return members;
    }

    // ------------------------------------------------------------------------------------------------ nodes

    /** A node; null if there is none that the user may see. */
    public @Nullable Node node(String name) {
        Node described = described(name);
        if (described == null) {
            // The oldest instance decides the address, so that it changes as rarely as possible.
            return storedOn(name)
                    .min(RegisteredInstance.OLDEST_FIRST)
                    .map(Node::impliedBy)
                    .map(node -> node.withAgent(storedOn(name).anyMatch(one -> Node.impliesAgent(one.instance()))))
                    .orElse(null);
        }
        Rights rights = snapshot.filteredBy();
        boolean isVisible = rights == null
                || member(name).isPresent()
                || rights.mayRead(InstanceKey.ofNode(name).range())
                || storedOn(name).findAny().isPresent();
        return isVisible
                ? described.withAgent(
                        described.hasAgent() || storedOn(name).anyMatch(one -> Node.impliesAgent(one.instance())))
                : null;
    }

    /** A revision since which {@link #node}, its instances and their checks have not changed, regardless of permissions. */
    public long lastChangeOf(String nameOrId) {
        if (!hasNode(nameOrId) && nodeWithId(nameOrId) != null) {
            return lastChange();
        }
        return Stream.concat(
                        Stream.ofNullable(record(nameOrId)), allOn(nameOrId).filter(this::includes))
                .mapToLong(RegisteredInstance::revision)
                .reduce(snapshot.catalogRevisions().removalFrom(nameOrId, scope), Math::max);
    }

    /** Whether a node exists, regardless of permissions. */
    public boolean hasNode(String name) {
        return described(name) != null || allOn(name).anyMatch(this::includes);
    }

    /** Whether an instance of another scope has registered on a node, regardless of permissions. */
    public boolean isShared(String node) {
        return allOn(node).anyMatch(one -> !includes(one) && one.instance().node() != null);
    }

    /** A node's record, regardless of permissions; null if it has none. */
    public @Nullable RegisteredInstance record(String node) {
        return snapshot.nodes().find(node);
    }

    /** The node of an instance. */
    public Node nodeOf(RegisteredInstance registered) {
        Instance instance = registered.instance();
        Node described = described(instance.nodeName());
        return described != null
                ? described.withAgent(described.hasAgent() || Node.impliesAgent(instance))
                : Node.impliedBy(registered);
    }

    /** A node that has a record or is a member, regardless of permissions and of the agents that its instances imply. */
    public @Nullable Node described(String name) {
        RegisteredInstance record = snapshot.nodes().find(name);
        Optional<Node> member = member(name);
        if (record == null) {
            return member.orElse(null);
        }
        return member.isPresent() ? Node.of(record).withAgent(true) : Node.of(record);
    }

    private Optional<Node> member(String name) {
        for (Node member : members) {
            if (member.isNamed(name)) {
                return Optional.of(member);
            }
        }
        return Optional.empty();
    }

    /** The names of the nodes, in order. {@link #node} returns null for those that the user may not see. */
    public Collection<String> nodeNames() {
        SortedMap<String, String> names = new TreeMap<>();
        Stream.of(
                        members.stream().map(Node::name),
                        snapshot.nodes().stream()
                                .map(record -> record.instance().service()),
                        storedInstances().map(one -> one.instance().nodeName()))
                .flatMap(some -> some)
                .forEach(name -> names.putIfAbsent(Node.folded(name), name));
        return names.values();
    }

    /** The nodes that have an address: members first, then those with a record, the oldest first, then the others. */
    public Stream<Node> nodesAt(String address) {
        return Stream.of(
                        members.stream().map(Node::name),
                        snapshot.nodes().withAddress(address).map(Node::name),
                        Stream.of(address))
                .flatMap(some -> some)
                .map(Node::folded)
                .distinct()
                .map(this::node)
                .filter(Objects::nonNull)
                .filter(node -> node.address().equalsIgnoreCase(address));
    }

    /** The node whose record has a UUID, regardless of permissions; null if there is none. */
    public @Nullable Node nodeWithId(String id) {
        return snapshot.nodes().withId(id).findFirst().orElse(null);
    }

    /**
     * The node to which the agent calls from an address belong. It may not exist yet. A record with the metadata
     * {@code external-node}, by Consul's convention, describes something other than the host at its address.
     */
    public Node nodeOfHost(String address) {
        String name = Stream.concat(
                        members.stream(),
                        snapshot.nodes()
                                .withAddress(address)
                                .filter(node -> !"true".equals(node.metadata().get("external-node"))))
                .filter(node -> node.address().equalsIgnoreCase(address))
                .map(Node::name)
                .findFirst()
                .orElse(address);
        return Objects.requireNonNullElse(described(name), Node.ofHost(name, address))
                .withAgent(true);
    }

    // ------------------------------------------------------------------------------------------------ instances

    /** The instances of a service, by key. */
    public Stream<RegisteredInstance> instances(String service) {
        Stream<RegisteredInstance> stored = snapshot.instances(scope.service(service)).stream();
        return scope.isDefault() && service.equalsIgnoreCase(MEMBER_SERVICE)
                ? Stream.concat(members.stream().map(Catalog::memberInstance), stored)
                : stored;
    }

    /** How the weights of a service are translated. */
    public ServiceWeights weights(String service) {
        return ServiceWeights.of(snapshot, scope.service(service));
    }

    /** All instances, ordered by service and key. */
    public Stream<RegisteredInstance> instances() {
        Stream<String> stored = services().map(service -> service.key().service());
        return Stream.concat(Stream.of(MEMBER_SERVICE), stored)
                .sorted()
                .distinct()
                .flatMap(this::instances);
    }

    /** The instances without those of the members, in no order. */
    public Stream<RegisteredInstance> storedInstances() {
        return services().flatMap(service -> service.instances().stream());
    }

    /** The instances on a node, in no order. */
    public Stream<RegisteredInstance> instancesOn(String node) {
        return Stream.concat(member(node).map(Catalog::memberInstance).filter(this::includes).stream(), storedOn(node));
    }

    /** The stored instances that have an address other than their node's, the oldest first. */
    public Stream<RegisteredInstance> instancesAt(String address) {
        return snapshot.search(CatalogTerms.host(address))
                .filter(one -> includes(one) && one.instance().host().equalsIgnoreCase(address))
                .sorted(RegisteredInstance.OLDEST_FIRST);
    }

    /** The instances on a node without that of a member, in no order. */
    public Stream<RegisteredInstance> storedOn(String node) {
        return snapshot.instancesOn(node).filter(this::includes);
    }

    private Stream<RegisteredInstance> allOn(String node) {
        return snapshot.unfiltered().instancesOn(node);
    }

    private static RegisteredInstance memberInstance(Node member) {
        Instance instance = new InstanceBuilder()
                .api(RegistrationApi.CONSUL)
                .service(MEMBER_SERVICE)
                .id(MEMBER_SERVICE + "@" + member.name())
                .host(member.address())
                .port(SERVER_PORT)
                .extras(Map.of(ConsulAttributes.TAGS, "[]"))
                .node(new NodeLink(member.name(), member.address(), MEMBER_SERVICE, true, true))
                .build();
        return new RegisteredInstance(instance, 0, member.revision());
    }

    /** The stored instances of a host, in no order. A host is a node's name, an agent's address or {@link CatalogTerms#ANY_HOST}. */
    public Stream<RegisteredInstance> ofHost(String host) {
        return host.equals(CatalogTerms.ANY_HOST)
                ? services().flatMap(Service::unlinked)
                : search(CatalogTerms.all(host), host);
    }

    /** The stored instances of a host that have a service id. Different services can use the same one. */
    public Stream<RegisteredInstance> withServiceId(String host, String id) {

        Stream<RegisteredInstance> linked = search(CatalogTerms.service(host, id), host)
                .filter(one -> one.instance().node() != null
                        && one.instance().serviceId().equals(id));
        return Stream.concat(linked, unlinkedWithId(host, id));
    }

    /** False if no instance is indexed under a host and a service id, as none is for a new instance. */
    public boolean mayHaveServiceId(String host, String id) {
        return snapshot.hasTerm(CatalogTerms.service(host, id));
    }

    private Stream<RegisteredInstance> unlinkedWithId(String host, String id) {
        return search(CatalogTerms.service(CatalogTerms.ANY_HOST, id), host)
                .filter(one ->
                        one.instance().node() == null && one.instance().id().equals(id));
    }

    /** The stored instances of a host that answer to a check id. */
    public Stream<RegisteredInstance> withCheckId(String host, String id) {
        Stream<RegisteredInstance> indexed =
                search(CatalogTerms.check(host, id), host).filter(one -> CatalogTerms.hasCheck(one.instance(), id));
        String serviceId = CatalogTerms.serviceIdIn(id);
        return serviceId == null ? indexed : Stream.concat(indexed, unlinkedWithId(host, serviceId));
    }

    private Stream<RegisteredInstance> search(int term, String host) {
        String folded = Node.folded(host);
        return snapshot.search(term)
                .filter(one -> includes(one)
                        && CatalogTerms.hostsOf(one.instance())
                                .map(Node::folded)
                                .anyMatch(folded::equals));
    }

    // ------------------------------------------------------------------------------------------------ checks

    /** A check of a node or of one of its instances, as {@link CatalogChecks} presents it; null if there is none. */
    public @Nullable Check findCheck(String node, String checkId) {
        Node found = node(node);
        if (found == null) {
            return null;
        }
        return Stream.concat(
                        CatalogChecks.of(found).stream(),
                        withCheckId(node, checkId)
                                .sorted(RegisteredInstance.OLDEST_FIRST)
                                .flatMap(one -> CatalogChecks.of(one.instance()).stream()))
                .filter(check -> check.id().equals(checkId))
                .findFirst()
                .orElse(null);
    }

    /** The worst status of the checks of an instance and of its node. */
    public CheckStatus statusOf(RegisteredInstance registered) {
        return Stream.concat(
                        Stream.of(registered),
                        Stream.ofNullable(record(registered.instance().nodeName())))
                .flatMap(one -> CatalogChecks.of(one.instance()).stream())
                .map(Check::status)
                .reduce(CheckStatus.PASSING, CheckStatus::worst);
    }
}
