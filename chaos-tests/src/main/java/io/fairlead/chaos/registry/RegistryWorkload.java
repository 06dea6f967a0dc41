package io.fairlead.chaos.registry;

import static io.fairlead.chaos.registry.RunContext.MILLIS;
import static io.fairlead.chaos.registry.RunContext.SECONDS;
import static io.fairlead.server.service.registry.InstanceKey.DEFAULT_NAMESPACE;

import io.fairlead.chaos.Scenario;
import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.workload.Workload;
import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.proto.RaiseFeatureLevelRequest;
import io.fairlead.raft.spi.StateMachine;
import io.fairlead.server.replica.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Creates and starts the clients of a registry simulation. Three of four seeds run a {@link Deployment}. The others run
 * single instances, locks, transactions and an operator. At their end all instances stop at once, and must be removed
 * when self-preservation ends.
 */
final class RegistryWorkload implements Workload<KvResult> {
    static final String FLEET_NAMESPACE = "prod";

    private static final long CHECK_INTERVAL = 100 * MILLIS;

    private final RunContext run;
    private final Servers servers;
    private final ClientContext clients;
    private final Randomness random;
    private final long duration;
    private final List<HeartbeatClient> instances = new ArrayList<>();
    private final LockContenders locks;
    private final SelfPreservationOperator operator;
    private final int featureLevel;
    private @Nullable Callers callers;

    RegistryWorkload(Scenario scenario, SimCluster<KvResult> cluster, Servers servers, ObjLongConsumer<String> counts) {
        this.servers = servers;
        duration = scenario.faultyTime();
        run = new RunContext(cluster, scenario.maxDrift());
        run.sendCountsTo(counts);
        random = run.newRandomStream("registry workload");
        StabilityTracker stability = new StabilityTracker(run, scenario.plan().faults());
        clients =
                new ClientContext(run, new HttpCalls(run, servers, ""), new InstanceTracker(run, stability), stability);
        operator = new SelfPreservationOperator(clients);
        featureLevel = random.chance(0.2)
                ? random.between(FeatureLevel.ATOMIC_WRITES, FeatureLevel.SUPPORTED - 1)
                : FeatureLevel.SUPPORTED;
        locks = new LockContenders(clients);
        servers.attachToRun(run, clients.instanceTracker());
    }

    @Override
    public void start() {
        operator.start();
        run.count("runs at feature level " + featureLevel);
        Deployment.kindOf(run.cluster().seed()).ifPresentOrElse(this::startDeployment, this::startSingleInstances);
        checkDeadlines();
    }

    private void startDeployment(Deployment.Kind kind) {
        Deployment deployment = new Deployment(clients, kind);
        deployment.start();
        callers = new Callers(clients, deployment.processes());
        callers.start();
        run.scheduleUnlessStopped(random.chance(0.1) ? random.below(duration) : 0, () -> raiseFeatureLevel(() -> {}));
    }

    private void startSingleInstances() {
        double mortality = random.pick(List.of(0.0, 0.02, 0.1));
        for (int number = random.between(4, 8); number > 0; number--) {
            instances.add(new HeartbeatClient(
                    clients, DEFAULT_NAMESPACE, number, HeartbeatClient.Behavior.random(random, mortality)));
        }
        instances.forEach(HeartbeatClient::start);
        for (int number = 1; number <= 2; number++) {
            ProbedClient probed =
                    new ProbedClient(clients, DEFAULT_NAMESPACE, number, random.between(1, 2), random.between(2, 4));
            probed.start();
            probed.failRepeatedly(run.newRandomStream(probed.id()));
        }
        if (random.chance(0.6)) {
            startFleets();
        }
        if (random.chance(0.4)) {
            new CrashLoopClient(clients).start();
        }
        if (random.chance(0.2)) {
            run.scheduleUnlessStopped(random.below(duration), () -> {
                long end = run.now() + random.between(5, 25) * SECONDS;
                instances.forEach(instance -> instance.disconnectUntil(end));
            });
        }
        run.scheduleUnlessStopped(
                random.chance(0.25) ? random.below(duration) : 0, () -> raiseFeatureLevel(this::startAtomicClients));
    }

    /** Cuts off many applications in one namespace, and at about the same time too few for self-preservation in another. */
    private void startFleets() {
        // Only in a large fleet is the percentage a higher threshold than the minimum number.
        int size = random.chance(0.05) ? 30 : random.between(5, 7);
        long from = random.between(5_000, 15_000) * MILLIS;
        long until = from + random.between(6, 35) * SECONDS;
        new Fleet(clients, FLEET_NAMESPACE, 100, size)
                .start(random.between(LossTracker.TOLERATED_LOSSES + 1, Math.min(size, 8)), from, until);
        new Fleet(clients, "test", 200, 1).start(1, from + random.below(3 * SECONDS), duration);
    }

    /** Lets all probes of one member fail for a while. */
    private void failProbesOfOneMember() {
        run.failProbesOf(random.between(1, run.cluster().initialVoterCount()));
        run.schedule(random.between(3, 25) * SECONDS, () -> run.failProbesOf(0));
    }

    /** Starts the clients and faults that rely on the guarantees of feature level 2. */
    private void startAtomicClients() {
        changeOperatorSetting();
        locks.start();
        new TransactionClient(clients).start();
        if (random.chance(0.4) && featureLevel > FeatureLevel.ATOMIC_WRITES) {
            new LockDelayClient(clients).start();
        }
        if (random.chance(0.5) && run.cluster().initialVoterCount() > 1) {
            run.scheduleUnlessStopped(random.between(4, 15) * SECONDS, this::failProbesOfOneMember);
        }
    }

    private void raiseFeatureLevel(Runnable then) {
        if (run.hasAtomicWrites()) {
            then.run();
            return;
        }
        List<SimulatedServer> running = servers.runningServers();
        if (!running.isEmpty()) {
            RaiseFeatureLevelRequest raise =
                    RaiseFeatureLevelRequest.newBuilder().setLevel(featureLevel).build();
            var unused = random.pick(running).replica().write(Caller.SERVER, KvCommand.Kind.RAISE_FEATURE_LEVEL, raise);
        }
        run.scheduleUnlessStopped(300 * MILLIS, () -> raiseFeatureLevel(then));
    }

    private void changeOperatorSetting() {
        random.pick(instances).operatorSettings().toggleRandomSetting(random);
        run.scheduleUnlessStopped(random.exponential(700.0 * MILLIS), this::changeOperatorSetting);
    }

    private void checkDeadlines() {
        clients.stability().updateStableSince();
        clients.instanceTracker().checkDeadlines();
        if (callers != null) {
            callers.checkCommittedState();
        }
        servers.runningServers().forEach(SimulatedServer::checkpointLeasesIfStopping);
        run.schedule(CHECK_INTERVAL, this::checkDeadlines);
    }

    @Override
    public void stop() {
        run.stop();
        if (random.chance(0.7)) {
            operator.endFromNowOn();
        }
    }

    @Override
    public int pending() {
        return clients.calls().pendingCount() + clients.instanceTracker().countAwaitingDetection();
    }

    @Override
    public void writeOnce(SimMember<KvResult> member) {
        locks.readAndCheckLockHolder();
        clients.calls().send(new Request("PUT", "/v1/kv/last"), any -> {});
    }

    @Override
    public void readEverywhere() {
        for (SimulatedServer server : servers.runningServers()) {
            for (HeartbeatClient instance : instances) {
                String service = instance.service();
                clients.calls().send(server, new Request("GET", Api.SERVICES + service + "?consistent"), response -> {
                    List<String> committed = clients.instanceTracker().instanceIdsOfService(service);
                    if (!response.isOk() || !listedInstanceIds(response).equals(committed)) {
                        run.reportViolation(
                                Rule.R9, "member " + server.id() + " lists " + response + ", not " + committed);
                    }
                });
            }
        }
    }

    private static List<String> listedInstanceIds(Response response) {
        return response.json()
                .path("instances")
                .valueStream()
                .map(instance -> instance.path("id").asText())
                .sorted()
                .toList();
    }

    @Override
    public boolean alike(StateMachine<KvResult> first, StateMachine<KvResult> other) {
        return ((ObservedStore) first).delegate().store().hash()
                == ((ObservedStore) other).delegate().store().hash();
    }

    /** Does nothing, because all rules are checked during the run. */
    @Override
    public void checkAtEnd() {}

    @Override
    public long acknowledged() {
        return clients.calls().responseCount();
    }

    @Override
    public String summary() {
        return clients.calls().responseCount() + " answered, " + clients.calls().unknownOutcomeCount() + " unknown";
    }

    @Override
    public String options() {
        return RegistrySimulation.OPTION;
    }
}
