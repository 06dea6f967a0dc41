package io.fairlead.server.adapter.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.KvCluster;
import java.util.Base64;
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

    private JsonNode send(int status, String method, String path, String body) {
        var response = http.send(method, DOCUMENTS + path, body);
        assertThat(response.status()).as(response.body()).isEqualTo(status);
        return response.json();
    }

    @Test
    void promotion_keeps_a_hotfix_even_after_a_canary_edit_without_a_base() {
        send(200, "PUT", "fix.yml", "pool: 1\ndb: old");
        send(200, "PUT", "fix.yml/gray?label=a", "pool: 2\ndb: old");
        send(200, "PUT", "fix.yml", "pool: 1\ndb: new");
        http.send("POST", NACOS + "fix.yml&type=yaml&tag=a&content=pool:+3%0Adb:+old");

        send(409, "POST", "fix.yml/gray/promote?base=1", "");
        send(409, "DELETE", "fix.yml?known=3&knownCanary=2", "");
        String shown =
                send(200, "GET", "fix.yml/gray/promote", "").path("content").asText();
        send(200, "POST", "fix.yml/gray/promote", "");
        assertThat(http.send("GET", DOCUMENTS + "fix.yml").body())
                .isEqualTo(shown)
                .isEqualTo("pool: 3\ndb: new");
    }

    @Test
    void conflicting_canary_is_promoted_only_after_it_names_the_hotfix_as_its_base() {
        publishCanary("clash", "label=a");
        send(200, "PUT", "clash.yml", "v: fix");
        send(409, "POST", "clash.yml/gray/promote?base=3", "");
        send(409, "PUT", "clash.yml/gray?label=a&base=1", "v: new");
        send(200, "PUT", "clash.yml/gray?label=a&base=3", "v: new");
        send(200, "POST", "clash.yml/gray/promote", "");
    }

    @Test
    void canary_of_an_earlier_release_gets_its_base_from_the_history() {
        send(200, "PUT", "legacy.yml", "a: 1\nb: 1");
        send(200, "PUT", "legacy.yml/gray?label=a", "a: 2\nb: 1");
        Base64.Encoder base64 = Base64.getEncoder();
        for (JsonNode entry : http.send("POST", "/v3/kv/range", "{\"key\":\"QHN5cy8=\",\"range_end\":\"QHN5czA=\"}")
                .json()
                .path("kvs")) {
            String value =
                    new String(Base64.getDecoder().decode(entry.path("value").asText()), UTF_8);
            if (value.contains("a: 2\\nb: 1\"")) {
                http.send(
                        "POST",
                        "/v3/kv/put",
                        "{\"key\":" + entry.path("key") + ",\"value\":\""
                                + base64.encodeToString(
                                        value.replace(",\"base\":1", "").getBytes(UTF_8)) + "\"}");
            }
        }
        assertThat(send(200, "PUT", "legacy.yml", "a: 1\nb: 2").path("gray").has("base"))
                .isFalse();
        send(200, "PUT", "legacy.yml/gray?label=b", "a: 3\nb: 1");
        send(200, "POST", "legacy.yml/gray/promote", "");
        assertThat(http.send("GET", DOCUMENTS + "legacy.yml").body()).isEqualTo("a: 3\nb: 2");
    }

    @Test
    void canary_edit_is_merged_with_another_canary_edit_and_a_hotfix() {
        send(200, "PUT", "two", "a=1\nb=1\nc=1");
        send(200, "PUT", "two/gray?label=a", "a=2\nb=1\nc=1");
        send(200, "PUT", "two/gray?label=a", "a=2\nb=2\nc=1");
        send(200, "PUT", "two", "a=1\nb=1\nc=2");
        assertThat(send(200, "POST", "two/merge?from=2&canary=true", "a=3\nb=1\nc=1")
                        .path("content")
                        .asText())
                .isEqualTo("a=3\nb=2\nc=2");
    }

    @Test
    void merge_reports_duplicate_keys_a_missing_base_and_a_deletion() {
        for (String name : List.of("twice.yml", "twice.json", "twice.properties")) {
            String base = "{\n\"a\": 1,\n\"b\": 1\n}";
            String mine = base.replace("\"a", "\"x\": 1,\n\"a");
            send(200, "PUT", name, base);
            send(200, "PUT", name, base.replace("\"b", "\"x\": 2,\n\"b"));
            assertThat(send(200, "POST", name + "/merge?from=1", mine)
                            .path("problem")
                            .asText())
                    .contains("duplicate key");
            assertThat(send(200, "POST", name + "/merge?from=9", mine)
                            .path("problem")
                            .asText())
                    .contains("history");
            send(200, "DELETE", name, "");
            assertThat(send(200, "POST", name + "/merge?from=2", mine)
                            .path("problem")
                            .asText())
                    .contains("deleted");
            send(200, "PUT", name, base);
            send(409, "PUT", name + "?known=1", mine);
        }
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
