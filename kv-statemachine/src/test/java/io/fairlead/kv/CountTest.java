package io.fairlead.kv;

import static io.fairlead.kv.TestStore.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import io.fairlead.raft.spi.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares range counts with a sorted set, using enough keys that the count buckets are split, merged and removed. */
class CountTest {
    private static final int KEYS = 20_000;

    @TempDir
    Path directory;

    private final NavigableSet<String> expected = new TreeSet<>();
    private final List<NavigableSet<String>> past = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    @Tag("extended")
    void counts_stay_correct_under_random_puts_and_deletes(long seed) {
        Random random = new Random(seed);
        try (TestStore store = new TestStore(directory)) {
            for (int round = 0; round < 60; round++) {
                applyRandomChanges(store, random);
                for (int i = 0; i < 20; i++) {
                    String from = key(random);
                    String to = random.nextInt(5) == 0 ? "\0" : key(random);
                    assertThat(countKeysInRange(store, from, to, 0)).isEqualTo(expectedCount(expected, from, to));
                }
                if (round % 20 == 19) {
                    store.reopen();
                }
            }
        }
    }

    @Test
    void counts_are_correct_at_every_past_revision() {
        Random random = new Random(7);
        try (TestStore store = new TestStore(directory)) {
            past.add(new TreeSet<>());
            past.add(new TreeSet<>());
            for (int i = 0; i < 400; i++) {
                String key = "k%02d".formatted(random.nextInt(60));
                if (random.nextInt(3) == 0) {
                    if (store.delete(DeleteRangeRequest.newBuilder().setKey(bytes(key)))
                                    .getDeleted()
                            > 0) {
                        expected.remove(key);
                        past.add(new TreeSet<>(expected));
                    }
                } else {
                    store.put(key, "v");
                    expected.add(key);
                    past.add(new TreeSet<>(expected));
                }
            }
            for (int revision = 1; revision < past.size(); revision++) {
                assertThat(countKeysInRange(store, "k1", "k4", revision))
                        .as("revision %s", revision)
                        .isEqualTo(expectedCount(past.get(revision), "k1", "k4"));
            }
        }
    }

    @Test
    void count_in_a_transaction_includes_earlier_changes_of_its_batch() throws IOException {
        Random random = new Random(11);
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        RangeRequest.Builder range =
                RangeRequest.newBuilder().setKey(bytes("k1")).setRangeEnd(bytes("k8"));
        txn.addSuccessBuilder().setRequestRange(range.clone().setCountOnly(true));
        txn.addSuccessBuilder().setRequestRange(range.clone().setLimit(1));
        try (TestStore store = new TestStore(directory)) {
            for (int round = 0; round < 40; round++) {
                List<Command> batch = new ArrayList<>();
                for (int i = 0; i < 6; i++) {
                    String key = "k" + random.nextInt(10);
                    if (random.nextInt(3) == 0) {
                        batch.add(store.nextCommand(
                                KvCommand.Kind.DELETE_RANGE,
                                DeleteRangeRequest.newBuilder()
                                        .setKey(bytes(key))
                                        .build()));
                        expected.remove(key);
                    } else {
                        batch.add(putCommand(store, key));
                        expected.add(key);
                    }
                }
                batch.add(store.nextCommand(KvCommand.Kind.TXN, txn.build()));

                TxnResponse response = TxnResponse.parseFrom(
                        store.applyAll(batch).get(batch.size() - 1).body());

                long count = expectedCount(expected, "k1", "k8");
                assertThat(response.getResponsesList())
                        .map(op -> op.getResponseRange().getCount())
                        .containsExactly(count, count);
            }
        }
    }

    @Test
    void range_with_a_limit_counts_all_matching_keys() {
        try (TestStore store = new TestStore(directory)) {
            List<Command> batch = new ArrayList<>();
            for (int i = 0; i < 5000; i++) {
                batch.add(putCommand(store, "key%05d".formatted(i)));
            }
            store.applyAll(batch);

            RangeResponse response = store.range(RangeRequest.newBuilder()
                    .setKey(bytes("key00100"))
                    .setRangeEnd(bytes("key04100"))
                    .setLimit(3));

            assertThat(response.getKvsCount()).isEqualTo(3);
            assertThat(response.getMore()).isTrue();
            assertThat(response.getCount()).isEqualTo(4000);
        }
    }

    private void applyRandomChanges(TestStore store, Random random) {
        List<Command> batch = new ArrayList<>();
        int choice = random.nextInt(4);
        if (choice == 0) {
            String from = key(random);
            String to = key(random);
            DeleteRangeRequest delete = DeleteRangeRequest.newBuilder()
                    .setKey(bytes(from))
                    .setRangeEnd(bytes(to))
                    .build();
            batch.add(store.nextCommand(KvCommand.Kind.DELETE_RANGE, delete));
            if (from.compareTo(to) < 0) {
                expected.subSet(from, to).clear();
            }
        }
        int start = random.nextInt(KEYS);
        for (int i = random.nextInt(1500); i > 0; i--) {
            String key = choice == 1 ? key(start + i) : key(random);
            if (random.nextInt(4) == 0) {
                DeleteRangeRequest delete =
                        DeleteRangeRequest.newBuilder().setKey(bytes(key)).build();
                batch.add(store.nextCommand(KvCommand.Kind.DELETE_RANGE, delete));
                expected.remove(key);
            } else {
                batch.add(putCommand(store, key));
                expected.add(key);
            }
        }
        store.applyAll(batch);
    }

    private static Command putCommand(TestStore store, String key) {
        return store.nextCommand(
                KvCommand.Kind.PUT,
                PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes("v")).build());
    }

    private static long countKeysInRange(TestStore store, String from, String to, long revision) {
        return store.range(RangeRequest.newBuilder()
                        .setKey(bytes(from))
                        .setRangeEnd(bytes(to))
                        .setCountOnly(true)
                        .setRevision(revision))
                .getCount();
    }

    private static long expectedCount(NavigableSet<String> keys, String from, String to) {
        if (to.equals("\0")) {
            return keys.tailSet(from).size();
        }
        return from.compareTo(to) < 0 ? keys.subSet(from, to).size() : 0;
    }

    private static String key(Random random) {
        return key(random.nextInt(KEYS));
    }

    private static String key(int number) {
        return "key%05d".formatted(number % KEYS);
    }
}
