package io.fairlead.chaos.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.spi.SnapshotStore;
import io.fairlead.raft.storage.FileStores;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Minimal regression tests for snapshot storage bugs that the simulator can trigger. */
class SnapshotsOnSimDiskTest {
    private static final byte[] STATE = "the state of a machine".getBytes(java.nio.charset.StandardCharsets.UTF_8);

    private final SimDisk disk = new SimDisk(Randomness.of(7, "disk"));

    private SnapshotStore openSnapshotStore(SimDisk.Hook hook) throws IOException {
        return new FileStores().openSnapshots(disk.mount(hook), "snapshot");
    }

    private static SnapshotMeta sampleSnapshotMeta() {
        CRC32C crc = new CRC32C();
        crc.update(STATE);
        Configuration alone = Configuration.empty();
        return new SnapshotMeta(1, new EntryId(3, 12), alone, 0, STATE.length, (int) crc.getValue());
    }

    private static void receiveAndPublishSnapshot(SnapshotStore store) throws IOException {
        try (SnapshotStore.Incoming incoming = store.receive(sampleSnapshotMeta())) {
            int from = (int) incoming.receivedBytes();
            incoming.write(ByteBuffer.wrap(STATE, from, STATE.length - from));
            incoming.publish();
        }
    }

    @Test
    void snapshot_found_after_a_process_kill_survives_a_later_power_loss() throws IOException {
        for (int attempt = 0; attempt < 20; attempt++) {
            disk.wipe();
            SimDisk.Hook diesAtTheEnd = (operation, path, bytes) -> {
                if (operation == SimDisk.Operation.SYNC_DIRECTORY
                        && disk.fileSizesByPath().containsKey("snapshot/" + META)) {
                    throw new IOException("killed here");
                }
            };
            assertThatThrownBy(() -> receiveAndPublishSnapshot(openSnapshotStore(diesAtTheEnd)))
                    .hasMessage("killed here");
            disk.simulateProcessExit();
            boolean found =
                    openSnapshotStore((operation, path, bytes) -> {}).latest().isPresent();
            disk.crash();
            assertThat(openSnapshotStore((operation, path, bytes) -> {})
                            .latest()
                            .isPresent())
                    .isEqualTo(found);
        }
    }

    @Test
    void snapshot_is_fetched_again_after_a_failed_sync() throws IOException {
        SimDisk.Hook failsOnce = new SimDisk.Hook() {
            private boolean failed;

            @Override
            public void beforeOperation(SimDisk.Operation operation, String path, int bytes) throws IOException {
                if (operation == SimDisk.Operation.SYNC && !failed) {
                    failed = true;
                    throw new IOException("Input/output error");
                }
            }
        };
        assertRefetchSucceeds(failsOnce, false);
    }

    @Test
    void snapshot_is_fetched_again_after_a_failed_sync_and_a_failed_delete() throws IOException {
        for (boolean killed : new boolean[] {false, true}) {
            disk.wipe();
            SimDisk.Hook failsForAWhile = new SimDisk.Hook() {
                private int failures;

                @Override
                public void beforeOperation(SimDisk.Operation operation, String path, int bytes) throws IOException {
                    boolean begins = failures > 0 || operation == SimDisk.Operation.SYNC;
                    if (begins && failures < 2 && path.endsWith(".part")) {
                        failures++;
                        throw new IOException("Input/output error");
                    }
                }
            };
            assertRefetchSucceeds(failsForAWhile, killed);
        }
    }

    @Test
    void saved_download_progress_is_not_applied_to_a_new_file_with_the_same_name() throws IOException {
        for (int attempt = 0; attempt < 20; attempt++) {
            disk.wipe();
            SnapshotStore store = openSnapshotStore(new SuccessiveFailuresHook());
            for (int failure = 0; failure < SuccessiveFailuresHook.FAILURES; failure++) {
                assertThatThrownBy(() -> receiveAndPublishSnapshot(store)).hasMessage("Input/output error");
            }
            receiveAndPublishSnapshot(store);
            disk.crash();
            assertThat(openSnapshotStore((operation, path, bytes) -> {}).latest())
                    .contains(sampleSnapshotMeta());
        }
    }

    /**
     * Fails three successive snapshot fetches: the first at the rename, the second at the metadata sync, and the third
     * at the sync of the new data file.
     */
    private final class SuccessiveFailuresHook implements SimDisk.Hook {
        static final int FAILURES = 3;
        private int failures;

        @Override
        public void beforeOperation(SimDisk.Operation operation, String path, int bytes) throws IOException {
            boolean fails = switch (failures) {
                case 0 ->
                    operation == SimDisk.Operation.CHANGE
                            && path.equals(PART)
                            && disk.fileSizesByPath().containsKey(PART);
                case 1 -> operation == SimDisk.Operation.SYNC && path.endsWith(".meta.part");
                case 2 -> operation == SimDisk.Operation.SYNC && path.equals(PART);
                default -> false;
            };
            if (fails) {
                failures++;
                throw new IOException("Input/output error");
            }
        }
    }

    private void assertRefetchSucceeds(SimDisk.Hook hook, boolean killed) throws IOException {
        SnapshotStore store = openSnapshotStore(hook);
        assertThatThrownBy(() -> receiveAndPublishSnapshot(store)).hasMessage("Input/output error");
        if (killed) {
            disk.simulateProcessExit();
        }
        SnapshotStore next = killed ? openSnapshotStore((operation, path, bytes) -> {}) : store;
        try {
            receiveAndPublishSnapshot(next);
        } catch (IOException failedAgain) {
            receiveAndPublishSnapshot(next);
        }
        disk.crash();
        SnapshotStore after = openSnapshotStore((operation, path, bytes) -> {});
        assertThat(after.latest()).contains(sampleSnapshotMeta());
        assertThat(after.open(sampleSnapshotMeta()).readAllBytes()).isEqualTo(STATE);
    }

    /** Whichever unsynced writes are lost, the resumed transfer must produce an intact snapshot. */
    @Test
    @Tag("extended")
    void snapshot_fetch_resumes_from_synced_data_after_a_power_loss() throws IOException {
        byte[] content = new byte[20 << 20];
        new java.util.Random(1).nextBytes(content);
        CRC32C crc = new CRC32C();
        crc.update(content);
        SnapshotMeta meta =
                new SnapshotMeta(2, new EntryId(3, 12), Configuration.empty(), 0, content.length, (int) crc.getValue());
        int piece = 256 << 10;
        for (int losses = 0; losses < 10; losses++) {
            disk.wipe();
            try (SnapshotStore.Incoming incoming =
                    openSnapshotStore((operation, path, bytes) -> {}).receive(meta)) {
                for (int at = 0; at < content.length / 10 * 9; at += piece) {
                    incoming.write(ByteBuffer.wrap(content, at, piece));
                }
            }
            disk.crash();
            SnapshotStore store = openSnapshotStore((operation, path, bytes) -> {});
            try (SnapshotStore.Incoming incoming = store.receive(meta)) {
                int from = (int) incoming.receivedBytes();
                assertThat(from).isGreaterThanOrEqualTo(16 << 20);
                incoming.write(ByteBuffer.wrap(content, from, content.length - from));
                incoming.publish();
            }
            disk.crash();
            assertThat(openSnapshotStore((operation, path, bytes) -> {}).latest())
                    .contains(meta);
        }
    }

    private static final String META = "0000000000000001.meta";
    private static final String PART = "snapshot/0000000000000001.part";
}
