package io.fairlead.chaos.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.LogStore;
import io.fairlead.raft.spi.LogStore.Write;
import io.fairlead.raft.spi.SnapshotStore;
import io.fairlead.raft.spi.Stores.LogSettings;
import io.fairlead.raft.storage.FileStores;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Executes test steps on a real log and snapshot store, and keeps a model of their expected content. */
final class LogDriver {
    static final LogSettings SETTINGS = new LogSettings(2048, 1 << 20, 1, 1, 2, 7);
    static final String DIRECTORY = "log";
    private static final String SNAPSHOTS = "snapshots";

    /** The log operations that a test step can perform. */
    enum Kind {
        APPEND,
        APPEND_MUCH,
        SYNC,
        VOTE,
        TRUNCATE,
        RESET,
        COMPACT,
        PREPARE,
        SNAPSHOT,
        REOPEN
    }

    /** A log operation, with a number that determines its size or position. */
    record Step(Kind kind, int amount) {}

    final LogModel model = new LogModel();
    private Disk disk;
    private @Nullable LogStore log;
    private @Nullable SnapshotStore snapshots;
    private @Nullable SnapshotMeta published;
    private @Nullable SnapshotMeta publishing;
    private long term = 1;
    private long written;

    LogDriver(Disk disk) {
        this.disk = disk;
    }

    /** Opens the log and snapshots on a disk, and checks them against the model. */
    void openAndVerifyAgainstModel(Disk mountedDisk) throws IOException {
        disk = mountedDisk;
        SnapshotStore openedSnapshots = new FileStores().openSnapshots(disk, SNAPSHOTS);
        snapshots = openedSnapshots;
        checkSnapshots(openedSnapshots);
        LogStore opened = new FileStores().openLog(disk, DIRECTORY, SETTINGS);
        log = opened;
        model.verifyAndAdoptRecoveredLog(opened);
        term = Math.max(term, model.latestContent().lastEntryId().term());
    }

    private void checkSnapshots(SnapshotStore store) throws IOException {
        SnapshotMeta found = store.latest().orElse(null);
        assertThat(found == null ? 0 : found.id())
                .isIn(published == null ? 0 : published.id(), publishing == null ? -1 : publishing.id());
        if (found != null) {
            try (InputStream stream = store.open(found)) {
                assertThat(stream.readAllBytes()).hasSize((int) found.sizeBytes());
            }
        }
        published = found;
        publishing = null;
    }

    LogStore log() {
        return java.util.Objects.requireNonNull(log);
    }

    /** Attempts an append and a sync, and returns true if the log rejects both. */
    boolean probeWriteRejection() {
        try {
            log().append(new Write(null, 0, List.of(), new HardState(term + 1, 0, 0)));
            return false;
        } catch (IOException e) {
            return probeSyncRejection();
        }
    }

    private boolean probeSyncRejection() {
        try {
            log().sync();
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    void executeOnLog(List<Step> steps) throws IOException {
        for (Step step : steps) {
            executeOnLog(step);
        }
    }

    void executeOnLog(Step step) throws IOException {
        switch (step.kind) {
            case APPEND -> append(0, 1 + step.amount % 4, step.amount * 7 % 300);
            case APPEND_MUCH -> append(0, 3, 500 + step.amount);
            case SYNC -> sync();
            case VOTE -> writeVoteInNewTerm(step.amount);
            case TRUNCATE -> truncate(step.amount);
            case RESET -> resetLogToSnapshot(step.amount);
            case COMPACT -> compact(step.amount);
            case PREPARE -> log().prepareNextSegment();
            case SNAPSHOT -> publishSnapshot(step.amount);
            case REOPEN -> reopen();
        }
    }

    private void appendToLogAndModel(Write write) throws IOException {
        model.recordWrite(write);
        log().append(write);
    }

    private void append(long truncateFrom, int count, int bytes) throws IOException {
        long next = truncateFrom == 0 ? model.latestContent().lastEntryId().index() + 1 : truncateFrom;
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            byte[] payload = new byte[bytes];
            java.util.Arrays.fill(payload, (byte) ++written);
            entries.add(Entry.proposal(EntryKind.COMMAND, 1, written, ByteBuffer.wrap(payload))
                    .stamp(term, next + i));
        }
        appendToLogAndModel(new Write(null, truncateFrom, entries, null));
    }

    private void sync() throws IOException {
        log().sync();
        model.recordSync();
    }

    private void writeVoteInNewTerm(int amount) throws IOException {
        term++;
        appendToLogAndModel(new Write(null, 0, List.of(), new HardState(term, 1 + amount % 5, 0)));
    }

    private void truncate(int amount) throws IOException {
        LogModel.Content now = model.latestContent();
        long lowest = Math.max(now.beforeFirst().index() + 1, model.compactionIndex());
        long from = now.lastEntryId().index() + 1 - amount % 6;
        if (from >= lowest && from <= now.lastEntryId().index()) {
            term++;
            append(from, amount % 3, amount % 200);
        }
    }

    private void resetLogToSnapshot(int amount) throws IOException {
        term++;
        EntryId included = new EntryId(term, model.latestContent().lastEntryId().index() + 1 + amount % 10);
        appendToLogAndModel(new Write(included, 0, List.of(), new HardState(term, 0, included.index())));
    }

    private void compact(int amount) throws IOException {
        long last = Math.min(
                model.durableContent().lastEntryId().index(),
                model.latestContent().lastEntryId().index());
        long first = Math.max(model.compactionIndex(), last + 1 - amount % 10);
        if (first <= last + 1) {
            model.recordCompaction(first);
            log().compact(first);
        }
    }

    private void publishSnapshot(int amount) throws IOException {
        SnapshotStore store = java.util.Objects.requireNonNull(snapshots);
        EntryId included = model.durableContent().lastEntryId();
        if (published != null && published.lastIncluded().index() >= included.index()) {
            return;
        }
        SnapshotMeta draft = new SnapshotMeta(++written + 1000, included, Configuration.empty(), 0, 0, 0);
        publishing = draft;
        SnapshotMeta completed;
        try (SnapshotStore.Draft taken = store.create(draft)) {
            taken.stream().write(new byte[amount * 3]);
            completed = taken.publish();
        }
        published = completed;
        publishing = null;
        store.deleteObsolete(completed);
    }

    private void reopen() throws IOException {
        log().close();
        model.recordSync();
        openAndVerifyAgainstModel(disk);
    }
}
