package io.fairlead.server.adapter.nacos;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.config.listener.AbstractListener;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.listener.NamingEvent;
import com.alibaba.nacos.api.naming.pojo.Instance;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestFlags;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import io.fairlead.server.embedded.KvCluster;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests the unmodified Nacos Java client, including during a leader failure. */
@KvCluster(members = 3, options = TestFlags.STABLE_LEADER)
@ExtendWith(NacosClientSettings.class)
class NacosClientTest {
    private static Properties clientProperties(EmbeddedKv kv) {
        Properties properties = new Properties();
        properties.put(
                "serverAddr", kv.endpoints().stream().map(URI::getAuthority).collect(Collectors.joining(",")));
        return properties;
    }

    private static List<String> ipAddressesOf(List<Instance> instances) {
        return instances.stream().map(Instance::getIp).toList();
    }

    private static <T> void pollQueueUntilValue(BlockingQueue<T> queue, T expected) throws InterruptedException {
        T next = queue.poll(60, TimeUnit.SECONDS);
        while (next != null && !next.equals(expected)) {
            next = queue.poll(60, TimeUnit.SECONDS);
        }
        assertThat(next).isEqualTo(expected);
    }

    @Test
    @Tag("extended")
    void service_stays_registered_when_the_leader_dies(EmbeddedKv kv) throws Exception {
        NamingService provider = NacosFactory.createNamingService(clientProperties(kv));
        NamingService consumer = NacosFactory.createNamingService(clientProperties(kv));
        try {
            BlockingQueue<List<String>> notifications = new LinkedBlockingQueue<>();
            eventually(() -> provider.registerInstance("orders", "10.0.0.1", 8080));
            consumer.subscribe(
                    "orders", event -> notifications.add(ipAddressesOf(((NamingEvent) event).getInstances())));
            pollQueueUntilValue(notifications, List.of("10.0.0.1"));

            AdapterSupport.awaitLeader(kv).kill();

            NamingService second = NacosFactory.createNamingService(clientProperties(kv));
            eventually(() -> second.registerInstance("orders", "10.0.0.2", 8080));
            List<String> next = notifications.poll(60, TimeUnit.SECONDS);
            while (next != null && next.size() < 2) {
                assertThat(next).as("the first instance stays registered").contains("10.0.0.1");
                next = notifications.poll(60, TimeUnit.SECONDS);
            }
            assertThat(next).containsExactlyInAnyOrder("10.0.0.1", "10.0.0.2");

            second.shutDown();
            pollQueueUntilValue(notifications, List.of("10.0.0.1"));
        } finally {
            provider.shutDown();
            consumer.shutDown();
        }
    }

    @Test
    void last_ref_time_rises_with_each_change_and_never_drops_between_members(EmbeddedKv kv) {
        List<HttpTester> members = kv.members().stream()
                .filter(EmbeddedMember::isRunning)
                .map(AdapterSupport::httpClientFor)
                .toList();
        String list = "/nacos/v1/ns/instance/list?serviceName=ordered";
        List<Long> refTimes = new ArrayList<>();
        for (int port = 1; port <= 3; port++) {
            AdapterSupport.registerInstance(members.get(0), "ordered", "a", "'host':'127.0.0.1','port':" + port);
            members.forEach(http -> refTimes.add(
                    http.send("GET", list).json().required("lastRefTime").asLong()));
        }

        assertThat(refTimes).isSorted();
        assertThat(refTimes.stream().distinct()).hasSizeGreaterThanOrEqualTo(3);
    }

    @Test
    @Tag("extended")
    void instance_that_was_taken_offline_stays_offline_when_its_client_reconnects(EmbeddedKv kv) throws Exception {
        EmbeddedMember home = kv.members().get(0);
        HttpTester http = AdapterSupport.httpClientFor(kv.members().get(1));
        String instance = "/nacos/v1/ns/instance?serviceName=offline&ip=10.0.0.1&port=8080";
        String record = "/registry/v1/services/offline/instances/10.0.0.1%238080%23DEFAULT?consistent";
        NamingService provider =
                NacosFactory.createNamingService(home.endpoint().getAuthority());
        try {
            eventually(() -> provider.registerInstance("offline", "10.0.0.1", 8080));
            assertThat(http.send("PUT", instance + "&enabled=false").status()).isEqualTo(200);
            long disabled = http.send("GET", record).json().get("revision").asLong();

            home.stop();
            home.start();

            eventually(() -> assertThat(
                            http.send("GET", record).json().get("revision").asLong())
                    .isGreaterThan(disabled));
            assertThat(http.send("GET", instance).json().get("enabled").asBoolean())
                    .isFalse();
        } finally {
            provider.shutDown();
        }
    }

    @Test
    @Tag("extended")
    void document_of_2_mib_works_through_every_api_while_etcd_keeps_its_limit(EmbeddedKv kv) throws Exception {
        String value = "订\"".repeat(1 << 19);
        String path = "/config/v1/documents/large.yml";
        HttpTester first = AdapterSupport.httpClientFor(kv.members().get(0));
        HttpTester second = AdapterSupport.httpClientFor(kv.members().get(1));
        HttpTester third = AdapterSupport.httpClientFor(kv.members().get(2));
        ConfigService configs = NacosFactory.createConfigService(clientProperties(kv));
        try {
            assertThat(first.send("PUT", path, "a: " + value).status()).isEqualTo(200);
            assertThat(second.send("PUT", path + "/gray?label=x", "b: " + value).status())
                    .isEqualTo(200);
            String form = "dataId=large.yml&group=DEFAULT_GROUP&content="
                    + URLEncoder.encode("c: " + value, StandardCharsets.UTF_8);
            assertThat(third.send(
                                    "POST",
                                    "/nacos/v1/cs/configs",
                                    form,
                                    "Content-Type",
                                    "application/x-www-form-urlencoded")
                            .body())
                    .isEqualTo("true");
            assertThat(("c: " + value).equals(configs.getConfig("large.yml", "DEFAULT_GROUP", 30_000)))
                    .isTrue();
            assertThat(configs.publishConfig("large.yml", "DEFAULT_GROUP", "d: " + value))
                    .isTrue();
            assertThat(value.equals(first.send("GET", "/spring/large/default")
                            .json()
                            .findPath("d")
                            .asText()))
                    .isTrue();
        } finally {
            configs.shutDown();
        }
        String put =
                "{\"key\":\"" + Base64.getEncoder().encodeToString("@sys/config/x".getBytes(StandardCharsets.UTF_8))
                        + "\",\"value\":\"" + "eHh4".repeat(550_000) + "\"}";
        assertThat(first.send("POST", "/v3/kv/put", put).body()).contains("etcdserver: request is too large");
    }

    @Test
    @Tag("extended")
    void config_listener_receives_the_latest_content_after_failover(EmbeddedKv kv) throws Exception {
        ConfigService configs = NacosFactory.createConfigService(clientProperties(kv));
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        try {
            configs.addListener("app.yaml", "G", new AbstractListener() {
                @Override
                public void receiveConfigInfo(String content) {
                    received.add(content);
                }
            });
            publishConfigWithRetries(configs, "a: 1");
            pollQueueUntilValue(received, "a: 1");

            AdapterSupport.awaitLeader(kv).kill();

            publishConfigWithRetries(configs, "a: 2");
            pollQueueUntilValue(received, "a: 2");
            assertThat(configs.publishConfigCas("app.yaml", "G", "a: 3", "another", "yaml"))
                    .isFalse();
            assertThat(configs.getConfig("app.yaml", "G", 60_000)).isEqualTo("a: 2");
            assertThat(configs.removeConfig("app.yaml", "G")).isTrue();
            assertThat(configs.getConfig("app.yaml", "G", 60_000)).isNull();
        } finally {
            configs.shutDown();
        }
    }

    /** Publishes with retries, because the client fails while it is disconnected or the cluster has no leader. */
    private static void publishConfigWithRetries(ConfigService configs, String content) {
        eventually(() -> assertThat(configs.publishConfig("app.yaml", "G", content, "yaml"))
                .isTrue());
    }
}
