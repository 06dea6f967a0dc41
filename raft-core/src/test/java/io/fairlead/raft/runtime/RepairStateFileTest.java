package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.spi.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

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
