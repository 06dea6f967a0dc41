package io.fairlead.kv.bolt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that corrupt bbolt files are rejected with a message that describes the corruption. */
class BoltFileTest {
    private static final int PAGE = BoltFormat.PAGE_BYTES;

    @TempDir
    Path directory;

    private Path path;
    private byte[] file = {};
    /** The file offset of the only bucket's root page, which is a branch page. */
    private int root;

    @BeforeEach
    void writeValidFile() throws IOException {
        path = directory.resolve("test.db");
        Buckets buckets = new Buckets();
        for (int i = 0; i < 50; i++) {
            buckets.getOrCreateBucket("b").put(new byte[] {(byte) i}, new byte[1_000]);
        }
        buckets.writeTo(path);
        file = Files.readAllBytes(path);
        root = file.length - 2 * PAGE;
    }

    private void assertRejected(String... messageParts) throws IOException {
        Files.write(path, file);
        assertThatThrownBy(() -> Buckets.read(path))
                .isInstanceOf(CorruptFileException.class)
                .hasMessageContaining(path.toString())
                .hasMessageContainingAll(messageParts);
    }

    private void overwritePageHeader(int page, int flags, int count) {
        byte[] header = new byte[BoltFormat.HEADER_BYTES];
        BoltFormat.putHeader(header, page, flags, count, 0);
        System.arraycopy(header, 0, file, page * PAGE, header.length);
    }

    @Test
    void truncated_file_is_rejected() throws IOException {
        file = Arrays.copyOf(file, file.length - 1);

        assertRejected("it is truncated: it has " + file.length + " bytes");
    }

    @Test
    void file_without_the_bbolt_magic_number_is_rejected() throws IOException {
        file = "what is this?".repeat(1_000).getBytes(StandardCharsets.US_ASCII);

        assertRejected("the bbolt magic number is missing");
    }

    @Test
    void empty_file_is_rejected() throws IOException {
        file = new byte[0];

        assertRejected("first meta page");
    }

    @Test
    void misplaced_page_is_rejected() throws IOException {
        System.arraycopy(file, 4 * PAGE, file, 3 * PAGE, PAGE);

        assertRejected("page 3 has the header of page 4");
    }

    @Test
    void zeroed_page_is_rejected() throws IOException {
        Arrays.fill(file, 5 * PAGE, 6 * PAGE, (byte) 0);

        assertRejected("page 5 has the header of page 0");
    }

    @Test
    void branch_page_that_references_itself_is_rejected() throws IOException {
        BoltFormat.putLong(file, root + BoltFormat.HEADER_BYTES + 8, root / PAGE);

        assertRejected("page " + root / PAGE, "levels deep");
    }

    @Test
    void branch_page_that_is_its_own_only_child_is_rejected() throws IOException {
        overwritePageHeader(root / PAGE, BoltFormat.BRANCH, 1);
        BoltFormat.putLong(file, root + BoltFormat.HEADER_BYTES + 8, root / PAGE);

        assertRejected("levels deep");
    }

    @Test
    void value_longer_than_its_page_is_rejected() throws IOException {
        BoltFormat.putInt(file, 3 * PAGE + BoltFormat.HEADER_BYTES + 12, 5_000);

        assertRejected("page 3 has 4096 bytes", "value of element 0", "5000");
    }

    @Test
    void value_length_of_4_gib_is_rejected() throws IOException {
        BoltFormat.putInt(file, 3 * PAGE + BoltFormat.HEADER_BYTES + 12, -1);

        assertRejected("page 3", "4294967295");
    }

    @Test
    void overflow_pages_beyond_the_end_of_the_file_are_rejected() throws IOException {
        BoltFormat.putInt(file, 3 * PAGE + 12, Integer.MAX_VALUE);

        assertRejected("page 3 has 2147483647 overflow pages");
    }

    @Test
    void element_count_that_exceeds_the_page_size_is_rejected() throws IOException {
        overwritePageHeader(3, BoltFormat.LEAF, 0xFFFF);

        assertRejected("page 3", "too few for 65535 elements");
    }

    @Test
    void file_is_readable_if_one_meta_page_is_intact() throws IOException {
        for (Consumer<byte[]> corruption : List.<Consumer<byte[]>>of(
                bytes -> Arrays.fill(bytes, 0, PAGE, (byte) 7),
                bytes -> bytes[PAGE + BoltFormat.HEADER_BYTES + 20]++)) {
            byte[] corrupt = file.clone();
            corruption.accept(corrupt);
            Files.write(path, corrupt);

            assertThat(Buckets.read(path).getOrCreateBucket("b")).hasSize(50);
        }
    }

    @Test
    void digest_of_a_snapshot_is_checked() throws Exception {
        byte[] digest = MessageDigest.getInstance("SHA-256").digest(file);
        byte[] snapshot = Arrays.copyOf(file, file.length + digest.length);
        System.arraycopy(digest, 0, snapshot, file.length, digest.length);

        assertThat(writeAndCheckDigest(file)).isFalse();
        assertThat(writeAndCheckDigest(snapshot)).isTrue();
        snapshot[4 * PAGE - 1]++;
        assertThatThrownBy(() -> writeAndCheckDigest(snapshot)).hasMessageContaining("SHA-256 checksum");
    }

    private boolean writeAndCheckDigest(byte[] bytes) throws IOException {
        Files.write(path, bytes);
        try (BoltFile bolt = BoltFile.open(path)) {
            return bolt.checkDigest();
        }
    }

    /** Reading may succeed, because only the snapshot's SHA-256 digest detects corruption inside values. */
    @Property(seed = "1", tries = 200)
    @Tag("extended")
    void reading_a_randomly_corrupted_file_succeeds_or_reports_corruption(@ForAll long seed) throws IOException {
        Random random = new Random(seed);
        Path corrupt = Files.createTempFile("damaged", ".db");
        try {
            Buckets.random(random, 60).writeTo(corrupt);
            byte[] bytes = Files.readAllBytes(corrupt);
            for (int i = 1 + random.nextInt(20); i > 0; i--) {
                int page = random.nextInt(bytes.length / PAGE) * PAGE;
                int offset = page + random.nextInt(random.nextBoolean() ? 64 : PAGE);
                bytes[offset] = (byte) random.nextInt();
            }
            Files.write(corrupt, random.nextInt(10) == 0 ? Arrays.copyOf(bytes, random.nextInt(bytes.length)) : bytes);

            Buckets.read(corrupt);
        } catch (CorruptFileException e) {
            assertThat(e).hasMessageContaining(corrupt.toString());
        } finally {
            Files.delete(corrupt);
        }
    }
}
