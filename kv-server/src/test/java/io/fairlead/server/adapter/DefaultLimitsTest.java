package io.fairlead.server.adapter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.limit.DefaultLimit;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import io.fairlead.server.limits.Limit;
import io.fairlead.server.replica.StoreLimits;
import java.util.Base64;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how each protocol reports that a request exceeds one of the cluster-wide default limits. */
@Tag("extended")
class DefaultLimitsTest {
    private static final String INSTANCES = "/registry/v1/services/orders/instances/";
    private static final String INSTANCE = "{\"host\":\"10.0.0.1\"}";

    private static HttpResult putEtcdKey(HttpTester http, String key, String value) {
        Base64.Encoder base64 = Base64.getEncoder();
        return http.send(
                "POST",
                "/v3/kv/put",
                "{\"key\":\"%s\",\"value\":\"%s\"}"
                        .formatted(
                                base64.encodeToString(key.getBytes(UTF_8)),
                                base64.encodeToString(value.getBytes(UTF_8))));
    }

    private static long countLimitViolations(String name) {
        return StoreLimits.REPLICATED.limits().stream()
                .filter(limit -> limit.name().equals(name))
                .mapToLong(Limit::timesExceeded)
                .sum();
    }

    private static void assertRejected(HttpResult response, int status, String limit) {
        assertThat(response.body()).contains(limit, "to raise the limit");
        assertThat(response.status()).isEqualTo(status);
        assertThat(countLimitViolations(limit)).isPositive();
    }

    @Test
    void rejection_names_the_exceeded_limit_in_each_protocol_and_deletes_still_work() throws Exception {
        try (EmbeddedKv kv = EmbeddedKv.builder().start()) {
            EmbeddedMember member = kv.members().get(0);
            AdapterSupport.eventually(() -> assertThat(member.server().replica().featureLevel())
                    .isGreaterThanOrEqualTo(FeatureLevel.DEFAULT_LIMITS));
            HttpTester http = AdapterSupport.httpClientFor(member);
            String large = "x".repeat(200_000);
            String largeInstance = "{\"host\":\"10.0.0.1\",\"metadata\":{\"api\":\"" + large + "\"}}";

            // Znodes come first: an instance is mirrored to the tree, where its znodes count toward the limit.
            putEtcdKey(http, DefaultLimit.ZNODES.key(), "item=1KiB keys=1");
            assertRejected(http.send("POST", "/znodes/v1/a", large), 413, "znodes_item");
            assertThat(http.send("POST", "/znodes/v1/a", "small").status()).isEqualTo(201);
            assertRejected(http.send("POST", "/znodes/v1/b", "small"), 507, "znodes_keys");
            ZooKeeper client = new ZooKeeper(member.zooKeeper(), 40_000, event -> {});
            try {
                assertThatThrownBy(() ->
                                client.create("/b", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT))
                        .hasMessageContaining("Quota");
                client.delete("/a", -1);
                assertThat(client.create("/b", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT))
                        .isEqualTo("/b");
            } finally {
                client.close();
            }

            assertRejected(putEtcdKey(http, "@sys/registry/instances/a", large), 400, "instances_item");
            assertRejected(http.send("PUT", INSTANCES + "a", largeInstance), 413, "instances_item");
            putEtcdKey(http, DefaultLimit.INSTANCES.key(), "item=1MiB keys=1");
            assertThat(http.send("PUT", INSTANCES + "a", largeInstance).status())
                    .isBetween(200, 201);
            assertRejected(http.send("PUT", INSTANCES + "b", INSTANCE), 507, "instances_keys");
            assertRejected(
                    http.send("POST", "/nacos/v1/ns/instance?serviceName=orders&ip=10.0.0.2&port=80"),
                    507,
                    "instances_keys");
            putEtcdKey(http, DefaultLimit.INSTANCES.key(), "item=1 keys=0 bytes=0");
            assertThat(http.send("DELETE", INSTANCES + "a").status()).isBetween(200, 204);

            putEtcdKey(http, DefaultLimit.CONSUL_SESSIONS.key(), "keys=0");
            assertRejected(http.send("PUT", "/v1/session/create", "{}"), 507, "consul_sessions_keys");
        }
    }
}
