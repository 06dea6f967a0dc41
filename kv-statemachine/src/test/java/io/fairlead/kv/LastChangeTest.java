package io.fairlead.kv;

import static io.fairlead.kv.TestStore.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.PutRequest;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests finding the revision of the last change in a key range, before and after compaction. */
class LastChangeTest {
    private final TestStore store;

    LastChangeTest(@TempDir Path directory) {
        store = new TestStore(directory);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private static KeyRange prefixRange(String prefix) {
        return KeyRange.ofPrefix(bytes(prefix).toByteArray());
    }

    private long lastChangeRevision(KeyRange range) {
        return store.store().lastChange(List.of(range));
    }

    private long revision() {
        return store.store().currentRevision();
    }

    private boolean delete(String key) {
        return store.delete(DeleteRangeRequest.newBuilder().setKey(bytes(key))).getDeleted() > 0;
    }

    private void compact() {
        long revision = revision();
        store.compact(revision);
        store.store().compacted(revision).join();
        store.put("unrelated", ""); // Readers see the result of a compaction only after the next write.
    }

    @Test
    void last_change_revision_is_exact_under_random_writes_and_compactions() {
        Random random = new Random(1);
        List<String> keys = List.of("a", "a\0", "a/1", "a/2", "a/2/x", "ab", "b/1", "b/2", "c");
        Map<String, Long> changed = new HashMap<>();
        for (int step = 0; step < 300; step++) {
            String key = keys.get(random.nextInt(keys.size()));
            if (step % 50 == 49) {
                compact();
            } else if (random.nextInt(3) > 0) {
                store.put(key, "v");
                changed.put(key, revision());
            } else if (delete(key)) {
                changed.put(key, revision());
            }
            String start = List.of("a", "a/", "a/2", "b/", "c", "d").get(step % 6);
            assertThat(lastChangeRevision(prefixRange(start)))
                    .as("step %d, prefix %s", step, start)
                    .isEqualTo(keys.stream()
                            .filter(candidate -> candidate.startsWith(start))
                            .mapToLong(candidate -> changed.getOrDefault(candidate, 0L))
                            .max()
                            .orElse(0));
            assertThat(lastChangeRevision(KeyRange.of(bytes(key).toByteArray())))
                    .isEqualTo(changed.getOrDefault(key, 0L));
        }
    }

    @Test
    @Tag("extended")
    void many_compacted_deletions_do_not_affect_other_prefixes_after_a_restart() {
        store.put("config/old", "");
        delete("config/old");
        long configDeleted = revision();
        store.applyAll(IntStream.range(0, 5000)
                .mapToObj(i -> store.nextCommand(
                        KvCommand.Kind.PUT,
                        PutRequest.newBuilder().setKey(bytes("queue/" + i)).build()))
                .toList());
        store.delete(DeleteRangeRequest.newBuilder().setKey(bytes("queue/")).setRangeEnd(bytes("queue0")));
        long queueDeleted = revision();
        compact();
        store.reopen();

        assertThat(lastChangeRevision(prefixRange("config/"))).isEqualTo(configDeleted);
        assertThat(lastChangeRevision(prefixRange("other/"))).isZero();
        assertThat(IntStream.range(0, 5000).filter(i -> i % 37 == 0))
                .allMatch(i -> lastChangeRevision(prefixRange("queue/" + i)) == queueDeleted);
        assertThat(IntStream.range(0, 5000)
                        .filter(i -> lastChangeRevision(prefixRange("queue/" + i + "-")) == queueDeleted))
                .as("keys that never existed, but lie in a merged span")
                .hasSizeGreaterThan(2500);

        for (int i = 0; i < 5000; i += 100) {
            store.put("queue/" + i + "-", "");
            delete("queue/" + i + "-");
        }
        compact();

        assertThat(IntStream.range(0, 5000))
                .as("keys whose span has received later deletions")
                .allMatch(
                        i -> lastChangeRevision(KeyRange.of(bytes("queue/" + i).toByteArray())) >= queueDeleted);
    }
}
