package io.fairlead.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** Tests atomically replaced files, and the member file that identifies the owner of a data directory. */
class MemberFileTest {
    private static final int MAGIC = 0x464C4D42;

    private final PowerLossDisk disk = new PowerLossDisk();
    private final AtomicFile file = new AtomicFile(disk, "some", "thing", 42);

    private static ByteBuffer byteBufferOf(int... bytes) {
        ByteBuffer body = ByteBuffer.allocate(bytes.length);
        for (int each : bytes) {
            body.put((byte) each);
        }
        return body.flip();
    }

    @Test
    void write_and_delete_survive_power_loss() throws IOException {
        file.write(byteBufferOf(1, 2, 3));
        file.write(byteBufferOf(4, 5));
        disk.simulatePowerLoss();
        assertThat(file.read()).contains(byteBufferOf(4, 5));

        file.write(byteBufferOf());
        assertThat(file.read()).contains(byteBufferOf());

        file.delete();
        disk.simulatePowerLoss();
        assertThat(file.read()).isEmpty();
        assertThat(disk.openFilePaths()).isEmpty();
    }

    @Test
    void failed_replacement_keeps_old_contents() throws IOException {
        file.write(byteBufferOf(1, 2, 3));
        for (String step : new String[] {"write some/thing.tmp", "sync some/thing.tmp", "rename some/thing.tmp"}) {
            disk.failNextMatchingOperation(step);
            assertThatIOException().as(step).isThrownBy(() -> file.write(byteBufferOf(9)));
            assertThat(file.read()).as(step).contains(byteBufferOf(1, 2, 3));
        }
        disk.replaceFileContents("some/thing.tmp", new byte[100]);
        file.write(byteBufferOf(4));
        assertThat(file.read()).as("after a longer draft was left").contains(byteBufferOf(4));
    }

    @Test
    void read_makes_contents_durable() throws IOException {
        disk.failNextMatchingOperation("sync directory some");
        assertThatIOException().isThrownBy(() -> file.write(byteBufferOf(1, 2, 3)));
        assertThat(file.read()).isPresent();

        disk.simulatePowerLoss();

        assertThat(file.read()).contains(byteBufferOf(1, 2, 3));
    }

    @Test
    void bit_flip_or_wrong_size_is_reported_as_corruption() throws IOException {
        file.write(byteBufferOf(1, 2, 3));
        byte[] whole = disk.readFileBytes("some/thing");
        for (int at = 0; at < whole.length; at++) {
            disk.replaceFileContents("some/thing", whole);
            disk.flipBit("some/thing", at);
            assertCorrupt("its checksum does not match");
        }
        for (int length = 0; length < whole.length; length++) {
            disk.replaceFileContents("some/thing", Arrays.copyOf(whole, length));
            assertCorrupt(length < 8 ? "it has " + length + " bytes" : "its checksum does not match");
        }
        disk.replaceFileContents("some/thing", new byte[(16 << 20) + 1]);
        assertCorrupt("it has 16777217 bytes");
        assertThat(disk.openFilePaths()).isEmpty();
    }

    private void assertCorrupt(String how) {
        assertThatExceptionOfType(AtomicFile.CorruptFileException.class)
                .isThrownBy(file::read)
                .withMessage("some/thing is corrupt: " + how);
    }

    @Test
    void directory_is_formatted_once() throws IOException {
        MemberFile made = MemberFile.openOrCreate(disk, 1, 2, () -> 77);
        assertThat(made).isEqualTo(new MemberFile(1, 2, 77, new MemberFile.Origin(1, 77), false, true));
        disk.simulatePowerLoss();
        MemberFile found = MemberFile.openOrCreate(disk, 1, 2, () -> 78);
        assertThat(found).isEqualTo(new MemberFile(1, 2, 77, new MemberFile.Origin(1, 77), false, false));
    }

    @Test
    void disaster_recovery_keeps_original_ids_and_stays_pending_until_finished() throws IOException {
        MemberFile recovered = MemberFile.openOrCreate(disk, 1, 2, () -> 77).withRecoveryStarted(9, 88);
        recovered.write(disk);
        assertThat(MemberFile.read(disk)).contains(new MemberFile(9, 2, 88, new MemberFile.Origin(1, 77), true, false));
        recovered.withRecoveryFinished().write(disk);
        assertThat(MemberFile.read(disk))
                .contains(new MemberFile(9, 2, 88, new MemberFile.Origin(1, 77), false, false));
    }

    @Test
    void directory_of_another_member_is_rejected_with_advice() throws IOException {
        MemberFile member = MemberFile.openOrCreate(disk, 1, 2, () -> 77);
        assertThatIOException()
                .isThrownBy(() -> MemberFile.openOrCreate(disk, 1, 3, () -> 78))
                .withMessageContaining("belongs to member 2 of cluster 1, not to member 3 of cluster 1");
        assertThatIOException()
                .isThrownBy(() -> MemberFile.openOrCreate(disk, 9, 2, () -> 78))
                .withMessageContaining("If cluster 1 was recovered from a disaster as cluster 9");
        member.withRecoveryStarted(9, 88).write(disk);
        assertThatIOException()
                .isThrownBy(() -> MemberFile.openOrCreate(disk, 1, 2, () -> 78))
                .withMessageContaining("It was recovered from a disaster: the cluster is 9 now");
    }

    @Test
    void upgrade_to_format_3_keeps_member_ids_and_survives_disaster_recovery() throws IOException {
        MemberFile.openOrCreate(disk, 1, 2, () -> 77);
        MemberFile before = MemberFile.read(disk).orElseThrow();

        MemberFile.upgradeToStrictFormat(disk);
        assertThat(MemberFile.read(disk)).contains(before);

        before.withRecoveryStarted(9, 88).write(disk);
        assertThat(new AtomicFile(disk, "", "member", MAGIC)
                        .read()
                        .orElseThrow()
                        .getInt())
                .isEqualTo(3);
    }

    @Test
    void unsupported_format_version_is_rejected() throws IOException {
        AtomicFile member = new AtomicFile(disk, "", "member", MAGIC);
        member.write(ByteBuffer.allocate(45).putInt(0, 4));
        assertThatIOException()
                .isThrownBy(() -> MemberFile.read(disk))
                .withMessageContaining("has format 4, this version reads formats 2 and 3");
        member.write(ByteBuffer.allocate(46).putInt(0, 2));
        assertThatIOException().isThrownBy(() -> MemberFile.read(disk)).withMessageContaining("format 2");
        member.write(ByteBuffer.allocate(4).putInt(0, 3));
        assertThatIOException().isThrownBy(() -> MemberFile.read(disk)).withMessageContaining("has format 3");
        member.write(ByteBuffer.allocate(3));
        assertThatIOException().isThrownBy(() -> MemberFile.read(disk)).withMessageContaining("has format 0");
    }

    @Test
    void file_of_maximum_size_can_be_read() throws IOException {
        file.write(ByteBuffer.allocate((16 << 20) - 8));
        assertThat(file.read()).isPresent();
    }

    @Test
    void file_truncated_during_read_is_reported_as_corrupt() throws IOException {
        file.write(byteBufferOf(1, 2, 3));
        disk.setOperationHook(operation -> {
            if (operation.startsWith("read ")) {
                disk.replaceFileContents("some/thing", new byte[2]);
            }
        });
        assertCorrupt("its checksum does not match");
    }

    /** Deleting a missing file must not sync its parent directory, which may not exist either. */
    @Test
    void deleting_missing_file_does_nothing() throws IOException {
        file.delete();
        assertThat(disk.drainRecordedOperations()).isEmpty();
    }
}
