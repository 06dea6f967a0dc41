package io.fairlead.server.bootstrap;

import io.fairlead.kv.KvOptions;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStateMachine;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.maintenance.StoreMaintenance;
import io.fairlead.kv.proto.Member;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.netty.NettyTransport;
import io.fairlead.raft.netty.NettyTransportConfig;
import io.fairlead.raft.netty.PeerStats;
import io.fairlead.raft.spi.Metrics;
import io.fairlead.raft.spi.Transport;
import io.fairlead.raft.spi.Workers;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.Version;
import io.fairlead.server.common.JitCompiler;
import io.fairlead.server.logging.KnownNames;
import io.fairlead.server.members.InitialStoreQuery;
import io.fairlead.server.members.LearnerPromoter;
import io.fairlead.server.members.Members;
import io.fairlead.server.members.PeerHttpHandler;
import io.fairlead.server.observability.diagnostics.LatencyTracker;
import io.fairlead.server.observability.metrics.MemberMetrics;
import io.fairlead.server.observability.metrics.RaftMetrics;
import io.fairlead.server.tls.TlsPort;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lowest layer of a member: its Raft node and group, and the state machine that the log is applied to.
 *
 * @param config the configuration, with the ids from the data directory or from the cluster that was joined
 * @param onMemberName receives the names that members publish
 * @param isJoining whether the member had no data and has found its cluster
 * @param awaitsCreation whether the member has started by waiting for {@link ClusterCreation}
 * @param needsRestart completes if a member without data must restart: true to join its cluster, false to create it.
 *     Fails if it must stop
 */
public record ConsensusLayer(
        ServerConfig config,
        RaftConfig raft,
        RaftNode node,
        RaftGroup<KvResult> group,
        KvStateMachine machine,
        Members members,
        PeerHttpHandler peerHandler,
        LatencyTracker latencies,
        Supplier<Map<Long, PeerStats>> peerStats,
        BiConsumer<Long, String> onMemberName,
        boolean isJoining,
        boolean awaitsCreation,
        CompletableFuture<Boolean> needsRestart) {
    private static final Logger LOG = LoggerFactory.getLogger(ConsensusLayer.class);

    /** Each API checks its own limit first. None can be set above 16 MiB, and the rest is for the command's envelope. */
    private static final int MAX_ENTRY_BYTES = 17 << 20;

    /** Cached entries outlive young collections. A follower that is further behind is served from the page cache. */
    private static final long LOG_CACHE_BYTES = 16 << 20;

    /** A new member is not useful until it has its snapshot, and the transfer uses a connection of its own. */
    private static final long SNAPSHOT_BYTES_PER_SECOND = 512L << 20;

    private static final Duration MIN_LEADER_WAIT = Duration.ofSeconds(1);

    /** Opens the log and the store, and starts communicating with peers. */
    public static ConsensusLayer start(
            ServerConfig options,
            TlsContexts tls,
            UnaryOperator<Transport> network,
            PrometheusRegistry registry,
            StartupResources startup)
            throws IOException {
        ClusterSearch search = new ClusterSearch(options, tls.peers());
        ServerConfig config = search.config();
        ClusterFile cluster = ClusterFile.read(config.dataDirectory());
        boolean isJoining = !search.peers().isEmpty();
        boolean awaitsCreation = search.awaitsCreation();
        RaftConfig raft = raftConfig(config);
        registerLogNames(config);
        CompletableFuture<Members> membersFuture = new CompletableFuture<>();
        PeerHttpHandler peerHandler = new PeerHttpHandler(
                config.clusterId(),
                () -> membersFuture
                        .thenApply(known -> withStoredNames(known.list(), cluster))
                        .getNow(List.of()),
                Version.JSON);
        LatencyTracker latencies =
                new LatencyTracker(new RaftMetrics(registry, DataDirectory.KV_GROUP), DataDirectory.KV_GROUP);
        NettyTransport transport = transport(config, tls.peers(), peerHandler);
        RaftNode node = openNode(config, raft, latencies, network.apply(search.guard(transport)));
        startup.track(node);
        cluster.saveTokenIfAbsent(config.clusterToken());
        if (isJoining) {
            // A restart during the resynchronization recognizes the directory by this name.
            cluster.saveName(config.self().id(), config.name());
        }
        KvStateMachine machine = KvStateMachine.open(
                config.dataDirectory().resolve("kv"),
                storeOptions()
                        .withCompaction(
                                config.rules().compactionBatchLimit(),
                                config.rules().compactionSleepInterval()));
        RaftGroup<KvResult> group = node.openGroup(DataDirectory.KV_GROUP, search.initialMembers(), machine);
        startup.track(group);
        boolean isUpgradedFromPreview = DataDirectory.upgradeFromPreview(config.dataDirectory());
        machine.store().onFeatureLevel(level -> recordFeatureLevel(config, level));
        recordFeatureLevel(config, machine.store().featureLevel());
        peerHandler.setFeatureLevel(machine.store()::featureLevel);
        BiConsumer<Long, String> onMemberName = nameListener(node, group, config);
        Members members = new Members(
                group,
                machine.store(),
                raft.requestTimeout(),
                tls.peers().isPresent() ? "https://" : "http://",
                memberInfo(config),
                isUpgradedFromPreview);
        membersFuture.complete(members);
        peerHandler.add(
                PeerHttpHandler.MEMBER_ID,
                query -> CompletableFuture.completedFuture(Long.toUnsignedString(group.memberId())));
        peerHandler.add(
                PeerHttpHandler.HAS_TOKEN,
                query -> CompletableFuture.completedFuture(Boolean.toString(
                        ClusterSearch.acceptsToken(config, cluster, query.getOrDefault("token", "")))));
        peerHandler.add(
                InitialStoreQuery.PATH, query -> CompletableFuture.completedFuture(search.describe(group.status())));
        MemberMetrics.register(registry, group, transport::peerStats);
        group.addListener(new LeaderLossLogger(group, members, config.electionTimeout(), awaitsCreation));
        search.peers().forEach(node::addPeer);
        cluster.forEachName(onMemberName);
        node.start();
        CompletableFuture<Boolean> needsRestart = search.repeat(group, node.workers(), startup);

        return new ConsensusLayer(
                config,
                raft,
                node,
                group,
                machine,
                members,
                peerHandler,
                latencies,
                transport::peerStats,
                onMemberName.andThen((id, name) -> persistName(cluster, id, name)),
                isJoining,
                awaitsCreation,
                needsRestart);
    }

    public KvStore store() {
        return machine.store();
    }

    Workers workers() {
        return node.workers();
    }

    /**
     * Publishes this member's name and client URLs to the cluster.
     *
     * @return completes when this member has caught up, is listed under its name, and votes unless it is a learner
     */
    public CompletableFuture<Void> publishMemberInfo(StoreMaintenance maintenance) {
        return maintenance
                .publish(memberInfo(config), onMemberName)
                .thenCompose(done -> LearnerPromoter.whenPromoted(group));
    }

    private static void recordFeatureLevel(ServerConfig config, int level) {
        DataDirectory.recordFeatureLevel(config.dataDirectory(), level);
        LOG.info("cluster feature level: level={}", level);
    }

    private static Member memberInfo(ServerConfig config) {
        return Member.newBuilder()
                .setID(config.self().id())
                .setName(config.name())
                .addAllClientURLs(config.advertiseClientUrls())
                .build();
    }

    /** After a crash, the store may lack names until a leader is elected. An empty peer needs them to find itself. */
    private static List<Member> withStoredNames(List<Member> members, ClusterFile cluster) {
        return members.stream()
                .map(member -> member.getName().isEmpty()
                        ? member.toBuilder()
                                .setName(cluster.nameOf(member.getID()))
                                .build()
                        : member)
                .toList();
    }

    private static void registerLogNames(ServerConfig config) {
        KnownNames.registerGroup(DataDirectory.KV_GROUP, "keys");
        config.members().forEach(member -> KnownNames.registerMember(member.id(), member.name()));
        KnownNames.registerMember(config.self().id(), config.name());
    }

    /**
     * Returns the listener for member names. A member's address may have changed since it was added to the group; if
     * the options list another address for its name, that address is used. Removed members are skipped: their names are
     * still stored, and other members may have reused them.
     */
    private static BiConsumer<Long, String> nameListener(RaftNode node, RaftGroup<?> group, ServerConfig config) {
        return (id, name) -> {
            KnownNames.registerMember(id, name);
            boolean isPeer = id != config.self().id()
                    && group.configuration().members().stream().anyMatch(member -> member.id() == id);
            config.members().stream()
                    .filter(member -> isPeer && member.name().equals(name) && member.id() != id)
                    .forEach(member -> node.addPeer(id, member.address()));
        };
    }

    /** Stores a member's name. Without it, this member may not find its peers if all their addresses change. */
    private static void persistName(ClusterFile cluster, long member, String name) {
        try {
            cluster.saveName(member, name);
        } catch (IOException e) {
            LOG.warn("cannot save a member's name in the data directory: name={} cause={}", name, e.toString());
        }
    }

    /**
     * Caches fill up with deleted keys too, and the page cache has the same uncompressed blocks. So they grow with the
     * heap only on a member that is set up for peak throughput.
     */
    private static KvOptions storeOptions() {
        KvOptions full = KvOptions.forHeap(Runtime.getRuntime().maxMemory());
        long maxCacheBytes = JitCompiler.isQuickOnly() ? 16 << 20 : Long.MAX_VALUE;
        return new KvOptions(
                Math.min(full.blockCacheBytes(), maxCacheBytes),
                full.memtableBytes(),
                Math.min(full.keyCacheBytes(), maxCacheBytes),
                full.compactionBatch(),
                full.compactionPauseMillis());
    }

    /** Builds the Raft configuration. Queues and the log cache are limited to a share of the heap. */
    private static RaftConfig raftConfig(ServerConfig config) {
        RaftConfig defaults = RaftConfig.defaults();
        long memory = Runtime.getRuntime().maxMemory();
        Duration leaderWait = leaderWaitTimeout(config);
        return RaftConfig.builder()
                .heartbeatInterval(config.heartbeatInterval())
                .electionTimeout(config.electionTimeout())
                .leaderWaitTimeout(leaderWait)
                .requestTimeout(Collections.max(List.of(defaults.requestTimeout(), leaderWait)))
                .maxEntryBytes(MAX_ENTRY_BYTES)
                .maxPendingBytes(Math.min(defaults.maxPendingBytes(), memory / 4))
                .maxUncommittedBytes(Math.min(defaults.maxUncommittedBytes(), memory / 4))
                .logCacheBytes(Math.min(LOG_CACHE_BYTES, memory / 8))
                .maxInflightBytes(Math.min(defaults.maxInflightBytes(), memory / 16))
                .snapshotBytesPerSecond(SNAPSHOT_BYTES_PER_SECOND)
                .build();
    }

    /**
     * How long a request waits for a leader: longer than an election, but short enough that a client of a partitioned
     * member soon tries another one.
     */
    private static Duration leaderWaitTimeout(ServerConfig config) {
        Duration elections = config.electionTimeout().multipliedBy(4);
        return elections.compareTo(MIN_LEADER_WAIT) > 0 ? elections : MIN_LEADER_WAIT;
    }

    private static NettyTransport transport(ServerConfig config, Optional<TlsPort> tls, PeerHttpHandler pages) {
        NettyTransportConfig.Builder transportConfig = NettyTransportConfig.builder(
                        config.clusterId(),
                        config.self().id(),
                        config.listenPeers().stream().map(Object::toString).collect(Collectors.joining(",")))
                .advertisedAddress(config.self().address())
                .nonPeerHandler(pages);
        tls.ifPresent(port -> transportConfig.tls(port.forPeers()));
        return new NettyTransport(transportConfig.build());
    }

    private static RaftNode openNode(ServerConfig config, RaftConfig raft, Metrics metrics, Transport transport) {
        return RaftNode.builder()
                .clusterId(config.clusterId())
                .memberId(config.self().id())
                .dataDirectory(config.dataDirectory())
                .transport(transport)
                .config(raft)
                .loops(1)
                .metrics(metrics)
                .build();
    }
}
