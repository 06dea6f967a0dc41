package io.fairlead.chaos.kv;

import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.workload.MapClients;
import io.fairlead.chaos.workload.Subject;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStateMachine;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Creates the key-value stores of one run, each of which is compared with the model. A crash loses unflushed writes,
 * and a replaced disk loses all data.
 *
 * <p><b>Threads:</b> one.
 */
final class ModelledStoreFactory implements AutoCloseable {
    private final long seed;
    private final StoreFiles files = new StoreFiles();
    private final StoreOracle oracle = new StoreOracle();
    private final Map<Long, Integer> processRuns = new HashMap<>();
    private @Nullable SimCluster<KvResult> cluster;

    ModelledStoreFactory(long seed) throws IOException {
        this.seed = seed;
    }

    Subject<KvResult> createSimulationSubject(MapClients.Load load) {
        return new Subject<>(this::openStore, started -> {
            cluster = started;
            oracle.attachTo(started);
            return new StoreClients(started, load, oracle);
        });
    }

    private ModelledStore openStore(long member) {
        boolean hasNewDisk = cluster != null
                && cluster.member(member).disk().fileSizesByPath().isEmpty();
        KvStateMachine real = files.reopenStoreAfterCrash(
                member, hasNewDisk ? StoreFiles.Loss.EVERYTHING : StoreFiles.Loss.UNFLUSHED);
        int processRun = processRuns.merge(member, 1, Integer::sum);
        return new ModelledStore(
                member, real, oracle, files.snapshotReferences(), Randomness.of(seed, "store-" + member, processRun));
    }

    @Override
    public void close() throws IOException {
        files.close();
    }
}
