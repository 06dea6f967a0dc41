package io.fairlead.server.embedded;

import static io.fairlead.server.AdapterSupport.eventually;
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
    void open(EmbeddedKv kv, TestInfo test) {
        store = kv.members().get(0).store();
        ages = store.map(test.getDisplayName() + "/", NUMBER);
    }

    private static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    @Test
    void values_are_stored_listed_and_removed() throws Exception {
        long first = get(ages.put("ben", 42));
        get(ages.put("ann", 7));

        assertThat(get(ages.get("ben"))).contains(new KvEntry<>("ben", 42, first));
        assertThat(get(ages.all())).extracting(KvEntry::key).containsExactly("ann", "ben");
        assertThat(get(ages.remove("ben"))).isTrue();
        assertThat(get(ages.remove("ben"))).isFalse();
        assertThat(get(ages.get("ben"))).isEmpty();
    }

    @Test
    void of_two_who_change_the_same_value_one_is_told() throws Exception {
        assertThat(get(ages.putIfAbsent("ann", 7))).isTrue();
        assertThat(get(ages.putIfAbsent("ann", 8))).isFalse();
        KvEntry<Integer> read = get(ages.get("ann")).orElseThrow();

        assertThat(get(ages.replace(read, 8))).isTrue();
        assertThat(get(ages.replace(read, 9))).isFalse();
        assertThat(get(ages.get("ann")).orElseThrow().value()).isEqualTo(8);
    }

    @Test
    void a_watch_hears_of_each_change_behind_what_was_read() throws Exception {
        long known = get(ages.put("ann", 1));
        get(ages.put("ann", 2));
        BlockingQueue<String> heard = new LinkedBlockingQueue<>();

        KvWatch watch = ages.watch(known, new KvListener<>() {
            @Override
            public void put(KvEntry<Integer> entry) {
                heard.add(entry.key() + "=" + entry.value());
            }

            @Override
            public void removed(String key, long revision) {
                heard.add(key + " is gone");
            }
        });

        get(ages.put("ben", 3));
        get(ages.remove("ann"));
        assertThat(List.of(take(heard), take(heard), take(heard))).containsExactly("ann=2", "ben=3", "ann is gone");
        watch.close();
    }

    private static String take(BlockingQueue<String> queue) throws InterruptedException {
        return String.valueOf(queue.poll(60, TimeUnit.SECONDS));
    }

    @Test
    void what_has_a_lease_goes_when_that_is_closed() throws Exception {
        KvLease lease = get(store.lease(Duration.ofMinutes(10)));
        get(ages.put("ann", 7, lease));
        assertThat(get(ages.get("ann"))).isPresent();

        lease.close();

        Awaitility.await("the value is gone")
                .atMost(Duration.ofSeconds(60))
                .until(() -> get(ages.get("ann")).isEmpty());
        assertThat(lease.ended()).isDone();
    }

    @Test
    void open_lease_is_renewed_repeatedly(EmbeddedKv kv) throws Exception {
        EmbeddedMember member = kv.members().get(0);
        HttpTester http = AdapterSupport.http(member);
        long id = get(store.lease(Duration.ofHours(1))).id();
        long grantedNanos = System.nanoTime();

        // This handle renews as often as for a TTL of 2 s, while the real TTL is too long to expire during a pause.
        try (KvLease lease = new KvLease(member.server().replica(), id, Duration.ofSeconds(2))) {
            eventually(() -> {
                Duration elapsed = Duration.ofNanos(System.nanoTime() - grantedNanos);
                long remainingSeconds = http.send("POST", "/v3/lease/timetolive", "{\"ID\":\"" + id + "\"}")
                        .json()
                        .path("TTL")
                        .asLong();
                assertThat(elapsed.plusSeconds(remainingSeconds))
                        .as("time from the grant to the expiry")
                        .isGreaterThan(Duration.ofHours(1).plusSeconds(2));
            });
            assertThat(lease.ended()).isNotDone();
        }
    }

    @Test
    @Tag("extended") // A pause longer than the TTL would expire the lease.
    void a_lease_outlives_its_time_while_the_program_runs() throws Exception {
        try (KvLease lease = get(store.lease(Duration.ofSeconds(2)))) {
            get(ages.put("ann", 7, lease));

            Awaitility.await("more than twice the TTL has passed")
                    .pollDelay(Duration.ofSeconds(5))
                    .until(() -> true);

            assertThat(get(ages.get("ann"))).isPresent();
            assertThat(lease.ended()).isNotDone();
        }
    }

    @Test
    void a_lock_has_one_holder_and_the_next_one_a_greater_number() throws Exception {
        KvLock first = get(store.lock("report", Duration.ofMinutes(10)));
        CompletableFuture<KvLock> second =
                store.lock("report", Duration.ofMinutes(10)).toCompletableFuture();
        get(ages.put("time passes", 1));
        assertThat(second).isNotDone();

        first.close();

        try (KvLock next = get(second)) {
            assertThat(next.fence()).isGreaterThan(first.fence());
        }
    }
}
