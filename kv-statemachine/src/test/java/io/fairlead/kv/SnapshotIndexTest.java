package io.fairlead.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.fairlead.kv.rocks.SnapshotManifest;
import io.fairlead.kv.rocks.StorageException;
import io.fairlead.raft.SnapshotFiles;
import io.fairlead.raft.spi.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a snapshot's index is verified before the snapshot replaces the store. The sample snapshot is taken at
 * index 5, and its last command has index 2.
 */
@SuppressWarnings("deprecation") // Deprecated only for applications.
class SnapshotIndexTest {
    private TestStore receiver;
    private Path files;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        try (TestStore sender = new TestStore(directory.resolve("sender"))) {
            sender.put("a", "1");
            sender.put("b", "1");
            files = unpackSnapshotFiles(sender.stateMachine().snapshotAt(5), directory);
        }
        receiver = new TestStore(directory.resolve("receiver"));
        receiver.put("old", "1");
    }

    @AfterEach
    void stop() {
        receiver.close();
    }

    static Path unpackSnapshotFiles(StateMachine.Snapshot snapshot, Path parent) throws IOException {
        try (snapshot) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            snapshot.writeTo(out);
            Path unpacked = Files.createDirectory(parent.resolve("unpacked"));
            SnapshotFiles.at(unpacked).readFrom(new ByteArrayInputStream(out.toByteArray()));
            return unpacked;
        }
    }

    private static byte[] packSnapshotFiles(Path unpacked) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        SnapshotFiles.at(unpacked).writeTo(out);
        return out.toByteArray();
    }

    static byte[] packAsEarlierRelease(Path unpacked) throws IOException {
        Files.deleteIfExists(unpacked.resolve("SNAPSHOT"));
        return packSnapshotFiles(unpacked);
    }

    @Test
    void snapshot_is_accepted_only_at_its_own_index() throws IOException {
        assertThatIOException()
                .isThrownBy(() -> receiver.restore(packSnapshotFiles(files), 6))
                .withMessageContaining("taken at index 5");

        receiver.restore(packSnapshotFiles(files), 5);

        assertThat(receiver.get("b").getCount()).isOne();
        assertThat(receiver.store().isUnverified()).isFalse();
    }

    @Test
    void snapshot_without_its_last_command_is_rejected_as_corrupt_and_the_store_stays() throws IOException {
        new SnapshotManifest(5, 3).writeTo(files);

        assertThatIOException()
                .isThrownBy(() -> receiver.restore(packSnapshotFiles(files), 5))
                .withCauseInstanceOf(StorageException.class);

        receiver.reopen();
        assertThat(receiver.get("old").getCount()).isOne();
    }

    @Test
    void snapshot_of_an_earlier_release_stays_unverified_unless_it_ends_with_a_command() throws IOException {
        receiver.restore(packAsEarlierRelease(files), 2);
        assertThat(receiver.store().isUnverified()).isFalse();

        receiver.restore(packAsEarlierRelease(files), 5);
        receiver.reopen();
        assertThat(receiver.store().isUnverified()).isTrue();
    }
}
