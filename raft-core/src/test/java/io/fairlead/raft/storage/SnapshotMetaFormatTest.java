package io.fairlead.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.message.TermStart;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** Tests that snapshot metadata round-trips, and that corrupt metadata is rejected. */
class SnapshotMetaFormatTest {
    private final SnapshotMeta meta = new SnapshotMeta(
            1,
            new EntryId(2, 3),
            Configuration.ofVoters(List.of(Member.of(4, "a"), Member.of(5, "b"))),
            6,
            7,
            8,
            List.of(new TermStart(1, 1, -9), new TermStart(2, 3, 10)));

    @Test
    void metadata_round_trips() {
        assertThat(SnapshotMetaFormat.decode(SnapshotMetaFormat.encode(meta))).isEqualTo(meta);
    }

    @Test
    void corrupt_or_truncated_metadata_is_rejected() {
        int length = SnapshotMetaFormat.encode(meta).limit();
        for (int bit = 0; bit < length * 8; bit++) {
            ByteBuffer bytes = SnapshotMetaFormat.encode(meta);
            bytes.put(bit / 8, (byte) (bytes.get(bit / 8) ^ 1 << bit % 8));
            assertCorrupt(bytes);
        }
        for (int shorter = 0; shorter < length; shorter++) {
            assertCorrupt(SnapshotMetaFormat.encode(meta).limit(shorter));
        }
    }

    @Test
    void metadata_with_wrong_magic_number_is_rejected() {
        ByteBuffer bytes = SnapshotMetaFormat.encode(meta).putLong(0, 42);
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.slice(0, bytes.limit() - 4));
        assertCorrupt(bytes.putInt(bytes.limit() - 4, (int) checksum.getValue()));
    }

    private static void assertCorrupt(ByteBuffer bytes) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SnapshotMetaFormat.decode(bytes))
                .withMessage("the snapshot metadata file is corrupt or is not a metadata file");
    }
}
