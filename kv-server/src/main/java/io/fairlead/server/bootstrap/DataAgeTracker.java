package io.fairlead.server.bootstrap;

import io.fairlead.kv.KvStore;
import io.fairlead.kv.rocks.StorageException;
import io.fairlead.raft.Consistency;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.replica.QuorumMonitor;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.StaleReads;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Confirms every second that this member's store is current, so that {@link StaleReads} knows its age when the quorum
 * is lost. The last confirmation is kept in the data directory for the next run.
 *
 * <p>After a crash the store is at its last flush, and the rest of the log cannot be applied without a leader. A member
 * that serves stale data by default therefore flushes its store regularly, and saves a confirmation once the files
 * contain it.
 *
 * <p><b>Threads:</b> its own worker; any for {@link #close}.
 */
final class DataAgeTracker {
    private static final Logger LOG = LoggerFactory.getLogger(DataAgeTracker.class);
    private static final String FILE = "last-confirmed";
    private static final long TICK_NANOS = QuorumMonitor.TICK.toNanos();
    private static final long FLUSH_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final RaftGroup<?> group;
    private final KvStore store;
    private final Replica replica;
    private final StaleReads staleReads;
    private final Path file;
    private final long clusterId;
    private final Worker worker;
    private volatile @Nullable Confirmation latest;
    private @Nullable Confirmation awaitingFlush;
    private long nextFlushNanos;
    private boolean hasWarned;

    /** A store that has applied the index has all writes that were acknowledged before the time. */
    private record Confirmation(long epochMillis, long index) {}

    DataAgeTracker(ConsensusLayer consensus, Replica replica) {
        this.group = consensus.group();
        this.store = consensus.store();
        this.replica = replica;
        this.staleReads = replica.staleReads();
        this.file = consensus.config().dataDirectory().resolve(FILE);
        this.clusterId = consensus.config().clusterId();
        this.nextFlushNanos = replica.nanoTime();
        staleReads.quorum().setElectionTimeout(consensus.config().electionTimeout());
        load();
        this.worker = consensus.workers().start("data-age");
        worker.execute(this::tick);
    }

    /** The file does not apply to a store that has lost data, or after the clock was set back. */
    private void load() {
        try {
            String[] fields =
                    Files.readString(file, StandardCharsets.ISO_8859_1).split("[ \n]", -1);
            if (fields.length == 4
                    && Long.parseLong(fields[0]) == clusterId
                    && Long.parseLong(fields[2]) <= store.appliedIndex()) {
                long millis = Long.parseLong(fields[1]);
                long age = System.currentTimeMillis() - millis;
                if (millis > 0 && age >= 0) {
                    staleReads.confirm(replica.nanoTime() - TimeUnit.MILLISECONDS.toNanos(age));
                    latest = new Confirmation(millis, store.appliedIndex());
                }
            }
            if (staleReads.defaultMaxAge().isZero()) {
                // This run does not flush regularly, so a crash could bring back permissions that were revoked long
                // ago.
                Files.delete(file);
            }
        } catch (IOException | NumberFormatException e) {
            LOG.debug("the age of the store is unknown until a quorum is reachable: {}", e.toString());
        }
    }

    private void tick() {
        worker.schedule(TICK_NANOS, this::tick);
        staleReads.quorum().tick();
        long nanos = replica.nanoTime();
        long millis = System.currentTimeMillis();
        var unused = group.readBarrier(Consistency.LINEARIZABLE).whenComplete((index, failure) -> {
            if (failure == null) {
                staleReads.confirm(nanos);
                worker.execute(() -> latest = new Confirmation(millis, store.appliedIndex()));
            } else {
                staleReads.noteFailedBarrier();
            }
        });
        if (!staleReads.defaultMaxAge().isZero()) {
            try {
                saveWhatIsFlushed(nanos);
            } catch (StorageException e) {
                warnOnce(e);
            }
        }
    }

    private void saveWhatIsFlushed(long nanos) {
        Confirmation current = latest;
        Confirmation earlier = awaitingFlush;
        if (current == null) {
            return;
        }
        long flushed = store.flushedIndex();
        if (current.index <= flushed) {
            save(current);
            awaitingFlush = null;
            return;
        }
        if (earlier != null && earlier.index <= flushed) {
            save(earlier);
            awaitingFlush = null;
        }
        if (nanos - nextFlushNanos >= 0) {
            nextFlushNanos = nanos + FLUSH_INTERVAL_NANOS;
            awaitingFlush = awaitingFlush == null ? current : awaitingFlush;
            store.startFlush();
        }
    }

    /** Needs no sync: an older file only overstates the age, and an incomplete one is ignored. */
    private void save(Confirmation confirmation) {
        Path next = file.resolveSibling(FILE + ".new");
        try {
            Files.writeString(next, clusterId + " " + confirmation.epochMillis + " " + confirmation.index + "\n");
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            warnOnce(e);
        }
    }

    private void warnOnce(Exception cause) {
        if (!hasWarned) {
            hasWarned = true;
            LOG.warn("cannot record the age of the store; stale reads may fail after a restart: {}", cause.toString());
        }
    }

    /** Saves the last confirmation, because the store is flushed when it is closed. */
    void close() {
        worker.close();
        Confirmation last = latest;
        if (last != null) {
            save(last);
        }
    }
}
