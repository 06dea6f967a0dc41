package io.fairlead.server.adapter.zookeeper;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import io.fairlead.server.embedded.KvCluster;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.TreeCache;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryForever;
import org.apache.curator.x.discovery.ServiceCache;
import org.apache.curator.x.discovery.ServiceDiscovery;
import org.apache.curator.x.discovery.ServiceDiscoveryBuilder;
import org.apache.curator.x.discovery.ServiceInstance;
import org.junit.jupiter.api.Test;

/** Tests unmodified Apache Curator recipes during a leader failure. */
@KvCluster(members = 3, options = "--election-timeout=1000")
class CuratorTest {
    static CuratorFramework connect(EmbeddedKv kv, int timeoutMillis) throws InterruptedException {
        CuratorFramework client = CuratorFrameworkFactory.newClient(
                kv.members().stream().map(EmbeddedMember::zooKeeper).collect(Collectors.joining(",")),
                timeoutMillis,
                timeoutMillis,
                new RetryForever(100));
        client.start();
        client.blockUntilConnected();
        return client;
    }

    @Test
    void a_lock_stays_with_its_holder_and_caches_go_on(EmbeddedKv kv) throws Exception {
        try (CuratorFramework one = connect(kv, 30_000);
                CuratorFramework other = connect(kv, 30_000);
                CuratorCache cache = CuratorCache.build(other, "/app")) {
            @SuppressWarnings("deprecation") // TreeCache is deprecated but still widely used.
            TreeCache old = new TreeCache(other, "/app").start();
            cache.start();
            InterProcessMutex held = new InterProcessMutex(one, "/locks/a");
            InterProcessMutex wanted = new InterProcessMutex(other, "/locks/a");
            held.acquire();
            one.transaction()
                    .forOperations(
                            one.transactionOp().create().forPath("/app"),
                            one.transactionOp().create().forPath("/app/limit", new byte[] {1}));

            AdapterSupport.leader(kv).kill();
            one.setData().forPath("/app/limit", new byte[] {2});

            eventually(() ->
                    assertThat(cache.get("/app/limit").orElseThrow().getData()).containsExactly(2));
            eventually(
                    () -> assertThat(old.getCurrentData("/app/limit").getData()).containsExactly(2));
            assertThat(wanted.acquire(100, TimeUnit.MILLISECONDS)).isFalse();
            held.release();
            assertThat(wanted.acquire(60, TimeUnit.SECONDS)).isTrue();
            old.close();
        }
    }

    @Test
    void a_latch_goes_to_the_next_when_a_session_expires(EmbeddedKv kv) throws Exception {
        try (CuratorFramework one = connect(kv, 6_000);
                CuratorFramework other = connect(kv, 30_000);
                LeaderLatch first = new LeaderLatch(one, "/latch");
                LeaderLatch second = new LeaderLatch(other, "/latch")) {
            first.start();
            first.await();
            second.start();
            eventually(() -> assertThat(second.getParticipants()).hasSize(2));

            one.getZookeeperClient().getZooKeeper().getTestable().injectSessionExpiration();
            AdapterSupport.leader(kv).kill();

            assertThat(second.await(90, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void discovery_and_the_registry_have_each_others_instances(EmbeddedKv kv) throws Exception {
        EmbeddedMember leader = AdapterSupport.leader(kv);
        HttpTester http = AdapterSupport.http(AdapterSupport.other(kv, leader));
        try (CuratorFramework client = connect(kv, 30_000);
                ServiceDiscovery<Object> discovery = ServiceDiscoveryBuilder.builder(Object.class)
                        .client(client)
                        .basePath("/services")
                        .build()) {
            discovery.start();
            ServiceCache<Object> cache =
                    discovery.serviceCacheBuilder().name("orders").build();
            cache.start();
            discovery.registerService(ServiceInstance.builder()
                    .name("orders")
                    .address("192.0.2.1")
                    .port(80)
                    .build());
            AdapterSupport.register(http, "orders", "b", "'host':'192.0.2.2','port':80");
            eventually(() -> assertThat(cache.getInstances())
                    .extracting(ServiceInstance::getAddress)
                    .containsExactlyInAnyOrder("192.0.2.1", "192.0.2.2"));
            eventually(() -> assertThat(AdapterSupport.hosts(http, "orders"))
                    .containsExactlyInAnyOrder("192.0.2.1", "192.0.2.2"));

            leader.kill();
            eventually(() ->
                    AdapterSupport.register(http, "orders", "b", "'host':'192.0.2.2','port':80,'status':'DRAINING'"));

            eventually(() -> assertThat(cache.getInstances())
                    .extracting(ServiceInstance::getAddress)
                    .containsExactly("192.0.2.1"));
            cache.close();
        }
        eventually(() -> assertThat(AdapterSupport.hosts(http, "orders")).containsExactly("192.0.2.2"));
    }
}
