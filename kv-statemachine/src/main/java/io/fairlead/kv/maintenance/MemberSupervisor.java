package io.fairlead.kv.maintenance;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a member, and restarts it without its store if that is corrupt or differs from the majority. The member then
 * resynchronizes from its peers. This happens only once, because repeated corruption indicates faulty hardware.
 *
 * <p><b>Threads:</b> any. Each restart has its own thread. Runs are opened and closed under this object's lock.
 *
 * @param <R> one run of the member: everything that a restart replaces
 */
public final class MemberSupervisor<R> {
    private static final Logger LOG = LoggerFactory.getLogger(MemberSupervisor.class);
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(60);

    /** The operations that depend on the kind of member. */
    public interface Lifecycle<R> {
        /** Opens a run. If that fails, it closes what it has opened. */
        R open(Reports reports);

        /** Closes a run that is to be replaced. */
        void close(R run);

        /** Returns a blocking check of whether a peer follows a leader other than this member; empty without peers. */
        Optional<BooleanSupplier> peerProbe() throws IOException;

        /** Returns whether a failure may end by itself, such as a full disk. The run is then closed, and opened again. */
        default boolean isTemporary(Throwable failure) {
            return false;
        }

        /** Returns whether it is worth opening a run after a temporary failure. It is asked every second. */
        default boolean mayResume() {
            return true;
        }

        /** Reports a failure after which the member is not restarted. Called at most once, without the lock. */
        void onFailed(Throwable failure);
    }

    /** Receives the reason why a run cannot continue. Only the first one counts. No method blocks. */
    public interface Reports {
        /** Reports that the Raft group has stopped with a failure. */
        void failed(Throwable failure);

        /** Reports that the store differs from that of the majority. */
        void differs(Throwable mismatch);

        /** Requests a restart that keeps the store. */
        void needsRestart();
    }

    private final Path directory;
    private final long groupId;
    private final Duration electionTimeout;
    private final Lifecycle<R> lifecycle;
    private final CountDownLatch stopping = new CountDownLatch(1);
    private Optional<R> current = Optional.empty();
    private boolean hasRepaired;

    /** Creates a supervisor for the member whose store is in the subdirectory {@code kv} of {@code directory}. */
    public MemberSupervisor(Path directory, long groupId, Duration electionTimeout, Lifecycle<R> lifecycle) {
        this.directory = directory;
        this.groupId = groupId;
        this.electionTimeout = electionTimeout;
        this.lifecycle = lifecycle;
    }

    /**
     * Opens the first run, or throws the exception of {@link Lifecycle#open}. With a corrupt store, it waits up to 60
     * seconds for the peers to elect a leader.
     *
     * @throws UncheckedIOException if a corrupt store cannot be discarded
     */
    public void start() {
        openOrRepair().enable();
    }

    /** Prevents further restarts, and waits for one in progress. Returns the open run, which the caller must close. */
    public Optional<R> stop() {
        stopping.countDown();
        return takeCurrent();
    }

    private boolean isStopping() {
        return stopping.getCount() == 0;
    }

    private synchronized Optional<R> takeCurrent() {
        Optional<R> run = current;
        current = Optional.empty();
        return run;
    }

    private synchronized RunReports openOrRepair() {
        try {
            return open();
        } catch (RuntimeException e) {
            if (hasRepaired || !CorruptStore.isCauseOf(e) || !peersHaveLeader(e) || !mark(e)) {
                throw e;
            }
            hasRepaired = true;
            return open();
        }
    }

    private RunReports open() {
        try {
            CorruptStore.discardIfMarked(directory, groupId);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot discard the corrupt store in " + directory + ": " + e, e);
        }
        RunReports reports = new RunReports();
        current = Optional.of(lifecycle.open(reports));
        return reports;
    }

    /** Waits until the others have a leader without this member. Until then, even its corrupt data may be needed. */
    private boolean peersHaveLeader(Throwable corruption) {
        LOG.error(
                "store corruption detected; checking whether this member can resynchronize from its peers: {}",
                corruption.getMessage());
        try {
            Optional<BooleanSupplier> probe = lifecycle.peerProbe();
            long startNanos = System.nanoTime();
            boolean hadLeader = false;
            while (probe.isPresent() && (hadLeader || System.nanoTime() - startNanos < PEER_TIMEOUT.toNanos())) {
                boolean hasLeader = probe.get().getAsBoolean();
                if (hasLeader && hadLeader) {
                    return true; // A leader without a quorum would have stepped down in between.
                }
                hadLeader = hasLeader;
                if (stopping.await(2 * electionTimeout.toNanos(), TimeUnit.NANOSECONDS)) {
                    break;
                }
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot query the peers for resynchronization: {}", e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    private boolean mark(Throwable corruption) {
        try {
            CorruptStore.mark(directory);
            return true;
        } catch (IOException e) {
            LOG.error("cannot mark the store as corrupt: {}", e.toString());
            corruption.addSuppressed(e);
            return false;
        }
    }

    /** Closes the run in any case, so that it cannot become the leader and send its store to others. */
    private Runnable repair(Throwable corruption) {
        boolean isMarked = mark(corruption);
        if (hasRepaired) {
            LOG.error("store corruption detected again after a resynchronization; this member is stopping:"
                    + " check the memory and the disk of this machine");
        } else if (isMarked) {
            hasRepaired = true;
            LOG.error("restarting with an empty store to resynchronize from peers");
            return restart();
        }
        takeCurrent().ifPresent(lifecycle::close);
        return () -> fail(corruption);
    }

    private Runnable restart() {
        takeCurrent().ifPresent(lifecycle::close);
        return isStopping() ? () -> {} : openOrRepair()::enable;
    }

    private Runnable resume(Throwable failure) {
        LOG.error("this member has stopped, and resumes when the cause has ended: {}", failure.toString());
        takeCurrent().ifPresent(lifecycle::close);
        try {
            while (!stopping.await(1, TimeUnit.SECONDS)) {
                try {
                    if (lifecycle.mayResume()) {
                        RunReports reports = openOrRepair();
                        LOG.info("this member has resumed");
                        return reports::enable;
                    }
                } catch (RuntimeException e) {
                    if (!lifecycle.isTemporary(e)) {
                        throw e;
                    }
                    LOG.warn("this member cannot resume yet: {}", e.toString());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return () -> fail(failure);
    }

    private void fail(Throwable failure) {
        if (!isStopping()) {
            lifecycle.onFailed(failure);
        }
    }

    /** Runs a step under the lock, and then its result without it, because a failure handler may wait for a stop. */
    private void runOnNewThread(Supplier<Runnable> step) {
        Thread thread = new Thread(() -> runLocked(step).run(), "fairlead-restart");
        thread.setDaemon(false); // Between two runs, no other thread of the member keeps the JVM alive.
        thread.start();
    }

    private synchronized Runnable runLocked(Supplier<Runnable> step) {
        try {
            return isStopping() ? () -> {} : step.get();
        } catch (RuntimeException | Error e) {
            LOG.error("this member failed to restart", e);
            return () -> fail(e);
        }
    }

    /** Holds back the reaction to a report until the run has been opened. */
    private final class RunReports implements Reports {
        private final CompletableFuture<Runnable> reaction = new CompletableFuture<>();

        void enable() {
            var unused = reaction.thenAccept(Runnable::run);
        }

        @Override
        public void failed(Throwable failure) {
            if (CorruptStore.isCauseOf(failure)) {
                reaction.complete(
                        () -> runOnNewThread(() -> peersHaveLeader(failure) ? repair(failure) : () -> fail(failure)));
            } else if (lifecycle.isTemporary(failure)) {
                reaction.complete(() -> runOnNewThread(() -> resume(failure)));
            } else {
                reaction.complete(() -> lifecycle.onFailed(failure));
            }
        }

        @Override
        public void differs(Throwable mismatch) {
            reaction.complete(() -> runOnNewThread(() -> repair(mismatch)));
        }

        @Override
        public void needsRestart() {
            reaction.complete(() -> runOnNewThread(MemberSupervisor.this::restart));
        }
    }
}
