package io.fairlead.chaos.real.nemesis;

import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.Link;
import io.fairlead.chaos.real.Member;
import io.fairlead.chaos.real.Network;
import java.util.List;
import java.util.random.RandomGenerator;

/** Partitions members from each other. Clients can still reach all members. */
final class PartitionNemesis extends NetworkNemesis {
    private final List<PartitionTopology> topologies;

    /** Creates a nemesis that picks one of the given topologies for each partition. */
    PartitionNemesis(PartitionTopology... topologies) {
        this.topologies = List.of(topologies);
    }

    /** Partitions the network. Usually the leader is placed on the isolated or minority side. */
    @Override
    String inject(Cluster cluster, Network network, RandomGenerator random) throws InterruptedException {
        List<Member> all = cluster.shuffledMembers(random);
        if (random.nextInt(4) > 0) {
            cluster.findLeader().ifPresent(leader -> {
                all.remove(leader);
                all.add(0, leader);
            });
        }
        return topologies.get(random.nextInt(topologies.size())).cutLinks(network, all);
    }

    @Override
    void heal(Link link) {
        link.restore();
    }
}
