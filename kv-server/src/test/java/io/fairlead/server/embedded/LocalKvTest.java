package io.fairlead.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Tests in-process access to the store of an embedded member. */
@KvCluster
class LocalKvTest {
    private static final ValueCodec<Integer> NUMBER = ValueCodec.of(
            number -> ValueCodec.TEXT.encode(String.valueOf(number)),
            bytes -> Integer.valueOf(ValueCodec.TEXT.decode(bytes)));

    private LocalKv store;
    private KvMap<Integer> ages;

    @BeforeEach
    void openStore(EmbeddedKv kv, TestInfo test) {
        store = kv.members().get(0).store();
        ages = store.map(test.getDisplayName() + "/", NUMBER);
    }

    private static <T> T awaitResult(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    @Test
    void values_are_stored_listed_and_removed() throws Exception {
        long first = awaitResult(ages.put("ben", 42));
        awaitResult(ages.put("ann", 7));

        assertThat(awaitResult(ages.get("ben"))).contains(new KvEntry<>("ben", 42, first));
        assertThat(awaitResult(ages.all())).extracting(KvEntry::key).containsExactly("ann", "ben");
        assertThat(awaitResult(ages.remove("ben"))).isTrue();
        assertThat(awaitResult(ages.remove("ben"))).isFalse();
        assertThat(awaitResult(ages.get("ben"))).isEmpty();
    }

    @Test
    void conditional_write_fails_if_the_value_has_changed() throws Exception {
        assertThat(awaitResult(ages.putIfAbsent("ann", 7))).isTrue();
        assertThat(awaitResult(ages.putIfAbsent("ann", 8))).isFalse();
        KvEntry<Integer> read = awaitResult(ages.get("ann")).orElseThrow();

        assertThat(awaitResult(ages.replace(read, 8))).isTrue();
        assertThat(awaitResult(ages.replace(read, 9))).isFalse();
        assertThat(awaitResult(ages.get("ann")).orElseThrow().value()).isEqualTo(8);
    }

    @Test
    void watch_delivers_every_change_after_its_start_revision() throws Exception {
        long known = awaitResult(ages.put("ann", 1));
        awaitResult(ages.put("ann", 2));
        BlockingQueue<String> received = new LinkedBlockingQueue<>();

        KvWatch watch = ages.watch(known, new KvListener<>() {
            @Override
            public void put(KvEntry<Integer> entry) {
                received.add(entry.key() + "=" + entry.value());
            }

            @Override
            public void removed(String key, long revision) {
                received.add(key + " is gone");
            }
        });

        awaitResult(ages.put("ben", 3));
        awaitResult(ages.remove("ann"));
        assertThat(List.of(awaitNextEvent(received), awaitNextEvent(received), awaitNextEvent(received)))
                .containsExactly("ann=2", "ben=3", "ann is gone");
        watch.close();
    }

    private static String awaitNextEvent(BlockingQueue<String> queue) throws InterruptedException {
        return String.valueOf(queue.poll(60, TimeUnit.SECONDS));
    }

    @Test
    void closing_a_lease_deletes_its_keys() throws Exception {
        KvLease lease = awaitResult(store.lease(Duration.ofMinutes(10)));
        awaitResult(ages.put("ann", 7, lease));
        assertThat(awaitResult(ages.get("ann"))).isPresent();

        lease.close();

        Awaitility.await("the value is gone")
                .atMost(Duration.ofSeconds(60))
                .until(() -> awaitResult(ages.get("ann")).isEmpty());
        assertThat(lease.ended()).isDone();
    }

    @Test
    void lock_request_that_timed_out_is_withdrawn() throws Exception {
        Duration ttl = Duration.ofMinutes(10);
        KvLock first = awaitResult(store.tryLock("job", ttl, Duration.ZERO)).orElseThrow();
        CompletableFuture<KvLock> abandoned = store.lock("job", ttl).toCompletableFuture();
        assertThat(awaitResult(store.tryLock("job", ttl, Duration.ofMillis(1)))).isEmpty();
        Throwable timeout =
                awaitResult(abandoned.orTimeout(1, TimeUnit.MILLISECONDS).handle((lock, failure) -> failure));
        assertThat(timeout).isInstanceOf(TimeoutException.class);

        first.close();

        awaitResult(store.lock("job", ttl)).close();
    }

    @Test
    void lock_waits_for_a_client_of_the_etcd_lock_service(EmbeddedKv kv) throws Exception {
        HttpTester http = AdapterSupport.httpClientFor(kv.members().get(0));
        Duration ttl = Duration.ofMinutes(10);
        var held = http.send("POST", "/v3/lock/lock", "{\"name\":\"ZXRjZA==\"}").json();
        CompletableFuture<KvLock> waiter = store.lock("etcd", ttl).toCompletableFuture();
        assertThat(awaitResult(store.tryLock("etcd", ttl, Duration.ZERO))).isEmpty();
        assertThat(waiter).isNotDone();

        http.send("POST", "/v3/lock/unlock", "{\"key\":" + held.path("key") + "}");

        try (KvLock lock = awaitResult(waiter)) {
            assertThat(lock.fencingToken())
                    .isGreaterThan(held.path("header").path("revision").asLong());
        }
    }

    @Test
    @Tag("extended") // A pause longer than the TTL would expire the lease.
    void open_lease_outlives_its_ttl() throws Exception {
        try (KvLease lease = awaitResult(store.lease(Duration.ofSeconds(2)))) {
            awaitResult(ages.put("ann", 7, lease));

            Awaitility.await("more than twice the TTL has passed")
                    .pollDelay(Duration.ofSeconds(5))
                    .until(() -> true);

            assertThat(awaitResult(ages.get("ann"))).isPresent();
            assertThat(lease.ended()).isNotDone();
        }
    }

    @Test
    void lock_is_exclusive_and_its_fencing_token_increases() throws Exception {
        KvLock first = awaitResult(store.lock("report", Duration.ofMinutes(10)));
        CompletableFuture<KvLock> second =
                store.lock("report", Duration.ofMinutes(10)).toCompletableFuture();
        awaitResult(ages.put("time passes", 1));
        assertThat(second).isNotDone();

        first.close();

        try (KvLock next = awaitResult(second)) {
            assertThat(next.fencingToken()).isGreaterThan(first.fencingToken());
        }
    }
}
