package io.fairlead.chaos.registry;

import static java.util.Objects.requireNonNull;

import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.chaos.kv.StoreFiles;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.kv.KvResult;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Opens the store of each process that starts, and starts a server on it. */
final class Servers implements AutoCloseable {
    /**
     * The fraction of runs in which a crash loses unflushed store data. The other runs lose nothing, which is faster to
     * simulate.
     */
    private static final double LOSES_UNFLUSHED = 0.15;

    private final StoreFiles files = new StoreFiles();
    private final StoreFiles.Loss loss;
    private final Duration overrideRetention;
    private final Map<Long, SimulatedServer> servers = new TreeMap<>();
    private @Nullable RunContext run;
    private @Nullable InstanceTracker instanceTracker;

    Servers(long seed, Duration overrideRetention) throws IOException {
        this.overrideRetention = overrideRetention;
        loss = Randomness.of(seed, "stores").chance(LOSES_UNFLUSHED)
                ? StoreFiles.Loss.UNFLUSHED
                : StoreFiles.Loss.NOTHING;
    }

    /** Sets the run's context and instance tracker. Must be called before the first member starts. */
    void attachToRun(RunContext context, InstanceTracker observer) {
        run = context;
        instanceTracker = observer;
    }

    /** Opens the state machine of a starting member, and schedules its server to start once the Raft group is open. */
    ObservedStore openStoreAndScheduleServer(long id) {
        RunContext context = requireNonNull(run);
        InstanceTracker observer = requireNonNull(instanceTracker);
        ObservedStore store =
                new ObservedStore(files.reopenStoreAfterCrash(id, loss), files.snapshotReferences(), observer);
        SimMember<KvResult> member = context.cluster().member(id);
        context.schedule(0, () -> {
            if (member.machine() == store && !store.isClosed()) {
                servers.put(id, new SimulatedServer(context, member, store, observer, overrideRetention));
            }
        });
        return store;
    }

    /** Returns the servers that accept requests, sorted by member ID. */
    List<SimulatedServer> runningServers() {
        return servers.values().stream().filter(SimulatedServer::isRunning).toList();
    }

    @Override
    public void close() throws IOException {
        files.close();
    }
}
