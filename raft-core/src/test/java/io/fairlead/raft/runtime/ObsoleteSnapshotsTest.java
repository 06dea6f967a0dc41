package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.spi.SnapshotStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that deleting old snapshots never removes a newer one that was received from a peer in the meantime. */
class ObsoleteSnapshotsTest {
    private final SnapshotStore store = new MemoryStores().openSnapshots(new MemoryDisk(), "snapshot");
    private final VirtualWorker slowWriter = new VirtualWorker();
    private final Snapshotter snapshots = new Snapshotter(
            1,
            new CallbackFailures(1),
            store,
            new RecoveredSnapshot(null, false),
            new SnapshotSchedule(RaftConfig.builder().build(), false, () -> 0, 0),
            new SnapshotTransfers(),
            () -> {},
            slowWriter,
            slowWriter,
            slowWriter,
            new NoOpListener());

    @Test
    void older_snapshots_are_deleted() throws IOException {
        SnapshotMeta older = storeSnapshot(10);
        snapshots.onWritten(storeSnapshot(20), 20, 0);

        deleteObsoleteSnapshots();

        assertThat(isStored(older)).isFalse();
    }

    @Test
    void older_snapshot_that_finishes_late_does_not_replace_an_installed_one() throws IOException {
        SnapshotMeta installed = storeSnapshot(50);
        snapshots.onInstalled(installed);

        snapshots.onWritten(storeSnapshot(20), 50, 0);
        deleteObsoleteSnapshots();

        assertThat(snapshots.available()).isEqualTo(installed);
        assertThat(isStored(installed)).isTrue();
    }

    @Test
    void delayed_deletion_keeps_a_snapshot_that_was_fetched_in_the_meantime() throws IOException {
        snapshots.onWritten(storeSnapshot(20), 20, 0);
        snapshots.deleteObsolete();

        snapshots.cancelDeletions().run();
        SnapshotMeta fetched = storeSnapshot(50);
        slowWriter.advanceTime(1);

        assertThat(isStored(fetched)).isTrue();
    }

    @Test
    void nothing_is_deleted_while_a_snapshot_is_being_taken() throws IOException {
        SnapshotMeta older = storeSnapshot(10);
        snapshots.onWritten(storeSnapshot(20), 20, 0);
        snapshots.requestSnapshotForFollower(30, 30);

        deleteObsoleteSnapshots();

        assertThat(isStored(older)).isTrue();
    }

    private void deleteObsoleteSnapshots() {
        snapshots.deleteObsolete();
        slowWriter.advanceTime(1);
    }

    private SnapshotMeta storeSnapshot(long index) throws IOException {
        Configuration singleVoter = Configuration.ofVoters(List.of(Member.of(1, "one")));
        try (SnapshotStore.Draft draft =
                store.create(new SnapshotMeta(index, new EntryId(1, index), singleVoter, 1, 0, 0))) {
            return draft.publish();
        }
    }

    private boolean isStored(SnapshotMeta snapshot) throws IOException {
        return store.read(snapshot.id(), 0, ByteBuffer.allocate(0));
    }

    static final class NoOpListener implements Snapshotter.Listener {
        @Override
        public void onSnapshotWritten(SnapshotMeta snapshot, long elapsedNanos) {}

        @Override
        public void onSnapshotWriteFailed(IOException cause) {}

        @Override
        public void onDeletionFailed() {}

        @Override
        public void onStateMachineFailed(Throwable cause) {}
    }
}
