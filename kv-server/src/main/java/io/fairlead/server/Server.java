package io.fairlead.server;

import io.fairlead.kv.KvOptions;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStateMachine;
import io.fairlead.kv.comparison.StoreComparer;
import io.fairlead.kv.lease.LeaseKeeper;
import io.fairlead.kv.proto.Member;
import io.fairlead.kv.rocks.StorageException;
import io.fairlead.kv.space.AutoCompaction;
import io.fairlead.kv.space.Quota;
import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftListener;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.RaftStatus;
import io.fairlead.raft.netty.NettyTransport;
import io.fairlead.raft.netty.NettyTransportConfig;
import io.fairlead.raft.spi.Metrics;
import io.fairlead.raft.spi.Transport;
import io.fairlead.raft.spi.Workers;
import io.fairlead.server.auth.Passwords;
import io.fairlead.server.auth.Tokens;
import io.fairlead.server.backup.Backups;
import io.fairlead.server.cluster.Delays;
import io.fairlead.server.cluster.Vitals;
import io.fairlead.server.etcd.EtcdServices;
import io.fairlead.server.front.FrontEnd;
import io.fairlead.server.front.GrpcDoor;
import io.fairlead.server.gateway.Gateway;
import io.fairlead.server.grpc.HealthService;
import io.fairlead.server.grpc.ReflectionService;
import io.fairlead.server.logging.AuditLog;
import io.fairlead.server.logging.KnownNames;
import io.fairlead.server.members.Colleagues;
import io.fairlead.server.members.MemberDesk;
import io.fairlead.server.members.MemberRules;
import io.fairlead.server.members.Members;
import io.fairlead.server.members.Newcomers;
import io.fairlead.server.members.PeerPages;
import io.fairlead.server.members.Publication;
import io.fairlead.server.ops.CallMetrics;
import io.fairlead.server.ops.Figure;
import io.fairlead.server.ops.Pages;
import io.fairlead.server.ops.RaftMetrics;
import io.fairlead.server.ops.RefusalMetrics;
import io.fairlead.server.ops.StoreMetrics;
import io.fairlead.server.ops.Traces;
import io.fairlead.server.registry.ExpiryBrake;
import io.fairlead.server.replica.Audit;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.SlowCalls;
import io.fairlead.server.rpc.Rpcs;
import io.fairlead.server.rpc.Tracer;
import io.fairlead.server.tls.TlsPort;
import io.fairlead.server.web.SignIn;
import io.fairlead.server.web.WebRoutes;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One member of a cluster: starts its parts in order, and stops them in reverse. */
public final class Server implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Server.class);
    private static final Duration MIN_LEADER_PATIENCE = Duration.ofSeconds(1);

    private final ServerConfig config;
    private final RaftNode node;
    private final RaftGroup<KvResult> group;

    /** How to stop all that works on the store by itself. */
    private final List<Runnable> helpers;

    private final CompletableFuture<Throwable> unfit;
    private final HttpServices services;
    private final SocketDoors sockets;
    private final Replica replica;
    private final HealthService health;
    private final CompletableFuture<Long> led;
    private final FrontEnd frontEnd;
    private final Rpcs rpcs;
    private final Tracer tracer;
    private final PrometheusRegistry registry;

    private Server(
            ServerConfig config,
            RaftNode node,
            RaftGroup<KvResult> group,
            List<Runnable> helpers,
            CompletableFuture<Throwable> unfit,
            HttpServices services,
            SocketDoors sockets,
            Replica replica,
            HealthService health,
            CompletableFuture<Long> led,
            FrontEnd frontEnd,
            Rpcs rpcs,
            Tracer tracer,
            PrometheusRegistry registry) {
        this.config = config;
        this.node = node;
        this.group = group;
        this.helpers = helpers;
        this.unfit = unfit;
        this.services = services;
        this.sockets = sockets;
        this.replica = replica;
        this.health = health;
        this.led = led;
        this.frontEnd = frontEnd;
        this.rpcs = rpcs;
        this.tracer = tracer;
        this.registry = registry;
    }

    /**
     * Starts a member; returns when clients are served.
     *
     * @throws StartException if it cannot be started; the message says why and what to do
     */
    public static Server start(ServerConfig options) {
        return start(options, UnaryOperator.identity());
    }

    /**
     * Starts a member in a network that is not as it should be; returns when clients are served.
     *
     * @param network makes it of the one that there is
     * @throws StartException if it cannot be started; the message says why and what to do
     */
    public static Server start(ServerConfig options, UnaryOperator<Transport> network) {
        HeadStart.begin();
        DataDirectory.prepare(options.dataDirectory());
        SocketDoors sockets = new SocketDoors();
        List<Runnable> helpers = new ArrayList<>(List.of(sockets::close));
        List<Runnable> others = new ArrayList<>(); // what else a start that fails has to stop
        RaftNode node = null;
        RaftGroup<KvResult> opened = null;
        try {
            if (options.rules().forceNewCluster()) {
                DataDirectory.requireAlone(options.dataDirectory());
            }
            TlsPorts tls = TlsPorts.open(options);
            Introduced introduced = Introduced.to(DataDirectory.identify(options), tls.peers());
            ServerConfig config = introduced.config();
            PrometheusRegistry registry = new PrometheusRegistry();
            RaftConfig raft = raftConfig(config);
            nameInLog(config);
            CompletableFuture<Members> known = new CompletableFuture<>();
            PeerPages peerPages = new PeerPages(
                    config.clusterId(), () -> known.thenApply(Members::list).getNow(List.of()), Version.PAGE);
            Delays delays = new Delays(new RaftMetrics(registry, DataDirectory.KV_GROUP), DataDirectory.KV_GROUP);
            node = openNode(config, tls.peers(), raft, delays, peerPages, network);
            ClusterFile cluster = ClusterFile.read(config.dataDirectory());
            cluster.keepToken(config.clusterToken());
            Membership membership = membership(config);
            KvStateMachine machine = KvStateMachine.open(
                    config.dataDirectory().resolve("kv"),
                    KvOptions.forHeap(Runtime.getRuntime().maxMemory()));
            RaftGroup<KvResult> group = node.openGroup(DataDirectory.KV_GROUP, membership, machine);
            opened = group;
            DataDirectory.removeNamesOfOldVersions(config.dataDirectory());
            BiConsumer<Long, String> named = meet(node, group, config);
            Members members = new Members(
                    group, machine.store(), raft.requestTimeout(), tls.peers().isPresent() ? "https://" : "http://");
            known.complete(members);
            group.addListener(new LeaderLog(group, config.electionTimeout()));
            group.addListener(new OwnAddress(group, config.self().address()));
            introduced.peers().forEach(node::addPeer);
            cluster.forEachName(named);
            node.start();

            Workers workers = node.workers();
            Workers bursting = name -> new BurstingWorker(workers.start(name));
            machine.watches().start(bursting, config.watchProgressInterval());
            ExpiryBrake brake = new ExpiryBrake(Clock.systemUTC());
            LeaseKeeper leases = new LeaseKeeper(group, machine.store(), bursting, node.clock(), raft, brake);
            others.add(leases::close);
            MemberDesk desk = new MemberDesk(
                    group,
                    members,
                    new MemberRules(
                            config.rules().strictReconfigCheck(), config.rules().maxLearners()),
                    HostPort::addressIn,
                    new SecureRandom()::nextLong,
                    raft.requestTimeout());
            group.answerAsLeader(question -> question.get(question.position()) == Members.FORMAT
                    ? desk.answer(question)
                    : leases.answer(question));
            Quota quota = new Quota(
                    group, machine.store(), node.workers(), config.rules().quotaBackendBytes());
            helpers.add(quota::close);
            AutoCompaction compaction = new AutoCompaction(
                    group,
                    machine.store(),
                    node.workers(),
                    node.clock(),
                    config.rules().retention());
            helpers.add(compaction::close);
            Tokens tokens = tokens(config.auth());
            Replica replica = new Replica(
                    group,
                    machine,
                    leases,
                    members,
                    quota,
                    tokens,
                    audit(config.auth().audit()),
                    Clock.systemUTC(),
                    config.maxRequestBytes(),
                    new SlowCalls(config.clients().slowCall(), delays::since, Clock.systemUTC()));
            others.add(replica::close);
            CompletableFuture<Throwable> unfit = new CompletableFuture<>();
            StoreComparer comparer = new StoreComparer(
                    group,
                    machine.store(),
                    node.workers(),
                    node.clock(),
                    config.rules().comparisons(),
                    () -> {
                        replica.fence();
                        unfit.completeAsync(() -> distrustStore(config.dataDirectory()));
                    });
            helpers.add(comparer::close);
            Tracer tracer = Traces.of(config.clients().tracing(), config.name());
            others.add(tracer::close);
            Rpcs rpcs = new Rpcs(tracer);
            Passwords passwords = new Passwords(config.auth().bcryptCost());
            EtcdServices.addTo(
                    rpcs,
                    replica,
                    tokens,
                    passwords,
                    config.clusterId(),
                    new EtcdServices.Limits(config.maxTxnOps(), config.maxMessageBytes(), config.minTtlSeconds()));
            HealthService health = new HealthService();
            CompletableFuture<Long> led = new CompletableFuture<>();
            health.addTo(rpcs);
            group.addListener(new RaftListener() {
                @Override
                public void onRoleChanged(RaftStatus.Role role, long term, long leader, String why) {
                    health.hasLeader(leader != 0);
                    if (leader != 0) {
                        led.complete(leader);
                    }
                }
            });
            ReflectionService.addTo(rpcs);
            HttpServices services = HttpServices.open(
                    config,
                    replica,
                    brake,
                    node.workers(),
                    registry,
                    new Vitals(
                            replica,
                            machine.store()::dbSizeBytes,
                            config.dataDirectory(),
                            Version.SERVER,
                            delays,
                            Clock.systemUTC(),
                            node.workers().start("vitals")),
                    peerPages,
                    new Colleagues(
                            members,
                            config.self().id(),
                            peerPages,
                            connection -> tls.peers().ifPresent(port -> port.secure(connection))),
                    rpcs);
            helpers.add(services::close);
            GrpcDoor grpc = new GrpcDoor(
                    rpcs, config.maxMessageBytes(), () -> replica.standing().hasLeader(), config.electionTimeout());
            StoreMetrics.register(
                    registry, machine.store(), machine.watches(), config.dataDirectory(), replica::quotaBytes);
            CallMetrics.register(registry, rpcs);
            Gateway gateway = new Gateway(rpcs, config.maxMessageBytes());
            RefusalMetrics.register(
                    registry,
                    replica.refusals(),
                    grpc::refusedRequests,
                    () -> grpc.closedConnections() + gateway.closedConnections());
            Pages pages = new Pages(replica, registry);
            SignIn signIn = new SignIn(rpcs);
            sockets.open(config, tls.clients(), replica, signIn, services);
            HttpDoors doors = new HttpDoors(config, pages, gateway, signIn, services, tracer);
            FrontEnd frontEnd = FrontEnd.open(config, tls.clients(), grpc, doors.all(), pages, doors.onOwnPorts());

            others.add(frontEnd::close);
            Newcomers newcomers = new Newcomers(group, node.workers().start("newcomers"), config.electionTimeout());
            helpers.add(newcomers::close);
            Backups backups = new Backups(
                    config.rules().backups(),
                    config.name(),
                    group,
                    machine.store(),
                    members::list,
                    node.workers(),
                    registry);
            helpers.add(backups::close);
            Server server = new Server(
                    config, node, group, helpers, unfit, services, sockets, replica, health, led, frontEnd, rpcs,
                    tracer, registry);
            new Publication(
                    group,
                    machine.store(),
                    Member.newBuilder()
                            .setID(config.self().id())
                            .setName(config.name())
                            .addAllClientURLs(config.advertiseClientUrls())
                            .build(),
                    named.andThen((id, name) -> keep(cluster, id, name)));
            return server;
        } catch (StartException e) {
            giveUp(helpers, others, node);
            throw e;
        } catch (IOException | RuntimeException | LinkageError e) {
            Throwable cause = opened == null ? e : causeOf(e, opened);
            giveUp(helpers, others, node);
            throw new StartException(problem(cause, options.dataDirectory()), cause);
        }
    }

    /** Tells the log that clients are served. */
    void sayReady() {
        LOG.info(
                "ready to serve client requests: name={} member={} cluster={} clients={} peers={} data={}",
                config.name(),
                Long.toHexString(config.self().id()),
                Long.toHexString(config.clusterId()),
                config.advertiseClientUrls(),
                config.self().peerUrls(),
                config.dataDirectory());
    }

    /** What is served over HTTP beside etcd's API. */
    WebRoutes routes() {
        return services.routes();
    }

    /** Completes when a leader is known for the first time; until then clients wait for their answers. */
    public CompletableFuture<Long> led() {
        return led;
    }

    /** A group that ends while its server starts takes the store with it: what fails then is not what went wrong. */
    private static Throwable causeOf(Throwable failure, RaftGroup<?> group) {
        group.close();
        return group.stopped()
                .handle((none, end) -> end == null ? failure : unwrapped(end))
                .join();
    }

    private static Throwable unwrapped(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    private static String problem(Throwable failure, Path data) {
        String remedy = Remedy.of(failure, data);
        if (failure instanceof StorageException) {
            return "the store cannot be opened: " + failure.getMessage() + ": "
                    + (remedy.isEmpty()
                            ? "restore the data directory from a backup, or remove this member from the cluster and add"
                                    + " it again with an empty directory"
                            : remedy);
        }
        if (failure instanceof LinkageError) {
            Throwable cause = failure;
            while (cause.getCause() != null) {
                cause = cause.getCause();
            }
            return "a native library cannot be loaded: " + cause.getMessage() + ": if there is none for this machine in"
                    + " lib/native, the temporary directory must allow programs (-Djava.io.tmpdir= in FAIRLEAD_JAVA_OPTS)";
        }
        String message = failure instanceof IOException
                        || failure instanceof UncheckedIOException
                        || failure instanceof RaftException
                ? String.valueOf(failure.getMessage())
                : failure.toString();
        return remedy.isEmpty() ? message : message + ": " + remedy;
    }

    private static void giveUp(List<Runnable> helpers, List<Runnable> others, @Nullable RaftNode node) {
        helpers.forEach(Runnable::run);
        others.forEach(Runnable::run);
        if (node != null) {
            node.close();
        }
    }

    private static void nameInLog(ServerConfig config) {
        KnownNames.group(DataDirectory.KV_GROUP, "keys");
        config.members().forEach(member -> KnownNames.member(member.id(), member.name()));
        KnownNames.member(config.self().id(), config.name());
    }

    /**
     * What is done when a member's name is heard. Its address may have changed since the group was told of it; where the
     * options know better, it is looked for there. Those that were removed are remembered, too, by names that others may
     * have taken over.
     */
    private static BiConsumer<Long, String> meet(RaftNode node, RaftGroup<?> group, ServerConfig config) {
        return (id, name) -> {
            KnownNames.member(id, name);
            boolean isPeer = id != config.self().id()
                    && group.configuration().members().stream().anyMatch(member -> member.id() == id);
            config.members().stream()
                    .filter(member -> isPeer && member.name().equals(name) && member.id() != id)
                    .forEach(member -> node.addPeer(id, member.address()));
        };
    }

    /** Without it this member may have to be told where the others are, should all of them move. */
    private static void keep(ClusterFile cluster, long member, String name) {
        try {
            cluster.keepName(member, name);
        } catch (IOException e) {
            LOG.warn("the name of a member could not be written down: name={} cause={}", name, e.toString());
        }
    }

    /** What waits and what is kept of the log takes no more than its share of a small heap. */
    private static RaftConfig raftConfig(ServerConfig config) {
        RaftConfig usual = RaftConfig.defaults();
        long memory = Runtime.getRuntime().maxMemory();
        return RaftConfig.builder()
                .heartbeatInterval(config.heartbeatInterval())
                .electionTimeout(config.electionTimeout())
                .leaderPatience(leaderPatience(config))
                .maxEntryBytes(Math.max(usual.maxEntryBytes(), config.maxMessageBytes()))
                .maxPendingBytes(Math.min(usual.maxPendingBytes(), memory / 4))
                .maxUncommittedBytes(Math.min(usual.maxUncommittedBytes(), memory / 4))
                .logCacheBytes(Math.min(usual.logCacheBytes(), memory / 8))
                .maxInflightBytes(Math.min(usual.maxInflightBytes(), memory / 16))
                .build();
    }

    /** Longer than an election takes; whoever asks a member that is cut off is to ask the next one soon. */
    private static Duration leaderPatience(ServerConfig config) {
        Duration elections = config.electionTimeout().multipliedBy(4);
        return elections.compareTo(MIN_LEADER_PATIENCE) > 0 ? elections : MIN_LEADER_PATIENCE;
    }

    private static Audit audit(AuditRules rules) {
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

    private static RaftNode openNode(
            ServerConfig config,
            Optional<TlsPort> tls,
            RaftConfig raft,
            Metrics metrics,
            PeerPages pages,
            UnaryOperator<Transport> network) {
        NettyTransportConfig.Builder wire = NettyTransportConfig.builder(
                        config.clusterId(),
                        config.self().id(),
                        config.listenPeer().toString())
                .advertisedAddress(config.self().address())
                .guests(pages);
        tls.ifPresent(port -> wire.tls(port.betweenMembers()));
        return RaftNode.builder()
                .clusterId(config.clusterId())
                .memberId(config.self().id())
                .dataDirectory(config.dataDirectory())
                .transport(network.apply(new NettyTransport(wire.build())))
                .config(raft)
                .loops(1)
                .metrics(metrics)
                .build();
    }

    private static Membership membership(ServerConfig config) {
        List<io.fairlead.raft.message.Member> voters =
                config.joining() || !config.members().contains(config.self())
                        ? List.of()
                        : config.members().stream()
                                .map(member -> io.fairlead.raft.message.Member.of(member.id(), member.address()))
                                .toList();
        return new Membership(voters, List.of());
    }

    private static Throwable distrustStore(Path dataDirectory) {
        StoreDiffersException failure = new StoreDiffersException();
        try {
            DataDirectory.distrustStore(dataDirectory);
        } catch (IOException e) {
            failure.addSuppressed(e); // The next comparison will find the same.
        }
        return failure;
    }

    /**
     * Calls {@code action} when this member cannot go on: with a {@link StoreDiffersException} if it can when it is started
     * anew.
     */
    public void onFailure(Consumer<Throwable> action) {
        var ignored = unfit.thenAccept(action);
        var unused = group.stopped().whenComplete((none, failure) -> {
            if (failure != null) {
                replica.fence();
                action.accept(unwrapped(failure));
            }
        });
    }

    /** The one way to the store and the members, for programs in this process. */
    public Replica replica() {
        return replica;
    }

    /** What {@code /metrics} shows now, for programs that collect it with another library. */
    public List<Figure> figures() {
        return Figure.of(registry);
    }

    /** What clients can call, for programs in this process. */
    public Rpcs rpcs() {
        return rpcs;
    }

    /** Answers no client until then, and keeps their connections, as a process does that was stopped for a while. */
    public void stall(CompletableFuture<?> until) {
        frontEnd.stall(until);
        sockets.stall(until);
    }

    /** Ends without a word to clients, whose connections break; hands nothing over. */
    public void kill() {
        services.leaveClients();
        frontEnd.kill();
        closeHelpers();
        closeStore();
    }

    /** Hands leadership over, lets calls end, and stops everything. */
    @Override
    public void close() {
        LOG.info("stopping: name={}", config.name());
        health.stop();
        closeHelpers();
        replica.prepareToLeave()
                .toCompletableFuture()
                .completeOnTimeout(false, config.electionTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .join();
        closeStore();
        LOG.info("stopped: name={}", config.name());
    }

    private void closeHelpers() {
        helpers.forEach(Runnable::run);
    }

    private void closeStore() {
        group.close();
        frontEnd.close();
        replica.close();
        tracer.close();
        node.close();
    }
}
