package io.fairlead.server;

import io.fairlead.raft.GroupStoppedException;
import io.fairlead.server.bootstrap.ForcedRecovery;
import io.fairlead.server.bootstrap.StoreResync;
import io.fairlead.server.settings.Program;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ties a server to the process: exits when the server stops, and stops the server on a shutdown signal. Restarts the
 * server once if its store has to be resynchronized from peers, and whenever it needs other IDs to join its cluster.
 *
 * <p><b>Threads:</b> any; one at a time starts or stops.
 */
final class ServerProcess {
    private static final Logger LOG = LoggerFactory.getLogger(ServerProcess.class);
    private static final int EXIT_FATAL = 3;

    private final Program program;
    private final ServerConfig config;
    private @Nullable Server server; // none before the first start
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private boolean hasResynced;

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
            openOrResync();
            Runtime.getRuntime().addShutdownHook(new Thread(this::stop, "shutdown"));
            return true;
        } catch (StartException e) {
            if (isRemoval(e.getCause())) {
                logRemoved();
                System.exit(0);
            } else {
                System.err.println(program.label() + ": " + e.getMessage());
                System.exit(1);
            }
            return false;
        }
    }

    private void openOrResync() {
        try {
            open();
        } catch (StartException e) {
            if (!StoreResync.isNeededAfter(e.getCause()) || !prepareResync(e)) {
                throw e;
            }
            hasResynced = true;
            open();
        }
    }

    private boolean prepareResync(Throwable corruption) {
        LOG.error(
                "store corruption detected; checking whether this member can resynchronize from its peers: {}",
                corruption.getMessage());
        try {
            return StoreResync.prepare(config);
        } catch (IOException | StartException e) {
            LOG.warn("cannot query the peers for resynchronization: {}", e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    private void open() {

        Server started = Server.open(config, UnaryOperator.identity());
        server = started;
        started.onFailure(this::onFailure);
        CompletableFuture<?> serving = program == Program.ETCD || started.isJoining()
                ? started.caughtUp()
                : CompletableFuture.completedFuture("");
        var unused = serving.thenRun(started::logReady).thenAccept(ready::complete);
    }

    /**
     * Completes when readiness has been logged. Under etcd's name this waits until the member has caught up, as etcd
     * does and its scripts expect. Under its own name only a joining member waits; others are ready when they respond.
     */
    CompletableFuture<Void> ready() {
        return ready;
    }

    private void onFailure(Throwable failure) {
        if (isRemoval(failure)) {
            logRemoved();
            new Thread(() -> System.exit(0), "removed").start(); // Calls in flight complete first.
        } else if (failure instanceof RestartRequiredException) {
            LOG.info("found the running cluster; restarting to join it");
            new Thread(this::restart, "rejoin").start();
        } else if (failure instanceof StoreDiffersException) {
            new Thread(this::resync, "resync").start();
        } else if (StoreResync.isNeededAfter(failure)) {
            new Thread(() -> resyncAfter(failure), "resync").start();
        } else {
            halt(failure);
        }
    }

    private void halt(Throwable failure) {
        // The group logged the stack trace when it stopped.
        LOG.error("fatal error, the server is stopping: {}", Remedy.describe(failure, config.dataDirectory()));
        Runtime.getRuntime().halt(EXIT_FATAL);
    }

    private void resyncAfter(Throwable corruption) {
        if (!prepareResync(corruption)) {
            halt(corruption);
        }
        resync();
    }

    /** Restarts the server without its store. Only once per process: repeated corruption indicates faulty hardware. */
    private synchronized void resync() {
        if (hasResynced) {
            LOG.error("store corruption detected again after a resynchronization; the server is stopping:"
                    + " check the memory and the disk of this machine");
            Runtime.getRuntime().halt(EXIT_FATAL);
        }
        hasResynced = true;
        LOG.error("restarting with an empty store to resynchronize from peers");
        restart();
    }

    private synchronized void restart() {
        Objects.requireNonNull(server).close();
        try {
            open();
        } catch (StartException e) {
            LOG.error("the server failed to restart: {}", e.getMessage());
            Runtime.getRuntime().halt(EXIT_FATAL);
        }
    }

    private static boolean isRemoval(@Nullable Throwable failure) {
        return failure instanceof GroupStoppedException stopped && stopped.isRemoval();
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
