package com.example.ondisk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.fairlead.raft.SnapshotFiles;
import io.fairlead.raft.spi.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the state machine without a group. */
class RocksMapTest {
    @TempDir
    Path directory;

    @Test
    void only_flushed_commands_are_durable() throws Exception {
        try (RocksMap map = new RocksMap(directory)) {
            put(map, 2, "a");
            assertEquals(0, map.durableIndex());
            map.writeCheckpoint(SnapshotFiles.at(directory.resolve("checkpoint")), 2);
            put(map, 3, "b");
            assertEquals(2, map.durableIndex());
        }
    }

    @Test
    void restore_that_stopped_between_its_renames_can_be_repeated() throws Exception {
        SnapshotFiles checkpoint = SnapshotFiles.at(directory.resolve("checkpoint"));
        try (RocksMap sender = new RocksMap(directory.resolve("sender"));
                RocksMap receiver = new RocksMap(directory)) {
            put(receiver, 2, "old");
            assertThrows(IOException.class, () -> receiver.restoreCheckpoint(checkpoint, 5));
            put(sender, 5, "new");
            sender.writeCheckpoint(checkpoint, 5);
        }
        try (RocksMap receiver = new RocksMap(directory)) {
            assertEquals(0, receiver.durableIndex());
            receiver.restoreCheckpoint(checkpoint, 5);
            assertEquals(5, receiver.durableIndex());
            assertEquals(Optional.of("value"), receiver.get("new"));
            assertEquals(Optional.empty(), receiver.get("old"));
            assertFalse(Files.exists(directory.resolve("map.replaced")));
        }
    }

    private static void put(RocksMap map, long index, String key) {
        map.apply(new Command(index, 1, RocksMap.put(key, "value"), true));
    }
}
