package io.fairlead.server.bootstrap;

import io.fairlead.kv.maintenance.MemberSupervisor;
import io.fairlead.kv.maintenance.RecoveryMarkers;
import io.fairlead.raft.spi.Transport;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.common.Failures;
import io.fairlead.server.ops.Figure;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.rpc.Rpcs;
import io.fairlead.server.settings.Setting;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One run of a member, until it stops or restarts. Starts its components in order, and stops them in reverse order. */
public final class ServerRun implements AutoCloseable {
    // Operators configure the start and stop messages by this name.
    private static final Logger LOG = LoggerFactory.getLogger("io.fairlead.server.Server");

    /** How long a stopping leader may take to write the deadlines of renewed leases to the log. */
    private static final long LEASE_RECORDING_SECONDS = 5;

    private final ServerConfig config;
    private final ConsensusLayer consensus;
    private final StoreServices storeServices;
    private final ClientEndpoints endpoints;
    private final AdapterPorts adapterPorts;
    private final CompletableFuture<Void> caughtUp;
    private final PrometheusRegistry registry = new PrometheusRegistry();

    /** Stop actions of the background tasks that use the store. */
    private final List<Runnable> backgroundTasks;

    private volatile boolean hasDiverged;

    private ServerRun(ServerConfig options, UnaryOperator<Transport> network, StartupResources startup)
            throws IOException {
        SocketFiles.prepare(options);
        TlsContexts tls = TlsContexts.open(options);
        if (ClusterScaler.sizeFile(options).isPresent()) {
            new ScaledStart(options, tls.peers()).prepare();
        }
        adapterPorts = new AdapterPorts(options, tls.clients());
        startup.addBackgroundTask(adapterPorts::close); // Closed first, so that their clients reconnect early.
        consensus = ConsensusLayer.start(options, tls, network, registry, startup);
        config = consensus.config();
        RecoveryMarkers.finishForcedRecovery(config.dataDirectory(), config.clusterId(), consensus.group());
        storeServices = StoreServices.start(consensus, tls.peers(), startup);
        // After a crash, any entry of the log may have been served, although it is not known to be committed.
        storeServices
                .replica()
                .setServedIndex(RecoveryMarkers.takeCleanStop(config.dataDirectory())
                        .orElse(consensus.group().status().lastIndex()));
        boolean hasRootPassword =
                InitialStore.fileOf(config, Setting.INITIAL_ROOT_PASSWORD_FILE).isPresent();
        if (hasRootPassword) {
            storeServices.replica().catchUp().expectAuthentication();
        }
        endpoints = ClientEndpoints.open(consensus, storeServices, tls, adapterPorts, registry, startup);
        PortLogger.log(config);
        storeServices.startDeferred(consensus, registry, startup);
        ClusterScaler.start(consensus, tls.peers(), startup);
        caughtUp = consensus.publishMemberInfo(storeServices.maintenance());
        backgroundTasks = startup.backgroundTasks();
        if (hasRootPassword) {
            var unused = caughtUp.thenRun(this::warnIfOpen);
        }
    }

    private void warnIfOpen() {
        if (!consensus.store().accounts().isEnabled()) {
            LOG.warn("authentication is disabled: --initial-root-password-file applies only to a new cluster; run"
                    + " 'kvctl auth enable'");
        }
    }

    /** Starts a member without regard to {@code --force-new-cluster}. */
    public static ServerRun open(ServerConfig options, UnaryOperator<Transport> network) {
        NativePreloader.start();
        DataDirectory.prepare(options.dataDirectory());
        StartupResources startup = new StartupResources();
        try {
            return new ServerRun(options, network, startup);
        } catch (IOException | RuntimeException | LinkageError e) {
            throw startup.abort(e, options.dataDirectory());
        }
    }

    /** Logs that the member is ready to serve clients. */
    public void logReady() {
        LOG.info(
                "ready to serve client requests: name={} member={} cluster={} clients={} peers={} data={}",
                config.name(),
                Long.toHexString(config.self().id()),
                Long.toHexString(config.clusterId()),
                config.advertiseClientUrls(),
                config.self().peerUrls(),
                config.dataDirectory());
    }

    /** The HTTP routes other than etcd's API. */
    public WebRoutes routes() {
        return endpoints.routes();
    }

    /** Returns a future that completes when this member first knows a leader. Until then, client requests wait. */
    public CompletableFuture<Long> firstLeader() {
        return endpoints.firstLeader();
    }

    /** Completes when this member has caught up with the cluster, is listed under its name, and votes unless it is a learner. */
    public CompletableFuture<Void> caughtUp() {
        return caughtUp;
    }

    /** Whether this member has started without data, and has found a cluster to get it from. */
    public boolean isJoining() {
        return consensus.isJoining();
    }

    /** Whether this run has started by waiting for its peers, to create the cluster from a backup or a root password. */
    public boolean awaitsCreation() {
        return consensus.awaitsCreation();
    }

    /** Reports when this run cannot continue. */
    public void reportTo(MemberSupervisor.Reports reports) {
        var unusedRestart = consensus.needsRestart().whenComplete((isJoining, refusal) -> {
            if (refusal != null) {
                reports.failed(refusal);
                return;
            }
            LOG.info(
                    isJoining
                            ? "found the running cluster; restarting to join it"
                            : "restarting as a member of the new cluster");
            reports.needsRestart();
        });
        var unusedMismatch = storeServices.storeMismatch().thenAccept(mismatch -> {
            hasDiverged = !consensus.store().isCorrupt();
            reports.differs(mismatch);
        });
        var unused = consensus.group().stopped().whenComplete((none, failure) -> {
            if (failure != null) {
                replica().fence();
                reports.failed(Failures.unwrap(failure));
            }
        });
    }

    /** Whether the store differs from the majority although its files are intact. */
    public boolean hasDiverged() {
        return hasDiverged;
    }

    /** The entry point to the store and the membership, for code in this process. */
    public Replica replica() {
        return storeServices.replica();
    }

    /** Returns the current metrics of {@code /metrics}, for applications that use another metrics library. */
    public List<Figure> metrics() {
        return Figure.of(registry);
    }

    /** The RPC methods, for calls from this process. */
    public Rpcs rpcs() {
        return endpoints.rpcs();
    }

    /** Simulates a process pause: keeps client connections open, but does not respond until {@code until} completes. */
    public void stall(CompletableFuture<?> until) {
        endpoints.frontEnd().stall(until);
        adapterPorts.stall(until);
    }

    /** Stops abruptly: breaks client connections and does not transfer leadership. */
    public void kill() {
        adapterPorts.prepareShutdown();
        endpoints.frontEnd().kill();
        stopBackgroundTasks();
        closeStore(false);
    }

    /** Stops gracefully: lets calls in progress finish, transfers leadership, and stops all components. */
    @Override
    public void close() {
        LOG.info("stopping: name={}", config.name());
        endpoints.health().stop();
        // Clients leave while this member still works. An error would be passed on by a proxy, and make some give up a
        // lock.
        adapterPorts.close();
        endpoints.frontEnd().close(replica().staleReads().quorum()::stop);
        stopBackgroundTasks();
        replica()
                .prepareToLeave()
                .toCompletableFuture()
                .completeOnTimeout(false, LEASE_RECORDING_SECONDS, TimeUnit.SECONDS)
                .join();
        closeStore(replica().hasCaughtUp() && !consensus.group().isStopped());
        LOG.info("stopped: name={}", config.name());
    }

    private void stopBackgroundTasks() {
        backgroundTasks.forEach(Runnable::run);
    }

    private void closeStore(boolean isClean) {
        long appliedIndex = isClean ? consensus.store().appliedIndex() : 0;
        consensus.group().close();
        if (isClean) {
            RecoveryMarkers.markCleanStop(config.dataDirectory(), appliedIndex);
        }
        replica().close();
        endpoints.tracer().close();
        consensus.node().close();
    }
}
