package io.fairlead.kv.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HotVersionCacheTest {
    private final HotVersionCache hot = new HotVersionCache();
    private final StoredVersion found = new StoredVersion();
    private final byte[] buffer = new byte[4096];

    private static byte[] key(long number) {
        return ("key-" + number).getBytes(StandardCharsets.US_ASCII);
    }

    /** Encodes a key-value whose value repeats the low byte of its revision, so that a torn read is detectable. */
    private static byte[] encodeKeyValue(byte[] key, long mod, int valueBytes) {
        byte[] value = new byte[valueBytes];
        Arrays.fill(value, (byte) mod);
        return Records.encodeKeyValue(key, 2, mod, 3, ByteString.copyFrom(value), 0);
    }

    @Test
    void cached_version_is_visible_only_at_or_after_its_revision() {
        hot.put(key(1), encodeKeyValue(key(1), 7, 10), 4);

        assertThat(hot.find(key(1), 6, buffer, found)).isFalse();
        assertThat(hot.find(key(1), 7, buffer, found)).isTrue();
        assertThat(found.modRevision()).isEqualTo(7);
        assertThat(found.subRevision()).isEqualTo(4);
        assertThat(found.value()).containsOnly(7).hasSize(10);
        assertThat(hot.find(key(2), 7, buffer, found)).isFalse();
    }

    @Test
    void few_keys_are_evicted_while_the_cache_has_capacity() {
        for (int i = 0; i < 20_000; i++) {
            hot.put(key(i % 10_000), encodeKeyValue(key(i % 10_000), 1, 20), 0);
        }
        assertThat(IntStream.range(0, 10_000)
                        .filter(i -> hot.find(key(i), 1, buffer, found))
                        .count())
                .isGreaterThan(9_400);
    }

    @Test
    void keys_with_colliding_hashes_are_distinguished() {
        byte[] first = {0, 31};
        byte[] second = {1, 0};
        hot.put(first, encodeKeyValue(first, 1, 10), 0);
        assertThat(hot.find(second, 9, buffer, found)).isFalse();
        hot.put(second, encodeKeyValue(second, 2, 10), 0);
        hot.put(first, encodeKeyValue(first, 3, 10), 0);
        assertThat(hot.find(first, 9, buffer, found)).isTrue();
        assertThat(found.modRevision()).isEqualTo(3);
    }

    @Test
    void deleted_or_oversized_version_is_removed_from_the_cache() {
        hot.put(key(1), encodeKeyValue(key(1), 7, 10), 0);
        hot.remove(key(1));
        assertThat(hot.find(key(1), 9, buffer, found)).isFalse();

        hot.put(key(1), encodeKeyValue(key(1), 8, 10), 0);
        hot.put(key(1), encodeKeyValue(key(1), 9, 600), 0);
        assertThat(hot.find(key(1), 9, buffer, found)).isFalse();
    }

    @Test
    void overfull_cache_never_returns_a_stale_version() {
        int hits = 0;
        for (int revision = 1; revision <= 100_000; revision++) {
            byte[] key = key(revision % 30_000);
            hot.put(key, encodeKeyValue(key, revision, 20), 0);
        }
        for (int number = 0; number < 30_000; number++) {
            if (hot.find(key(number), Long.MAX_VALUE, buffer, found)) {
                hits++;
                assertThat(found.modRevision()).isEqualTo((100_000 - number) / 30_000 * 30_000 + number);
            }
        }
        assertThat(hits).isBetween(8_000, 16_384);
    }

    /** With one key, readers race with nearly every write. With many keys, the cache's tables grow during the reads. */
    @ParameterizedTest
    @ValueSource(ints = {1, 300})
    @Tag("extended")
    void concurrent_readers_never_see_a_torn_or_stale_version(int keys) throws Exception {
        long revisions = 300_000;
        AtomicLong published = new AtomicLong();
        ExecutorService readers = Executors.newFixedThreadPool(2);
        List<Future<Long>> hits = new ArrayList<>();
        for (int reader = 0; reader < 2; reader++) {
            hits.add(readers.submit(() -> {
                byte[] target = new byte[4096];
                StoredVersion version = new StoredVersion();
                long found = 0;
                for (long number = 0, view = 0; view < revisions; number++) {
                    view = published.get();
                    long newest = view - Math.floorMod(view - number, (long) keys);
                    if (hot.find(key(number % keys), view, target, version)) {
                        found++;
                        assertThat(version.modRevision()).isEqualTo(newest);
                        assertThat(version.value()).containsOnly((byte) newest);
                    }
                }
                return found;
            }));
        }
        for (long revision = 1; revision <= revisions; revision++) {
            byte[] key = key(revision % keys);
            hot.put(key, encodeKeyValue(key, revision, 400 + (int) (revision % 7)), 0);
            published.set(revision);
        }
        readers.shutdown();
        assertThat(readers.awaitTermination(60, TimeUnit.SECONDS)).isTrue();
        for (Future<Long> count : hits) {
            assertThat(count.get()).isPositive();
        }
    }
}
