package io.fairlead.server;

import static io.fairlead.server.AdapterSupport.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.CreateMode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that grants, API tokens, anonymous roles and session ownership apply on every member, also after failures. */
@Tag("extended")
class TeamFailoverTest {
    private static final String INSTANCE = "/registry/v1/services/orders/instances/1";
    private static final String PERSISTENT = "{\"host\":\"10.0.0.1\",\"ttlSeconds\":0}";

    @Test
    void permissions_and_owners_survive_a_failover_and_a_restart() throws Exception {
        try (EmbeddedKv kv = TestFlags.cluster(3).start()) {
            EmbeddedMember follower = AdapterSupport.otherRunningMember(kv, AdapterSupport.awaitLeader(kv));
            HttpTester http = AdapterSupport.httpClientFor(follower);
            AuthFixture teams = AuthFixture.enableAuth(http)
                    .addUser("orders", "write service orders", "write consul-key orders/", "write znode /orders")
                    .addUser("billing", "write service billing", "write consul-key billing/")
                    .addRole("discovery", "read service *")
                    .setAnonymousRole("eureka", "discovery");
            String token = teams.createToken("orders", "orders");
            String[] orders = AuthFixture.bearerHeader(token);
            String[] revoked = AuthFixture.bearerHeader(teams.createToken("revoked", "orders"));
            assertThat(http.send("PUT", INSTANCE, PERSISTENT, revoked).status()).isBetween(200, 201);
            teams.sendAsRoot("DELETE", "/auth/v1/tokens/revoked", "");
            String session = http.send("PUT", "/v1/session/create", "{}", orders)
                    .json()
                    .get("ID")
                    .asText();
            assertThat(http.send("PUT", "/v1/kv/orders/lock?acquire=" + session, "x", orders)
                            .body())
                    .contains("true");

            try (CuratorFramework curator = startCuratorClient(kv, token)) {
                curator.create()
                        .creatingParentsIfNeeded()
                        .withMode(CreateMode.EPHEMERAL)
                        .forPath("/orders/leader");

                AdapterSupport.killLeaderOtherThan(kv, follower);
                assertPermissions(kv, orders, revoked, session);
                kv.members().forEach(EmbeddedMember::kill);
                kv.members().forEach(EmbeddedMember::start);
                assertPermissions(kv, orders, revoked, session);
                assertThat(curator.checkExists().forPath("/orders/leader").getEphemeralOwner())
                        .isEqualTo(curator.getZookeeperClient().getZooKeeper().getSessionId());

                // The Consul session has no TTL, so it ends only because its owner is deleted.
                teams.deleteUser("orders");
                eventually(() -> assertThat(teams.sendAsRoot("GET", "/v1/kv/orders/lock", "")
                                .body())
                        .doesNotContain(session));
                eventually(() -> assertThat(http.send("GET", "/znodes/v1/orders/leader", "", teams.rootHeader())
                                .status())
                        .isEqualTo(404));
            }
        }
    }

    private static CuratorFramework startCuratorClient(EmbeddedKv kv, String token) {
        CuratorFramework client = CuratorFrameworkFactory.builder()
                .connectString(
                        kv.members().stream().map(EmbeddedMember::zooKeeper).collect(Collectors.joining(",")))
                .authorization("digest", ("any:" + token).getBytes(UTF_8))
                .retryPolicy(new RetryForever(100))
                .build();
        client.start();
        return client;
    }

    private static void assertPermissions(EmbeddedKv kv, String[] orders, String[] revoked, String session) {
        String[] billing = AuthFixture.basicAuthHeader("billing");
        for (EmbeddedMember member : kv.members()) {
            if (!member.isRunning()) {
                continue;
            }
            HttpTester http = AdapterSupport.httpClientFor(member);
            eventually(() -> assertThat(
                            http.send("PUT", INSTANCE, PERSISTENT, orders).status())
                    .isEqualTo(200));

            assertThat(http.send("PUT", INSTANCE, PERSISTENT, revoked).status()).isEqualTo(401);
            assertThat(http.send("DELETE", INSTANCE, "", billing).status()).isEqualTo(403);
            assertThat(http.send("GET", "/eureka/apps").body()).contains("ORDERS");
            assertThat(http.send("GET", "/eureka/apps", "", billing).body()).doesNotContain("ORDERS");
            assertThat(http.send("GET", "/registry/v1/services").status()).isEqualTo(401);
            http.send("PUT", "/v1/session/destroy/" + session, "", billing);
            assertThat(http.send("GET", "/v1/kv/orders/lock", "", orders).body())
                    .contains(session);
        }
    }
}
