package com.example.pricing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.KvCluster;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.web.client.RestClient;

@KvCluster(members = 3)
@SpringBootTest(
        webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
        properties = {
            "spring.cloud.fairlead.endpoints=${kvcluster.endpoints}",
            "spring.cloud.fairlead.cache.enabled=false",
            "spring.cloud.fairlead.discovery.drain-time=0"
        })
@DirtiesContext
class PricingTest {
    @Autowired
    DiscoveryClient discovery;

    @BeforeAll
    static void publishPrice(EmbeddedKv kv) {
        publish(kv.endpoints().get(0), "price: 10");
    }

    @Test
    void a_new_price_arrives_after_the_leader_is_killed(EmbeddedKv kv) {
        URI price = discovery.getInstances("pricing").get(0).getUri().resolve("/price");
        assertThat(get(price)).isEqualTo("10");

        kv.leader().orElseThrow().kill();
        publish(await().until(kv::leader, Optional::isPresent).orElseThrow().endpoint(), "price: 12");

        await().atMost(Duration.ofSeconds(30)).until(() -> get(price).equals("12"));
    }

    private static String get(URI uri) {
        return RestClient.create().get().uri(uri).retrieve().body(String.class);
    }

    private static void publish(URI member, String content) {
        URI document = member.resolve("/config/v1/documents/pricing.yml");
        RestClient.create().put().uri(document).body(content).retrieve().toBodilessEntity();
    }
}
