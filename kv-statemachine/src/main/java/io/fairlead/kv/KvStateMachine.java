package io.fairlead.kv;

import io.fairlead.kv.apply.StoreWriter;
import io.fairlead.kv.mvcc.Compactor;
import io.fairlead.kv.mvcc.StoreState;
import io.fairlead.kv.mvcc.Views;
import io.fairlead.kv.proto.PublishMemberRequest;
import io.fairlead.kv.rocks.Directories;
import io.fairlead.kv.rocks.KvDatabase;
import io.fairlead.kv.rocks.SnapshotManifest;
import io.fairlead.kv.rocks.StorageException;
import io.fairlead.kv.rocks.TableFiles;
import io.fairlead.kv.table.HistoryTable;
import io.fairlead.kv.table.RaisedAlarms;
import io.fairlead.kv.watch.Watches;
import io.fairlead.raft.SnapshotFiles;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.FileStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A multi-version (MVCC) key-value store with etcd's semantics, implemented as a replicated state machine. Its commands
 * are {@link KvCommand}s.
 *
 * <p>Each batch of commands becomes one RocksDB write batch, which also records the index of the last command. After a
 * crash, the store therefore has the state after some complete batch, and Raft replays the log from there.
 *
 * <p>Snapshots are RocksDB checkpoints. Keep the store on the same file system as the node's data directory; otherwise
 * commands wait while a checkpoint is copied. The store does not keep client sessions, so a group with sessions refuses
 * it.
 *
 * <p><b>Threads:</b> all methods must be called on the applier thread, except {@link #store} and {@link #watches},
 * whose results any thread may use, and {@link #finishCheckpoint}.
 */
public final class KvStateMachine implements FileStateMachine<KvResult> {
    private static final Logger LOG = LoggerFactory.getLogger(KvStateMachine.class);
    private static final int MAX_BATCH_BYTES = 8 << 20;

    /**
     * The index at which a new store is first flushed. Until it has written files, Raft treats it as an in-memory state
     * machine and would block all writes to take a snapshot.
     */
    private static final long FIRST_FLUSH_INDEX = 20_000;

    /** The size limit for a response that no caller on this member waits for. Its contents do not matter. */
    private static final int MAX_UNREAD_RESPONSE_BYTES = 64 << 10;

    /** The size limit for all responses of a batch, which are in memory at the same time. */
    private static final long MAX_BATCH_RESPONSE_BYTES =
            Math.max(KvResult.MAX_BODY_BYTES, Runtime.getRuntime().maxMemory() / 8);

    /** A flush is due after this many bytes of commands, even if they changed nothing. */
    private static final long MAX_UNFLUSHED_BYTES = 64L << 20;

    private final KvOptions options;
    private final Directories directories;
    private final Views views = new Views();
    private final KvStore store;
    private final Watches watches = new Watches(views);
    private KvDatabase db;
    private StoreWriter writer;
    private CommandDispatcher dispatcher;
    private volatile Compactor compactor;

    /** The database of the last checkpoint. A restore can replace {@link #db} while that checkpoint is verified. */
    private volatile KvDatabase checkpointSource;

    private boolean closed;
    private long unflushedBytes;
    private boolean hasFiles;
    private long unflushedFrom;

    private KvStateMachine(Directories directories, KvDatabase db, KvOptions options) {
        this.options = options;
        this.directories = directories;
        this.db = db;
        checkpointSource = db;
        writer = openWriter(db, options);
        dispatcher = new CommandDispatcher(writer, this::writeBatchAndNotify, this::captureForComparison);
        compactor = new Compactor(db, options);
        compactor.requestCompaction(writer.mvccWriter().compactedRevision());
        views.publish(writer.lastWrittenView());
        store = new KvStore(
                views,
                () -> compactor,
                writer.auth().accounts(),
                writer.limits().limits(),
                writer.featureLevel().current().number());
        writer.mvccWriter().setCounters(store.counters());
    }

    private static StoreWriter openWriter(KvDatabase db, KvOptions options) {
        try {
            StoreWriter opened = new StoreWriter(db, options);
            int level = opened.featureLevel().current().number();
            if (level > FeatureLevel.SUPPORTED) {
                opened.lastWrittenView().release();
                throw new UnsupportedFeatureException("a store of feature level " + level);
            }
            return opened;
        } catch (RuntimeException e) {
            db.release();
            throw e;
        }
    }

    /** Opens the store in a directory, which is created if it does not exist. */
    public static KvStateMachine open(Path directory, KvOptions options) {
        Directories directories = Directories.open(directory);
        KvStateMachine machine =
                new KvStateMachine(directories, KvDatabase.open(directories.currentDatabasePath(), options), options);
        StoreState state = machine.writer.lastWrittenView().state();
        LOG.info("store opened path={} revision={} applied={}", directory, state.revision(), state.appliedIndex());
        return machine;
    }

    /** Creates a state machine that takes over one reference to an open database. */
    static KvStateMachine fromDatabase(KvDatabase db, KvOptions options) {
        return new KvStateMachine(Directories.open(db.directory().resolve("..").normalize()), db, options);
    }

    /** {@return a handle that keeps the current database open after this state machine is closed; for simulations} */
    public RetainedDatabase retainDatabase() {
        return new RetainedDatabase(db, options);
    }

    /** Returns the read API of the store. */
    public KvStore store() {
        return store;
    }

    /** Returns the watch API of the store. */
    public Watches watches() {
        return watches;
    }

    @Override
    public KvResult apply(Command command) {
        KvResult[] result = new KvResult[1];
        applyAll(List.of(command), (position, response) -> result[position] = response);
        return result[0];
    }

    @Override
    public void applyAll(List<Command> commands, Results<KvResult> results) {
        KvResult[] responses = new KvResult[commands.size()];
        int completed = 0;
        long responseBytes = 0;
        for (int i = 0; i < responses.length; i++) {
            Command command = commands.get(i);
            if (writer.pendingBatchBytes() > MAX_BATCH_BYTES) {
                writeBatchAndNotify();
                completed = completeResults(responses, completed, i, results);
            }
            if (command.index() <= writer.appliedIndex()) {
                // Already applied before a restart; no caller waits.
                responses[i] = KvResult.of(writer.mvccWriter().revision());
                continue;
            }
            try {
                responses[i] = dispatcher.apply(command, maxResponseBytes(command, responseBytes));
            } catch (UnsupportedFeatureException e) {
                LOG.error("cannot apply log entry: index={} cause={}", command.index(), e.getMessage());
                writeBatchAndNotify();
                completeResults(responses, completed, i, results);
                throw e;
            }
            responseBytes += responses[i].body().length;
            unflushedBytes += command.entry().payloadLength();
            writer.markApplied(command.index(), command.term());
        }
        writeBatchAndNotify();
        completeResults(responses, completed, responses.length, results);
        flushIfDue();
    }

    private static int maxResponseBytes(Command command, long responseBytes) {
        if (!command.awaited()) {
            return MAX_UNREAD_RESPONSE_BYTES;
        }
        return (int) Math.max(
                MAX_UNREAD_RESPONSE_BYTES, Math.min(KvResult.MAX_BODY_BYTES, MAX_BATCH_RESPONSE_BYTES - responseBytes));
    }

    /**
     * Starts a flush if one is due. Commands that change little do not make RocksDB write files, and the log must
     * retain the commands until it has.
     */
    private void flushIfDue() {
        if (!hasFiles && writer.appliedIndex() >= FIRST_FLUSH_INDEX) {
            hasFiles = true;
            if (durableIndex() == 0) {
                startFlush();
            }
        }
        if (unflushedBytes > MAX_UNFLUSHED_BYTES) {
            unflushedBytes = 0;
            if (durableIndex() <= unflushedFrom) {
                startFlush();
            }
            unflushedFrom = writer.appliedIndex();
        }
    }

    private static int completeResults(KvResult[] responses, int from, int to, Results<KvResult> results) {
        for (int i = from; i < to; i++) {
            results.complete(i, responses[i]);
        }
        return to;
    }

    @SuppressWarnings("deprecation") // Deprecated only for applications.
    private void writeBatchAndNotify() {
        long compacted = writer.mvccWriter().compactedRevision();
        boolean isCompaction = compacted != writer.lastWrittenView().state().compactedRevision();
        boolean hasSkipped = !writer.mvccWriter()
                .skippedRevisions()
                .equals(writer.lastWrittenView().state().skipped());
        store.advanceFeatureLevel(writer.featureLevel().current().number());
        boolean changesAlarms =
                !writer.alarms().activeAlarms().equals(writer.lastWrittenView().inMemoryTable(RaisedAlarms.class));
        views.publish(writer.writeBatch());
        if (hasSkipped) {
            watches.skipped();
        }
        if (changesAlarms) {
            store.notifyAlarmsChanged();
        }
        List<LeaseChange> leaseChanges = writer.takeLeaseChanges();
        if (!leaseChanges.isEmpty()) {
            store.notifyLeasesChanged(leaseChanges);
        }
        writer.members().takePublishRequests().forEach(store::notifyMemberPublished);
        dispatcher.takeMismatches().forEach(store::notifyHashMismatch);
        watches.committed(writer.takeChanges());
        if (isCompaction) {
            compactor.requestCompaction(compacted);
        }
    }

    private void captureForComparison(long index) {
        store.captureForComparison(index);
    }

    /** Returns true: each reader uses an immutable view, so any thread can read. */
    @Override
    public boolean allowsConcurrentReads() {
        return true;
    }

    /** @deprecated Use {@link #allowsConcurrentReads}. */
    @Deprecated
    @Override
    public boolean readableByAll() {
        return allowsConcurrentReads();
    }

    @Override
    public long durableIndex() {
        return StoreState.readPersisted(db).appliedIndex();
    }

    @Override
    public long historyId() {
        return writer.history().current().id();
    }

    @Override
    public void setHistoryId(long historyId) {
        long previous = historyId();
        if (historyId != previous) {
            writer.history().setId(historyId, writer.lastWrittenView().state());
            writeBatchAndNotify();
            // A store without an ID is checked by its Raft files, so a first start need not wait for a flush.
            if (previous != 0) {
                db.flush(true);
            }
        }
    }

    /** Marks the store as corrupt, as a read of a corrupt file does. For tests. */
    void markCorrupt() {
        db.markCorrupt();
    }

    /** Starts an asynchronous flush of the memtables to disk, so that {@link #durableIndex} advances. */
    public void startFlush() {
        db.flush(false);
    }

    @Override
    public void writeCheckpoint(SnapshotFiles target, long lastIncludedIndex) throws IOException {
        long applied = writer.appliedIndex();
        db.flush(true);
        long flushed = durableIndex();
        if (flushed != applied) {
            // Receivers would always reject this incomplete snapshot. Failing makes Raft take a new one.
            throw new IOException("the store has applied index " + applied + ", but flushed only " + flushed);
        }
        checkpointSource = db;
        db.checkpoint(target.path());
        new SnapshotManifest(lastIncludedIndex, applied).writeTo(target.path());
    }

    /** Verifies the files, so that corrupt data never replaces the data of another member. */
    @Override
    public void finishCheckpoint(SnapshotFiles target, long lastIncludedIndex) throws IOException {
        try {
            TableFiles.verify(target.path());
        } catch (StorageException e) {
            if (e.isCorruption()) {
                checkpointSource.markCorrupt();
            }
            throw new IOException("cannot send a snapshot of the store: " + e.getMessage(), e);
        }
    }

    @Override
    public Snapshot snapshot() {
        return snapshotAt(SnapshotManifest.UNKNOWN);
    }

    @Override
    public Snapshot snapshotAt(long lastIncludedIndex) {
        return new StreamedCheckpoint(this, directories.newCheckpointPath(), lastIncludedIndex);
    }

    @Override
    public void restoreCheckpoint(SnapshotFiles source, long lastIncludedIndex) throws IOException {
        install(next -> Directories.moveFiles(source.path(), next), lastIncludedIndex);
    }

    @Override
    public void restore(InputStream snapshot, long lastIncludedIndex) throws IOException {
        install(next -> SnapshotFiles.at(next).readFrom(snapshot), lastIncludedIndex);
    }

    /** The files of a received snapshot. */
    private interface ReceivedFiles {
        /** Puts the files into an empty directory, and syncs them. */
        void placeIn(Path directory) throws IOException;
    }

    private void install(ReceivedFiles files, long lastIncludedIndex) throws IOException {
        store.counters().add(StoreCounters.Kind.RESTORES_IN_PROGRESS, 1);
        try {
            Path next = directories.createNextGeneration();
            files.placeIn(next);
            replaceDatabase(next, lastIncludedIndex);
        } finally {
            store.counters().add(StoreCounters.Kind.RESTORES_IN_PROGRESS, -1);
        }
    }

    @SuppressWarnings("deprecation") // Deprecated only for applications.
    private void replaceDatabase(Path next, long lastIncludedIndex) throws IOException {
        KvDatabase restored = KvDatabase.open(next, options);
        StoreWriter restoredWriter = openWriter(restored, options);
        StoreState state = restoredWriter.lastWrittenView().state();
        try {
            SnapshotManifest.validateOrMarkUnverified(next, state.appliedIndex(), lastIncludedIndex);
        } catch (IOException e) {
            restoredWriter.lastWrittenView().release();
            restored.markObsolete();
            restored.release();
            throw e;
        }
        if (lastIncludedIndex <= HistoryTable.SEED_INDEX) {
            restoredWriter.history().clear(); // A seed begins a new history, whichever store it was made from.
        }
        restoredWriter.markApplied(lastIncludedIndex, state.appliedTerm());
        restoredWriter.lastWrittenView().release();
        restoredWriter.writeBatch();
        restored.flush(true);
        store.advanceFeatureLevel(restoredWriter.featureLevel().current().number());
        directories.switchToNextGeneration();
        compactor.close();
        store.onSnapshotRestored(
                restoredWriter.auth().accounts(), restoredWriter.limits().limits());
        boolean hasSkipped = !state.skipped().equals(writer.mvccWriter().skippedRevisions());
        views.publish(restoredWriter.lastWrittenView());
        if (hasSkipped) {
            watches.skipped();
        }
        db.markObsolete();
        db.release();
        db = restored;
        writer = restoredWriter;
        writer.mvccWriter().setCounters(store.counters());
        dispatcher = new CommandDispatcher(writer, this::writeBatchAndNotify, this::captureForComparison);
        compactor = new Compactor(db, options);
        compactor.requestCompaction(writer.mvccWriter().compactedRevision());
        watches.restored();
        store.notifyAlarmsChanged();
        writer.members()
                .publishedMembers()
                .members()
                .forEach(member -> store.notifyMemberPublished(
                        PublishMemberRequest.newBuilder().setMember(member).build()));
        LOG.info("store restored revision={} applied={}", state.revision(), lastIncludedIndex);
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        try {
            db.flush(true);
        } catch (StorageException e) {
            LOG.warn(
                    "cannot flush the store on close; unflushed entries will be replayed at the next start: {}",
                    e.getMessage());
        }
        closeWithoutFlush();
    }

    /**
     * Closes the store and discards unflushed data, as a crash does. Use it in tests, or when nothing more may be
     * written. It has no effect after {@link #close}.
     */
    public void closeWithoutFlush() {
        if (closed) {
            return;
        }
        closed = true;
        watches.close();
        compactor.close();
        views.close();
        db.release();
    }
}
