package io.fairlead.kv;

import static io.fairlead.kv.TestStore.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeRequest;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests reads at past revisions of a few keys with many versions. Every version must be found, although the history
 * index contains only some of them.
 */
class PastReadsTest {
    /** Keys that are adjacent in the history index, with and without the zero byte that the index escapes. */
    private static final List<String> KEYS = List.of("a", "a\0", "ab", "b", "rare");

    @TempDir
    Path directory;

    private final TreeMap<Long, List<KeyValue>> statesByRevision = new TreeMap<>();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    @Tag("extended")
    void read_at_a_past_revision_returns_the_state_at_that_revision(long seed) {
        Random random = new Random(seed);
        try (TestStore store = new TestStore(directory)) {
            applyRandomChanges(store, random, 300);
            checkPastRevisions(store);

            long compacted = random.nextLong(100, 200);
            store.compact(compacted);
            statesByRevision.headMap(compacted).clear();
            int hash = hashAfterCompactedRevision(store);
            store.store().compacted(compacted).toCompletableFuture().join();
            assertThat(hashAfterCompactedRevision(store)).isEqualTo(hash);

            store.reopen();
            applyRandomChanges(store, random, 100);
            checkPastRevisions(store);
        }
    }

    private void applyRandomChanges(TestStore store, Random random, int times) {
        for (int i = 0; i < times; i++) {
            String key = KEYS.get(random.nextInt(random.nextInt(8) == 0 ? KEYS.size() : KEYS.size() - 1));
            int choice = random.nextInt(40);
            if (choice == 0) {
                store.delete(DeleteRangeRequest.newBuilder().setKey(bytes(key)));
            } else {
                store.put(key, i + "large".repeat(choice == 1 ? 2000 : choice < 6 ? 300 : 0));
            }
            statesByRevision.put(
                    store.store().currentRevision(),
                    store.range(allKeysRequest()).getKvsList());
        }
    }

    private void checkPastRevisions(TestStore store) {
        for (Map.Entry<Long, List<KeyValue>> state : statesByRevision.entrySet()) {
            long revision = state.getKey();
            assertThat(store.range(allKeysRequest().setRevision(revision)).getKvsList())
                    .as("all keys at %d", revision)
                    .isEqualTo(state.getValue());
            for (String key : KEYS) {
                RangeRequest.Builder singleKey = RangeRequest.newBuilder().setKey(bytes(key));
                assertThat(store.range(singleKey.setRevision(revision)).getKvsList())
                        .as("%s at %d", key, revision)
                        .isEqualTo(state.getValue().stream()
                                .filter(version -> version.getKey().equals(bytes(key)))
                                .toList());
            }
        }
    }

    @Test
    void compaction_does_not_change_the_hash_at_the_compacted_revision() {
        try (TestStore store = new TestStore(directory)) {
            applyRandomChanges(store, new Random(4), 50);
            byte[] before = store.store().hashKv(20).body();

            store.compact(20);
            store.store().compacted(20).toCompletableFuture().join();

            assertThat(store.store().hashKv(20).body()).isEqualTo(before);
        }
    }

    private int hashAfterCompactedRevision(TestStore store) {
        return Arrays.hashCode(
                store.store().hashKv(statesByRevision.firstKey() + 1).body());
    }

    private static RangeRequest.Builder allKeysRequest() {
        return RangeRequest.newBuilder().setKey(bytes("\0")).setRangeEnd(bytes("\0"));
    }
}
