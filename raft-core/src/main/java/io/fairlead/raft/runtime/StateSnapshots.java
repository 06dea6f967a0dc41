package io.fairlead.raft.runtime;

import io.fairlead.raft.SnapshotFiles;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.spi.Checkpoints;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.SnapshotStore;
import io.fairlead.raft.spi.StateMachine;
import io.fairlead.raft.storage.FileArchive;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves state between a state machine and its snapshots, as a stream or as files. Files pass through the group's
 * {@code staging} directory, which holds nothing that is needed after a crash.
 *
 * <p><b>Threads:</b> the thread that opens the group, and then the applier, unless a method says otherwise.
 */
final class StateSnapshots {
    private static final Logger log = LoggerFactory.getLogger(StateSnapshots.class);
    private static final int BUFFER_BYTES = 32 << 10;

    private final StateMachine<?> stateMachine;
    private final @Nullable Checkpoints checkpoints;
    private final boolean declaredPersistent;
    private final SnapshotStore store;
    private final Disk disk;
    private final String staging;
    private final AtomicLong appliedBytes = new AtomicLong();
    private long lastCommandIndex;
    private volatile boolean checkpointOpen;
    private volatile boolean hasLeftovers;
    private volatile long confirmedHistoryId;

    StateSnapshots(StateMachine<?> stateMachine, SnapshotStore store, Disk disk, String groupDirectory) {
        this.stateMachine = stateMachine;
        this.checkpoints = stateMachine.checkpoints().orElse(null);
        this.declaredPersistent = checkpoints != null && checkpoints.isPersistent();
        this.store = store;
        this.disk = disk;
        this.staging = groupDirectory + "/staging";
    }

    /** Deletes the files that a crash has left, and returns the index at which the state machine starts. */
    long recover() {
        discard(staging);
        lastCommandIndex = stateMachine.durableIndex();
        return lastCommandIndex;
    }

    /** Returns whether the state machine supports checkpoints. May be called from any thread. */
    boolean usesFiles() {
        return checkpoints != null;
    }

    /** Returns whether the durable index will rise, even if it is still 0. May be called from any thread. */
    boolean isDeclaredPersistent() {
        return declaredPersistent;
    }

    /** Records a command that is applied before the next capture or restore. */
    void onCommand(long index) {
        lastCommandIndex = index;
    }

    void onBatchApplied(int bytes) {
        appliedBytes.setOpaque(appliedBytes.getPlain() + bytes);
    }

    /** Returns the size of the commands applied since startup, including the replay. May be called from any thread. */
    long appliedBytes() {
        return appliedBytes.getOpaque();
    }

    /** Returns the ID for a snapshot of the current state, which is at {@code index}. */
    long newSnapshotId(long random, long index) {
        return SnapshotIds.create(random, index, lastCommandIndex);
    }

    /** Returns whether the state machine has made all commands of a snapshot durable. */
    boolean isDurableWithout(SnapshotMeta snapshot) {
        return stateMachine.durableIndex() >= Math.max(1, SnapshotIds.lastCommandIndex(snapshot));
    }

    /**
     * Captures the current state for {@link #write}.
     *
     * @throws IOException if a checkpoint failed, and may be retried
     */
    StateMachine.Snapshot capture(long index) throws IOException {
        Checkpoints machine = checkpoints;
        if (machine == null || !machine.writesCheckpoints()) {
            return stateMachine.snapshotAt(index);
        }
        SnapshotFiles files = prepareDirectory("checkpoint");
        try {
            call(() -> machine.writeCheckpoint(files, index));
        } catch (IOException | RuntimeException | Error e) {
            discard(files.directory());
            throw e;
        }
        checkpointOpen = true;
        return new Checkpoint(machine, files, index);
    }

    /** Writes a captured state into a snapshot. Runs on the snapshot worker. */
    static void write(StateMachine.Snapshot state, SnapshotStore.Draft draft) throws IOException {
        if (state instanceof Checkpoint checkpoint) {
            draft.addFiles(checkpoint.finish());
            return;
        }
        OutputStream buffered = new BufferedOutputStream(draft.stream(), BUFFER_BYTES) {
            @Override
            public void close() throws IOException {
                flush(); // The store still needs its stream.
            }
        };
        state.writeTo(buffered);
        buffered.flush();
    }

    /** Replaces the state. Files are a copy, so that the snapshot is still complete if a crash interrupts this. */
    void restore(SnapshotMeta snapshot) throws IOException {
        long index = snapshot.lastIncluded().index();
        Checkpoints machine = checkpoints;
        try (BufferedInputStream in = new BufferedInputStream(store.open(snapshot), BUFFER_BYTES)) {
            if (machine != null && FileArchive.isArchive(in)) {
                SnapshotFiles files = prepareDirectory("restore");
                try {
                    files.readFrom(in);
                    call(() -> machine.restoreCheckpoint(files, index));
                } finally {
                    discard(files.directory());
                }
            } else {
                stateMachine.restore(in, index);
            }
        }
        lastCommandIndex = SnapshotIds.lastCommandIndex(snapshot);
        // A seed may contain the ID of the group that it was taken from.
        storeHistoryId(snapshot.configuration().historyId());
    }

    /** Records the ID that this member's history is known to have. May be called from any thread. */
    void onHistoryConfirmed(long historyId) {
        confirmedHistoryId = historyId;
    }

    /**
     * Passes the history ID of a configuration to the state machine. One from before a disaster recovery is replaced
     * with the current one, so that any database with that earlier ID is known to be from the old cluster.
     */
    void storeHistoryId(long historyId) {
        long confirmed = confirmedHistoryId;
        stateMachine.setHistoryId(historyId == 0 || confirmed == 0 ? historyId : confirmed);
    }

    private SnapshotFiles prepareDirectory(String name) throws IOException {
        String path = staging + "/" + name;
        deleteTree(path);
        disk.createDirectories(staging);
        return SnapshotFiles.on(disk, path);
    }

    /** Returns whether temporary files could not be deleted. May be called from any thread. */
    boolean hasLeftovers() {
        return hasLeftovers;
    }

    /** Tries again to delete those files, unless the snapshot worker is using the directory. */
    void deleteLeftovers() {
        if (hasLeftovers && !checkpointOpen) {
            try {
                deleteTree(staging);
                hasLeftovers = false;
            } catch (IOException e) {
                log.debug("still cannot delete temporary snapshot files: directory={}", staging, e);
            }
        }
    }

    private void discard(String path) {
        try {
            deleteTree(path);
        } catch (IOException e) {
            hasLeftovers = true;
            log.warn("could not delete temporary snapshot files: directory={}", path, e);
        }
    }

    private void deleteTree(String path) throws IOException {
        if (disk.exists(path) || disk.isDirectory(path)) {
            deleteExistingTree(path);
        }
    }

    private void deleteExistingTree(String path) throws IOException {
        if (disk.isDirectory(path)) {
            for (String name : disk.list(path)) {
                deleteExistingTree(path + "/" + name);
            }
        }
        disk.delete(path);
    }

    private interface Callback {
        void run() throws Exception;
    }

    /** Calls the state machine, and treats its checked exceptions, such as those of a database, as I/O errors. */
    private static void call(Callback callback) throws IOException {
        try {
            callback.run();
        } catch (IOException | RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IOException(e);
        }
    }

    /** A checkpoint in the staging directory. <b>Threads:</b> the snapshot worker. */
    private final class Checkpoint implements StateMachine.Snapshot {
        private final Checkpoints machine;
        private final SnapshotFiles files;
        private final long index;

        Checkpoint(Checkpoints machine, SnapshotFiles files, long index) {
            this.machine = machine;
            this.files = files;
            this.index = index;
        }

        SnapshotFiles finish() throws IOException {
            call(() -> machine.finishCheckpoint(files, index));
            return files;
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            finish().writeTo(out);
        }

        @Override
        public void close() {
            discard(files.directory());
            checkpointOpen = false;
        }
    }
}
