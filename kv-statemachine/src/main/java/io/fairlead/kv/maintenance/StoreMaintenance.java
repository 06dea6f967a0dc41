package io.fairlead.kv.maintenance;

import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.comparison.ComparisonSchedule;
import io.fairlead.kv.comparison.StoreComparer;
import io.fairlead.kv.lease.LeaseExpiryPolicy;
import io.fairlead.kv.lease.LeaseKeeper;
import io.fairlead.kv.proto.Member;
import io.fairlead.kv.space.AutoCompaction;
import io.fairlead.kv.space.Quota;
import io.fairlead.kv.space.Retention;
import io.fairlead.kv.watch.Watches;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.spi.Worker;
import io.fairlead.raft.spi.Workers;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/**
 * Starts and stops the services that every member needs: watches, lease expiry, the quota, compaction, flushing,
 * corruption checks and publication.
 *
 * <p><b>Threads:</b> one at a time starts or stops.
 */
public final class StoreMaintenance implements AutoCloseable {
    /**
     * The settings of the services.
     *
     * @param quotaBytes the maximum store size: 0 for the default, negative for no limit
     * @param compactsAtQuota whether the oldest history is compacted when the store approaches the quota
     * @param clientWorkers wraps the workers that deliver events and lease responses
     */
    public record Options(
            long quotaBytes,
            boolean compactsAtQuota,
            Retention retention,
            ComparisonSchedule comparisons,
            Duration watchProgressInterval,
            LeaseExpiryPolicy expiryPolicy,
            UnaryOperator<Worker> clientWorkers) {
        /** Returns options that compact at the quota and compare the stores every six hours. */
        public static Options of(long quotaBytes, Retention retention) {
            return new Options(
                    quotaBytes,
                    true,
                    retention,
                    new ComparisonSchedule(Duration.ofHours(6), false, Duration.ZERO),
                    Watches.PROGRESS_INTERVAL,
                    LeaseExpiryPolicy.NONE,
                    UnaryOperator.identity());
        }
    }

    private final Workers workers;
    private final RaftGroup<KvResult> group;
    private final KvStore store;
    private final Quota quota;
    private final LeaseKeeper leases;
    private final List<Runnable> stopActions = new ArrayList<>();

    /**
     * Starts the services.
     *
     * @param onMismatch called on the applier thread if the store differs from the majority; must not block
     */
    public StoreMaintenance(
            RaftNode node,
            RaftGroup<KvResult> group,
            KvStore store,
            Watches watches,
            RaftConfig raft,
            Options options,
            Runnable onMismatch) {
        this.workers = node.workers();
        this.group = group;
        this.store = store;
        Workers clientWorkers = name -> options.clientWorkers().apply(workers.start(name));
        try {
            watches.start(clientWorkers, options.watchProgressInterval());
            quota = new Quota(group, store, workers, options.quotaBytes(), options.compactsAtQuota());
            stopActions.add(quota::close);
            stopActions.add(new AutoCompaction(group, store, workers, node.clock(), options.retention())::close);
            stopActions.add(
                    new StoreComparer(group, store, workers, node.clock(), options.comparisons(), onMismatch)::close);
            new PeriodicFlush(store, startWorker("periodic-flush")).start();
            leases = new LeaseKeeper(group, store, clientWorkers, node.clock(), raft, options.expiryPolicy());
        } catch (RuntimeException e) {
            stopBackgroundTasks();
            throw e;
        }
    }

    private Worker startWorker(String name) {
        Worker worker = workers.start(name);
        stopActions.add(worker::close);
        return worker;
    }

    public LeaseKeeper leases() {
        return leases;
    }

    public Quota quota() {
        return quota;
    }

    /**
     * Publishes this member, which lets the cluster raise its feature level and makes a restored store skip revisions.
     * Call it once.
     *
     * @param nameListener receives the IDs and names of members
     * @return completes when this member has caught up and is listed under its name
     */
    public CompletableFuture<Void> publish(Member self, BiConsumer<Long, String> nameListener) {
        return new MemberPublisher(
                        group,
                        store,
                        startWorker("member-publisher"),
                        self,
                        new SecureRandom().nextLong(),
                        nameListener)
                .published();
    }

    /** Stops the tasks that no request needs. Call it before the group is closed, because that closes the store. */
    public void stopBackgroundTasks() {
        stopActions.forEach(Runnable::run);
        stopActions.clear();
    }

    /** Stops all services except the watches, which end with the group. */
    @Override
    public void close() {
        stopBackgroundTasks();
        leases.close();
    }
}
