package io.fairlead.raft.storage;

import static io.fairlead.raft.storage.Writes.entry;
import static io.fairlead.raft.storage.Writes.writeOfEntries;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.Entry;
import io.fairlead.raft.spi.DiskFile;
import io.fairlead.raft.spi.LogStore.Write;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the scanner finds every valid batch after a corrupt region, and no invalid one. */
class SegmentScannerTest {
    private static final int SALT = 1234;
    private static final int WINDOW = 1 << 20;
    private static final Write WRITE = writeOfEntries(entry(3, 9, 20));
    private static final int LENGTH = Batch.encodedLength(WRITE);
    private static final int BODY_BYTES = 4;
    private static final int FLAGS = 24;
    private static final int BODY_CHECKSUM = 28;
    private static final int HEADER_CHECKSUM = 32;
    private static final int HAS_HARD_STATE = 4;

    private final PowerLossDisk disk = new PowerLossDisk();

    private DiskFile openFileWithContents(byte[] bytes) throws IOException {
        disk.replaceFileContents("file", bytes);
        return disk.open("file", false);
    }

    private static void encodeBatchAtOffset(byte[] target, int at) {
        ByteBuffer encoded = ByteBuffer.allocate(LENGTH);
        Batch.encode(WRITE, false, 5, 4, SALT, at, encoded);
        encoded.get(target, at, LENGTH);
    }

    @Test
    @Tag("extended")
    void batch_is_found_at_every_offset_near_buffer_boundary() throws IOException {
        for (byte before : new byte[] {0, 7}) {
            for (int at = WINDOW - 2 * Batch.HEADER_BYTES; at < WINDOW + 12; at++) {
                byte[] bytes = new byte[WINDOW + 200];
                Arrays.fill(bytes, before);
                encodeBatchAtOffset(bytes, at);
                SegmentScanner scanner = new SegmentScanner(openFileWithContents(bytes), SALT, 0);
                assertThat(scanner.readNextBatch()).isNull();
                assertThat(scanner.seekNextBatchHeader()).as("at %d", at).isTrue();
                assertThat(scanner.position()).isEqualTo(at);
                Batch batch = requireNonNull(scanner.readNextBatch());
                assertThat(batch.header().number()).isEqualTo(5);
                assertThat(batch.write().entries()).hasSize(1);
                assertThat(scanner.position()).isEqualTo(at + LENGTH);
                assertThat(scanner.seekNextBatchHeader()).isFalse();
            }
        }
    }

    @Test
    void batch_at_end_of_file_is_read_unless_truncated() throws IOException {
        byte[] bytes = new byte[100 + LENGTH];
        encodeBatchAtOffset(bytes, 100);
        assertThat(new SegmentScanner(openFileWithContents(bytes), SALT, 100).readNextBatch())
                .isNotNull();
        for (int cut = 1; cut < LENGTH; cut++) {
            SegmentScanner scanner =
                    new SegmentScanner(openFileWithContents(Arrays.copyOf(bytes, bytes.length - cut)), SALT, 100);
            assertThat(scanner.peekHeader()).as("%d bytes cut", cut).isNull();
            assertThat(scanner.readNextBatch()).as("%d bytes cut", cut).isNull();
            assertThat(scanner.position()).isEqualTo(100);
        }
    }

    @Test
    void stray_magic_numbers_and_misplaced_batches_are_skipped() throws IOException {
        byte[] bytes = new byte[1000];
        ByteBuffer.wrap(bytes).putInt(10, Batch.MAGIC).putInt(11 + LENGTH, Batch.MAGIC);
        encodeBatchAtOffset(bytes, 500);
        byte[] elsewhere = new byte[1000];
        encodeBatchAtOffset(elsewhere, 200);
        System.arraycopy(elsewhere, 200, bytes, 300, LENGTH); // This batch was encoded for another offset.
        SegmentScanner scanner = new SegmentScanner(openFileWithContents(bytes), SALT, 0);
        assertThat(scanner.seekNextBatchHeader()).isTrue();
        assertThat(scanner.position()).isEqualTo(500);
    }

    @Test
    void single_non_zero_byte_is_detected_at_any_offset() throws IOException {
        int size = WINDOW + 21;
        for (int at : new int[] {0, 7, 8, WINDOW - 1, WINDOW, WINDOW + 8, size - 6, size - 1}) {
            byte[] bytes = new byte[size];
            bytes[at] = 1;
            SegmentScanner scanner = new SegmentScanner(openFileWithContents(bytes), SALT, 3);
            assertThat(scanner.hasNonZeroBytesFrom(0)).as("at %d", at).isTrue();
            assertThat(scanner.hasNonZeroBytesFrom(at)).as("at %d", at).isTrue();
            assertThat(scanner.hasNonZeroBytesFrom(at + 1)).as("after %d", at).isFalse();
            assertThat(scanner.position()).as("stays").isEqualTo(3);
        }
    }

    @Test
    void batch_larger_than_read_buffer_is_found() throws IOException {
        SegmentScanner scanner =
                new SegmentScanner(openFileWithContents(encodeBatch(writeOfEntries(entry(3, 9, WINDOW)))), SALT, 0);
        assertThat(requireNonNull(scanner.readNextBatch()).write().entries())
                .hasSize(1)
                .allMatch(Entry::isIntact);
    }

    @Test
    void scanner_can_reread_data_before_its_buffer() throws IOException {
        byte[] bytes = new byte[2 * WINDOW + 100];
        bytes[10] = 1;
        SegmentScanner scanner = new SegmentScanner(openFileWithContents(bytes), SALT, 0);
        assertThat(scanner.seekNextBatchHeader()).isFalse();
        assertThat(scanner.hasNonZeroBytesFrom(10)).isTrue();
        assertThat(scanner.hasNonZeroBytesFrom(11)).isFalse();
    }

    @Test
    void batch_truncated_during_scan_is_rejected() throws IOException {
        byte[] bytes = encodeBatch(WRITE);
        for (int left = 0; left < LENGTH; left++) {
            SegmentScanner scanner = new SegmentScanner(openFileWithContents(bytes), SALT, 0);
            disk.replaceFileContents("file", Arrays.copyOf(bytes, left));
            assertThat(scanner.readNextBatch()).as("%d bytes left", left).isNull();
        }
    }

    @Test
    void malformed_batch_with_valid_checksums_is_rejected() throws IOException {
        assertThat(scannerForModifiedBatch(batch -> {}).readNextBatch())
                .as("unchanged")
                .isNotNull();
        assertThat(scannerForModifiedBatch(batch -> batch.putInt(0, 42)).peekHeader())
                .as("wrong magic number")
                .isNull();
        assertThat(scannerForModifiedBatch(batch -> batch.putInt(BODY_BYTES, -Batch.HEADER_BYTES))
                        .peekHeader())
                .as("of a negative length")
                .isNull();
        assertThat(scannerForModifiedBatch(batch -> batch.putInt(BODY_BYTES, 0).putInt(FLAGS, HAS_HARD_STATE))
                        .readNextBatch())
                .as("body too short for its hard state")
                .isNull();
        assertThat(scannerForModifiedBatch(batch -> batch.putInt(BODY_BYTES, LENGTH - Batch.HEADER_BYTES - 1))
                        .readNextBatch())
                .as("that ends before its entry does")
                .isNull();
    }

    private static byte[] encodeBatch(Write write) {
        ByteBuffer encoded = ByteBuffer.allocate(Batch.encodedLength(write));
        Batch.encode(write, false, 5, 4, SALT, 0, encoded);
        return encoded.array();
    }

    /** Returns a scanner for a batch that was modified and then given valid checksums. */
    private SegmentScanner scannerForModifiedBatch(Consumer<ByteBuffer> change) throws IOException {
        ByteBuffer batch = ByteBuffer.wrap(Arrays.copyOf(encodeBatch(WRITE), 1000));
        change.accept(batch);
        batch.putInt(BODY_CHECKSUM, checksum(batch.slice(Batch.HEADER_BYTES, Math.max(0, batch.getInt(BODY_BYTES)))));
        batch.putInt(HEADER_CHECKSUM, checksum(batch.slice(0, HEADER_CHECKSUM)) ^ SALT);
        return new SegmentScanner(openFileWithContents(batch.array()), SALT, 0);
    }

    private static int checksum(ByteBuffer bytes) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes);
        return (int) checksum.getValue();
    }
}
