package io.fairlead.server.service.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.AdapterSupport;
import io.fairlead.server.RegistryRules;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.KvCluster;
import io.fairlead.server.replica.Replica;
import java.time.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Tests that the registry cache never returns a snapshot older than the requested revision. */
@KvCluster
class RegistryCacheTest {
    @Test
    void slow_reader_does_not_complete_other_waiters_with_its_stale_snapshot(EmbeddedKv kv)
            throws InterruptedException {
        Replica replica = kv.members().get(0).server().replica();
        RegistryCache cache = new RegistryCache(
                replica,
                Clock.systemUTC(),
                new ManualWorker(),
                new SelfPreservation(RegistryRules.DEFAULTS, new ManualWorker(), lease -> null));
        AdapterSupport.eventually(() -> assertThat(cache.snapshot()).isNotNull());
        CompletableFuture<Boolean> hasOld = new CompletableFuture<>();
        CompletableFuture<Boolean> hasNew = new CompletableFuture<>();
        CompletableFuture<Boolean> hasFinished = new CompletableFuture<>();
        // The slow thread pauses while it holds the old snapshot. The thread that publishes the new one then waits for
        // the slow thread to finish.
        Thread slow = new Thread(() -> {
            cache.await(any -> true);
            hasOld.complete(true);
            hasFinished.complete(true);
        });
        cache.await(snapshot -> {
            if (Thread.currentThread() == slow) {
                hasOld.complete(true);
                hasNew.join();
            } else if (snapshot.size() == 1) {
                hasNew.complete(true);
                hasFinished.join();
            }
            return false;
        });
        CompletionStage<RegistrySnapshot> reached = cache.awaitRevision(replica.revision() + 1);
        slow.start();
        hasOld.join();

        AdapterSupport.registerInstance(
                AdapterSupport.httpClientFor(kv.members().get(0)), "orders", "a", "'host':'192.0.2.1'");

        assertThat(reached.toCompletableFuture().join().size()).isEqualTo(1);
        slow.join();
    }
}
