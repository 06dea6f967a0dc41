package io.fairlead.raft.storage;

import static io.fairlead.raft.storage.Writes.entries;
import static io.fairlead.raft.storage.Writes.entry;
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
import org.junit.jupiter.api.Test;

/** Tests that the scanner finds every valid batch after a corrupt region, and no invalid one. */
class SegmentScannerTest {
    private static final int SALT = 1234;
    private static final int WINDOW = 1 << 20;
    private static final Write WRITE = entries(entry(3, 9, 20));
    private static final int LENGTH = Batch.encodedLength(WRITE);
    private static final int BODY_BYTES = 4;
    private static final int FLAGS = 24;
    private static final int BODY_CHECKSUM = 28;
    private static final int HEADER_CHECKSUM = 32;
    private static final int HAS_HARD_STATE = 4;

    private final ForgetfulDisk disk = new ForgetfulDisk();

    private DiskFile file(byte[] bytes) throws IOException {
        disk.put("file", bytes);
        return disk.open("file", false);
    }

    private static void put(byte[] target, int at) {
        ByteBuffer encoded = ByteBuffer.allocate(LENGTH);
        Batch.encode(WRITE, false, 5, 4, SALT, at, encoded);
        encoded.get(target, at, LENGTH);
    }

    @Test
    void a_batch_is_found_at_every_place_around_the_end_of_what_is_read_at_once() throws IOException {
        for (byte before : new byte[] {0, 7}) {
            for (int at = WINDOW - 2 * Batch.HEADER_BYTES; at < WINDOW + 12; at++) {
                byte[] bytes = new byte[WINDOW + 200];
                Arrays.fill(bytes, before);
                put(bytes, at);
                SegmentScanner scanner = new SegmentScanner(file(bytes), SALT, 0);
                assertThat(scanner.next()).isNull();
                assertThat(scanner.seekHeader()).as("at %d", at).isTrue();
                assertThat(scanner.position()).isEqualTo(at);
                Batch batch = requireNonNull(scanner.next());
                assertThat(batch.header().number()).isEqualTo(5);
                assertThat(batch.write().entries()).hasSize(1);
                assertThat(scanner.position()).isEqualTo(at + LENGTH);
                assertThat(scanner.seekHeader()).isFalse();
            }
        }
    }

    @Test
    void a_batch_at_the_very_end_of_a_file_is_whole_and_one_that_was_cut_is_none() throws IOException {
        byte[] bytes = new byte[100 + LENGTH];
        put(bytes, 100);
        assertThat(new SegmentScanner(file(bytes), SALT, 100).next()).isNotNull();
        for (int cut = 1; cut < LENGTH; cut++) {
            SegmentScanner scanner = new SegmentScanner(file(Arrays.copyOf(bytes, bytes.length - cut)), SALT, 100);
            assertThat(scanner.header()).as("%d bytes cut", cut).isNull();
            assertThat(scanner.next()).as("%d bytes cut", cut).isNull();
            assertThat(scanner.position()).isEqualTo(100);
        }
    }

    @Test
    void what_only_looks_like_a_batch_is_passed_over() throws IOException {
        byte[] bytes = new byte[1000];
        ByteBuffer.wrap(bytes).putInt(10, Batch.MAGIC).putInt(11 + LENGTH, Batch.MAGIC);
        put(bytes, 500);
        byte[] elsewhere = new byte[1000];
        put(elsewhere, 200);
        System.arraycopy(elsewhere, 200, bytes, 300, LENGTH); // This batch was encoded for another offset.
        SegmentScanner scanner = new SegmentScanner(file(bytes), SALT, 0);
        assertThat(scanner.seekHeader()).isTrue();
        assertThat(scanner.position()).isEqualTo(500);
    }

    @Test
    void a_single_byte_that_is_not_zero_is_content() throws IOException {
        int size = WINDOW + 21;
        for (int at : new int[] {0, 7, 8, WINDOW - 1, WINDOW, WINDOW + 8, size - 6, size - 1}) {
            byte[] bytes = new byte[size];
            bytes[at] = 1;
            SegmentScanner scanner = new SegmentScanner(file(bytes), SALT, 3);
            assertThat(scanner.hasContentFrom(0)).as("at %d", at).isTrue();
            assertThat(scanner.hasContentFrom(at)).as("at %d", at).isTrue();
            assertThat(scanner.hasContentFrom(at + 1)).as("after %d", at).isFalse();
            assertThat(scanner.position()).as("stays").isEqualTo(3);
        }
    }

    @Test
    void a_batch_that_is_larger_than_what_is_read_at_once_is_found() throws IOException {
        SegmentScanner scanner = new SegmentScanner(file(encode(entries(entry(3, 9, WINDOW)))), SALT, 0);
        assertThat(requireNonNull(scanner.next()).write().entries()).hasSize(1).allMatch(Entry::isIntact);
    }

    @Test
    void what_was_passed_over_long_ago_can_be_looked_at_again() throws IOException {
        byte[] bytes = new byte[2 * WINDOW + 100];
        bytes[10] = 1;
        SegmentScanner scanner = new SegmentScanner(file(bytes), SALT, 0);
        assertThat(scanner.seekHeader()).isFalse();
        assertThat(scanner.hasContentFrom(10)).isTrue();
        assertThat(scanner.hasContentFrom(11)).isFalse();
    }

    @Test
    void a_batch_that_is_cut_under_the_readers_eyes_is_none() throws IOException {
        byte[] bytes = encode(WRITE);
        for (int left = 0; left < LENGTH; left++) {
            SegmentScanner scanner = new SegmentScanner(file(bytes), SALT, 0);
            disk.put("file", Arrays.copyOf(bytes, left));
            assertThat(scanner.next()).as("%d bytes left", left).isNull();
        }
    }

    @Test
    void right_checksums_do_not_make_a_batch_of_what_is_none() throws IOException {
        assertThat(sealed(batch -> {}).next()).as("unchanged").isNotNull();
        assertThat(sealed(batch -> batch.putInt(0, 42)).header())
                .as("wrong magic number")
                .isNull();
        assertThat(sealed(batch -> batch.putInt(BODY_BYTES, -Batch.HEADER_BYTES))
                        .header())
                .as("of a negative length")
                .isNull();
        assertThat(sealed(batch -> batch.putInt(BODY_BYTES, 0).putInt(FLAGS, HAS_HARD_STATE))
                        .next())
                .as("body too short for its hard state")
                .isNull();
        assertThat(sealed(batch -> batch.putInt(BODY_BYTES, LENGTH - Batch.HEADER_BYTES - 1))
                        .next())
                .as("that ends before its entry does")
                .isNull();
    }

    private static byte[] encode(Write write) {
        ByteBuffer encoded = ByteBuffer.allocate(Batch.encodedLength(write));
        Batch.encode(write, false, 5, 4, SALT, 0, encoded);
        return encoded.array();
    }

    /** Returns a scanner for a batch that was modified and then given valid checksums. */
    private SegmentScanner sealed(Consumer<ByteBuffer> change) throws IOException {
        ByteBuffer batch = ByteBuffer.wrap(Arrays.copyOf(encode(WRITE), 1000));
        change.accept(batch);
        batch.putInt(BODY_CHECKSUM, checksum(batch.slice(Batch.HEADER_BYTES, Math.max(0, batch.getInt(BODY_BYTES)))));
        batch.putInt(HEADER_CHECKSUM, checksum(batch.slice(0, HEADER_CHECKSUM)) ^ SALT);
        return new SegmentScanner(file(batch.array()), SALT, 0);
    }

    private static int checksum(ByteBuffer bytes) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes);
        return (int) checksum.getValue();
    }
}
