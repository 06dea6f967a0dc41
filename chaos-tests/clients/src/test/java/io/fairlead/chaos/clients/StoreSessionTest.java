package io.fairlead.chaos.clients;

import static io.fairlead.chaos.clients.Deployment.HANG_GUARD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fairlead.store.ClientBuilder;
import io.fairlead.store.Codec;
import io.fairlead.store.FairleadStore;
import io.fairlead.store.FencedLock;
import io.fairlead.store.Lifetime;
import io.fairlead.store.ReentrantFencedLock;
import io.fairlead.store.StoreMap;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store client behind one load balancer for three servers. */
@Tag("extended")
class StoreSessionTest {
    @TempDir
    static Path files;

    private static Deployment servers;
    private static String token;

    private Balancer balancer;
    private FairleadStore store;

    @BeforeAll
    static void start() throws Exception {
        servers = new Deployment(files, 3);
        token = servers.createToken("app");
    }

    @AfterAll
    static void stop() {
        servers.close();
    }

    @BeforeEach
    void connectToTheLeader() throws IOException {
        balancer = new Balancer("127.0.0.1", servers.ports);
        store = Deployment.connect(files, "127.0.0.1:" + balancer.port())
                .token(token)
                .leaseTtl(Duration.ofSeconds(20))
                .open();
        store.awaitReady(HANG_GUARD);
        await().atMost(HANG_GUARD)
                .until(() -> balancer.connectedPorts().stream()
                        .map(servers.ports::indexOf)
                        .toList()
                        .equals(List.of(servers.leader())));
    }

    @AfterEach
    void disconnect() throws IOException {
        store.close();
        balancer.close();
    }

    @Test
    void writes_whose_responses_are_lost_are_applied_once_and_in_order_and_locks_stay() {
        FencedLock held = store.lock("held");
        balancer.hungConnections.set(3);
        balancer.loseResponses();

        var large = store.map("large", Codec.BYTES).putIfAbsentAsync("a", new byte[1 << 20]);
        assertThat(large).succeedsWithin(HANG_GUARD).isEqualTo(true);
        balancer.loseResponses();
        var sums = Stream.generate(() -> store.counter("lost").addAndGetAsync(1))
                .limit(1_000)
                .toList();

        assertThat(sums.stream().map(sum -> sum.join().intValue()))
                .isEqualTo(IntStream.rangeClosed(1, 1_000).boxed().toList());
        assertThat(held.isHeld()).isTrue();
    }

    @Test
    void write_on_a_paused_server_does_not_overwrite_a_later_one() {
        StoreMap<String> map = store.map("paused", Codec.STRING);
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        balancer.holdRequests(resumed);
        map.put("a", "old");
        map.put("a", "new");

        resumed.complete(true);
        await().atMost(HANG_GUARD).until(() -> balancer.connectedPorts().size() == 1);
        map.put("b", "");

        assertThat(map.get("a")).contains("new");
    }

    @Test
    void repeated_write_gets_its_result_although_the_token_has_ended() {
        try (FairleadStore ending = Deployment.connect(files, "127.0.0.1:" + balancer.port())
                .token(servers.createToken("ending", "app"))
                .open()) {
            ending.counter("ending").set(1);
            balancer.hungConnections.set(Integer.MAX_VALUE);
            balancer.loseResponses();
            var applied = ending.map("ending", Codec.STRING).putIfAbsentAsync("a", "stored");
            await().atMost(HANG_GUARD)
                    .until(() -> servers.kvctl("get orders/maps/ending/a").endsWith("stored"));

            servers.kvctl("token revoke ending");
            balancer.hungConnections.set(0);

            assertThat(applied).succeedsWithin(HANG_GUARD).isEqualTo(true);
        }
    }

    @Test
    void locks_need_no_streams_and_a_waiter_hears_only_of_its_own_turn() {
        try (FairleadStore other =
                servers.connect().token(token).leaseTtl(HANG_GUARD).open()) {
            var holders = IntStream.range(0, 150).mapToObj(i -> other.lockAsync("many" + i)).toList().stream()
                    .map(CompletableFuture::join)
                    .toList();
            var ahead =
                    Stream.generate(() -> other.lockAsync("many0")).limit(200).toList();
            await().atMost(HANG_GUARD).until(() -> waiters(other) == 200);
            var waiting = IntStream.range(0, 150)
                    .mapToObj(i -> store.lockAsync("many" + i))
                    .toList();
            await().atMost(HANG_GUARD).until(() -> waiters(store) == 350);
            long before = balancer.responseBytes.get();

            holders.get(0).close();
            ahead.forEach(lock -> lock.join().close());

            assertThat(waiting.get(0)).succeedsWithin(HANG_GUARD);
            assertThat(balancer.responseBytes.get() - before).isLessThan(200 * 40);
            holders.forEach(FencedLock::close);
            waiting.forEach(lock -> assertThat(lock).succeedsWithin(HANG_GUARD));
        }
    }

    private static int waiters(FairleadStore any) {
        return any.locks().stream().mapToInt(lock -> lock.waiters().size()).sum();
    }

    @Test
    @SuppressWarnings("LockNotBeforeTry") // The release is what is tested.
    void unlock_throws_only_for_a_lost_lock_and_only_on_request() {
        ReentrantFencedLock strict = store.reentrantLock("strict").throwingIfLost();
        strict.lock();
        strict.unlock();
        strict.lock();
        store.forceUnlock("strict");
        assertThatThrownBy(strict::unlock)
                .isInstanceOf(IllegalMonitorStateException.class)
                .hasMessageContaining("lost");
        strict.lock();
        store.forceUnlock("strict");
        store.reentrantLock("strict").unlock();
    }

    @Test
    void namespace_administrator_grants_a_store_which_counts_for_the_quota() throws Exception {
        servers.kvctl("role add shop-admins");
        servers.kvctl("role grant shop-admins admin namespace shop");
        servers.kvctl("quota set shop --bytes 100KiB");
        String asAdmin = "--token " + servers.createToken("shop-admins") + " ";
        servers.kvctl(asAdmin + "role add shop-apps");
        servers.kvctl(asAdmin + "role grant shop-apps write store orders --namespace shop");
        ClientBuilder builder = servers.connect()
                .token(servers.kvctl(asAdmin + "token create shop --role shop-apps"))
                .namespace("shop");

        try (FairleadStore own = builder.open();
                FairleadStore foreign = builder.keyPrefix("orders2").open()) {
            StoreMap<byte[]> map = own.map("blobs", Codec.BYTES);
            own.lock("a").close();
            map.put("a", new byte[60 << 10]);
            servers.restart(servers.leader());
            assertThatThrownBy(() -> map.put("b", new byte[60 << 10])).hasMessageContaining("quota");
            map.remove("a");
            map.withLifetime(Lifetime.of(Duration.ofHours(1))).put("b", new byte[60 << 10]);
            assertThat(servers.kvctl(asAdmin + "store list -n shop --key-prefix orders"))
                    .contains("blobs");
            assertThatThrownBy(() -> foreign.lock("a")).hasMessageContaining("store orders2/ in the namespace shop");
        }
    }
}
