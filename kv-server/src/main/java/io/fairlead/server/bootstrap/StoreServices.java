package io.fairlead.server.bootstrap;

import io.fairlead.kv.KvResult;
import io.fairlead.kv.comparison.StoreComparer;
import io.fairlead.kv.lease.LeaseKeeper;
import io.fairlead.kv.space.AutoCompaction;
import io.fairlead.kv.space.Quota;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.spi.Worker;
import io.fairlead.raft.spi.Workers;
import io.fairlead.server.AuditRules;
import io.fairlead.server.AuthRules;
import io.fairlead.server.ClusterRules;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.StartException;
import io.fairlead.server.StoreDiffersException;
import io.fairlead.server.adapter.rest.RestModule;
import io.fairlead.server.adapter.spi.AdapterContext;
import io.fairlead.server.auth.Tokens;
import io.fairlead.server.logging.AuditLog;
import io.fairlead.server.members.LearnerPromoter;
import io.fairlead.server.members.Members;
import io.fairlead.server.members.MembershipCoordinator;
import io.fairlead.server.members.MembershipPolicy;
import io.fairlead.server.members.VoterHealth;
import io.fairlead.server.replica.Audit;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.SlowCalls;
import io.fairlead.server.service.backup.BackupScheduler;
import io.fairlead.server.service.registry.SelfPreservation;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.concurrent.CompletableFuture;

/**
 * The middle layer of a member. Starts lease expiry, quota enforcement, auto-compaction and corruption checks, and
 * creates the {@link Replica}, through which all requests reach the store.
 *
 * @param storeMismatch completes when the store is found to differ from those of the other members
 */
public record StoreServices(
        Replica replica, Tokens tokens, SelfPreservation selfPreservation, CompletableFuture<Throwable> storeMismatch) {
    public static StoreServices start(ConsensusLayer consensus, StartupResources startup) {
        ServerConfig config = consensus.config();
        RaftGroup<KvResult> group = consensus.group();
        Workers batchingWorkers =
                name -> new WakeupBatchingWorker(consensus.workers().start(name));
        consensus.machine().watches().start(batchingWorkers, config.watchProgressInterval());
        SelfPreservation selfPreservation =
                new SelfPreservation(config.registry(), consensus.node().clock(), consensus.store());
        LeaseKeeper leases = new LeaseKeeper(
                group,
                consensus.store(),
                batchingWorkers,
                consensus.node().clock(),
                consensus.raft(),
                selfPreservation);
        startup.addComponent(leases::close);
        registerLeaderHandler(consensus, leases);
        Quota quota = new Quota(
                group,
                consensus.store(),
                consensus.workers(),
                config.rules().quotaBackendBytes(),
                config.rules().compactsAtQuota());
        startup.addBackgroundTask(quota::close);
        AutoCompaction compaction = new AutoCompaction(
                group,
                consensus.store(),
                consensus.workers(),
                consensus.node().clock(),
                config.rules().retention());
        startup.addBackgroundTask(compaction::close);
        Tokens tokens = tokens(config.auth());
        Replica replica = new Replica(
                group,
                consensus.machine(),
                leases,
                consensus.members(),
                quota,
                tokens,
                openAuditLog(config.auth().audit()),
                Clock.systemUTC(),
                config.maxRequestBytes(),
                new SlowCalls(
                        config.clients().slowCall(), consensus.latencies()::slowestStageSince, Clock.systemUTC()));
        startup.addComponent(replica::close);
        replica.expectFeatureLevel();
        replica.staleReads().setDefaultMaxAge(AdapterContext.optionsOf(config).duration(RestModule.MAX_STALENESS));
        startup.addBackgroundTask(new DataAgeTracker(consensus, replica)::close);
        return new StoreServices(replica, tokens, selfPreservation, startCorruptionCheck(consensus, replica, startup));
    }

    /** Starts the services that clients do not wait for. Called after the client ports are open. */
    public static void startDeferred(ConsensusLayer consensus, PrometheusRegistry registry, StartupResources startup) {
        ServerConfig config = consensus.config();
        LearnerPromoter promoter = new LearnerPromoter(
                consensus.group(), consensus.workers().start("newcomers"), config.electionTimeout());
        startup.addBackgroundTask(promoter::close);
        BackupScheduler backups = new BackupScheduler(
                config.rules().backups(),
                config.name(),
                consensus.group(),
                consensus.store(),
                consensus.members()::list,
                consensus.workers(),
                registry);
        startup.addBackgroundTask(backups::close);
        Worker flushing = consensus.workers().start("periodic-flush");
        startup.addBackgroundTask(flushing::close);
        new PeriodicFlush(consensus.store(), flushing).start();
    }

    private static void registerLeaderHandler(ConsensusLayer consensus, LeaseKeeper leases) {
        ClusterRules rules = consensus.config().rules();
        MembershipCoordinator coordinator = new MembershipCoordinator(
                consensus.group(),
                consensus.members(),
                new MembershipPolicy(rules.strictReconfigCheck(), rules.maxLearners()),
                new SecureRandom()::nextLong,
                consensus.raft().requestTimeout(),
                new VoterHealth(
                        consensus.group(),
                        consensus.peerStats(),
                        consensus.raft().leaderPatience(),
                        rules.reconfigHealthInterval()));
        consensus
                .group()
                .answerAsLeader(request -> request.get(request.position()) == Members.FORMAT
                        ? coordinator.handle(request)
                        : leases.answer(request));
    }

    private static CompletableFuture<Throwable> startCorruptionCheck(
            ConsensusLayer consensus, Replica replica, StartupResources startup) {
        CompletableFuture<Throwable> storeMismatch = new CompletableFuture<>();
        StoreComparer comparer = new StoreComparer(
                consensus.group(),
                consensus.store(),
                consensus.workers(),
                consensus.node().clock(),
                consensus.config().rules().comparisons(),
                () -> {
                    replica.fence();
                    storeMismatch.completeAsync(
                            () -> markStoreCorrupt(consensus.config().dataDirectory()));
                });
        startup.addBackgroundTask(comparer::close);
        return storeMismatch;
    }

    private static Throwable markStoreCorrupt(Path dataDirectory) {
        StoreDiffersException failure = new StoreDiffersException();
        try {
            DataDirectory.markStoreCorrupt(dataDirectory);
        } catch (IOException e) {
            failure.addSuppressed(e); // The next comparison will find the same.
        }
        return failure;
    }

    private static Audit openAuditLog(AuditRules rules) {
        try {
            return rules.isOn() ? AuditLog.open(rules, Clock.systemUTC()) : Audit.OFF;
        } catch (IOException e) {
            throw new StartException("--audit-log-path: the file cannot be written: " + e.getMessage(), e);
        }
    }

    private static Tokens tokens(AuthRules rules) {
        try {
            return Tokens.of(rules.token(), rules.tokenTtl(), Clock.systemUTC());
        } catch (IllegalArgumentException e) {
            throw new StartException("--auth-token cannot be used: " + e.getMessage(), e);
        }
    }
}
