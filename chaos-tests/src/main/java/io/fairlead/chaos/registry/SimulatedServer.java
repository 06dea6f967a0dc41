package io.fairlead.chaos.registry;

import static java.util.Objects.requireNonNull;

import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.sim.SimClock;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.lease.LeaseKeeper;
import io.fairlead.kv.space.Quota;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.RegistryRules;
import io.fairlead.server.adapter.consul.ConsulRoutes;
import io.fairlead.server.adapter.eureka.EurekaRoutes;
import io.fairlead.server.adapter.nacos.NacosAdapter;
import io.fairlead.server.adapter.rest.RegistryRoutes;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.auth.PasswordHasher;
import io.fairlead.server.auth.Tokens;
import io.fairlead.server.consul.ConsulRules;
import io.fairlead.server.eureka.EurekaRules;
import io.fairlead.server.members.Members;
import io.fairlead.server.replica.Audit;
import io.fairlead.server.replica.Authenticator;
import io.fairlead.server.replica.LeaderJobs;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.ReplicaEnvironment;
import io.fairlead.server.replica.SlowCalls;
import io.fairlead.server.replica.TokenMonitor;
import io.fairlead.server.rpc.Rpcs;
import io.fairlead.server.service.configcenter.ConfigCenter;
import io.fairlead.server.service.healthcheck.ProbeResult;
import io.fairlead.server.service.healthcheck.RegistryServices;
import io.fairlead.server.service.healthcheck.TaskStatistics;
import io.fairlead.server.service.registry.CheckSpec;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.Reachability;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.SelfPreservation;
import io.fairlead.server.service.secrets.KeyFile;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The real server classes of one process, from the lease keeper up to the HTTP routes, on simulated workers and clocks. */
final class SimulatedServer {
    private static final Duration TOKEN_TTL = Duration.ofMinutes(5);
    private static final int BCRYPT_COST = 4;
    private static final int MAX_REQUEST_BYTES = 1 << 20;
    private static final long MIN_TTL_SECONDS = 2;
    private static final long NO_QUOTA = -1;

    private final SimMember<KvResult> member;
    private final ObservedStore store;
    private final InstanceTracker instanceTracker;
    private final Randomness random;
    private final List<Worker> workers = new ArrayList<>();
    private final WebRoutes routes = new WebRoutes();
    private final Worker eventLoop;
    private final Replica replica;
    private final LeaderJobs jobs;
    private boolean isLeaving;

    SimulatedServer(
            RunContext run,
            SimMember<KvResult> member,
            ObservedStore store,
            InstanceTracker instanceTracker,
            Duration overrideRetention) {
        this.member = member;
        this.store = store;
        this.instanceTracker = instanceTracker;
        random = run.newRandomStream("server " + member.id() + "/" + member.processRun());
        eventLoop = startWorker("http");
        store.setBeforeCloseAction(() -> workers.forEach(Worker::close));
        store.delegate().watches().start(this::startWorker);

        RaftGroup<KvResult> group = requireNonNull(member.group());
        RaftConfig config = run.cluster().config();
        KvStore kv = store.delegate().store();
        Clock clock = new WallClock(member.clock(), ZoneOffset.UTC);
        RegistryRules rules = new RegistryRules(
                true,
                RegistryRules.DEFAULTS.thresholdPercent(),
                LossTracker.TOLERATED_LOSSES,
                Duration.ofNanos(LossTracker.WINDOW),
                Duration.ofNanos(LossTracker.MAX_DURATION),
                overrideRetention);
        SelfPreservation selfPreservation = new SelfPreservation(rules, member.clock(), kv);
        Tokens tokens = Tokens.of("simple", TOKEN_TTL, clock);
        replica = new Replica(
                group,
                store.delegate(),
                new LeaseKeeper(group, kv, this::startWorker, member.clock(), config, selfPreservation),
                new Members(group, kv, config.requestTimeout(), "http://"),
                new Quota(group, kv, this::startWorker, NO_QUOTA),
                tokens,
                Audit.OFF,
                clock,
                MAX_REQUEST_BYTES,
                new SlowCalls(Duration.ZERO, began -> "", clock),
                new ReplicaEnvironment(
                        member.clock()::nanoTime, random::next, Optional.of(startWorker("readers")::execute)));
        jobs = new LeaderJobs(replica, startWorker("leader-jobs"), clock);
        new TokenMonitor(replica, jobs, clock);
        RegistryServices services = new RegistryServices(
                replica,
                this::startWorker,
                jobs,
                clock,
                MIN_TTL_SECONDS,
                rules,
                selfPreservation,
                (instance, check) -> simulateProbe(run, instance, check),
                TaskStatistics.ofProbes());
        addRoutes(services.registry(), services.worker(), tokens, clock);
    }

    private void addRoutes(Registry registry, Worker worker, Tokens tokens, Clock clock) {
        new RegistryRoutes(registry, replica).addTo(routes);
        new EurekaRoutes(replica, registry, clock, EurekaRules.DEFAULTS).addTo(routes);
        ConsulRoutes consul = new ConsulRoutes(registry, replica, worker, ConsulRules.DEFAULTS);
        consul.addTo(routes);
        consul.startJobs(jobs, clock);
        new NacosAdapter(replica, registry, new ConfigCenter(replica, false), worker)
                .addTo(
                        KeyFile.NONE,
                        new Rpcs(),
                        routes,
                        new Authenticator(replica, tokens, new PasswordHasher(BCRYPT_COST)),
                        TOKEN_TTL);
    }

    private Worker startWorker(String name) {
        Worker worker = requireNonNull(member.workers()).start(name);
        workers.add(worker);
        return worker;
    }

    /** Answers a probe of an instance's own check, or the leader's connection test. */
    private CompletionStage<ProbeResult> simulateProbe(RunContext run, Instance instance, CheckSpec spec) {
        boolean isCutOff = run.failsProbesOf(member.id());
        Reachability reachability =
                isCutOff ? Reachability.UNKNOWN : run.hosts().connect(instance.host(), instance.primaryPort());
        ProbeResult outcome;
        if (instance.checks().stream().anyMatch(check -> check.definition().equals(spec))) {
            outcome = instanceTracker
                    .probeCheckerOf(instance.id())
                    .probe(member.id() + "/" + member.processRun(), isCutOff, reachability);
        } else {
            outcome = reachability == Reachability.CONNECTED
                    ? ProbeResult.passing("connected")
                    : ProbeResult.notConnected("not connected", reachability);
        }
        // Without a response, an attempt mostly lasts until its timeout. A router can end it earlier.
        long timeout = spec.timeoutMillis() * RunContext.MILLIS;
        long delay = reachability == Reachability.UNKNOWN && random.chance(0.7)
                ? timeout
                : random.logUniform(RunContext.MILLIS, timeout);
        CompletableFuture<ProbeResult> result = new CompletableFuture<>();
        eventLoop.schedule(delay, () -> result.complete(outcome));
        return result;
    }

    /** If the member was asked to stop, checkpoints the leases for the next leader, as a real server does then. */
    void checkpointLeasesIfStopping() {
        if (member.isStopping() && !isLeaving) {
            isLeaving = true;
            var unused = replica.prepareToLeave();
        }
    }

    boolean isRunning() {
        return member.machine() == store && !store.isClosed();
    }

    long id() {
        return member.id();
    }

    Replica replica() {
        return replica;
    }

    LeaderJobs jobs() {
        return jobs;
    }

    WebRoutes routes() {
        return routes;
    }

    /** Returns the worker that runs the request handlers. It pauses when its process pauses. */
    Worker eventLoop() {
        return eventLoop;
    }

    private static final class WallClock extends Clock {
        private final SimClock clock;
        private final ZoneId zone;

        WallClock(SimClock clock, ZoneId zone) {
            this.clock = clock;
            this.zone = zone;
        }

        @Override
        public ZoneId getZone() {
            return zone;
        }

        @Override
        public Clock withZone(ZoneId other) {
            return new WallClock(clock, other);
        }

        @Override
        public Instant instant() {
            return Instant.ofEpochMilli(clock.wallMillis());
        }
    }
}
