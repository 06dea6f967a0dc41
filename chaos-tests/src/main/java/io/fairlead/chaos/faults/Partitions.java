package io.fairlead.chaos.faults;

import io.fairlead.chaos.sim.SimNetwork;
import java.util.ArrayList;
import java.util.List;

/** The active network partitions. A link is blocked while any of them blocks it. */
final class Partitions {
    private final SimNetwork network;
    private final List<Long> members;
    private final List<Partition> active = new ArrayList<>();

    /** A network partition, defined by the links that it blocks. */
    interface Partition {
        boolean blocks(long from, long to);
    }

    Partitions(SimNetwork network, List<Long> members) {
        this.network = network;
        this.members = List.copyOf(members);
    }

    void add(Partition partition) {
        active.add(partition);
        updateBlockedLinks();
    }

    void remove(Partition partition) {
        active.remove(partition);
        updateBlockedLinks();
    }

    void clear() {
        active.clear();
        updateBlockedLinks();
    }

    private void updateBlockedLinks() {
        for (Long from : members) {
            for (Long to : members) {
                network.linkFaults(from, to).blocked =
                        active.stream().anyMatch(partition -> partition.blocks(from, to));
            }
        }
    }
}
