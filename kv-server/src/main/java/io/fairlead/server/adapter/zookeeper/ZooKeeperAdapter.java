package io.fairlead.server.adapter.zookeeper;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.kv.lease.QuorumClock;
import io.fairlead.kv.proto.TreeOp;
import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.tree.TreePaths;
import io.fairlead.server.adapter.spi.AdapterContext;
import io.fairlead.server.api.http.BasicAuthenticator;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.replica.Authenticator;
import io.fairlead.server.replica.FloodGate;
import io.fairlead.server.replica.JobRun;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.zookeeper.ZooKeeperRules;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ZooKeeper protocol adapter. Serves client connections and, on the leader, deletes expired nodes and synchronizes
 * services with the registry.
 */
public final class ZooKeeperAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperAdapter.class);
    private static final int TICK_MILLIS = 200;
    private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(1);
    private static final Duration MAX_SWEEP_GAP = SWEEP_INTERVAL.multipliedBy(3).dividedBy(2);

    /** The time that one tick may spend on checking sessions after a change of permissions. */
    private static final long OWNER_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Set<ZooKeeperConnection> connections = new LinkedHashSet<>();
    private final QuorumClock nodeClock = new QuorumClock(System::nanoTime, MAX_SWEEP_GAP, MAX_SWEEP_GAP);
    private final ExpiredNodeReaper reaper = new ExpiredNodeReaper(
            () -> TimeUnit.MILLISECONDS.toNanos(nodeClock.confirmedMillis()), System::currentTimeMillis);
    private final ConnectionContext shared;
    private final FourLetterWords fourLetterWords;
    private final ServiceTree services;
    private final RegistryBridge bridge;
    private final BasicAuthenticator authenticator;
    private final Authenticator saslAuthenticator;
    private volatile boolean haveServicesChanged = true;

    /** Creates an adapter that serves all connections on {@code eventLoop} until that executor shuts down. */
    ZooKeeperAdapter(AdapterContext context, ZooKeeperOptions options, ScheduledExecutorService eventLoop) {
        Replica replica = context.replica();
        Registry registry = context.registry();
        ZooKeeperRules rules = context.config().clients().zooKeeper();
        Executor loop = task -> {
            try {
                eventLoop.execute(task);
            } catch (RejectedExecutionException e) {
                LOG.debug("task dropped because the ZooKeeper adapter is closed", e);
            }
        };
        TreeCache treeCache = new TreeCache(replica, loop, new TreeObserver(), this::onTreeUnloaded);
        saslAuthenticator = context.authenticator();
        authenticator = new BasicAuthenticator(saslAuthenticator);
        services = new ServiceTree(rules.servicesPath());
        replica.admission().checkDirectWrites(TreePaths.ROOT, new DirectZnodeWrites(services));
        SessionOwners owners = new SessionOwners(replica, treeCache, services);
        shared = new ConnectionContext(
                replica,
                options,
                loop,
                treeCache,
                new SessionTracker(replica, treeCache, owners),
                owners,
                new ChrootOpener(replica, treeCache, services),
                new WatchTable(replica.memory()),
                new TurnQueue(eventLoop),
                new FloodGate.Lane(),
                new ZooKeeperStats(),
                new HashMap<>());
        fourLetterWords = new FourLetterWords(
                shared,
                connections,
                rules.port(),
                new Ensemble(replica, context.config().electionTimeout()));
        bridge = new RegistryBridge(replica, treeCache, registry, services, options.springPayload(), loop);
        context.host().beforeShutdown(bridge::close);
        registry.addListener(any -> haveServicesChanged = true);
        var unused =
                eventLoop.scheduleWithFixedDelay(() -> loop.execute(this::tick), 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
        context.jobs()
                .everyOnAllMembers(
                        SWEEP_INTERVAL,
                        "zookeeper-node-expiry",
                        run -> completedFuture(run).thenComposeAsync(this::sweep, loop));
        context.jobs()
                .every(
                        Duration.ofMillis(TICK_MILLIS),
                        "zookeeper-registry-sync",
                        run -> completedFuture(run).thenComposeAsync(this::reconcile, loop));
    }

    /** Serves the tree over HTTP as well. */
    public void addTo(WebRoutes routes) {
        new ZnodeRoutes(shared.replica(), shared.treeCache(), services, shared.loop()).addTo(routes);
        new ZnodeImportRoutes(shared.replica(), shared.treeCache(), shared.options()).addTo(routes);
    }

    /** Serves a new connection. {@code commonName} supplies the user from the client certificate, once presented. */
    public void serve(Channel channel, Supplier<String> commonName) {
        ZooKeeperConnection connection = new ZooKeeperConnection(
                shared,
                channel,
                new ConnectionCredentials(shared.owners(), authenticator, saslAuthenticator, channel, commonName),
                fourLetterWords);
        connections.add(connection);
        channel.closeFuture().addListener(closed -> connections.remove(connection));
        connection.start();
    }

    private void onTreeUnloaded() {
        List.copyOf(connections).forEach(ZooKeeperConnection::close);
        bridge.forget();
        haveServicesChanged = true;
    }

    private void tick() {
        shared.treeCache().tick();
        shared.chroots().tick();
        List.copyOf(connections).forEach(ZooKeeperConnection::tick);
        checkSessionOwners();
        if (shared.replica().leaderTerm() == 0) {
            bridge.forget();
        }
    }

    /**
     * Runs the timers of nodes, and on the leader deletes the expired ones. The timers run only with a quorum, because
     * no client can write a TTL node again without one.
     */
    private CompletionStage<?> sweep(JobRun run) {
        CompletionStage<?> quorum = shared.treeCache().tree().expirable().isEmpty()
                ? completedFuture(true)
                : shared.replica().confirmQuorum();
        return quorum.thenComposeAsync(
                confirmed -> {
                    nodeClock.confirm();
                    List<TreeOp> expired =
                            reaper.collectDeletions(shared.treeCache().tree());
                    boolean isLeader = shared.replica().leaderTerm() == run.term();
                    return shared.treeCache().writeEach(run.term(), isLeader ? expired : List.of());
                },
                shared.loop());
    }

    private void checkSessionOwners() {
        long authRevision = shared.owners().authRevision();
        long start = System.nanoTime();
        for (ZooKeeperConnection connection : List.copyOf(connections)) {
            if (connection.onAuthRevision(authRevision) && System.nanoTime() - start > OWNER_CHECK_NANOS) {
                return;
            }
        }
    }

    private CompletionStage<?> reconcile(JobRun run) {
        if (!run.isFirstInTerm() && !haveServicesChanged && !bridge.hasWorkDue()) {
            return completedFuture(true);
        }
        haveServicesChanged = false;
        return completedFuture(run.term()).thenCompose(bridge::reconcile).whenComplete((any, failure) -> {
            if (failure != null) {
                haveServicesChanged = true;
            }
        });
    }

    private final class TreeObserver implements DataTree.Observer {
        @Override
        public void nodeChanged(String path, @Nullable Znode before, @Nullable Znode after, long zxid) {
            shared.watches().onNodeChanged(shared.treeCache().tree(), path, before, after, zxid);
        }

        @Override
        public void visibilityChanged(String path, Znode node, long zxid) {
            shared.watches().onVisibilityChanged(shared.treeCache().tree(), path, node, zxid);
        }

        @Override
        public boolean outlastsSession(String path) {
            return bridge.protects(path);
        }

        @Override
        public void nodeWritten(String path) {
            if (services.mayBeServicePath(path)) {
                haveServicesChanged = true;
            }
        }

        @Override
        public void sessionChanged(String key) {
            Runnable evict = shared.sessionListeners().remove(key);
            if (evict != null) {
                evict.run();
            }
        }
    }
}
