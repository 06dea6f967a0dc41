package io.fairlead.raft.runtime;

import io.fairlead.raft.core.PersistBatch;
import io.fairlead.raft.core.RestoredState.ConfigurationAt;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.spi.Clock;
import io.fairlead.raft.spi.LogStore;
import io.fairlead.raft.spi.Transport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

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
    /** Larger batches are written in parts, because writing and recovery need a buffer for a whole write. */
    private static final int MAX_WRITE_BYTES = 2 << 20;

    private final long groupId;
    private final LogStore log;
    private final Transport transport;
    private final LongConsumer persisted;
    private final Clock clock;
    private final Listeners listeners;
    private final FailureHandler failures;
    private final GroupWorkers workers;
    private final long maxWriteBytes;
    private final LogSpaceManager space;
    private final LogMemory memory;

    /** The size of the queued entries that were received from a leader. */
    private final AtomicLong receivedBytes = new AtomicLong();

    /** Holds {@link PersistBatch}es, {@link FileUpdate}s and {@link SpaceTask}s. */
    private final Stage<Object> stage;

    private final InlineSyncPolicy inlineSync;
    private final List<PersistBatch> queuedBatches = new ArrayList<>();
    private long bytes;

    private boolean failed;
    private long lastNumber;
    private final MetadataStore metadata;
    private boolean mustClearRepairMarkers;
    private @Nullable Entry newConfiguration;

    private enum SpaceTask {
        SCHEDULE_TRIM,
        TRIM
    }

    /** A durable change of a file that must precede all later batches. */
    interface FileUpdate {
        void write() throws IOException;
    }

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
     * @param trimmed receives the log's first index after trimming has removed compacted entries
     * @param isIntact whether the member needs no repair; if so, leftover markers are deleted after the first sync
     */
    LogWriter(
            long groupId,
            LogStore log,
            Transport transport,
            GroupWorkers workers,
            InlineSyncPolicy inlineSync,
            long segmentBytes,
            LogMemory memory,
            LongConsumer persisted,
            LongConsumer trimmed,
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
        this.memory = memory;
        this.maxWriteBytes = Math.min(MAX_WRITE_BYTES, segmentBytes);
        this.stage = new Stage<>(workers.logWriter(), this::handle);
        this.space =
                new LogSpaceManager(groupId, log, workers, segmentBytes, () -> stage.offer(SpaceTask.TRIM), trimmed);
    }

    /** Counts entries from a leader against the node's memory until they are written. Call it before queuing their batch. */
    void countReceivedEntries(List<Entry> entries) {
        long size = 0;
        for (int i = 0; i < entries.size(); i++) {
            size += entries.get(i).encodedLength();
        }
        memory.addUnwrittenBytes(size);
        receivedBytes.addAndGet(size);
    }

    /** Lets the log give back the space of compacted entries once it is no longer busy. */
    void scheduleTrim() {
        stage.offer(SpaceTask.SCHEDULE_TRIM);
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

    /** Queues a change of a file, which is durable before any later batch is written. */
    void queueFileUpdate(FileUpdate update) {
        stage.offer(update);
    }

    /** Queues the marker of a repair that begins now. Only the end of that repair deletes it. */
    void queueRepairMarker(FileUpdate marker) {
        queueFileUpdate(() -> {
            mustClearRepairMarkers = false;
            marker.write();
        });
    }

    /** Closes the log after any write in progress, and then calls {@code done} with the error, or with null. */
    void close(CompletionCallback done) {
        // Go through the loop first, so that a write that is scheduled there finishes before the log closes. Batches
        // that are still queued may be dropped, which is safe because they were never acknowledged.
        workers.loop()
                .execute(() -> workers.logWriter().execute(() -> {
                    failed = true;
                    space.stop(() -> closeLog(done));
                }));
    }

    @SuppressWarnings("CatchingUnchecked") // The group must finish closing whatever a custom store throws.
    private void closeLog(CompletionCallback done) {
        @Nullable Throwable error = null;
        try {
            log.close();
        } catch (Throwable e) {
            error = e;
        }
        done.onComplete(error);
    }

    @SuppressWarnings("CatchingUnchecked") // Any failure must stop this group, but not the shared worker.
    private void handle(List<Object> tasks) {
        assert workers.logWriter().isCurrent() || workers.loop().isCurrent();
        long received = receivedBytes.get();
        try {
            if (!failed) {
                runTasks(tasks);
            }
        } catch (Throwable e) {
            failed = true;
            failures.onFatalError("the log could not be written", e);
        } finally {
            queuedBatches.clear();
            if (received != 0) {
                receivedBytes.addAndGet(-received);
                memory.addUnwrittenBytes(-received);
            }
        }
    }

    private void runTasks(List<Object> tasks) throws IOException {
        for (int i = 0; i < tasks.size(); i++) {
            Object task = tasks.get(i);
            if (task instanceof PersistBatch batch) {
                queuedBatches.add(batch);
            } else if (task instanceof FileUpdate update) {
                update.write();
            } else if (task == SpaceTask.TRIM) {
                space.trim();
            } else {
                space.scheduleTrim();
            }
        }
        if (!queuedBatches.isEmpty()) {
            writeAndSyncBatches(queuedBatches);
        }
    }

    /**
     * Appends the batches, syncs them, and only then sends their messages and reports to the loop (figure 2,
     * dissertation §3.8). If a vote were sent before the sync, the member could crash, forget it, and elect a second
     * leader in the same term. If entries were acknowledged before the sync, a crash could lose entries that count as
     * committed.
     */
    private void writeAndSyncBatches(List<PersistBatch> batches) throws IOException {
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
                append(batch);
                sync |= batch.mustSync();
                entries += batch.entries().size();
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
        space.onWritten(bytes);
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

    /**
     * Appends a batch, in parts if it is large. A crash may keep only the first parts. That is the state that a smaller
     * batch would have left, because the first part has the truncation, the term and the vote.
     */
    private void append(PersistBatch batch) throws IOException {
        List<Entry> entries = batch.entries();
        int from = 0;
        long partStartBytes = bytes;
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            if (i > from && bytes - partStartBytes + entry.encodedLength() > maxWriteBytes) {
                appendPart(batch, from == 0, entries.subList(from, i), entry.index() - 1);
                from = i;
                partStartBytes = bytes;
            }
            bytes += entry.encodedLength();
            if (entry.kind() == EntryKind.CONFIGURATION) {
                newConfiguration = entry;
            }
        }
        appendPart(batch, from == 0, from == 0 ? entries : entries.subList(from, entries.size()), Long.MAX_VALUE);
        if (batch.reset() != null) {
            space.scheduleTrim();
        }
    }

    private void appendPart(PersistBatch batch, boolean isFirst, List<Entry> entries, long maxCommitIndex)
            throws IOException {
        HardState state = batch.hardState();
        if (state != null && state.commitIndex() > maxCommitIndex) {
            // Recovery takes a commit index after the last entry for a sign of lost data.
            state = new HardState(state.term(), state.votedFor(), maxCommitIndex);
        }
        log.append(
                new LogStore.Write(isFirst ? batch.reset() : null, isFirst ? batch.truncateFrom() : 0, entries, state));
    }
}
