package io.fairlead.server.adapter.zookeeper;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestFlags;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests unmodified Apache Curator recipes during a leader failure. */
@KvCluster(members = 3, options = TestFlags.STABLE_LEADER)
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
    @Tag("extended")
    void locks_and_caches_survive_a_failover(EmbeddedKv kv) throws Exception {
        try (CuratorFramework client = connect(kv, 30_000);
                CuratorFramework other = connect(kv, 30_000);
                CuratorCache cache = CuratorCache.build(other, "/app")) {
            @SuppressWarnings("deprecation") // TreeCache is deprecated but still widely used.
            TreeCache treeCache = new TreeCache(other, "/app").start();
            cache.start();
            InterProcessMutex held = new InterProcessMutex(client, "/locks/a");
            InterProcessMutex contender = new InterProcessMutex(other, "/locks/a");
            held.acquire();
            client.transaction()
                    .forOperations(
                            client.transactionOp().create().forPath("/app"),
                            client.transactionOp().create().forPath("/app/limit", new byte[] {1}));

            AdapterSupport.awaitLeader(kv).kill();
            client.setData().forPath("/app/limit", new byte[] {2});

            eventually(() ->
                    assertThat(cache.get("/app/limit").orElseThrow().getData()).containsExactly(2));
            eventually(() ->
                    assertThat(treeCache.getCurrentData("/app/limit").getData()).containsExactly(2));
            assertThat(contender.acquire(100, TimeUnit.MILLISECONDS)).isFalse();
            held.release();
            assertThat(contender.acquire(60, TimeUnit.SECONDS)).isTrue();
            treeCache.close();
        }
    }

    @Test
    void leader_latch_passes_to_the_next_client_when_a_session_expires(EmbeddedKv kv) throws Exception {
        try (CuratorFramework client = connect(kv, 6_000);
                CuratorFramework other = connect(kv, 30_000);
                LeaderLatch first = new LeaderLatch(client, "/latch");
                LeaderLatch second = new LeaderLatch(other, "/latch")) {
            first.start();
            first.await();
            second.start();
            eventually(() -> assertThat(second.getParticipants()).hasSize(2));

            client.getZookeeperClient().getZooKeeper().getTestable().injectSessionExpiration();
            AdapterSupport.awaitLeader(kv).kill();

            assertThat(second.await(90, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void curator_discovery_and_the_registry_share_instances(EmbeddedKv kv) throws Exception {
        EmbeddedMember leader = AdapterSupport.awaitLeader(kv);
        HttpTester http = AdapterSupport.httpClientFor(AdapterSupport.otherRunningMember(kv, leader));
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
            AdapterSupport.registerInstance(http, "orders", "b", "'host':'192.0.2.2','port':80");
            eventually(() -> assertThat(cache.getInstances())
                    .extracting(ServiceInstance::getAddress)
                    .containsExactlyInAnyOrder("192.0.2.1", "192.0.2.2"));
            eventually(() -> assertThat(AdapterSupport.fetchInstanceHosts(http, "orders"))
                    .containsExactlyInAnyOrder("192.0.2.1", "192.0.2.2"));

            leader.kill();
            eventually(() -> AdapterSupport.registerInstance(
                    http, "orders", "b", "'host':'192.0.2.2','port':80,'status':'DRAINING'"));

            eventually(() -> assertThat(cache.getInstances())
                    .extracting(ServiceInstance::getAddress)
                    .containsExactly("192.0.2.1"));
            cache.close();
        }
        eventually(() ->
                assertThat(AdapterSupport.fetchInstanceHosts(http, "orders")).containsExactly("192.0.2.2"));
    }
}
