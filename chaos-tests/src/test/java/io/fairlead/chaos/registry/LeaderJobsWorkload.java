package io.fairlead.chaos.registry;

import static io.fairlead.chaos.registry.RunContext.MILLIS;
import static io.fairlead.chaos.registry.RunContext.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.fairlead.chaos.Scenario;
import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.workload.Workload;
import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.KvCommand.Kind;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.proto.ChangeAccessRequest;
import io.fairlead.kv.proto.ChangeAuthRequest;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.proto.RaiseFeatureLevelRequest;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.UserAddOptions;
import io.fairlead.raft.spi.StateMachine;
import io.fairlead.server.auth.ApiTokens;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.LeaderJobs;
import io.fairlead.server.replica.StoreOps;
import io.fairlead.server.service.registry.Instance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Keeps creating work for each leader job, and checks that it is done in time and that no job is reported as failing. */
final class LeaderJobsWorkload implements Workload<KvResult> {
    static final Duration RETENTION = Duration.ofSeconds(2);

    private static final long VALID_LEASE = 1_000_000;

    private final RunContext run;
    private final Servers servers;
    private final StabilityTracker stability;
    private final InstanceTracker instances;
    private final Randomness random;
    private final List<Work> open = new ArrayList<>();
    private final Set<String> jobsWithResult = new HashSet<>();
    private final Set<Long> terms = new HashSet<>();
    private boolean isSetUp;
    private long done;

    /** A job must make {@code isDone} true on a member that has applied {@code index}. */
    private record Work(String job, long since, long index, Predicate<KvStore> isDone) {}

    LeaderJobsWorkload(Scenario scenario, SimCluster<KvResult> cluster, Servers servers) {
        this.servers = servers;
        run = new RunContext(cluster, scenario.maxDrift());
        random = run.newRandomStream("leader jobs");
        stability = new StabilityTracker(run, scenario.plan().faults());
        instances = new InstanceTracker(run, stability);
        instances.addChecker("node", new NoChecks());
        servers.attachToRun(run, instances);
    }

    @Override
    public void start() {
        setUp();
        check();
    }

    /** Each step can be repeated, so a failed one starts the sequence again. */
    private void setUp() {
        ChangeAuthRequest.Builder enable = ChangeAuthRequest.newBuilder();
        enable.getEnableBuilder().setTokenKey(ByteString.copyFrom(new byte[32]));
        RaiseFeatureLevelRequest raise = RaiseFeatureLevelRequest.newBuilder()
                .setLevel(FeatureLevel.SUPPORTED)
                .build();
        write(
                Kind.RAISE_FEATURE_LEVEL,
                raise,
                () -> addUser(
                        "root",
                        () -> write(
                                Kind.AUTH,
                                enable.build(),
                                () -> grantLease(VALID_LEASE, "root", () -> isSetUp = true))));
        run.scheduleUnlessStopped(SECONDS, isSetUp ? () -> addWork(1) : this::setUp);
    }

    private void addWork(int round) {
        String name = "round-" + round;
        addUser(
                name,
                () -> grantLease(round, name, () -> {
                    ChangeAuthRequest.Builder revoke = ChangeAuthRequest.newBuilder();
                    revoke.getDeleteUserBuilder().setName(ApiTokens.USER_PREFIX + name);
                    write(
                            Kind.AUTH,
                            revoke.build(),
                            () -> expect(
                                    "api-token-leases",
                                    store -> store.leaseHolders(round).isEmpty()));
                }));
        abandonSession("owner-" + round);
        startLockDelay(name, VALID_LEASE + round);
        String overrides = SystemKeys.INSTANCE_OVERRIDES + "public/DEFAULT_GROUP/gone/" + name;
        put(overrides, "{}", () -> expect("override-retention", isAbsent(overrides)));
        failNode(name);
        run.scheduleUnlessStopped(1_500 * MILLIS, () -> addWork(round + 1));
    }

    /** The owner's token stays valid, so only the loss of its role can end the session. */
    private void abandonSession(String owner) {
        ChangeAuthRequest.Builder demote = ChangeAuthRequest.newBuilder();
        demote.getRevokeRoleBuilder().setName(owner).setRole("root");
        addUser(
                owner,
                () -> send(
                        owner,
                        "/v1/session/create",
                        "{}",
                        response -> write(
                                Kind.AUTH,
                                demote.build(),
                                () -> expect(
                                        "consul-session-owners",
                                        isAbsent(SystemKeys.CONSUL_SESSIONS
                                                + response.json().path("ID").asText())))));
    }

    private void failNode(String name) {
        instances.addChecker(name, new NoChecks());
        String node = "{'Node':'" + name + "','Address':'192.0.2.1',";
        send(
                "root",
                "/v1/catalog/register",
                node + "'Service':{'ID':'" + name + "','Service':'orders'}}",
                registered -> send(
                        "root",
                        "/v1/catalog/register",
                        node + "'Check':{'CheckID':'c','Name':'c','Status':'critical'}}",
                        failed -> expect(
                                "node-health",
                                store -> Objects.requireNonNull(instances.committedRecord(name))
                                        .nodeDown())));
    }

    /** A delay starts with the end of a session's lease. */
    private void startLockDelay(String name, long lease) {
        String key = SystemKeys.CONSUL_LOCK_DELAYS + name;
        LeaseRevokeRequest revoke = LeaseRevokeRequest.newBuilder().setID(lease).build();
        grantLease(
                lease,
                "root",
                () -> put(
                        key,
                        name + " 1000",
                        () -> write(Kind.LEASE_REVOKE, revoke, () -> expect("consul-lock-delays", isAbsent(key)))));
    }

    private void put(String key, String value, Runnable then) {
        TxnRequest put = TxnRequest.newBuilder()
                .addSuccess(StoreOps.put(key, ByteString.copyFromUtf8(value), 0))
                .build();
        write(Kind.TXN, put, then);
    }

    private static Predicate<KvStore> isAbsent(String key) {
        return store -> StoreOps.read(store, StoreOps.key(key)).getKvsCount() == 0;
    }

    /** Adds a user with the root role, and an API token of the same name. */
    private void addUser(String name, Runnable then) {
        UserAddOptions noPassword =
                UserAddOptions.newBuilder().setNoPassword(true).build();
        ChangeAuthRequest.Builder add = ChangeAuthRequest.newBuilder();
        add.getAddUserBuilder().setName(name).setOptions(noPassword);
        ChangeAuthRequest.Builder grant = ChangeAuthRequest.newBuilder();
        grant.getGrantRoleBuilder().setUser(name).setRole("root");
        ChangeAccessRequest.Builder token = ChangeAccessRequest.newBuilder();
        token.getPutUserBuilder()
                .setName(ByteString.copyFromUtf8(ApiTokens.USER_PREFIX + name))
                .setOptions(noPassword)
                .getApiTokenBuilder()
                .setHash(ApiTokens.hash(tokenOf(name)))
                .setUser(name);
        write(
                Kind.AUTH,
                add.build(),
                () -> write(Kind.AUTH, grant.build(), () -> write(Kind.ACCESS, token.build(), then)));
    }

    private static String tokenOf(String user) {
        return "simulated-token-of-" + user;
    }

    private void grantLease(long id, String holder, Runnable then) {
        write(
                Kind.LEASE_GRANT,
                LeaseGrantRequest.newBuilder()
                        .setID(id)
                        .setTTL(3_600)
                        .setHolder(ApiTokens.hash(tokenOf(holder)))
                        .build(),
                then);
    }

    /** Continues only if the write has succeeded, or had been made before. */
    private void write(Kind kind, MessageLite request, Runnable then) {
        List<SimulatedServer> running = servers.runningServers();
        if (!running.isEmpty()) {
            var unused = random.pick(running)
                    .replica()
                    .write(Caller.SERVER, kind, request)
                    .thenAccept(result -> {
                        if (!result.isError()
                                || result.error() == KvError.USER_EXISTS
                                || result.error() == KvError.LEASE_EXISTS) {
                            run.schedule(0, then);
                        }
                    });
        }
    }

    private void send(String user, String path, String body, Consumer<Response> then) {
        new HttpCalls(run, servers, tokenOf(user)).send(new Request("PUT", path, body), response -> {
            if (response.isOk()) {
                then.accept(response);
            }
        });
    }

    private void expect(String job, Predicate<KvStore> isDone) {
        long index = servers.runningServers().stream()
                .mapToLong(server -> storeOf(server).appliedIndex())
                .max()
                .orElse(0);
        open.add(new Work(job, run.now(), index, isDone));
    }

    private KvStore storeOf(SimulatedServer server) {
        return storeOf(Objects.requireNonNull(run.cluster().member(server.id()).machine()));
    }

    private static KvStore storeOf(StateMachine<KvResult> machine) {
        return ((ObservedStore) machine).delegate().store();
    }

    private void check() {
        stability.updateStableSince();
        for (SimulatedServer server : servers.runningServers()) {
            KvStore store = storeOf(server);
            for (Work work : List.copyOf(open)) {
                if (store.appliedIndex() >= work.index && work.isDone.test(store)) {
                    open.remove(work);
                    jobsWithResult.add(work.job);
                    terms.add(server.replica().term());
                    done++;
                }
            }
            server.jobs().statuses().stream()
                    .filter(LeaderJobs.Status::isFailing)
                    .forEach(job -> fail("member " + server.id() + " reports " + job));
        }
        open.stream()
                .filter(work -> run.now() > stability.failureDetectionDeadline(work.since, RETENTION.toNanos()))
                .forEach(work -> fail(work.job + " has not done the work of " + RunContext.formatTime(work.since)));
        run.schedule(100 * MILLIS, this::check);
    }

    private void fail(String problem) {
        run.cluster().reportFailure(new AssertionError("J1 " + problem));
    }

    @Override
    public void stop() {
        run.stop();
    }

    @Override
    public int pending() {
        return open.size();
    }

    @Override
    public void writeOnce(SimMember<KvResult> member) {
        write(Kind.TXN, TxnRequest.getDefaultInstance(), () -> {});
    }

    @Override
    public void readEverywhere() {}

    @Override
    public boolean alike(StateMachine<KvResult> first, StateMachine<KvResult> other) {
        return storeOf(first).hash() == storeOf(other).hash();
    }

    @Override
    public void checkAtEnd() {
        assertThat(jobsWithResult).as("J2 jobs that have done work").hasSize(5);
        assertThat(terms).as("J3 terms in which work was done").hasSizeGreaterThan(1);
        assertThat(servers.runningServers())
                .as("J4 the lease of a valid token stays")
                .allMatch(server -> storeOf(server).leaseHolders(VALID_LEASE).isPresent());
    }

    @Override
    public long acknowledged() {
        return done;
    }

    @Override
    public String summary() {
        return done + " done, " + open.size() + " open";
    }

    private static final class NoChecks implements InstanceTracker.Checker {
        @Override
        public void onCommitted(@Nullable Instance before, @Nullable Instance after) {}

        @Override
        public void checkDeadlines() {}

        @Override
        public boolean isAwaitingFailureDetection() {
            return false;
        }
    }
}
