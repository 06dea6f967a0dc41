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
    void what_was_written_is_read(@ForAll long seed) throws IOException {
        Path file = Files.createTempFile("buckets", ".db");
        try {
            Buckets written = Buckets.random(new Random(seed), 700);

            Layout layout = written.writeTo(file);

            assertThat(Files.size(file)).isEqualTo(layout.bytes());
            Buckets.read(file).assertEqualTo(written);
            new PageCheck(Files.readAllBytes(file)).run();
        } finally {
            Files.delete(file);
        }
    }

    @Test
    void a_file_without_buckets_is_one() throws IOException {
        Path file = directory.resolve("empty.db");

        new Buckets().writeTo(file);

        try (BoltFile bolt = BoltFile.open(file)) {
            assertThat(bolt.buckets()).isEmpty();
        }
    }

    @Test
    void keys_that_are_not_in_their_order_are_refused() throws IOException {
        BoltWriter writer = BoltWriter.measuring();
        writer.beginBucket("b");
        writer.put(new byte[] {2}, new byte[0], 0);

        assertThatThrownBy(() -> writer.put(new byte[] {2}, new byte[0], 0)).hasMessageContaining("order");
        assertThatThrownBy(() -> writer.put(new byte[0], new byte[0], 0)).hasMessageContaining("0 bytes");
    }

    @Test
    void a_file_that_is_not_as_it_was_measured_is_refused() throws IOException {
        BoltWriter writer = new BoltWriter(OutputStream.nullOutputStream(), new Layout(9, 10));

        assertThatThrownBy(writer::finish).hasMessageContaining("measured");
    }

    /**
     * Checks that every page is used exactly once, and that every branch page has at least two children, as bbolt
     * requires.
     */
    private static final class PageCheck {
        private final byte[] file;
        private final BitSet used = new BitSet();

        PageCheck(byte[] file) {
            this.file = file;
        }

        void run() {
            used.set(0, 3);
            check(Format.getLong(file, Format.HEADER_BYTES + 16));
            assertThat(used.cardinality()).isEqualTo(file.length / Format.PAGE_BYTES);
        }

        private void check(long id) {
            int page = (int) id * Format.PAGE_BYTES;
            for (int i = 0; i <= Format.getInt(file, page + 12); i++) {
                assertThat(used.get((int) id + i))
                        .as("page %s is already in use", id + i)
                        .isFalse();
                used.set((int) id + i);
            }
            int count = Format.getShort(file, page + 10);
            boolean isBranch = Format.getShort(file, page + 8) == Format.BRANCH;
            assertThat(isBranch && count < 2).as("page %s has one child", id).isFalse();
            for (int i = 0; i < count; i++) {
                int element = page + Format.HEADER_BYTES + i * Format.ELEMENT_BYTES;
                if (isBranch) {
                    check(Format.getLong(file, element + 8));
                } else if (Format.getInt(file, element) == Format.IS_BUCKET) {
                    int value = element + Format.getInt(file, element + 4) + Format.getInt(file, element + 8);
                    if (Format.getLong(file, value) != 0) {
                        check(Format.getLong(file, value));
                    }
                }
            }
        }
    }
}
