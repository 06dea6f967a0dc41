package io.fairlead.server.service.registry;

import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The records of the {@linkplain Node nodes} in a snapshot, regardless of permissions. Immutable. */
public final class NodeRecords {
    private static final RankedTree<RegisteredInstance> NONE =
            new RankedTree<>(Comparator.comparing(NodeRecords::nameOf));

    static final NodeRecords EMPTY = new NodeRecords(NONE, NONE);

    /** What a change copies, for a record's name, address and UUID. */
    static final long COPIED_BYTES = 3L * RankedTree.COPIED_BYTES;

    // Both are ranked by the hash of the text in lower case.
    private final RankedTree<RegisteredInstance> byName;
    private final RankedTree<RegisteredInstance> byAddressAndId;

    private NodeRecords(RankedTree<RegisteredInstance> byName, RankedTree<RegisteredInstance> byAddressAndId) {
        this.byName = byName;
        this.byAddressAndId = byAddressAndId;
    }

    private static String nameOf(RegisteredInstance record) {
        return Node.folded(record.instance().service());
    }

    private static int rankOf(String text) {
        return Node.folded(text).hashCode();
    }

    private static int[] addressAndIdRanks(RegisteredInstance record) {
        Node node = Node.of(record);
        int address = rankOf(node.address());
        int id = rankOf(node.id());
        return address == id ? new int[] {id} : new int[] {address, id};
    }

    /** The record of a node; null if it has none. */
    public @Nullable RegisteredInstance find(String name) {
        if (byName.size() == 0) {
            return null;
        }
        String wanted = Node.folded(name);
        return byName.find(wanted.hashCode(), record -> nameOf(record).compareTo(wanted));
    }

    /** All records, in no order. */
    public Stream<RegisteredInstance> stream() {
        return byName.stream();
    }

    /** The nodes that have an address, the oldest first. */
    public Stream<Node> withAddress(String address) {
        return search(address).filter(node -> node.address().equalsIgnoreCase(address));
    }

    /** The nodes that have a UUID, the oldest first. */
    public Stream<Node> withId(String id) {
        return search(id).filter(node -> node.id().equalsIgnoreCase(id));
    }

    private Stream<Node> search(String addressOrId) {
        return byAddressAndId.stream(rankOf(addressOrId), any -> 1)
                .sorted(RegisteredInstance.OLDEST_FIRST)
                .map(Node::of);
    }

    /** The instance as its node's record requires it; itself if it is up to date. */
    public Instance applyTo(Instance instance) {
        RegisteredInstance record =
                InstanceKey.isNode(instance.namespace(), instance.group()) ? null : find(instance.nodeName());
        boolean isDown = record != null && Node.of(record).isDown();
        String host =
                record != null && instance.node() != null && instance.node().inheritsAddress()
                        ? record.instance().host()
                        : instance.host();
        return isDown == instance.nodeDown() && host.equals(instance.host())
                ? instance
                : instance.toBuilder().nodeDown(isDown).host(host).build();
    }

    /** Whether an instance does not reflect the health and address of its node. */
    public boolean isOutdated(RegisteredInstance registered) {
        return !applyTo(registered.instance()).equals(registered.instance());
    }

    /** The next version, in which a node has another record, or none if that is null. */
    NodeRecords with(String name, @Nullable RegisteredInstance record) {
        RankedTree<RegisteredInstance>.Editor names = byName.edit();
        RankedTree<RegisteredInstance>.Editor others = byAddressAndId.edit();
        RegisteredInstance old = find(name);
        if (old != null) {
            names.remove(rankOf(name), old);
            for (int rank : addressAndIdRanks(old)) {
                others.remove(rank, old);
            }
        }
        if (record != null) {
            names.add(rankOf(name), record);
            for (int rank : addressAndIdRanks(record)) {
                others.add(rank, record);
            }
        }
        return new NodeRecords(names.build(), others.build());
    }
}
