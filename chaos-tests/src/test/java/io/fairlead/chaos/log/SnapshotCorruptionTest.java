package io.fairlead.chaos.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.SnapshotStore;
import io.fairlead.raft.storage.SnapshotDirectory;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests that a corrupt, truncated or incomplete snapshot is ignored in favor of an older one. */
class SnapshotCorruptionTest {
    private static final String DIRECTORY = "snapshots";

    @Test
    void newest_intact_snapshot_is_used() throws IOException {
        Disk disk = DiskImages.createDisk(DIRECTORY, Map.of());
        SnapshotDirectory snapshots = SnapshotDirectory.open(disk, DIRECTORY);
        publishSnapshot(snapshots, 1, 10);
        publishSnapshot(snapshots, 2, 20);
        Map<String, byte[]> files = DiskImages.readFiles(disk, DIRECTORY);
        assertThat(latestSnapshotId(files)).isEqualTo(2);
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            if (file.getKey().contains("02.")) {
                byte[] original = file.getValue();
                for (int bit = 0; bit < original.length * 8; bit++) {
                    byte[] changed = original.clone();
                    changed[bit / 8] ^= (byte) (1 << bit % 8);
                    assertThat(latestSnapshotId(withFileReplaced(files, file.getKey(), changed)))
                            .as("bit %d of %s", bit, file.getKey())
                            .isEqualTo(1);
                }
                for (int size = 0; size < original.length; size++) {
                    byte[] truncated = java.util.Arrays.copyOf(original, size);
                    assertThat(latestSnapshotId(withFileReplaced(files, file.getKey(), truncated)))
                            .isEqualTo(1);
                }
                Map<String, byte[]> without = new TreeMap<>(files);
                without.remove(file.getKey());
                assertThat(latestSnapshotId(without)).isEqualTo(1);
            }
        }
    }

    private static Map<String, byte[]> withFileReplaced(Map<String, byte[]> files, String name, byte[] bytes) {
        Map<String, byte[]> changed = new TreeMap<>(files);
        changed.put(name, bytes);
        return changed;
    }

    private static long latestSnapshotId(Map<String, byte[]> files) throws IOException {
        try (SnapshotDirectory found = SnapshotDirectory.open(DiskImages.createDisk(DIRECTORY, files), DIRECTORY)) {
            found.verify(found.latest().orElseThrow());
            return found.latest().map(SnapshotMeta::id).orElse(0L);
        }
    }

    private static void publishSnapshot(SnapshotStore snapshots, long id, long index) throws IOException {
        SnapshotMeta draft = new SnapshotMeta(id, new EntryId(1, index), Configuration.empty(), 0, 0, 0);
        try (SnapshotStore.Draft taken = snapshots.create(draft)) {
            taken.stream().write(new byte[200]);
            taken.publish();
        }
    }
}
