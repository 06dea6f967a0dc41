package io.fairlead.server.adapter.eureka;

import static io.fairlead.server.AdapterSupport.eventually;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.lease.TimeToLive;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestFlags;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.service.registry.InstanceBuilder;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.RegistryEvent;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RenewalTimesTest {
    private static final RegisteredInstance INSTANCE = newInstanceWithLease(1);

    private long nowMillis = 1_000_000;
    private long heartbeatMillis = nowMillis;
    private int requests;
    private CompletableFuture<Boolean> leaderResponds = completedFuture(true);
    private final InstantSource time = () -> Instant.ofEpochMilli(nowMillis);
    private final Clock clock = time.withZone(ZoneOffset.UTC);
    private final MemoryBudget memory = new MemoryBudget(16 << 20, System::nanoTime);
    private final RenewalTimes times =
            new RenewalTimes(this::fakeLeaseTtlLookup, clock, () -> nowMillis * 1_000_000, Runnable::run, memory);

    private static RegisteredInstance newInstanceWithLease(long lease) {
        return new RegisteredInstance(
                new InstanceBuilder()
                        .service("orders")
                        .id("i" + lease)
                        .host("192.0.2.1")
                        .build(),
                lease,
                1);
    }

    private CompletionStage<TimeToLive> fakeLeaseTtlLookup(long lease) {
        requests++;
        return leaderResponds.thenApply(
                any -> new TimeToLive(Math.max(0, heartbeatMillis + 90_000 - nowMillis) / 1000, 90));
    }

    private long advanceClockAndReadRenewalTime(long millis) {
        nowMillis += millis;
        times.refresh(List.of(INSTANCE)).toCompletableFuture().join();
        return times.lastRenewalMillis(INSTANCE);
    }

    @Test
    void last_renewal_time_advances_only_with_heartbeats() {
        long first = advanceClockAndReadRenewalTime(5_300);
        assertThat(first).isBetween(heartbeatMillis, heartbeatMillis + 1000);
        for (int i = 0; i < 100; i++) {
            assertThat(advanceClockAndReadRenewalTime(1_370)).isEqualTo(first);
        }

        heartbeatMillis = nowMillis;
        assertThat(advanceClockAndReadRenewalTime(2_500)).isBetween(heartbeatMillis, heartbeatMillis + 1000);

        times.onHeartbeat(INSTANCE.lease());
        assertThat(advanceClockAndReadRenewalTime(0)).isEqualTo(nowMillis);
    }

    @Test
    void frequent_reads_share_one_request_to_the_leader() {
        for (int i = 0; i < 100; i++) {
            advanceClockAndReadRenewalTime(9);
        }
        assertThat(requests).isOne();
    }

    @Test
    void leader_that_does_not_respond_gets_one_batch_and_blocks_no_read() {
        leaderResponds = new CompletableFuture<>();

        times.refresh(LongStream.rangeClosed(1, 2_500)
                        .mapToObj(RenewalTimesTest::newInstanceWithLease)
                        .toList())
                .toCompletableFuture()
                .join();
        assertThat(requests).isEqualTo(1_000);
        nowMillis += 5_000;
        assertThat(times.refresh(List.of(INSTANCE))).isCompleted();

        leaderResponds.complete(true);
        assertThat(requests).isEqualTo(2_500);
    }

    @Test
    void memory_of_a_removed_instance_is_released() {
        advanceClockAndReadRenewalTime(0);
        assertThat(memory.bytes(MemoryBudget.Use.CACHES)).isPositive();

        times.onChanges(List.of(new RegistryEvent(2, nowMillis, RegistryEvent.Kind.LEFT, INSTANCE, INSTANCE)));

        assertThat(memory.bytes(MemoryBudget.Use.CACHES)).isZero();
    }

    @Test
    @Tag("extended")
    void every_member_shows_heartbeats_without_a_change_of_the_instance() {
        try (EmbeddedKv kv = TestFlags.cluster(3).start()) {
            EmbeddedMember first = kv.members().get(0);
            HttpTester http = AdapterSupport.httpClientFor(first);
            eventually(
                    () -> AdapterSupport.registerInstance(http, "orders", "a", "'host':'192.0.2.1','ttlSeconds':90"));
            for (EmbeddedMember member : kv.members()) {
                for (String path : List.of("apps/ORDERS/a", "instances/a", "apps/ORDERS", "vips/orders", "apps")) {
                    eventually(() -> {
                        assertThat(http.send("PUT", "/eureka/apps/ORDERS/a").status())
                                .isEqualTo(200);
                        var lease = AdapterSupport.httpClientFor(member)
                                .send("GET", "/eureka/" + path, "", "accept", "application/json")
                                .json()
                                .findPath("leaseInfo");
                        assertThat(lease.path("lastRenewalTimestamp").asLong())
                                .isGreaterThan(
                                        lease.path("registrationTimestamp").asLong() + 1_500);
                    });
                }
            }
            assertThat(http.send("GET", "/eureka/apps/ORDERS/a").body()).contains("<actionType>ADDED</actionType>");
        }
    }
}
