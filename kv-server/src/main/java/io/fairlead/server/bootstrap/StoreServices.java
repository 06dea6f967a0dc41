package io.fairlead.server.bootstrap;

import io.fairlead.kv.KvResult;
import io.fairlead.kv.lease.LeaseKeeper;
import io.fairlead.kv.maintenance.ReplicationQuery;
import io.fairlead.kv.maintenance.StoreMaintenance;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.AuditRules;
import io.fairlead.server.AuthRules;
import io.fairlead.server.ClusterRules;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.StartException;
import io.fairlead.server.StoreDiffersException;
import io.fairlead.server.adapter.rest.RestModule;
import io.fairlead.server.adapter.spi.AdapterContext;
import io.fairlead.server.auth.Tokens;
import io.fairlead.server.limits.CallerExecutor;
import io.fairlead.server.logging.AuditLog;
import io.fairlead.server.members.LearnerPromoter;
import io.fairlead.server.members.Members;
import io.fairlead.server.members.MembershipCoordinator;
import io.fairlead.server.members.MembershipPolicy;
import io.fairlead.server.members.VoterHealth;
import io.fairlead.server.replica.Audit;
import io.fairlead.server.replica.LeaderJobs;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.SlowCalls;
import io.fairlead.server.replica.TokenMonitor;
import io.fairlead.server.service.backup.BackupScheduler;
import io.fairlead.server.service.registry.SelfPreservation;
import io.fairlead.server.service.review.ProtectionMonitor;
import io.fairlead.server.settings.Setting;
import io.fairlead.server.tls.TlsPort;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The middle layer of a member. Starts the {@link StoreMaintenance}, and
 * creates the {@link Replica}, through which all requests reach the store.
 *
 * @param storeMismatch completes when the store is found to differ from those of the other members
 */
public record StoreServices(
        StoreMaintenance maintenance,
        Replica replica,
        LeaderJobs jobs,
        Tokens tokens,
        SelfPreservation selfPreservation,
        BackupScheduler backups,
        CompletableFuture<Throwable> storeMismatch) {
    public static StoreServices start(ConsensusLayer consensus, Optional<TlsPort> peerTls, StartupResources startup) {
        ServerConfig config = consensus.config();
        RaftGroup<KvResult> group = consensus.group();
        ClusterRules rules = config.rules();
        SelfPreservation selfPreservation = new SelfPreservation(
                config.registry(),
                (int) AdapterContext.optionsOf(config).number(Setting.REGISTRY_PROTECTION_THRESHOLD),
                consensus.node().clock(),
                consensus.store());
        CompletableFuture<Throwable> mismatch = new CompletableFuture<>();
        StoreMaintenance maintenance = new StoreMaintenance(
                consensus.node(),
                group,
                consensus.store(),
                consensus.machine().watches(),
                consensus.raft(),
                new StoreMaintenance.Options(
                        rules.quotaBackendBytes(),
                        rules.compactsAtQuota(),
                        rules.retention(),
                        rules.comparisons(),
                        config.watchProgressInterval(),
                        selfPreservation,
                        WakeupBatchingWorker::new),
                () -> mismatch.complete(new StoreDiffersException()));
        startup.addBackgroundTask(maintenance::stopBackgroundTasks);
        startup.addComponent(maintenance::close);
        PeerAddressUpdater addresses = new PeerAddressUpdater(consensus, peerTls);
        startup.addBackgroundTask(addresses::close);
        registerLeaderHandler(consensus, maintenance.leases(), addresses);
        Tokens tokens = tokens(config.auth());
        Replica replica = new Replica(
                group,
                consensus.machine(),
                maintenance.leases(),
                consensus.members(),
                maintenance.quota(),
                tokens,
                openAuditLog(config.auth().audit()),
                Clock.systemUTC(),
                config.maxRequestBytes(),
                new SlowCalls(
                        config.clients().slowCall(), consensus.latencies()::slowestStageSince, Clock.systemUTC()));
        startup.addComponent(replica::close);
        replica.admission().expectFeatureLevel();
        if (config.adapterOptions().containsKey(Setting.INITIAL_REQUIRE_AUTH.label())) {
            replica.catchUp().expectAuthentication();
        }
        replica.staleReads().setDefaultMaxAge(AdapterContext.optionsOf(config).duration(RestModule.MAX_STALENESS));
        replica.staleReads()
                .setApiTokenMaxAge(AdapterContext.optionsOf(config).duration(RestModule.TOKEN_MAX_STALENESS));
        startup.addBackgroundTask(new DataAgeTracker(consensus, replica)::close);
        Worker jobsWorker = consensus.workers().start("leader-jobs");
        CallerExecutor.bind(jobsWorker::execute);
        LeaderJobs jobs = new LeaderJobs(replica, jobsWorker, Clock.systemUTC());
        startup.addBackgroundTask(jobs::close);
        startup.addBackgroundTask(new TokenMonitor(replica, jobs, Clock.systemUTC())::close);
        ProtectionMonitor.start(replica, jobs);
        BackupScheduler backups = new BackupScheduler(
                config.rules().backups(),
                config.name(),
                consensus.group(),
                consensus.store(),
                consensus.members()::list,
                consensus.workers());
        startup.addBackgroundTask(backups::close);
        return new StoreServices(
                maintenance,
                replica,
                jobs,
                tokens,
                selfPreservation,
                backups,
                mismatch.whenComplete((found, none) -> replica.fence()));
    }

    /** Starts the services that clients do not wait for. Called after the client ports are open. */
    public void startDeferred(ConsensusLayer consensus, PrometheusRegistry registry, StartupResources startup) {
        ServerConfig config = consensus.config();
        LearnerPromoter promoter = new LearnerPromoter(
                consensus.group(), consensus.workers().start("learner-promotion"), config.electionTimeout());
        startup.addBackgroundTask(promoter::close);
        backups.start(registry);
    }

    private static void registerLeaderHandler(
            ConsensusLayer consensus, LeaseKeeper leases, PeerAddressUpdater addresses) {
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
                        consensus.raft().leaderWaitTimeout(),
                        rules.reconfigHealthInterval()),
                addresses::refresh);
        consensus
                .group()
                .setLeaderQueryHandler(ReplicationQuery.addTo(
                        request -> request.get(request.position()) == Members.FORMAT
                                ? coordinator.handle(request)
                                : leases.handleQuery(request),
                        consensus.group(),
                        consensus.raft().electionTimeout()));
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
