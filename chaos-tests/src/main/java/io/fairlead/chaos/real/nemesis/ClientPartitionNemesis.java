package io.fairlead.chaos.real.nemesis;

import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.Link;
import io.fairlead.chaos.real.Member;
import io.fairlead.chaos.real.Network;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Cuts one connected application off from all members, in one or both directions. */
final class ClientPartitionNemesis extends NetworkNemesis {
    @Override
    String inject(Cluster cluster, Network network, RandomGenerator random) {
        List<Member> all = new ArrayList<>(cluster.members());
        all.add(0, TargetSelector.chooseApplication(cluster, random));
        List<PartitionTopology> topologies =
                List.of(PartitionTopology.ISOLATED, PartitionTopology.RECEIVE_ONLY, PartitionTopology.SEND_ONLY);
        return topologies.get(random.nextInt(topologies.size())).cutLinks(network, all);
    }

    @Override
    void heal(Link link) {
        link.restore();
    }
}
