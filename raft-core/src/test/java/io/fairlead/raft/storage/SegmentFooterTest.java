package io.fairlead.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.spi.DiskFile;
import io.fairlead.raft.storage.SegmentFooter.Summary;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests that a segment footer round-trips, and that a corrupt one is rejected. */
class SegmentFooterTest {
    private static final int SALT = 1234;
    private static final int START = SegmentHeader.BYTES;
    private static final int SIZE = START + SegmentFooter.TRAILER_BYTES;

    private final PowerLossDisk disk = new PowerLossDisk();

    /** Returns the smallest file that has a footer: it has no entries and no unused space. */
    private static byte[] emptySealedSegmentBytes() {
        SegmentFooter footer = new SegmentFooter(5, new EntryId(6, 7), START, SegmentIndex.EMPTY, false);
        byte[] bytes = new byte[SIZE];
        footer.encode(SALT).get(bytes, START, footer.encodedLength());
        return bytes;
    }

    private @Nullable Summary readFooterFromBytes(byte[] bytes) throws IOException {
        disk.replaceFileContents("file", bytes);
        try (DiskFile file = disk.open("file", false)) {
            return SegmentFooter.read(file, SALT);
        }
    }

    @Test
    void footer_of_empty_segment_round_trips() throws IOException {
        assertThat(readFooterFromBytes(emptySealedSegmentBytes()))
                .isEqualTo(new Summary(5, new EntryId(6, 7), 1, 0, START, 0, false));
    }

    @Test
    void corrupt_or_truncated_footer_is_rejected() throws IOException {
        for (int bit = START * 8; bit < SIZE * 8; bit++) {
            byte[] bytes = emptySealedSegmentBytes();
            bytes[bit / 8] ^= (byte) (1 << (bit % 8));
            assertThat(readFooterFromBytes(bytes)).as("bit %d", bit).isNull();
        }
        ByteBuffer negative = ByteBuffer.wrap(emptySealedSegmentBytes());
        negative.putInt(SIZE - 8, -5);
        assertThat(readFooterFromBytes(negative.array()))
                .as("negative mark count")
                .isNull();
        for (int length = 0; length < SIZE; length++) {
            assertThat(readFooterFromBytes(Arrays.copyOf(emptySealedSegmentBytes(), length)))
                    .as("%d bytes", length)
                    .isNull();
        }
    }

    @Test
    void footer_truncated_during_read_is_rejected() throws IOException {
        for (int reads = 0; reads < 2; reads++) {
            int[] left = {reads};
            disk.setOperationHook(operation -> {
                if (operation.startsWith("read ") && left[0]-- == 0) {
                    disk.replaceFileContents("file", Arrays.copyOf(emptySealedSegmentBytes(), START + 10));
                }
            });
            assertThat(readFooterFromBytes(emptySealedSegmentBytes()))
                    .as("after %d reads", reads)
                    .isNull();
        }
    }

    @Test
    void footer_with_wrong_magic_number_is_rejected() throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(emptySealedSegmentBytes());
        bytes.putLong(START, 42);
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.array(), START, SIZE - START - 4);
        bytes.putInt(SIZE - 4, (int) checksum.getValue() ^ SALT);
        assertThat(readFooterFromBytes(bytes.array())).isNull();
    }
}
