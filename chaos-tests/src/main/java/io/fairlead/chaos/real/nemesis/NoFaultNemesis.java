package io.fairlead.chaos.real.nemesis;

import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.Nemesis;
import java.util.random.RandomGenerator;

/** Leaves the cluster alone, for runs that test it under load only. */
final class NoFaultNemesis implements Nemesis {
    @Override
    public String inject(Cluster cluster, RandomGenerator random) {
        return "does nothing";
    }

    @Override
    public void heal(Cluster cluster) {}

    @Override
    public boolean disturbsClients() {
        return false;
    }
}
