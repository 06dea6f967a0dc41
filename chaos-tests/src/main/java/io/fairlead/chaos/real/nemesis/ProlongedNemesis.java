package io.fairlead.chaos.real.nemesis;

import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.Nemesis;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Keeps a fault until a lease of 10 seconds has expired, even if a new leader has restarted its time to live. */
final class ProlongedNemesis implements Nemesis {
    private static final Duration DURATION = Duration.ofSeconds(15);

    private final Nemesis fault;
    private boolean wasInjected;

    ProlongedNemesis(Nemesis fault) {
        this.fault = fault;
    }

    @Override
    public Optional<String> prepareCluster(Cluster cluster) throws Exception {
        return fault.prepareCluster(cluster);
    }

    @Override
    public String inject(Cluster cluster, RandomGenerator random) throws Exception {
        String description = fault.inject(cluster, random);
        Thread.sleep(DURATION.toMillis());
        wasInjected = true;
        return description;
    }

    @Override
    public void heal(Cluster cluster) throws Exception {
        fault.heal(cluster);
    }

    /** Only a long fault makes a running holder lose its lock. */
    @Override
    public boolean isStillNeeded() {
        return !wasInjected;
    }
}
