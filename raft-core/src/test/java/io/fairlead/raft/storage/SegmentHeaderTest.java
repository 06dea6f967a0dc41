package io.fairlead.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.HardState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** Tests that a segment header round-trips, and that a corrupt one is rejected. */
class SegmentHeaderTest {
    private static final int VERSION = 8;
    private static final int CHECKSUM = 12;

    private final SegmentHeader header = new SegmentHeader(
            1, new SegmentHeader.Owner(2, 3, 4, 5), 6, new EntryId(7, 8), new HardState(9, 10, 11), 12);

    @Test
    void header_round_trips() throws IOException {
        assertThat(SegmentHeader.decode(header.encode())).isEqualTo(header);
    }

    @Test
    void corrupt_or_truncated_header_is_rejected() throws IOException {
        for (int bit = 0; bit < SegmentHeader.BYTES * 8; bit++) {
            ByteBuffer bytes = header.encode();
            bytes.put(bit / 8, (byte) (bytes.get(bit / 8) ^ 1 << bit % 8));
            assertThat(SegmentHeader.decode(bytes)).as("bit %d", bit).isNull();
        }
        for (int length = 0; length < SegmentHeader.BYTES; length++) {
            assertThat(SegmentHeader.decode(header.encode().limit(length)))
                    .as("%d bytes", length)
                    .isNull();
        }
    }

    /** Treating a newer format as corruption would start a repair that discards a valid log. */
    @Test
    void newer_format_is_reported_as_unsupported_instead_of_corrupt() {
        ByteBuffer later = withValidChecksum(header.encode().putInt(VERSION, 3));
        assertThatIOException()
                .isThrownBy(() -> SegmentHeader.decode(later))
                .withMessageStartingWith("a log segment has format 3, this version reads format 2");
    }

    @Test
    void header_with_wrong_magic_number_is_rejected() throws IOException {
        assertThat(SegmentHeader.decode(withValidChecksum(header.encode().putLong(0, 42))))
                .isNull();
    }

    /** Recomputes the checksum of a modified header. */
    private static ByteBuffer withValidChecksum(ByteBuffer bytes) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.slice(0, CHECKSUM));
        checksum.update(bytes.slice(CHECKSUM + 4, SegmentHeader.BYTES - CHECKSUM - 4));
        return bytes.putInt(CHECKSUM, (int) checksum.getValue());
    }
}
