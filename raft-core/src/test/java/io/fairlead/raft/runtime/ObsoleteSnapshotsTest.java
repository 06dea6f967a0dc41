package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.core.SplitMix;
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
    private final Snapshots snapshots = new Snapshots(
            1, store, 100, new SplitMix(1), task -> {}, slowWriter, slowWriter, slowWriter, new Unheard());

    @Test
    void older_snapshots_are_deleted() throws IOException {
        SnapshotMeta older = stored(10);
        snapshots.onWritten(stored(20), 20, 0);

        tidyUp();

        assertThat(isThere(older)).isFalse();
    }

    @Test
    void a_snapshot_that_was_begun_before_another_was_installed_does_not_take_its_place() throws IOException {
        SnapshotMeta installed = stored(50);
        snapshots.onInstalled(installed);

        snapshots.onWritten(stored(20), 50, 0);
        tidyUp();

        assertThat(snapshots.latest()).isEqualTo(installed);
        assertThat(isThere(installed)).isTrue();
    }

    @Test
    void a_deletion_that_is_late_leaves_what_was_fetched_meanwhile() throws IOException {
        snapshots.onWritten(stored(20), 20, 0);
        snapshots.deleteObsolete();

        snapshots.callOffDeletion().run();
        SnapshotMeta fetched = stored(50);
        slowWriter.pass(1);

        assertThat(isThere(fetched)).isTrue();
    }

    @Test
    void nothing_is_deleted_while_a_snapshot_is_being_taken() throws IOException {
        SnapshotMeta older = stored(10);
        snapshots.onWritten(stored(20), 20, 0);
        snapshots.need(30, 30);

        tidyUp();

        assertThat(isThere(older)).isTrue();
    }

    private void tidyUp() {
        snapshots.deleteObsolete();
        slowWriter.pass(1);
    }

    private SnapshotMeta stored(long index) throws IOException {
        Configuration alone = Configuration.ofVoters(List.of(Member.of(1, "one")));
        try (SnapshotStore.Draft draft = store.create(new SnapshotMeta(index, new EntryId(1, index), alone, 1, 0, 0))) {
            return draft.publish();
        }
    }

    private boolean isThere(SnapshotMeta snapshot) throws IOException {
        return store.read(snapshot.id(), 0, ByteBuffer.allocate(0));
    }

    static final class Unheard implements Snapshots.Reports {
        @Override
        public void written(SnapshotMeta snapshot, long tookNanos) {}

        @Override
        public void notWritten(IOException cause) {}

        @Override
        public void broken(RuntimeException cause) {}
    }
}
