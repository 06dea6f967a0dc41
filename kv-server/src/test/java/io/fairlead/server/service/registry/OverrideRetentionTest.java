package io.fairlead.server.service.registry;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.RegistryRules;
import io.fairlead.server.TestMember;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.LeaderJobs;
import io.fairlead.server.replica.StoreOps;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class OverrideRetentionTest {
    private static final Duration RETENTION = Duration.ofHours(1);

    private final AtomicLong nanos = new AtomicLong(-5);
    private final BlockingQueue<Runnable> scheduledSweeps = new LinkedBlockingQueue<>();
    private final TestMember member;
    private final RegistryCache cache;

    OverrideRetentionTest() throws IOException {
        member = new TestMember();
        cache = new RegistryCache(
                member.replica(),
                Clock.systemUTC(),
                new ManualWorker(),
                new SelfPreservation(RegistryRules.DEFAULTS, new ManualWorker(), lease -> null));
        AdapterSupport.eventually(() -> assertThat(cache.snapshot()).isNotNull());
    }

    @AfterEach
    void stopMember() throws IOException {
        member.close();
    }

    @Test
    void overrides_are_deleted_exactly_when_instance_has_been_missing_for_the_retention() throws InterruptedException {
        AdapterSupport.eventually(
                () -> assertThat(member.replica().featureLevel()).isEqualTo(FeatureLevel.SUPPORTED));
        HttpTester http = new HttpTester(member.port());
        for (String id : List.of("missing", "present", "returning")) {
            AdapterSupport.registerInstance(http, "orders", id, "'host':'h'");
            assertThat(http.send("PATCH", "/registry/v1/services/orders/instances/" + id, "{\"weight\":7}")
                            .status())
                    .isEqualTo(200);
        }
        deleteInstanceRecord("missing");
        deleteInstanceRecord("returning");
        new OverrideRetention(cache, RETENTION, nanos::get)
                .start(new LeaderJobs(member.replica(), new SweepWorker(), Clock.systemUTC()));
        advanceTimeAndSweep(0);

        // This instance registers and disappears between two sweeps, which restarts its retention.
        AdapterSupport.registerInstance(http, "orders", "returning", "'host':'h'");
        deleteInstanceRecord("returning");
        advanceTimeAndSweep(1);

        advanceTimeAndSweep(RETENTION.toNanos() - 2);
        assertThat(idsWithOverrides()).containsExactly("missing", "present", "returning");
        advanceTimeAndSweep(1);
        assertThat(idsWithOverrides()).containsExactly("present", "returning");
        advanceTimeAndSweep(1);
        assertThat(idsWithOverrides()).containsExactly("present");
    }

    @Test
    void overrides_from_nacos_end_when_instance_has_been_missing_for_a_minute() throws InterruptedException {
        AdapterSupport.eventually(
                () -> assertThat(member.replica().featureLevel()).isEqualTo(FeatureLevel.SUPPORTED));
        for (String service : List.of("stopped", "unseen", "returning", "mixed")) {
            nacos("POST", service, "&metadata=version=2");
        }
        String mixed = "/registry/v1/services/mixed/instances/127.0.0.1%2380%23DEFAULT";
        send("PUT", mixed + "/status?value=OUT_OF_SERVICE", "");
        send("PATCH", mixed, "{\"metadata\":{\"canary\":\"true\"}}");
        for (String service : List.of("stopped", "unseen", "returning", "mixed")) {
            nacos("PUT", service, "&enabled=false&weight=7&metadata=version=1,canary=true");
        }
        send("PATCH", mixed, "{\"weight\":7}");
        nacos("DELETE", "unseen", "");
        new ShortLivedOverrides(cache, nanos::get)
                .start(new LeaderJobs(member.replica(), new SweepWorker(), Clock.systemUTC()));
        advanceTimeAndSweep(0);
        List.of("stopped", "returning", "mixed").forEach(service -> nacos("DELETE", service, ""));

        advanceTimeAndSweep(ShortLivedOverrides.LIFETIME.toNanos() - 1);
        assertThat(idsWithOverrides()).hasSize(4);
        assertThat(registerAgain("returning")).isEqualTo("false 7.0 {\"canary\":\"true\",\"version\":\"1\"}");
        nacos("DELETE", "returning", "");
        advanceTimeAndSweep(1);

        assertThat(registerAgain("stopped")).isEqualTo("true 1.0 {\"version\":\"2\"}");
        assertThat(registerAgain("unseen")).isEqualTo("true 1.0 {\"version\":\"2\"}");
        assertThat(registerAgain("mixed")).isEqualTo("false 7.0 {\"canary\":\"true\",\"version\":\"2\"}");
        assertThat(idsWithOverrides()).as("mixed and returning").hasSize(2);
        advanceTimeAndSweep(ShortLivedOverrides.LIFETIME.toNanos());
        assertThat(registerAgain("returning")).isEqualTo("true 1.0 {\"version\":\"2\"}");
    }

    /** Returns whether the instance is enabled, its weight and its metadata. */
    private String registerAgain(String service) {
        nacos("POST", service, "&metadata=version=2");
        JsonNode instance = nacos("GET", service, "").json();
        return instance.path("enabled") + " " + instance.path("weight") + " " + instance.path("metadata");
    }

    private HttpResult nacos(String method, String service, String parameters) {
        return send(method, "/nacos/v1/ns/instance?ip=127.0.0.1&port=80&serviceName=" + service + parameters, "");
    }

    private HttpResult send(String method, String path, String body) {
        HttpResult response = new HttpTester(member.port()).send(method, path, body);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        cache.awaitRevision(member.replica().revision()).toCompletableFuture().join();
        cache.awaitListeners().toCompletableFuture().join();
        return response;
    }

    /** Deletes an instance's record but not its overrides, as the expiry of its lease does. */
    private void deleteInstanceRecord(String id) {
        TxnRequest.Builder txn = TxnRequest.newBuilder()
                .addSuccess(StoreOps.delete(
                        InstanceKey.KEY_PREFIX + InstanceKey.of("orders", id).path()));
        StoreOps.transact(member.replica(), Caller.SERVER, txn)
                .toCompletableFuture()
                .join();
        cache.awaitRevision(member.replica().revision()).toCompletableFuture().join();
        cache.awaitListeners().toCompletableFuture().join();
    }

    private void advanceTimeAndSweep(long elapsedNanos) throws InterruptedException {
        nanos.addAndGet(elapsedNanos);
        scheduledSweeps.take().run();
        // A sweep has finished when it has scheduled the next one.
        scheduledSweeps.add(scheduledSweeps.take());
    }

    private List<String> idsWithOverrides() {
        return member.readKeysWithPrefix(StoredInstance.OVERRIDES_PREFIX).getKvsList().stream()
                .map(entry -> InstanceKey.parse(StoredInstance.OVERRIDES_PREFIX, entry.getKey())
                        .id())
                .toList();
    }

    /** Runs tasks at once, and queues the timers of sweeps for the test to run. */
    private final class SweepWorker implements Worker {
        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public Timer schedule(long delayNanos, Runnable task) {
            if (delayNanos == RETENTION.toNanos() / 10 || delayNanos == ShortLivedOverrides.CHECK_INTERVAL.toNanos()) {
                scheduledSweeps.add(task);
            }
            return () -> {};
        }

        @Override
        public boolean isCurrent() {
            return true;
        }

        @Override
        public void close() {}
    }
}
