package io.fairlead.server;

import io.fairlead.raft.GroupStoppedException;
import io.fairlead.server.bootstrap.ForcedRecovery;
import io.fairlead.server.bootstrap.RefusedStartException;
import io.fairlead.server.bootstrap.ServerRun;
import io.fairlead.server.settings.Program;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ties a server to the process: exits when the server stops, and stops the server on a shutdown signal.
 *
 * <p><b>Threads:</b> any; one at a time starts or stops.
 */
final class ServerProcess {
    private static final Logger LOG = LoggerFactory.getLogger(ServerProcess.class);
    private static final int EXIT_FATAL = 3;

    /** The status of invalid options, after which the systemd unit does not restart the process. */
    private static final int EXIT_REFUSED = 2;

    private final Program program;
    private final ServerConfig config;
    private @Nullable Server server; // none before the first start
    private final CompletableFuture<Void> ready = new CompletableFuture<>();

    ServerProcess(Program program, ServerConfig config) {
        this.program = program;
        this.config = config;
    }

    /** Starts the server. Returns false if it cannot be started: the process ends then. */
    synchronized boolean start() {
        try {
            if (config.rules().forceNewCluster() && program == Program.ETCD) {
                ForcedRecovery.removeOtherMembers(config.dataDirectory());
            } else if (config.rules().forceNewCluster()) {
                ForcedRecovery.requireSoleVoter(config.dataDirectory());
            }
            server = Server.supervise(config, this::openRun);
            server.onFailure(this::onFailure);
            Runtime.getRuntime().addShutdownHook(new Thread(this::stop, "shutdown"));
            return true;
        } catch (StartException e) {
            if (Server.isRemoval(e)) {
                logRemoved();
                System.exit(0);
            } else {
                System.err.println(program.label() + ": " + e.getMessage());
                System.exit(needsOperator(e) ? EXIT_REFUSED : 1);
            }
            return false;
        }
    }

    private ServerRun openRun() {
        ServerRun started = ServerRun.open(config, UnaryOperator.identity());
        boolean waits = program == Program.ETCD || started.isJoining();
        CompletableFuture<?> serving =
                waits || started.awaitsCreation() ? started.caughtUp() : CompletableFuture.completedFuture("");
        var unused = serving.thenRun(started::logReady).thenAccept(ready::complete);
        if (!waits) {
            // Hosts are installed one at a time, so systemd must not wait for the peers.
            ready.complete(null);
        }
        return started;
    }

    /**
     * Completes when the start has finished. Under etcd's name this waits until the member has caught up, as etcd
     * does and its scripts expect. Under its own name only a joining member waits; others are ready when they respond.
     */
    CompletableFuture<Void> ready() {
        return ready;
    }

    private void onFailure(Throwable failure) {
        if (Server.isRemoval(failure)) {
            logRemoved();
            new Thread(() -> System.exit(0), "exit-after-removal").start(); // Calls in flight complete first.
        } else {
            Runtime.getRuntime().halt(needsOperator(failure) ? EXIT_REFUSED : EXIT_FATAL);
        }
    }

    /** Whether every restart would end in the same way. */
    private static boolean needsOperator(Throwable failure) {
        return failure instanceof RefusedStartException
                || (failure instanceof GroupStoppedException stopped && stopped.isHistoryConflict());
    }

    private void logRemoved() {
        LOG.warn(
                "this member has been permanently removed from the cluster and is stopping: delete its"
                        + " data directory {}, which can no longer be used. To rejoin, add the member to the"
                        + " cluster again",
                config.dataDirectory());
    }

    /** SIGTERM is not a failure: the exit code is 0 if everything stopped cleanly. */
    private synchronized void stop() {
        int exitCode = 1;
        try {
            if (server != null) {
                server.close();
            }
            exitCode = 0;
        } finally {
            Runtime.getRuntime().halt(exitCode);
        }
    }
}
