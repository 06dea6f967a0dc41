package io.fairlead.raft.runtime;

import io.fairlead.raft.core.PersistBatch;
import io.fairlead.raft.core.RestoredState.ConfigurationAt;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.spi.Clock;
import io.fairlead.raft.spi.LogStore;
import io.fairlead.raft.spi.Transport;
import java.io.IOException;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the Raft log. It appends all queued batches, syncs once, sends the messages that were waiting for the sync,
 * and reports to the loop.
 *
 * <p><b>Order:</b> batches are written in the order of their numbers, and messages are sent in the order in which the
 * core produced them.
 *
 * <p><b>Threads:</b> the log writer's worker. A small write to a fast disk may run on the loop
 * ({@link InlineSyncPolicy}).
 *
 * <p><b>Failure:</b> the first disk error stops the group, and nothing more is written, synced or sent. After a failed
 * sync the disk's contents are unknown, and a second sync could succeed although data was lost.
 *
 * <p><b>Memory:</b> the core limits the bytes in flight.
 */
final class LogWriter {
    private static final Logger LOG = LoggerFactory.getLogger(LogWriter.class);

    private final long groupId;
    private final LogStore log;
    private final Transport transport;
    private final LongConsumer persisted;
    private final Clock clock;
    private final Listeners listeners;
    private final FailureHandler failures;
    private final GroupWorkers workers;
    private final long prepareEveryBytes;
    private final Stage<PersistBatch> stage;
    private final InlineSyncPolicy inlineSync;
    private long bytes;
    private long preparedAtBytes;
    private boolean failed;
    private long lastNumber;
    private final MetadataStore metadata;
    private boolean mustClearRepairMarkers;
    private @Nullable Entry newConfiguration;

    /** Updates the metadata files that accompany the log. Each change is durable when its method returns. */
    interface MetadataStore {
        /** Deletes the repair markers, because the member has recovered all data that it had lost. */
        void clearRepairMarkers() throws IOException;

        /** Records the newest configuration whose log entry has been synced. */
        void recordNewestConfiguration(ConfigurationAt newest) throws IOException;
    }

    /**
     * Creates the log writer of a group.
     *
     * @param workers provides the log writer's worker, the loop, and the worker that preallocates segments
     * @param inlineSync decides when the loop may write and sync the log itself
     * @param segmentBytes the size of a log segment
     * @param persisted receives the number of the newest durable batch, on the worker that wrote it
     * @param isIntact whether the member needs no repair; if so, leftover markers are deleted after the first sync
     */
    LogWriter(
            long groupId,
            LogStore log,
            Transport transport,
            GroupWorkers workers,
            InlineSyncPolicy inlineSync,
            long segmentBytes,
            LongConsumer persisted,
            FailureHandler failures,
            Clock clock,
            Listeners listeners,
            MetadataStore metadata,
            boolean isIntact) {
        this.metadata = metadata;
        this.mustClearRepairMarkers = isIntact;
        this.groupId = groupId;
        this.log = log;
        this.transport = transport;
        this.persisted = persisted;
        this.failures = failures;
        this.clock = clock;
        this.listeners = listeners;
        this.workers = workers;
        this.inlineSync = inlineSync;
        // The next segment is preallocated when the small first segment after a start is half full.
        this.prepareEveryBytes = segmentBytes / 128;
        this.stage = new Stage<>(workers.logWriter(), this::writeAndSyncBatches);
    }

    /**
     * Queues a batch for writing. The loop must call this in the order of the batch numbers.
     *
     * @param mayWriteInline whether the loop may block to write the batch itself
     */
    void queueBatch(PersistBatch batch, boolean mayWriteInline) {
        stage.offerWithoutWakeUp(batch);
        if (!mayWriteInline || !inlineSync.tryAcquire(batch)) {
            stage.wakeWorker();
        } else if (!stage.tryScheduleOnWorker(workers.loop(), inlineSync::release)) {
            inlineSync.release();
        }
    }

    /** Closes the log after any write in progress, and then calls {@code done} with the error, or with null. */
    void close(CompletionCallback done) {
        // Go through the loop first, so that a write that is scheduled there finishes before the log closes. Batches
        // that are still queued may be dropped, which is safe because they were never acknowledged.
        workers.loop()
                .execute(() -> workers.logWriter().execute(() -> {
                    failed = true;
                    @Nullable IOException error = null;
                    try {
                        log.close();
                    } catch (IOException e) {
                        error = e;
                    }
                    done.onComplete(error);
                }));
    }

    /**
     * Appends the batches, syncs them, and only then sends their messages and reports to the loop (figure 2,
     * dissertation §3.8). If a vote were sent before the sync, the member could crash, forget it, and elect a second
     * leader in the same term. If entries were acknowledged before the sync, a crash could lose entries that count as
     * committed.
     */
    @SuppressWarnings("CatchingUnchecked") // Any failure must stop this group, but not the shared worker.
    private void writeAndSyncBatches(List<PersistBatch> batches) {
        assert workers.logWriter().isCurrent() || workers.loop().isCurrent();
        if (failed) {
            return;
        }
        try {
            long startNanos = clock.nanoTime();
            boolean sync = false;
            int entries = 0;
            long bytesBefore = bytes;
            for (int i = 0; i < batches.size(); i++) {
                PersistBatch batch = batches.get(i);
                if (batch.number() <= lastNumber) {
                    throw new IllegalStateException("batch " + batch.number() + " follows batch " + lastNumber);
                }
                lastNumber = batch.number();
                mustClearRepairMarkers |= batch.endsRepair();
                if (batch.mustSync() || batch.hardState() != null) {
                    log.append(new LogStore.Write(
                            batch.reset(), batch.truncateFrom(), batch.entries(), batch.hardState()));
                    sync |= batch.mustSync();
                    entries += batch.entries().size();
                    trackAppendedEntries(batch.entries());
                }
            }
            if (sync) {
                syncLogAndMetadata(startNanos, entries, bytes - bytesBefore);
            }
            for (int i = 0; i < batches.size(); i++) {
                for (RaftMessage message : batches.get(i).messagesAfterSync()) {
                    transport.send(groupId, message);
                }
            }
            persisted.accept(lastNumber);
            prepareNextSegment();
        } catch (Throwable e) {
            failed = true;
            failures.onFatalError("the log could not be written", e);
        }
    }

    /**
     * Syncs the log, and then updates the metadata files. If the repair markers were deleted first, a crash would let
     * the member vote without the entries that it had lost, and so elect a leader that lacks them (§5.4.1).
     */
    private void syncLogAndMetadata(long startNanos, int entries, long written) throws IOException {
        long writtenAt = clock.nanoTime();
        log.sync();
        long syncedAt = clock.nanoTime();
        inlineSync.onSynced(syncedAt - startNanos, log.needsNextSegment());
        listeners.notifyListeners(
                listener -> listener.onLogSynced(entries, written, writtenAt - startNanos, syncedAt - writtenAt));
        if (mustClearRepairMarkers) {
            mustClearRepairMarkers = false;
            metadata.clearRepairMarkers();
        }
        Entry configuration = newConfiguration;
        if (configuration != null) {
            newConfiguration = null;
            metadata.recordNewestConfiguration(
                    new ConfigurationAt(configuration.id(), Configuration.decode(configuration.payload())));
        }
    }

    private void trackAppendedEntries(List<Entry> entries) {
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            bytes += entry.encodedLength();
            if (entry.kind() == EntryKind.CONFIGURATION) {
                newConfiguration = entry;
            }
        }
    }

    /** Preallocates the next log segment once enough has been written, so that idle groups use no space for one. */
    private void prepareNextSegment() {
        if (bytes - preparedAtBytes >= prepareEveryBytes && log.needsNextSegment()) {
            preparedAtBytes = bytes;
            workers.background().execute(() -> {
                try {
                    log.prepareNextSegment();
                } catch (IOException e) {
                    LOG.warn(
                            "failed to preallocate the next log segment; writes will wait for it: group={}",
                            groupId,
                            e);
                }
            });
        }
    }
}
