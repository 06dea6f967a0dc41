package io.fairlead.server;

import io.fairlead.kv.local.LocalLocks;
import io.fairlead.kv.local.LocalMember;
import io.fairlead.kv.maintenance.MemberSupervisor;
import io.fairlead.kv.mvcc.StoreClosedException;
import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.spi.Transport;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.bootstrap.DataDirectory;
import io.fairlead.server.bootstrap.ForcedRecovery;
import io.fairlead.server.bootstrap.ReplicaMember;
import io.fairlead.server.bootstrap.ServerRun;
import io.fairlead.server.bootstrap.StoreResync;
import io.fairlead.server.common.Internal;
import io.fairlead.server.ops.Figure;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.rpc.Rpcs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One running member of a cluster. It restarts itself to replace a corrupt store with its peers' data, and to join a
 * cluster that it has found only after its start.
 */
public final class Server implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Server.class);

    private final ServerConfig config;
    private final MemberSupervisor<ServerRun> supervisor;
    private final ReplicaMember localMember = new ReplicaMember(this::replica);
    private final LocalLocks localLocks = new LocalLocks(localMember);
    private final CompletableFuture<Long> firstLeader = new CompletableFuture<>();
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private volatile @Nullable ServerRun latestRun;

    private Server(ServerConfig config, Supplier<ServerRun> runs) {
        this.config = config;
        supervisor = new MemberSupervisor<>(
                config.dataDirectory(), DataDirectory.KV_GROUP, config.electionTimeout(), new Runs(runs));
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
     * Starts a member with a wrapped peer transport, for example to inject faults; returns when clients are served.
     *
     * @param network wraps the real transport, again at each restart
     * @throws StartException if it cannot be started; the message says why and what to do
     */
    public static Server start(ServerConfig options, UnaryOperator<Transport> network) {
        if (options.rules().forceNewCluster()) {
            ForcedRecovery.requireSoleVoter(options.dataDirectory());
        }
        return supervise(options, () -> ServerRun.open(options, network));
    }

    /** Starts a member without regard to {@code --force-new-cluster}. */
    static Server supervise(ServerConfig options, Supplier<ServerRun> runs) {
        Server server = new Server(options, runs);
        try {
            server.supervisor.start();
        } catch (UncheckedIOException e) {
            throw new StartException(Remedy.describe(e, options.dataDirectory()), e);
        }
        return server;
    }

    private ServerRun run() {
        return Objects.requireNonNull(latestRun);
    }

    /** The HTTP routes other than etcd's API. */
    WebRoutes routes() {
        return run().routes();
    }

    /** Returns a future that completes when this member first knows a leader. Until then, client requests wait. */
    public CompletableFuture<Long> firstLeader() {
        return firstLeader;
    }

    /** @deprecated Use {@link #firstLeader()}. */
    @Deprecated
    public CompletableFuture<Long> led() {
        return firstLeader();
    }

    /** Completes when this member has caught up with the cluster, is listed under its name, and votes unless it is a learner. */
    CompletableFuture<Void> caughtUp() {
        return run().caughtUp();
    }

    /**
     * Calls {@code action} when this member has been removed from the cluster, or has failed and cannot repair itself. It
     * then serves no more requests, and must still be closed. The action must not block.
     */
    public void onFailure(Consumer<Throwable> action) {
        var unused = failure.thenAccept(action);
    }

    /** The entry point to the store and the membership, for code in this process. A restart replaces it. */
    public Replica replica() {
        return run().replica();
    }

    /** {@return the basis of in-process maps, leases and locks, which stays the same across restarts} */
    @Internal
    public LocalMember localMember() {
        return localMember;
    }

    /** {@return the lock requests of this process, which share one view of each queue} */
    @Internal
    public LocalLocks localLocks() {
        return localLocks;
    }

    /** {@return why this member rejects writes; empty if it does not} */
    @Internal
    public String problem() {
        RuntimeException stopped = localMember.stopCause();
        if (stopped != null) {
            return String.valueOf(stopped.getMessage());
        }
        try {
            Replica replica = replica();
            String alarm = replica.alarms().stream()
                    .findFirst()
                    .map(type -> "ALARM " + type)
                    .orElse("");
            return replica.raftStatus().hasLeader() ? alarm : "no leader is known";
        } catch (StoreClosedException e) {
            return "this member is restarting";
        }
    }

    /** Returns the current metrics of {@code /metrics}, for applications that use another metrics library. */
    public List<Figure> metrics() {
        return run().metrics();
    }

    /** @deprecated Use {@link #metrics()}. */
    @Deprecated
    public List<Figure> figures() {
        return metrics();
    }

    /** The RPC methods, for calls from this process. A restart replaces them. */
    public Rpcs rpcs() {
        return run().rpcs();
    }

    /** Simulates a process pause: keeps client connections open, but does not respond until {@code until} completes. */
    public void stall(CompletableFuture<?> until) {
        run().stall(until);
    }

    /** Stops abruptly: breaks client connections and does not transfer leadership. */
    public void kill() {
        stop(ServerRun::kill);
    }

    /** Stops gracefully: transfers leadership, lets calls in progress finish, and stops all components. */
    @Override
    public void close() {
        stop(ServerRun::close);
    }

    private void stop(Consumer<ServerRun> how) {
        localMember.stop("this member has been stopped");
        supervisor.stop().ifPresent(how);
        localMember.awaitThreads();
    }

    /** Returns whether a member has stopped, or has not started, because it was removed from its cluster. */
    static boolean isRemoval(Throwable failure) {
        Throwable cause = failure instanceof StartException ? failure.getCause() : failure;
        return cause instanceof GroupStoppedException stopped && stopped.isRemoval();
    }

    /** Opens and closes this server's runs for its supervisor. */
    private final class Runs implements MemberSupervisor.Lifecycle<ServerRun> {
        private final Supplier<ServerRun> factory;

        Runs(Supplier<ServerRun> factory) {
            this.factory = factory;
        }

        @Override
        public ServerRun open(MemberSupervisor.Reports reports) {
            ServerRun previous = latestRun;
            ServerRun run = factory.get();
            latestRun = run;
            run.reportTo(reports);
            localMember.notifyRestarted(previous != null && previous.hasDiverged());
            var unused = run.firstLeader().thenAccept(firstLeader::complete);
            return run;
        }

        @Override
        public void close(ServerRun run) {
            run.close();
        }

        @Override
        public Optional<BooleanSupplier> peerProbe() throws IOException {
            return StoreResync.peerProbe(config);
        }

        @Override
        public void onFailed(Throwable cause) {
            try {
                String reason = Remedy.describe(cause, config.dataDirectory());
                if (!isRemoval(cause)) {
                    LOG.error("fatal error, the server is stopping: {}", reason); // The stack trace is logged already.
                }
                localMember.stop("this member has stopped: " + reason);
            } finally {
                failure.complete(cause); // Also if there is no memory for the message.
            }
        }
    }
}
