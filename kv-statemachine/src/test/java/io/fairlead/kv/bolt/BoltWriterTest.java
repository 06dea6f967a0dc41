package io.fairlead.kv.bolt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that written bbolt files can be read back, and have the page structure that bbolt's checks and deletions
 * require.
 */
class BoltWriterTest {
    @TempDir
    Path directory;

    @Property(seed = "1", tries = 40)
    @Tag("extended")
    void random_buckets_survive_a_write_and_read_round_trip(@ForAll long seed) throws IOException {
        Path file = Files.createTempFile("buckets", ".db");
        try {
            Buckets written = Buckets.random(new Random(seed), 700);

            Layout layout = written.writeTo(file);

            assertThat(Files.size(file)).isEqualTo(layout.fileSizeBytes());
            Buckets.read(file).assertEqualTo(written);
            new PageChecker(Files.readAllBytes(file)).assertEachPageUsedOnce();
        } finally {
            Files.delete(file);
        }
    }

    @Test
    void file_without_buckets_is_valid() throws IOException {
        Path file = directory.resolve("empty.db");

        new Buckets().writeTo(file);

        try (BoltFile bolt = BoltFile.open(file)) {
            assertThat(bolt.readBucketNames()).isEmpty();
        }
    }

    @Test
    void out_of_order_and_empty_keys_are_rejected() throws IOException {
        BoltWriter writer = BoltWriter.forMeasuring();
        writer.beginBucket("b");
        writer.put(new byte[] {2}, new byte[0], 0);

        assertThatThrownBy(() -> writer.put(new byte[] {2}, new byte[0], 0)).hasMessageContaining("order");
        assertThatThrownBy(() -> writer.put(new byte[0], new byte[0], 0)).hasMessageContaining("0 bytes");
    }

    @Test
    void finish_fails_if_the_file_differs_from_the_measured_layout() throws IOException {
        BoltWriter writer = new BoltWriter(OutputStream.nullOutputStream(), new Layout(9, 10));

        assertThatThrownBy(writer::finish).hasMessageContaining("measured");
    }

    /**
     * Checks that every page is used exactly once, and that every branch page has at least two children, as bbolt
     * requires.
     */
    private static final class PageChecker {
        private final byte[] file;
        private final BitSet used = new BitSet();

        PageChecker(byte[] file) {
            this.file = file;
        }

        void assertEachPageUsedOnce() {
            used.set(0, 3);
            checkPage(BoltFormat.getLong(file, BoltFormat.HEADER_BYTES + 16));
            assertThat(used.cardinality()).isEqualTo(file.length / BoltFormat.PAGE_BYTES);
        }

        private void checkPage(long id) {
            int page = (int) id * BoltFormat.PAGE_BYTES;
            for (int i = 0; i <= BoltFormat.getInt(file, page + 12); i++) {
                assertThat(used.get((int) id + i))
                        .as("page %s is already in use", id + i)
                        .isFalse();
                used.set((int) id + i);
            }
            int count = BoltFormat.getShort(file, page + 10);
            boolean isBranch = BoltFormat.getShort(file, page + 8) == BoltFormat.BRANCH;
            assertThat(isBranch && count < 2).as("page %s has one child", id).isFalse();
            for (int i = 0; i < count; i++) {
                int element = page + BoltFormat.HEADER_BYTES + i * BoltFormat.ELEMENT_BYTES;
                if (isBranch) {
                    checkPage(BoltFormat.getLong(file, element + 8));
                } else if (BoltFormat.getInt(file, element) == BoltFormat.IS_BUCKET) {
                    int value = element + BoltFormat.getInt(file, element + 4) + BoltFormat.getInt(file, element + 8);
                    if (BoltFormat.getLong(file, value) != 0) {
                        checkPage(BoltFormat.getLong(file, value));
                    }
                }
            }
        }
    }
}
