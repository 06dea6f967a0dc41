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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that corrupt bbolt files are rejected with a message that describes the corruption. */
class BoltFileTest {
    private static final int PAGE = Format.PAGE_BYTES;

    @TempDir
    Path directory;

    private Path path;
    private byte[] file = {};
    /** The file offset of the only bucket's root page, which is a branch page. */
    private int root;

    @BeforeEach
    void write() throws IOException {
        path = directory.resolve("test.db");
        Buckets buckets = new Buckets();
        for (int i = 0; i < 50; i++) {
            buckets.bucket("b").put(new byte[] {(byte) i}, new byte[1_000]);
        }
        buckets.writeTo(path);
        file = Files.readAllBytes(path);
        root = file.length - 2 * PAGE;
    }

    private void assertRefused(String... words) throws IOException {
        Files.write(path, file);
        assertThatThrownBy(() -> Buckets.read(path))
                .isInstanceOf(DamagedFileException.class)
                .hasMessageContaining(path.toString())
                .hasMessageContainingAll(words);
    }

    private void putHeader(int page, int flags, int count) {
        byte[] header = new byte[Format.HEADER_BYTES];
        Format.putHeader(header, page, flags, count, 0);
        System.arraycopy(header, 0, file, page * PAGE, header.length);
    }

    @Test
    void one_that_is_too_short() throws IOException {
        file = Arrays.copyOf(file, file.length - 1);

        assertRefused("it is truncated: it has " + file.length + " bytes");
    }

    @Test
    void one_that_is_no_database() throws IOException {
        file = "what is this?".repeat(1_000).getBytes(StandardCharsets.US_ASCII);

        assertRefused("the bbolt magic number is missing");
    }

    @Test
    void an_empty_one() throws IOException {
        file = new byte[0];

        assertRefused("first meta page");
    }

    @Test
    void a_page_in_the_wrong_place() throws IOException {
        System.arraycopy(file, 4 * PAGE, file, 3 * PAGE, PAGE);

        assertRefused("page 3 has the header of page 4");
    }

    @Test
    void a_page_of_zeros() throws IOException {
        Arrays.fill(file, 5 * PAGE, 6 * PAGE, (byte) 0);

        assertRefused("page 5 has the header of page 0");
    }

    @Test
    void a_branch_that_leads_to_itself() throws IOException {
        Format.putLong(file, root + Format.HEADER_BYTES + 8, root / PAGE);

        assertRefused("page " + root / PAGE, "levels deep");
    }

    @Test
    void a_branch_with_nothing_but_itself() throws IOException {
        putHeader(root / PAGE, Format.BRANCH, 1);
        Format.putLong(file, root + Format.HEADER_BYTES + 8, root / PAGE);

        assertRefused("levels deep");
    }

    @Test
    void a_value_that_is_longer_than_the_page() throws IOException {
        Format.putInt(file, 3 * PAGE + Format.HEADER_BYTES + 12, 5_000);

        assertRefused("page 3 has 4096 bytes", "value of element 0", "5000");
    }

    @Test
    void a_length_that_no_value_has() throws IOException {
        Format.putInt(file, 3 * PAGE + Format.HEADER_BYTES + 12, -1);

        assertRefused("page 3", "4294967295");
    }

    @Test
    void a_page_that_goes_on_behind_the_end() throws IOException {
        Format.putInt(file, 3 * PAGE + 12, Integer.MAX_VALUE);

        assertRefused("page 3 has 2147483647 overflow pages");
    }

    @Test
    void more_elements_than_there_is_room_for() throws IOException {
        putHeader(3, Format.LEAF, 0xFFFF);

        assertRefused("page 3", "too few for 65535 elements");
    }

    @Test
    void one_good_first_page_is_enough() throws IOException {
        for (Consumer<byte[]> damage : List.<Consumer<byte[]>>of(
                bytes -> Arrays.fill(bytes, 0, PAGE, (byte) 7), bytes -> bytes[PAGE + Format.HEADER_BYTES + 20]++)) {
            byte[] damaged = file.clone();
            damage.accept(damaged);
            Files.write(path, damaged);

            assertThat(Buckets.read(path).bucket("b")).hasSize(50);
        }
    }

    @Test
    void the_digest_of_a_snapshot_is_checked() throws Exception {
        byte[] digest = MessageDigest.getInstance("SHA-256").digest(file);
        byte[] snapshot = Arrays.copyOf(file, file.length + digest.length);
        System.arraycopy(digest, 0, snapshot, file.length, digest.length);

        assertThat(hasDigest(file)).isFalse();
        assertThat(hasDigest(snapshot)).isTrue();
        snapshot[4 * PAGE - 1]++;
        assertThatThrownBy(() -> hasDigest(snapshot)).hasMessageContaining("SHA-256 checksum");
    }

    private boolean hasDigest(byte[] bytes) throws IOException {
        Files.write(path, bytes);
        try (BoltFile bolt = BoltFile.open(path)) {
            return bolt.checkDigest();
        }
    }

    /** Reading may succeed, because only the snapshot's SHA-256 digest detects corruption inside values. */
    @Property(seed = "1", tries = 200)
    void whatever_is_damaged_the_end_is_reached(@ForAll long seed) throws IOException {
        Random random = new Random(seed);
        Path damaged = Files.createTempFile("damaged", ".db");
        try {
            Buckets.random(random, 60).writeTo(damaged);
            byte[] bytes = Files.readAllBytes(damaged);
            for (int i = 1 + random.nextInt(20); i > 0; i--) {
                int page = random.nextInt(bytes.length / PAGE) * PAGE;
                int place = page + random.nextInt(random.nextBoolean() ? 64 : PAGE);
                bytes[place] = (byte) random.nextInt();
            }
            Files.write(damaged, random.nextInt(10) == 0 ? Arrays.copyOf(bytes, random.nextInt(bytes.length)) : bytes);

            Buckets.read(damaged);
        } catch (DamagedFileException e) {
            assertThat(e).hasMessageContaining(damaged.toString());
        } finally {
            Files.delete(damaged);
        }
    }
}
