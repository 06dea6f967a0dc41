package io.fairlead.chaos.real.nemesis;

import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.Link;
import io.fairlead.chaos.real.Member;
import io.fairlead.chaos.real.Network;
import java.util.List;
import java.util.random.RandomGenerator;

/** Partitions members from each other. Clients can still reach all members. */
final class Partition extends NetworkNemesis {
    private final List<Shape> shapes;

    /** Creates a nemesis that picks one of the given topologies for each partition. */
    Partition(Shape... shapes) {
        this.shapes = List.of(shapes);
    }

    /** Partitions the network. Usually the leader is placed on the isolated or minority side. */
    @Override
    String strike(Cluster cluster, Network network, RandomGenerator random) throws InterruptedException {
        List<Member> all = cluster.shuffled(random);
        if (random.nextInt(4) > 0) {
            cluster.leader().ifPresent(leader -> {
                all.remove(leader);
                all.add(0, leader);
            });
        }
        return shapes.get(random.nextInt(shapes.size())).cut(network, all);
    }

    @Override
    void heal(Link link) {
        link.join();
    }
}
