package io.fairlead.server.service.registry;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.RegistryRules;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import io.fairlead.server.embedded.KvCluster;
import io.fairlead.server.replica.LeaderJobs;
import io.fairlead.server.replica.Replica;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a leader change loses no heartbeats, and that decisions of a former leader have no effect. */
@KvCluster(
        members = 3,
        options = {"--election-timeout=500", "--heartbeat-interval=50", "--registry-check-allow=127.0.0.0/8"})
@Tag("extended")
class RegistryFailoverTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final AtomicInteger status = new AtomicInteger(500);
    private final AtomicInteger probes = new AtomicInteger();
    private HttpServer service;
    private EmbeddedMember leader;
    private RegistryClient client;

    @BeforeEach
    void connectAndStartProbeTarget(EmbeddedKv kv) throws IOException {
        leader = AdapterSupport.awaitLeader(kv);
        client = new RegistryClient(AdapterSupport.otherRunningMember(kv, leader));
        service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        service.createContext("/", exchange -> {
            probes.incrementAndGet();
            exchange.sendResponseHeaders(status.get(), -1);
            exchange.close();
        });
        service.start();
    }

    @AfterEach
    void stopProbeTarget() {
        service.stop(0);
    }

    /**
     * Repeatedly asserts a condition until {@code time} has passed since {@code sinceNanos}. A violation observed after
     * that deadline is ignored.
     */
    private static void assertHoldsUntil(long sinceNanos, Duration time, BooleanSupplier condition) {
        Awaitility.await().atMost(TIMEOUT).pollInSameThread().until(() -> {
            boolean holds = condition.getAsBoolean();
            Duration passed = Duration.ofNanos(System.nanoTime() - sinceNanos);
            assertThat(holds || passed.compareTo(time) >= 0)
                    .as("after %s", passed)
                    .isTrue();
            return passed.compareTo(time) >= 0;
        });
    }

    private boolean isInstanceListed(String instance) {
        return client.send("GET", instance, "").status() != 404;
    }

    @Test
    void renewed_ttl_check_keeps_its_full_ttl_after_a_leader_change() {
        client.sendExpectingOk(
                "PUT", "/v1/agent/service/register", RegistryClient.consulRegistrationJson("ttl", "'TTL':'3s'"));
        assertHoldsUntil(
                System.nanoTime(),
                Duration.ofSeconds(4),
                () -> client.sendExpectingOk("PUT", "/v1/agent/check/pass/service:ttl")
                                .status()
                        == 200);
        long sent = System.nanoTime();
        client.sendExpectingOk("PUT", "/v1/agent/check/pass/service:ttl");

        leader.stop();

        assertHoldsUntil(sent, Duration.ofSeconds(3), () -> client.countPassingInstances("ttl") == 1);
        eventually(() -> assertThat(client.countPassingInstances("ttl")).isZero());
    }

    @Test
    void late_heartbeat_just_before_the_leader_dies_is_good_for_the_whole_ttl() {
        String instance = "late/instances/a";
        long registered = System.nanoTime();
        client.sendExpectingOk("PUT", instance, "{'host':'h','ttlSeconds':6}");
        assertHoldsUntil(registered, Duration.ofSeconds(4), () -> isInstanceListed(instance));
        long sent = System.nanoTime();
        client.sendExpectingOk("POST", instance + "/heartbeat");

        leader.kill();

        assertHoldsUntil(sent, Duration.ofSeconds(6), () -> isInstanceListed(instance));
        eventually(() -> assertThat(client.hasInstance(instance)).isFalse());
    }

    private String registerUnhealthyInstance(String id) {
        String instance = "probed/instances/" + id;
        client.sendExpectingOk(
                "PUT",
                instance,
                "{'host':'127.0.0.1','port':%d,'ttlSeconds':0,'check':{'kind':'http','intervalSeconds':1,'failures':1,'leaveAfterSeconds':3}}"
                        .formatted(service.getAddress().getPort()));
        eventually(
                () -> assertThat(client.fetchInstance(instance).get("healthy").asBoolean())
                        .isFalse());
        return instance;
    }

    private void awaitProbes(int count) {
        int expected = probes.get() + count;
        eventually(() -> assertThat(probes.get()).isGreaterThanOrEqualTo(expected));
    }

    @Test
    void deposed_leader_does_not_deregister_an_instance_that_has_recovered(EmbeddedKv kv) {
        String instance = registerUnhealthyInstance("deposed");
        leader.pause();
        status.set(200);
        eventually(
                () -> assertThat(client.fetchInstance(instance).get("healthy").asBoolean())
                        .isTrue());
        awaitProbes(4);

        kv.heal();

        awaitProbes(2);
        assertThat(client.hasInstance(instance)).isTrue();
        client.sendExpectingOk("DELETE", instance);
    }

    @Test
    void cluster_outage_does_not_count_toward_deregistration_but_failed_probes_do(EmbeddedKv kv) {
        String instance = registerUnhealthyInstance("outage");
        kv.members().forEach(EmbeddedMember::kill);
        status.set(200);
        assertHoldsUntil(
                System.nanoTime(), Duration.ofSeconds(3), () -> kv.leader().isEmpty());

        kv.heal();
        client = new RegistryClient(AdapterSupport.awaitLeader(kv));

        eventually(
                () -> assertThat(client.fetchInstance(instance).get("healthy").asBoolean())
                        .isTrue());
        status.set(500);
        eventually(() -> assertThat(client.hasInstance(instance)).isFalse());
    }

    @Test
    void eviction_has_no_effect_after_the_record_or_term_has_changed() {
        Replica replica = leader.server().replica();
        ManualWorker worker = new ManualWorker();
        RegistryRules rules = RegistryRules.DEFAULTS;
        Registry registry = new Registry(
                replica,
                Clock.systemUTC(),
                worker,
                new LeaderJobs(replica, worker, Clock.systemUTC()),
                2,
                rules,
                new SelfPreservation(rules, worker, lease -> null));
        InstanceKey key = InstanceKey.of("judged", "a");
        long first = client.sendExpectingOk("PUT", "judged/instances/a", "{'host':'h','ttlSeconds':0}")
                .json()
                .get("revision")
                .asLong();
        long second = client.sendExpectingOk("PUT", "judged/instances/a", "{'host':'i','ttlSeconds':0}")
                .json()
                .get("revision")
                .asLong();
        eventually(() -> assertThat(registry.peek(key))
                .extracting(RegisteredInstance::revision)
                .isEqualTo(second));
        long term = replica.term();

        assertThat(registry.evict(new FencingToken(term, first), key, "test")
                        .toCompletableFuture()
                        .join())
                .isFalse();
        assertThat(registry.evict(new FencingToken(term + 100, second), key, "test")
                        .toCompletableFuture()
                        .join())
                .isFalse();
        assertThat(client.hasInstance("judged/instances/a")).isTrue();
        eventually(() -> assertThat(registry.evict(new FencingToken(replica.term(), second), key, "test")
                        .toCompletableFuture()
                        .join())
                .isTrue());
    }

    @Test
    void member_that_lags_does_not_mistake_an_old_record_for_an_unchanged_one(EmbeddedKv kv) {
        EmbeddedMember lagging = AdapterSupport.otherRunningMember(kv, leader);
        String instance = "lagging/instances/a";
        client.sendExpectingOk("PUT", instance, "{'host':'first','ttlSeconds':0}");
        kv.partition(lagging);
        RegistryClient majority = new RegistryClient(leader);
        majority.sendExpectingOk("PUT", instance, "{'host':'second','ttlSeconds':0}");

        assertThat(client.send("PUT", instance, "{'host':'first','ttlSeconds':0}")
                        .status())
                .isGreaterThanOrEqualTo(500);

        kv.heal();
        eventually(() -> client.sendExpectingOk("PUT", instance, "{'host':'first','ttlSeconds':0}"));
        assertThat(majority.fetchInstance(instance).get("host").asText()).isEqualTo("first");
    }
}
