package io.fairlead.server.service.registry;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Rights;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The registry by node, as Consul's API and DNS names present it: the instances of the default namespace and group,
 * their nodes, and the members as nodes with the service {@code consul}. Immutable.
 *
 * <p>In a filtered snapshot, a node is visible if the user may read its record or one of its instances.
 */
public final class Catalog {
    /** The service that each member has. */
    public static final String MEMBER_SERVICE = "consul";

    /** The scope of the instances that have no node, and answer to their ids from any host. */
    public static final String ANY_HOST = "";

    /** The keys of the instances in the catalog. */
    public static final KeyRange INSTANCES =
            InstanceKey.ofGroup(InstanceKey.DEFAULT_NAMESPACE, InstanceKey.DEFAULT_GROUP);

    /** The order of instances with the same id on a node: the one that registered first keeps it. */
    public static final Comparator<RegisteredInstance> OLDEST_FIRST = Comparator.<RegisteredInstance>comparingLong(
                    one -> one.instance().registeredMillis())
            .thenComparing(one -> one.instance().service())
            .thenComparing(one -> one.instance().id());

    private static final int SERVER_PORT = 8300;

    private final RegistrySnapshot snapshot;
    private final List<Node> members;

    /**
     * The catalog of a snapshot.
     *
     * @param members ordered by name
     */
    public Catalog(RegistrySnapshot snapshot, List<Node> members) {
        this.snapshot = snapshot;
        this.members = members;
    }

    /** Consul has no namespaces or groups, so its catalog has only the instances in the default ones. */
    public static boolean includes(Instance instance) {
        return instance.namespace().equals(InstanceKey.DEFAULT_NAMESPACE)
                && instance.group().equals(InstanceKey.DEFAULT_GROUP);
    }

    /** The snapshot that this is a view of. */
    public RegistrySnapshot snapshot() {
        return snapshot;
    }

    /** The part of this catalog that a user may read. */
    public Catalog readableBy(Rights rights) {
        return new Catalog(snapshot.readableBy(rights, INSTANCES), members);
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
            return on(name).min(OLDEST_FIRST)
                    .map(this::nodeOf)
                    .map(node -> withAgent(node, on(name).anyMatch(one -> hasAgent(one.instance()))))
                    .orElse(null);
        }
        Rights rights = snapshot.filteredBy();
        boolean isVisible = rights == null
                || member(name).isPresent()
                || rights.mayRead(InstanceKey.ofNode(name).range())
                || on(name).findAny().isPresent();
        return isVisible
                ? withAgent(described, described.hasAgent() || on(name).anyMatch(one -> hasAgent(one.instance())))
                : null;
    }

    /** A revision since which {@link #node}, its instances and their checks have not changed, regardless of permissions. */
    public long lastChangeOf(String nameOrId) {
        CatalogRevisions revisions = snapshot.catalogRevisions();
        return !hasNode(nameOrId) && nodeWithId(nameOrId) != null
                ? revisions.any()
                : revisions.ofNode(nameOrId, snapshot.unfiltered());
    }

    /** Whether a node exists, regardless of permissions. */
    public boolean hasNode(String name) {
        return described(name) != null
                || snapshot.unfiltered().instancesOn(name).findAny().isPresent();
    }

    /** A node's record, regardless of permissions; null if it has none. */
    public @Nullable RegisteredInstance record(String node) {
        return snapshot.nodeRecord(node);
    }

    /** The node of an instance. */
    public Node nodeOf(RegisteredInstance registered) {
        Instance instance = registered.instance();
        Node described = described(instance.nodeName());
        return described != null
                ? withAgent(described, described.hasAgent() || hasAgent(instance))
                : new Node(
                        instance.nodeName(),
                        nodeAddress(instance),
                        hasAgent(instance),
                        null,
                        registered.createRevision());
    }

    static String nodeAddress(Instance instance) {
        return instance.node() == null ? instance.host() : instance.node().address();
    }

    static boolean hasAgent(Instance instance) {
        return instance.node() == null || instance.node().byAgent();
    }

    private static Node withAgent(Node node, boolean hasAgent) {
        return new Node(node.name(), node.address(), hasAgent, node.record(), node.revision());
    }

    /** A node that has a record or is a member, regardless of permissions. */
    private @Nullable Node described(String name) {
        RegisteredInstance record = snapshot.nodeRecord(name);
        Optional<Node> member = member(name);
        if (record == null) {
            return member.orElse(null);
        }
        return member.isPresent() ? withAgent(Node.of(record), true) : Node.of(record);
    }

    private Optional<Node> member(String name) {
        return members.stream().filter(member -> member.isNamed(name)).findFirst();
    }

    /** The names of the nodes, in order. {@link #node} returns null for those that the user may not see. */
    public Collection<String> nodeNames() {
        SortedMap<String, String> names = new TreeMap<>();
        Stream.of(
                        members.stream().map(Node::name),
                        snapshot.nodeRecords().map(record -> record.instance().service()),
                        snapshot.instances()
                                .map(RegisteredInstance::instance)
                                .filter(Catalog::includes)
                                .map(Instance::nodeName))
                .flatMap(some -> some)
                .forEach(name -> names.putIfAbsent(Node.folded(name), name));
        return names.values();
    }

    /** The nodes that have an address: members first, then those with a record, the oldest first, then the others. */
    public Stream<Node> nodesAt(String address) {
        return Stream.of(
                        members.stream().map(Node::name),
                        records(address).map(record -> record.instance().service()),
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
        return records(id)
                .map(Node::of)
                .filter(node -> node.id().equalsIgnoreCase(id))
                .findFirst()
                .orElse(null);
    }

    private Stream<RegisteredInstance> records(String addressOrId) {
        return snapshot.unfiltered()
                .search(CatalogTerms.record(addressOrId))
                .filter(one -> one.instance().key().isNode())
                .sorted(OLDEST_FIRST);
    }

    /**
     * The node to which the agent calls from an address belong. It may not exist yet. A record with the metadata
     * {@code external-node}, by Consul's convention, describes something other than the host at its address.
     */
    public Node nodeOfHost(String address) {
        String name = Stream.concat(
                        members.stream(),
                        records(address)
                                .map(Node::of)
                                .filter(node -> !"true".equals(node.metadata().get("external-node"))))
                .filter(node -> node.address().equalsIgnoreCase(address))
                .map(Node::name)
                .findFirst()
                .orElse(address);
        return withAgent(Objects.requireNonNullElse(described(name), Node.ofHost(name, address)), true);
    }

    // ------------------------------------------------------------------------------------------------ instances

    /** The instances of a service, by key. */
    public Stream<RegisteredInstance> instances(String service) {
        Stream<RegisteredInstance> stored = snapshot.instances(ServiceKey.of(service)).stream();
        return service.equalsIgnoreCase(MEMBER_SERVICE)
                ? Stream.concat(members.stream().map(Catalog::memberInstance), stored)
                : stored;
    }

    /** All instances, ordered by service and key. */
    public Stream<RegisteredInstance> instances() {
        Stream<String> stored = snapshot.services().stream()
                .filter(service ->
                        includes(service.instances().iterator().next().instance()))
                .map(service -> service.key().service());
        return Stream.concat(Stream.of(MEMBER_SERVICE), stored)
                .sorted()
                .distinct()
                .flatMap(this::instances);
    }

    /** The instances on a node, in no order. */
    public Stream<RegisteredInstance> instancesOn(String node) {
        return Stream.concat(member(node).map(Catalog::memberInstance).stream(), on(node));
    }

    /** The stored instances that have an address other than their node's, the oldest first. */
    public Stream<RegisteredInstance> instancesAt(String address) {
        return snapshot.search(CatalogTerms.host(address))
                .filter(one -> includes(one.instance()) && one.instance().host().equalsIgnoreCase(address))
                .sorted(OLDEST_FIRST);
    }

    private Stream<RegisteredInstance> on(String node) {
        return snapshot.instancesOn(node);
    }

    private static RegisteredInstance memberInstance(Node member) {
        Instance instance = new InstanceBuilder()
                .service(MEMBER_SERVICE)
                .id(MEMBER_SERVICE + "@" + member.name())
                .host(member.address())
                .port(SERVER_PORT)
                .extras(Map.of(ConsulAttributes.TAGS, "[]"))
                .node(new NodeLink(member.name(), member.address(), MEMBER_SERVICE, true, true))
                .build();
        return new RegisteredInstance(instance, 0, member.revision());
    }

    /** The stored instances in a scope, in no order. A scope is a node's name, an agent's address or {@link #ANY_HOST}. */
    public Stream<RegisteredInstance> inScope(String scope) {
        return scope.equals(ANY_HOST)
                ? snapshot.servicesAndNodes()
                        .filter(service ->
                                includes(service.instances().iterator().next().instance()))
                        .flatMap(Service::unlinked)
                : search(CatalogTerms.all(scope), scope);
    }

    /** The stored instances in a scope that have a service id. Different services can use the same one. */
    public Stream<RegisteredInstance> withServiceId(String scope, String id) {
        Stream<RegisteredInstance> linked = search(CatalogTerms.service(scope, id), scope)
                .filter(one -> one.instance().node() != null
                        && one.instance().serviceId().equals(id));
        return Stream.concat(linked, unlinkedWithId(scope, id));
    }

    private Stream<RegisteredInstance> unlinkedWithId(String scope, String id) {
        return search(CatalogTerms.service(ANY_HOST, id), scope)
                .filter(one ->
                        one.instance().node() == null && one.instance().id().equals(id));
    }

    /** The stored instances in a scope that answer to a check id. */
    public Stream<RegisteredInstance> withCheckId(String scope, String id) {
        Stream<RegisteredInstance> indexed = search(CatalogTerms.check(scope, id), scope)
                .filter(one -> !CatalogChecks.isImplicitId(one.instance(), id)
                        && CatalogChecks.ids(one.instance()).contains(id));
        return id.startsWith(CatalogChecks.DEFAULT_ID_PREFIX)
                ? Stream.concat(indexed, unlinkedWithId(scope, id.substring(CatalogChecks.DEFAULT_ID_PREFIX.length())))
                : indexed;
    }

    private Stream<RegisteredInstance> search(int term, String scope) {
        String folded = Node.folded(scope);
        return snapshot.search(term)
                .filter(one -> includes(one.instance())
                        && CatalogTerms.scopesOf(one.instance())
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
                                .sorted(OLDEST_FIRST)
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
