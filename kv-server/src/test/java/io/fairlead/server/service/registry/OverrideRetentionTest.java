package io.fairlead.server.service.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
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
            if (delayNanos == RETENTION.toNanos() / 10) {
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
