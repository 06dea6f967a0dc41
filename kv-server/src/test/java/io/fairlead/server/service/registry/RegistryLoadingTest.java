package io.fairlead.server.service.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.watch.WatchListener;
import io.fairlead.kv.watch.WatchSpec;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.RegistryRules;
import io.fairlead.server.TestFlags;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import io.fairlead.server.embedded.KvCluster;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.LeaderJobs;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import java.lang.reflect.Proxy;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that a member serves lookups of individual services while it loads the registry, and that a lagging cache
 * reloads instead of replaying a long history.
 */
@KvCluster(members = 3, options = TestFlags.STABLE_LEADER)
class RegistryLoadingTest {
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final ManualWorker worker = new ManualWorker();
    private final SelfPreservation selfPreservation = new SelfPreservation(RegistryRules.DEFAULTS, worker, id -> null);
    private EmbeddedMember member;
    private Replica replica;
    private HttpTester other;

    @BeforeEach
    void findLeaderAndFollower(EmbeddedKv kv) {
        EmbeddedMember leader = AdapterSupport.awaitLeader(kv);
        other = AdapterSupport.httpClientFor(leader);
        member = AdapterSupport.otherRunningMember(kv, leader);
        replica = member.server().replica();
    }

    @AfterEach
    void unblockWatches() {
        released.complete(null);
    }

    @Test
    void lookups_heartbeats_and_removals_work_while_the_registry_is_loading() {
        AdapterSupport.registerInstance(other, "orders", "a", "'host':'192.0.2.1','ttlSeconds':600");
        AdapterSupport.registerInstance(other, "orders", "b", "'host':'192.0.2.2','ttlSeconds':600");
        AdapterSupport.registerInstance(other, "ordersx", "c", "'host':'192.0.2.3','ttlSeconds':600");
        InstanceKey a = InstanceKey.of("orders", "a");
        InstanceKey b = InstanceKey.of("orders", "b");
        KeyRange orders = ServiceKey.of(a).range();
        blockWatches();
        Registry registry = new Registry(
                replica,
                Clock.systemUTC(),
                worker,
                new LeaderJobs(replica, worker, Clock.systemUTC()),
                2,
                RegistryRules.DEFAULTS,
                selfPreservation);

        assertThat(awaitInstanceIds(registry.snapshot(Caller.SERVER, orders, Freshness.LINEARIZABLE)))
                .containsExactly("a", "b");
        assertThat(join(registry.renew(Caller.SERVER, a))).isTrue();
        assertThat(join(registry.renew(Caller.SERVER, InstanceKey.of("orders", "unknown"))))
                .isFalse();
        assertThat(join(registry.deregister(Caller.SERVER, b, "test"))).isTrue();
        assertThat(awaitInstanceIds(registry.snapshot(Caller.SERVER, orders, Freshness.LOCAL)))
                .containsExactly("a");
        assertThatThrownBy(() -> join(registry.snapshot(
                        Caller.SERVER, InstanceKey.ofGroup(a.namespace(), a.group()), Freshness.LOCAL)))
                .hasMessageContaining("still loading");
        assertThatThrownBy(() -> join(registry.change(Caller.SERVER, a, "test", instance -> instance)))
                .hasMessageContaining("still loading");
        assertThat(AdapterSupport.httpClientFor(member).send("GET", "/readyz").body())
                .contains("[-]indexes_loaded failed: still loading the service registry");

        released.complete(null);

        AdapterSupport.eventually(() -> assertThat(AdapterSupport.httpClientFor(member)
                        .send("GET", "/readyz")
                        .status())
                .isEqualTo(200));
        assertThat(awaitInstanceIds(registry.snapshot(Caller.SERVER, InstanceKey.all(), Freshness.LOCAL)))
                .contains("a", "c")
                .doesNotContain("b");
    }

    @Test
    void cache_that_is_far_behind_is_loaded_again_and_then_follows_changes() {
        RegistryCache cache = new RegistryCache(replica, Clock.systemUTC(), worker, selfPreservation, 5);
        AdapterSupport.eventually(() -> assertThat(cache.isLoading()).isFalse());
        long before = cache.latest().instances().count();
        List<RegistryEvent> replayed = new CopyOnWriteArrayList<>();
        blockWatches();
        cache.addListener(replayed::addAll);
        for (int i = 0; i < 50; i++) {
            AdapterSupport.registerInstance(other, "backlog", "i" + i, "'host':'192.0.2.1','ttlSeconds':600");
        }
        join(replica.read(Caller.SERVER, Need.NOTHING, Freshness.LINEARIZABLE, Length.SHORT, store -> true));

        released.complete(null);
        AdapterSupport.eventually(
                () -> assertThat(cache.latest().instances().count()).isEqualTo(before + 50));
        AdapterSupport.registerInstance(other, "backlog", "later", "'host':'192.0.2.1','ttlSeconds':600");

        AdapterSupport.eventually(() -> assertThat(replayed)
                .extracting(event -> event.instance().instance().id())
                .containsExactly("later"));
        assertThat(cache.latest().instances().count()).isEqualTo(before + 51);
    }

    /** Blocks the member's watch thread, without which a cache cannot finish loading or see changes. */
    private void blockWatches() {
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        WatchListener listener = (WatchListener) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {WatchListener.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("created")) {
                        blocked.complete(null);
                        released.join();
                    }
                    return method.getReturnType() == boolean.class ? true : null;
                });
        replica.watch(Caller.SERVER, listener)
                .create(new WatchSpec(KeyRange.of(new byte[] {1}), 0, false, true, true, 1024, false));
        blocked.join();
    }

    private static List<String> awaitInstanceIds(CompletionStage<RegistrySnapshot> snapshot) {
        return join(snapshot)
                .instances()
                .map(registered -> registered.instance().id())
                .toList();
    }

    private static <T extends @Nullable Object> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
