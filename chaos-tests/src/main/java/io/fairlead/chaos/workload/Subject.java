package io.fairlead.chaos.workload;

import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.sim.RareConditions;
import io.fairlead.raft.spi.StateMachine;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * The system under test in a simulation: a state machine and its clients.
 *
 * @param machines creates a member's state machine at each start
 * @param workload creates the clients of a cluster
 * @param <R> the result type of the state machine
 */
public record Subject<R>(LongFunction<StateMachine<R>> machines, Function<SimCluster<R>, Workload<R>> workload) {
    private static final double ON_DISK = 0.5;
    private static final double LARGE = 0.4;
    private static final int MAX_PADDING = 100_000;

    /** Returns a small replicated map of numbers, with clients that generate {@code load}. */
    public static Subject<MapMachine.Result> map(MapClients.Load load) {
        return new Subject<>(member -> new MapMachine(), cluster -> new MapClients(cluster, load));
    }

    /**
     * Returns a replicated map with its clients. Depending on the seed, the map has large snapshots or is persistent.
     */
    public static Subject<MapMachine.Result> map(long seed, MapClients.Load load) {
        if (!RareConditions.areEnabledFor(seed)) {
            return map(load);
        }
        Randomness random = Randomness.of(seed, "maps");
        int padding = random.chance(LARGE) ? (int) random.logUniform(4_000, MAX_PADDING) : 0;
        if (!random.chance(ON_DISK)) {
            return new Subject<>(member -> new MapMachine(padding), cluster -> new MapClients(cluster, load));
        }
        PersistentMapFactory maps = new PersistentMapFactory(seed, padding);
        return new Subject<>(maps::openMachine, cluster -> {
            maps.attachTo(cluster);
            return new MapClients(cluster, load);
        });
    }
}
