package io.fairlead.chaos.real.nemesis;

import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.Link;
import io.fairlead.chaos.real.Nemesis;
import io.fairlead.chaos.real.Network;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** The base class of nemeses that disrupt the network between members. */
abstract class NetworkNemesis implements Nemesis {
    @Override
    public final Optional<String> prepareCluster(Cluster cluster) {
        return cluster.network().isPresent()
                ? Optional.empty()
                : Optional.of("/proc/net is needed to identify the member that opened a connection");
    }

    @Override
    public final String inject(Cluster cluster, RandomGenerator random) throws Exception {
        return inject(cluster, cluster.network().orElseThrow(), random);
    }

    abstract String inject(Cluster cluster, Network network, RandomGenerator random) throws Exception;

    @Override
    public final void heal(Cluster cluster) {
        cluster.network().orElseThrow().links().forEach(this::heal);
    }

    /** Removes this nemesis's fault from a link, and leaves the faults of other nemeses in place. */
    abstract void heal(Link link);
}
