package io.fairlead.chaos.cluster;

import io.fairlead.chaos.invariant.DurableImage;
import io.fairlead.chaos.invariant.SafetyViolation;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.spi.LogStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Wraps the real log of one process run. Tracks which writes are durable, and checks the recovered log against them at
 * startup.
 */
final class ObservedLog implements LogStore {
    private final LogStore real;
    private final DurableLogModel model;

    ObservedLog(LogStore real, DurableLogModel model) {
        this.real = real;
        this.model = model;
        model.checkRecoveredLog(real.recovered());
    }

    /** Models what a log must contain after a crash: all synced writes, followed by any prefix of the unsynced ones. */
    static final class DurableLogModel {
        private final long member;
        private DurableImage image = new DurableImage();
        private final List<Write> unsynced = new ArrayList<>();
        private boolean known;

        DurableLogModel(long member) {
            this.member = member;
        }

        DurableImage durableImage() {
            return image;
        }

        /** Records an injected data loss, so that the next recovered log is accepted unchecked. */
        void recordDataLoss() {
            image = image.emptyImageAfterDataLoss();
            unsynced.clear();
            known = false;
        }

        /**
         * Resets the model after the disk was replaced or legitimately modified. No member relies on the previous
         * content.
         */
        void reset() {
            image = new DurableImage();
            unsynced.clear();
            known = false;
        }

        /** Records that a snapshot has become durable. */
        void onSnapshotPublished(SnapshotMeta snapshot) {
            image.recordSnapshot(snapshot.lastIncluded());
        }

        /** Checks at startup that the newest published snapshot was not lost. */
        void checkRecoveredSnapshot(EntryId latest) {
            if (latest.index() < image.lastSnapshotEntryId().index()) {
                throw new SafetyViolation(
                        "I6c",
                        "a crash loses no published snapshot",
                        "member " + member + " published " + image.lastSnapshotEntryId() + " and found " + latest);
            }
            image.recordSnapshot(latest);
        }

        private void checkRecoveredLog(Recovered recovered) {
            DurableImage found = new DurableImage();
            found.loadRecovered(recovered);
            found.recordSnapshot(image.lastSnapshotEntryId());
            DurableImage expected = image.copy();
            boolean matches = !known || recovered.corruption() != null || found.isSameAs(expected);
            for (int i = 0; i < unsynced.size() && !matches; i++) {
                expected.applySyncedWrite(unsynced.get(i));
                matches = found.isSameAs(expected);
            }
            if (!matches) {
                throw new SafetyViolation(
                        "I6b",
                        "synced data survives a crash",
                        "member " + member + " synced " + image + ", wrote " + unsynced.size()
                                + " more batches, and recovered " + found);
            }
            found.inheritLossHistory(image);
            known = true;
            image = found;
            unsynced.clear();
        }
    }

    @Override
    public Recovered recovered() {
        return real.recovered();
    }

    @Override
    public void append(Write write) throws IOException {
        model.unsynced.add(write);
        real.append(write);
    }

    @Override
    public void sync() throws IOException {
        real.sync();
        for (int i = 0; i < model.unsynced.size(); i++) {
            model.image.applySyncedWrite(model.unsynced.get(i));
        }
        model.unsynced.clear();
    }

    @Override
    public List<Entry> read(long from, long to, int maxBytes) throws IOException {
        return real.read(from, to, maxBytes);
    }

    @Override
    public void compact(long firstIndex) throws IOException {
        real.compact(firstIndex);
    }

    @Override
    public void prepareNextSegment() throws IOException {
        real.prepareNextSegment();
    }

    @Override
    public boolean needsNextSegment() {
        return real.needsNextSegment();
    }

    @Override
    public void trim(long recentBytes) throws IOException {
        real.trim(recentBytes);
    }

    @Override
    public void beginRepair() throws IOException {
        real.beginRepair();
    }

    @Override
    public void endRepair() throws IOException {
        real.endRepair();
    }

    @Override
    public long firstIndex() {
        return real.firstIndex();
    }

    @Override
    public long sizeBytes() {
        return real.sizeBytes();
    }

    @Override
    public void close() throws IOException {
        real.close();
    }
}
