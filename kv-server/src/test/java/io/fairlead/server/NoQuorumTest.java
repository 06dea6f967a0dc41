package io.fairlead.server;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.api.http.StaleParameter;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests stale reads of config documents from the only surviving member of three, with authentication enabled. */
@Tag("extended")
class NoQuorumTest {
    private static final String DOCUMENT = "/config/v1/documents/orders.yml";
    private static final String SPRING = "/spring/orders/default";
    private static final String NACOS = "/nacos/v1/cs/configs?dataId=orders.yml&group=DEFAULT_GROUP";
    private static final String OFFSET = "nacos.server.grpc.port.offset";
    private static final String[] ORDERS = AuthFixture.basicAuthHeader("orders");

    /** A unique document value, because the Nacos client falls back to values that it cached in earlier runs. */
    private final String value = UUID.randomUUID().toString();

    @Test
    void member_without_a_quorum_serves_documents_marked_as_stale_even_after_a_restart() throws Exception {
        try (EmbeddedKv kv = TestFlags.cluster(3, "--config-max-staleness=1h").start()) {
            EmbeddedMember survivor = AdapterSupport.awaitLeader(kv);
            HttpTester http = AdapterSupport.httpClientFor(survivor);
            AuthFixture teams = AuthFixture.enableAuth(http).addUser("orders", "write document orders*");
            teams.addUser("billing", "write document billing*").sendAsRoot("PUT", DOCUMENT, "a: v" + value);
            assertThat(stalenessSeconds(teams.sendAsRoot("GET", SPRING, ""))).isZero();

            kv.members().stream().filter(member -> member != survivor).forEach(EmbeddedMember::kill);

            assertServesStale(http);
            assertThat(http.send("GET", DOCUMENT, "", teams.rootHeader()).status())
                    .isEqualTo(503);
            assertThat(http.send("GET", DOCUMENT + "?stale=10ms", "", teams.rootHeader())
                            .body())
                    .contains("no quorum is reachable", "more than the accepted");
            assertThat(http.send("GET", DOCUMENT + "?stale=soon", "", teams.rootHeader())
                            .status())
                    .isEqualTo(400);
            assertThat(http.send("POST", NACOS + "&stale&content=a:+v" + value, "", teams.rootHeader())
                            .status())
                    .as("a write that changes nothing must not be confirmed from stale data")
                    .isEqualTo(503);
            // After 10 s without a leader, a member rejects Nacos gRPC clients unless it serves stale reads.
            eventually(() -> assertThat(stalenessSeconds(http.send("GET", SPRING, "", ORDERS)))
                    .isGreaterThan(12));
            assertThat(readWithNacosClient(survivor)).contains(value);

            survivor.stop();
            survivor.start();

            assertServesStale(http);
            assertThat(stalenessSeconds(http.send("GET", SPRING, "", ORDERS))).isGreaterThan(12);

            kv.members().stream().filter(member -> member != survivor).forEach(EmbeddedMember::start);
            eventually(() -> assertThat(stalenessSeconds(teams.sendAsRoot("GET", SPRING, "")))
                    .isZero());
        }
    }

    private void assertServesStale(HttpTester http) {
        for (String path :
                List.of(SPRING, SPRING + "/main", "/spring/orders-default.yml", NACOS, DOCUMENT + "?stale")) {
            HttpResult response = http.send("GET", path, "", ORDERS);
            assertThat(response.body()).as(path).contains(value);
            assertThat(stalenessSeconds(response)).as(path).isPositive();
            assertThat(http.send("GET", path, "", AuthFixture.basicAuthHeader("billing"))
                            .status())
                    .isEqualTo(403);
            assertThat(http.send("GET", path, "", AuthFixture.basicAuthHeader("unknown"))
                            .status())
                    .isIn(401, 403);
        }
        HttpResult changed = http.send(
                "POST",
                "/nacos/v1/cs/configs/listener?username=orders&password=orders",
                "Listening-Configs=orders.yml%02DEFAULT_GROUP%02%01",
                "Content-Type",
                "application/x-www-form-urlencoded",
                "Long-Pulling-Timeout",
                "30000");
        assertThat(changed.body()).contains("orders.yml");
        assertThat(stalenessSeconds(changed)).isPositive();
    }

    private static String readWithNacosClient(EmbeddedMember member) throws Exception {
        Properties properties = new Properties();
        properties.put("serverAddr", member.endpoint().getAuthority());
        properties.put("username", "orders");
        properties.put("password", "orders");
        System.setProperty(OFFSET, "0");
        ConfigService client = NacosFactory.createConfigService(properties);
        try {
            return client.getConfig("orders.yml", "DEFAULT_GROUP", 30_000);
        } finally {
            client.shutDown();
            System.clearProperty(OFFSET);
        }
    }

    private static long stalenessSeconds(HttpResult response) {
        return response.headers().firstValueAsLong(StaleParameter.HEADER).orElse(0);
    }
}
