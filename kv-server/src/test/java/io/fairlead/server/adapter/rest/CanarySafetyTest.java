package io.fairlead.server.adapter.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.KvCluster;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests that a canary release reaches only the clients that it selects. The test acts as a trusted proxy to simulate
 * client addresses.
 */
@KvCluster(options = "--trusted-proxies=127.0.0.1,10.9.0.0/16")
class CanarySafetyTest {
    private static final String DOCUMENTS = "/config/v1/documents/";
    private static final String NACOS = "/nacos/v1/cs/configs?group=DEFAULT_GROUP&dataId=";

    private final HttpTester http;

    CanarySafetyTest(EmbeddedKv kv) {
        http = AdapterSupport.httpClientFor(kv.members().get(0));
    }

    private void publishCanary(String name, String rule) {
        http.send("PUT", DOCUMENTS + name + ".yml", "v: old");
        assertThat(http.send("PUT", DOCUMENTS + name + ".yml/gray?" + rule, "v: new")
                        .status())
                .isEqualTo(200);
    }

    /** Returns whether the client gets the canary version, and asserts that all protocols agree. */
    private boolean receivesCanaryVersion(String name, String... headers) {
        List<Boolean> results =
                List.of(DOCUMENTS + name + ".yml", NACOS + name + ".yml", "/spring/" + name + "-default.yml").stream()
                        .map(path -> http.send("GET", path, "", headers).body().contains("new"))
                        .toList();
        assertThat(results).containsOnly(results.get(0));
        return results.get(0);
    }

    @Test
    void canary_rule_matches_the_last_forwarded_address_that_is_not_a_proxy() {
        publishCanary("address", "address=10.1.0.0/16,2001:db8::1");

        assertThat(receivesCanaryVersion("address", "X-Forwarded-For", "10.1.0.1, 10.9.0.1"))
                .isTrue();
        assertThat(receivesCanaryVersion("address", "X-Forwarded-For", "[2001:db8::1]:443"))
                .isTrue();
        assertThat(receivesCanaryVersion("address", "X-Real-IP", "10.1.0.1:5000"))
                .isTrue();
        assertThat(receivesCanaryVersion("address", "X-Forwarded-For", "10.1.0.1, 10.2.0.1"))
                .isFalse();
        assertThat(receivesCanaryVersion("address", "X-Forwarded-For", "10.1.0.1, unknown"))
                .isFalse();
    }

    @Test
    void percentage_canary_splits_clients_that_share_a_proxy() {
        publishCanary("share", "percent=50");

        assertThat(IntStream.range(0, 40)
                        .filter(i -> receivesCanaryVersion("share", "X-Forwarded-For", "10.1.0." + i))
                        .count())
                .isBetween(10L, 30L);
    }

    @Test
    void empty_or_misplaced_canary_rule_is_rejected() {
        http.send("PUT", DOCUMENTS + "refused.yml", "v: old");

        for (String rest : List.of(
                "/gray",
                "/gray?label=&address=,",
                "?percent=5",
                "?label=canary",
                "?percnt=5",
                "?namespace=public&namespace=test",
                "/gray?percent=100&percent=5",
                "/gray?label=a&adress=10.0.0.1")) {
            assertThat(http.send("PUT", DOCUMENTS + "refused.yml" + rest, "v: new")
                            .status())
                    .as(rest)
                    .isEqualTo(400);
        }
        for (String rule : List.of("grayName=a", "betaIps=,")) {
            assertThat(http.send("POST", NACOS + "refused.yml&content=new&" + rule)
                            .status())
                    .as(rule)
                    .isEqualTo(400);
        }
        assertThat(http.send("POST", NACOS + "refused.yml&content=new", "", "betaIps", "")
                        .status())
                .isEqualTo(400);
        assertThat(receivesCanaryVersion("refused")).isFalse();
    }

    @Test
    void rollback_warns_that_the_canary_release_stays_active() {
        publishCanary("back", "label=blue");

        JsonNode response =
                http.send("POST", DOCUMENTS + "back.yml/rollback?to=1").json();

        assertThat(response.path("warning").asText()).contains("its clients keep version 2");
        assertThat(response.at("/gray/labels/0").asText()).isEqualTo("blue");
        assertThat(http.send("GET", NACOS.replace("configs", "history") + "back.yml&search=accurate")
                        .json()
                        .findValuesAsText("publishType"))
                .containsExactly("gray", "formal");
        assertThat(http.send("POST", DOCUMENTS + "back.yml/rollback?to=2")
                        .json()
                        .path("note")
                        .asText())
                .contains("is now published to all clients");
    }
}
