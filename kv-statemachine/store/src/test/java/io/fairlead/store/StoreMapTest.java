package io.fairlead.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.kv.KvCommand;
import io.fairlead.kv.proto.CompactionRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Tests maps, transactions, counters and watches on three members. */
class StoreMapTest {
    private static final Lifetime ONE_HOUR = Lifetime.of(Duration.ofHours(1));
    private static StoreCluster cluster;

    private FairleadStore store;
    private String name;
    private StoreMap<String> map;

    @BeforeAll
    static void start(@TempDir Path directory) {
        cluster = StoreCluster.start(directory, 3, builder -> builder.leaseTtl(Duration.ofMinutes(10)));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void openMap(TestInfo test) {
        store = cluster.store(0);
        name = test.getDisplayName();
        map = store.map(name, Codec.STRING);
    }

    static void compact(FairleadStore store) {
        CompactionRequest request = CompactionRequest.newBuilder()
                .setRevision(store.member().revision())
                .build();
        store.member()
                .write(KvCommand.Kind.COMPACTION, request)
                .toCompletableFuture()
                .join();
    }

    static int countEntryLeases(FairleadStore store) {
        return store.member()
                .read(true, true, data -> {
                    List<Long> ids = new ArrayList<>();
                    data.leases(Long.MIN_VALUE, lease -> lease.id() < 0 && ids.add(lease.id()));
                    return ids.size();
                })
                .toCompletableFuture()
                .join();
    }

    private static void assertRefused(String message, Runnable call) {
        assertThatIllegalArgumentException().isThrownBy(call::run).withMessageContaining(message);
    }

    @Test
    void limits_can_be_reached_and_are_named_when_exceeded() {
        String key = "k".repeat(8192);
        String value = "v".repeat(1 << 20);
        map.put(key, value);
        assertThat(map.compareAndSet(key, value, value)).isTrue();
        Transaction large = store.transaction().put(map, "a", value).put(map, "b", value);
        assertRefused("bytes of keys and values", () -> large.put(map, "c", value));
        assertThat(large.put(map, "c", value.substring(1000)).commit()).isTrue();

        assertRefused("key has 8193 bytes", () -> map.get(key + "k"));
        assertRefused("value has 1048577 bytes", () -> map.put("a", value + "v"));
        assertRefused("name has 8192 bytes", () -> store.counter(key));
        assertRefused("key has an unpaired surrogate", () -> map.put("a\uD83D", ""));
        assertRefused("value has an unpaired surrogate", () -> map.put("a", "\uDE00"));
        assertRefused("page size", () -> map.list("", 0));
        assertRefused("time to live", () -> Lifetime.of(Duration.ZERO));
    }

    @Test
    void invalid_step_is_refused_and_leaves_the_transaction_usable() {
        Transaction transaction = store.transaction();
        IntStream.range(0, 128).forEach(i -> transaction.ifAbsent(map, "k" + i).put(map, "k" + i, ""));

        assertRefused("already changes the key \"k1\"", () -> transaction.remove(map.withLocalReads(), "k1"));
        assertRefused("128 changes", () -> transaction.remove(map, "x"));
        assertRefused("128 conditions", () -> transaction.ifAbsent(map, "x"));
        assertRefused("another store", () -> cluster.store(1).transaction().remove(map, "x"));
        assertThat(transaction.commit()).isTrue();
        assertThat(transaction.commit()).isFalse();
    }

    @Test
    void former_holder_of_a_lock_cannot_write() {
        Transaction fenced;
        try (FencedLock lock = store.lock(name)) {
            fenced = store.transaction().ifHeld(lock).put(map, "a", "");
            assertThat(fenced.commit()).isTrue();
        }
        try (FencedLock next = store.lock(name)) {
            assertThat(fenced.commit()).isFalse();
            assertRefused("another store", () -> cluster.store(1).transaction().ifHeld(next));
        }
    }

    @Test
    @Tag("extended")
    void entry_expires_but_not_early() {
        Duration ttl = Duration.ofMillis(1001);
        long start = System.nanoTime();
        map.withLifetime(Lifetime.of(ttl)).put("a", "");
        StoreCluster.await(() -> map.get("a").isEmpty());

        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(ttl);
        assertThat(Lifetime.of(ttl)).isEqualTo(Lifetime.of(Duration.ofSeconds(2)));
    }

    @Test
    void concurrent_rewrites_of_an_expiring_entry_leave_one_lease() {
        IntStream.range(0, 300)
                .mapToObj(i -> cluster.store(i % 3)
                        .map(name, Codec.STRING)
                        .withLifetime(ONE_HOUR)
                        .putAsync("a", ""))
                .toList()
                .forEach(CompletableFuture::join);
        assertThat(countEntryLeases(store)).isOne();

        map.remove("a");
        assertThat(countEntryLeases(store)).isZero();
    }

    @Test
    void entry_and_watch_end_with_their_member() throws Exception {
        StoreMap<String> theirs = cluster.store(2).map(name, Codec.STRING);
        theirs.withLifetime(Lifetime.MEMBER).put("a", "1");
        assertThat(map.compareAndSet("a", "1", "2")).isTrue();
        QueueListener<String> listener = new QueueListener<>();
        Watch watch = theirs.watch("quiet", 0, listener);

        cluster.restart(2).awaitReady(StoreCluster.HANG_GUARD);

        StoreCluster.await(() -> map.get("a").isEmpty());
        assertThat(((StoreException) listener.next()).reason()).isEqualTo(StoreException.Reason.CLOSED);
        assertThat(watch.isOpen()).isFalse();
    }

    @Test
    void additions_on_all_members_return_every_number_once() {
        List<CompletableFuture<Long>> results = IntStream.range(0, 600)
                .mapToObj(i -> cluster.store(i % 3).counter(name).incrementAndGetAsync())
                .toList();

        assertThat(results.stream().map(CompletableFuture::join).sorted().toList())
                .isEqualTo(LongStream.rangeClosed(1, 600).boxed().toList());
    }

    @Test
    void pages_show_one_revision_until_it_is_compacted() {
        List.of("a", "b", "c").forEach(key -> map.put(key, "old"));
        Page<String> first = map.list("", 1);
        store.transaction()
                .remove(map, "b")
                .put(map, "aa", "new")
                .put(map, "c", "new")
                .commit();

        assertThat(first.next().entries()).extracting(Entry::key).containsExactly("b");
        assertThat(first.next().next().entries()).extracting(Entry::value).containsExactly("old");
        compact(store);
        assertThatThrownBy(first::next)
                .isInstanceOfSatisfying(
                        StoreException.class, e -> assertThat(e.reason()).isEqualTo(StoreException.Reason.COMPACTED));
    }

    @Test
    void blocked_listeners_delay_no_other_watch() throws Exception {
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        List<Watch> watches = new ArrayList<>();
        try {
            for (int i = 0; i < 8; i++) {
                watches.add(map.watch("", new QueueListener<>() {
                    @Override
                    public void onSnapshot(Listing<String> snapshot) {
                        released.join();
                    }
                }));
            }
            QueueListener<String> listener = new QueueListener<>();
            watches.add(map.watchAsync("", listener).get(60, TimeUnit.SECONDS));
            long revision = map.put("a", "1");

            assertThat(((Listing<?>) listener.next()).entries()).isEmpty();
            assertThat(listener.next()).isEqualTo(new Change<>("a", Optional.of("1"), revision));
        } finally {
            released.complete(true);
            watches.forEach(Watch::close);
        }
    }

    @Test
    void throwing_codec_fails_the_read_and_ends_the_watch_off_the_threads_of_the_store() throws Exception {
        StoreMap<String> broken = store.map(name, Codec.of(Codec.STRING::encode, bytes -> {
            throw new IllegalStateException(Thread.currentThread().getName());
        }));
        QueueListener<String> listener = new QueueListener<>();
        Watch watch = broken.watch("", broken.list("").revision(), listener);
        broken.put("a", "");

        assertThatThrownBy(() -> broken.list(""))
                .hasMessage(Thread.currentThread().getName());
        assertThatThrownBy(() -> broken.getAsync("a").join()).hasMessageContaining("callback");
        assertThat((Throwable) listener.next()).hasMessageContaining("callback");
        assertThat(watch.isOpen()).isFalse();
    }
}
