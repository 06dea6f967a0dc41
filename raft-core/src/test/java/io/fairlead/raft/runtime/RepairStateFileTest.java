package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.spi.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RepairStateFileTest {
    private final MemoryDisk disk = new MemoryDisk();
    private final RepairStateFile file = new RepairStateFile(disk, "raft");

    @Test
    void last_written_repair_state_is_read_until_the_file_is_deleted() throws IOException {
        assertThat(file.read()).isEmpty();
        file.write(RepairState.UNVERIFIED, "began with an empty disk");
        assertThat(file.read()).contains(RepairState.UNVERIFIED);
        file.write(RepairState.IN_DOUBT, "its log is gone");
        assertThat(file.read()).contains(RepairState.IN_DOUBT);
        file.delete();
        assertThat(file.read()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"INTACT, WHOLE", "RESYNCING, REFILLING", "IN_DOUBT, IN_DOUBT", "UNVERIFIED, UNPROVEN"})
    void state_is_stored_under_the_name_that_earlier_releases_use(RepairState state, String storedName)
            throws IOException {
        file.write(state, "a reason");

        DiskFile stored = disk.open("raft/standing", false);
        ByteBuffer bytes = ByteBuffer.allocate((int) stored.size());
        stored.read(bytes, 0);
        assertThat(StandardCharsets.ISO_8859_1.decode(bytes.flip()).toString()).contains(storedName + " a reason");
        assertThat(file.read()).contains(state);
    }

    @Test
    void corrupt_file_is_read_as_the_in_doubt_repair_state() throws IOException {
        file.write(RepairState.RESYNCING, "a bit turned over");
        DiskFile bytes = disk.open("raft/standing", false);
        for (int i = 0; i < bytes.size(); i++) {
            ByteBuffer singleByte = ByteBuffer.allocate(1);
            bytes.read(singleByte, i);
            byte original = singleByte.get(0);
            bytes.write(ByteBuffer.wrap(new byte[] {(byte) ~original}), i);
            assertThat(file.read()).contains(RepairState.IN_DOUBT);
            bytes.write(ByteBuffer.wrap(new byte[] {original}), i);
        }
    }

    /**
     * The previous process may have crashed before it synced the directory. Without a sync on reading, a power loss
     * could remove the only record that this member may have lost a vote.
     */
    @Test
    void reading_the_repair_state_syncs_its_directory() throws IOException {
        file.write(RepairState.IN_DOUBT, "its log is gone");
        int before = disk.directorySyncs;

        file.read();

        assertThat(disk.directorySyncs).isGreaterThan(before);
    }
}
