package io.fairlead.server.adapter.consul;

import static io.fairlead.server.AdapterSupport.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.KvCluster;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the basic service, key, session and transaction endpoints of the Consul API. */
@KvCluster(options = "--registry-check-allow=127.0.0.0/8")
class ConsulAdapterTest {
    private HttpTester http;

    @BeforeEach
    void createHttpClient(EmbeddedKv kv) {
        http = new HttpTester(kv.endpoints().get(0).getPort());
    }

    private void registerService(String json) {
        HttpResult response = http.send("PUT", "/v1/agent/service/register", json);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
    }

    private JsonNode getJsonExpectingOk(String path) {
        HttpResult response = http.send("GET", path);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return response.json();
    }

    private List<String> fetchPassingInstanceIds(String service) {
        List<String> ids = new ArrayList<>();
        getJsonExpectingOk("/v1/health/service/" + service + "?passing=1")
                .forEach(entry -> ids.add(entry.at("/Service/ID").asText()));
        return ids;
    }

    private static void await(String description, BooleanSupplier condition) {
        Awaitility.await(description)
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(50))
                .until(condition::getAsBoolean);
    }

    // Service registration and health checks

    @Test
    @Tag("extended")
    void service_becomes_critical_but_stays_registered_when_its_ttl_check_expires() {
        registerService("{\"Name\":\"orders\",\"ID\":\"o1\",\"Address\":\"10.0.0.1\",\"Port\":80,\"Tags\":[\"v1\"],"
                + "\"Meta\":{\"zone\":\"a\"},\"Check\":{\"TTL\":\"1h\"},\"Checks\":null}");
        assertThat(fetchPassingInstanceIds("orders")).isEmpty();

        assertThat(http.send("PUT", "/v1/agent/check/pass/service:o1?note=fine").status())
                .isEqualTo(200);

        JsonNode entry = getJsonExpectingOk("/v1/health/service/orders?passing").get(0);
        assertThat(entry.at("/Service/Address").asText()).isEqualTo("10.0.0.1");
        assertThat(entry.at("/Service/Port").asInt()).isEqualTo(80);
        assertThat(entry.at("/Service/Tags/0").asText()).isEqualTo("v1");
        assertThat(entry.at("/Service/Meta/zone").asText()).isEqualTo("a");
        assertThat(entry.at("/Checks/1/Definition").isObject()).isTrue();

        registerService("{\"Name\":\"orders\",\"ID\":\"o1\",\"Address\":\"10.0.0.1\",\"Check\":{\"TTL\":\"2s\"}}");
        http.send("PUT", "/v1/agent/check/pass/service:o1");
        await("the TTL check expires", () -> fetchPassingInstanceIds("orders").isEmpty());
        JsonNode expired = getJsonExpectingOk("/v1/health/service/orders").get(0);
        assertThat(expired.at("/Checks/1/Status").asText()).isEqualTo("critical");
        assertThat(expired.at("/Checks/1/Output").asText()).startsWith("TTL expired");

        // Retry, because the short TTL can expire again between the two requests.
        eventually(() -> {
            http.send("PUT", "/v1/agent/check/pass/service:o1");
            assertThat(fetchPassingInstanceIds("orders")).containsExactly("o1");
        });
        http.send("PUT", "/v1/agent/service/deregister/o1");
        assertThat(getJsonExpectingOk("/v1/health/service/orders")).isEmpty();
    }

    @Test
    void service_with_a_critical_check_is_unavailable_in_the_native_api_too() {
        registerService(
                "{\"Name\":\"carts\",\"Address\":\"10.0.0.2\",\"Port\":80,\"Check\":{\"TTL\":\"1m\",\"Status\":\"passing\"}}");
        assertThat(getJsonExpectingOk("/registry/v1/services/carts")
                        .at("/instances/0/available")
                        .asBoolean())
                .isTrue();

        http.send("PUT", "/v1/agent/check/update/service:carts", "{\"Status\":\"critical\",\"Output\":\"no disk\"}");

        assertThat(getJsonExpectingOk("/registry/v1/services/carts")
                        .at("/instances/0/available")
                        .asBoolean())
                .isFalse();
        assertThat(getJsonExpectingOk("/v1/health/checks/carts")
                        .get(0)
                        .path("Output")
                        .asText())
                .isEqualTo("no disk");
        assertThat(http.send("GET", "/v1/agent/health/service/id/carts?format=text")
                        .status())
                .isEqualTo(503);
    }

    @Test
    void instance_registered_through_the_native_api_is_visible_to_consul_clients() {
        http.send("PUT", "/registry/v1/services/Pay/instances/p1", "{\"host\":\"10.0.0.3\",\"port\":90}");

        assertThat(fetchPassingInstanceIds("pay")).containsExactly("p1");
        assertThat(getJsonExpectingOk("/v1/catalog/services").has("Pay")).isTrue();
        assertThat(getJsonExpectingOk("/v1/agent/services").at("/p1/Address").asText())
                .isEqualTo("10.0.0.3");
    }

    @Test
    void http_check_follows_the_status_code_of_the_service() throws Exception {
        AtomicInteger status = new AtomicInteger(500);
        HttpServer service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        service.createContext("/health", exchange -> {
            exchange.sendResponseHeaders(status.get(), -1);
            exchange.close();
        });
        service.start();
        int port = service.getAddress().getPort();
        try {
            registerService("{\"Name\":\"web\",\"Address\":\"127.0.0.1\",\"Port\":" + port
                    + ",\"Check\":{\"HTTP\":\"http://127.0.0.1:" + port + "/health\",\"Interval\":\"1s\"}}");
            assertThat(fetchPassingInstanceIds("web")).isEmpty();
            status.set(200);
            await("the HTTP check passes", () -> fetchPassingInstanceIds("web").contains("web"));

            status.set(500);

            await("the HTTP check fails", () -> fetchPassingInstanceIds("web").isEmpty());
        } finally {
            service.stop(0);
        }
    }

    @Test
    void maintenance_mode_makes_a_service_unavailable_and_reports_the_reason() {
        registerService("{\"Name\":\"search\",\"Address\":\"10.0.0.4\"}");

        http.send("PUT", "/v1/agent/service/maintenance/search?enable=true&reason=new%20disk");

        assertThat(fetchPassingInstanceIds("search")).isEmpty();
        assertThat(getJsonExpectingOk("/v1/health/checks/search")
                        .get(0)
                        .path("Notes")
                        .asText())
                .isEqualTo("new disk");
        http.send("PUT", "/v1/agent/service/maintenance/search?enable=false");
        assertThat(fetchPassingInstanceIds("search")).containsExactly("search");
    }

    @Test
    void instances_are_selected_by_filter_and_tag() {
        registerService(
                "{\"Name\":\"api\",\"ID\":\"a1\",\"Address\":\"10.0.0.1\",\"Tags\":[\"green\",\"eu\"],\"Meta\":{\"v\":\"1\"}}");
        registerService(
                "{\"Name\":\"api\",\"ID\":\"a2\",\"Address\":\"10.0.0.2\",\"Tags\":[\"blue\"],\"Meta\":{\"v\":\"2\"}}");

        assertThat(getJsonExpectingOk("/v1/health/service/api?tag=green&tag=eu"))
                .hasSize(1);
        assertThat(getJsonExpectingOk("/v1/catalog/service/api?filter=ServiceMeta.v%20==%202"))
                .hasSize(1);
        assertThat(getJsonExpectingOk(
                        "/v1/health/service/api?filter=%22blue%22%20in%20Service.Tags%20or%20Service.ID==a1"))
                .hasSize(2);
        assertThat(http.send("GET", "/v1/health/service/api?filter=Service.ID%20~%20x")
                        .status())
                .isEqualTo(400);
    }

    // Blocking queries

    @Test
    void blocking_service_query_returns_only_when_that_service_changes() throws Exception {
        registerService("{\"Name\":\"known\",\"Address\":\"10.0.0.1\"}");
        HttpResult now = http.send("GET", "/v1/health/service/later");
        String index = now.headers().firstValue("X-Consul-Index").orElseThrow();
        CompletableFuture<HttpResult> blocked = CompletableFuture.supplyAsync(
                () -> http.send("GET", "/v1/health/service/later?wait=60s&index=" + index));
        registerService("{\"Name\":\"known\",\"Address\":\"10.0.0.2\"}");
        HttpResult unchanged = http.send("GET", "/v1/health/service/later?wait=100ms&index=" + index);
        assertThat(unchanged.headers().firstValue("X-Consul-Index")).contains(index);
        assertThat(blocked).isNotDone();

        registerService("{\"Name\":\"later\",\"Address\":\"10.0.0.3\"}");

        HttpResult changed = blocked.get();
        assertThat(changed.json()).hasSize(1);
        assertThat(Long.parseLong(changed.headers().firstValue("X-Consul-Index").orElseThrow()))
                .isGreaterThan(Long.parseLong(index));
    }

    @Test
    void blocking_key_query_returns_when_the_key_is_created_or_deleted() throws Exception {
        HttpResult missing = http.send("GET", "/v1/kv/awaited");
        assertThat(missing.status()).isEqualTo(404);
        String index = missing.headers().firstValue("X-Consul-Index").orElseThrow();
        CompletableFuture<HttpResult> blocked =
                CompletableFuture.supplyAsync(() -> http.send("GET", "/v1/kv/awaited?wait=60s&index=" + index));

        http.send("PUT", "/v1/kv/awaited", "1");

        String next = blocked.get().headers().firstValue("X-Consul-Index").orElseThrow();
        assertThat(blocked.get().status()).isEqualTo(200);
        blocked = CompletableFuture.supplyAsync(() -> http.send("GET", "/v1/kv/awaited?wait=60s&index=" + next));
        http.send("DELETE", "/v1/kv/awaited");
        assertThat(blocked.get().status()).isEqualTo(404);
    }

    // Keys, sessions and transactions

    private static String decodeValue(JsonNode key) {
        return new String(Base64.getDecoder().decode(key.path("Value").asText()), UTF_8);
    }

    @Test
    void consul_keys_keep_their_flags_and_are_readable_through_the_etcd_api() {
        http.send("PUT", "/v1/kv/app/a::b,c?flags=16210313421097356768", "x y");
        http.send("PUT", "/v1/kv/app/d/e", "2");
        http.send("PUT", "/v1/kv/apple", "3");

        JsonNode key = getJsonExpectingOk("/v1/kv/app/a::b,c").get(0);
        assertThat(decodeValue(key)).isEqualTo("x y");
        assertThat(key.path("Flags").bigIntegerValue()).isEqualTo("16210313421097356768");
        assertThat(getJsonExpectingOk("/v1/kv/app/?recurse")).hasSize(2);
        assertThat(getJsonExpectingOk("/v1/kv/app/?keys&separator=/").toString())
                .isEqualTo("[\"app/a::b,c\",\"app/d/\"]");
        assertThat(http.send("GET", "/v1/kv/apple?raw").body()).isEqualTo("3");
        String range = "{\"key\":\"" + Base64.getEncoder().encodeToString("apple".getBytes(UTF_8)) + "\"}";
        assertThat(http.send("POST", "/v3/kv/range", range)
                        .json()
                        .at("/kvs/0/value")
                        .asText())
                .isEqualTo(Base64.getEncoder().encodeToString("3".getBytes(UTF_8)));
        http.send("DELETE", "/v1/kv/app/?recurse");
        assertThat(http.send("GET", "/v1/kv/app/?recurse").status()).isEqualTo(404);
        assertThat(getJsonExpectingOk("/v1/kv/apple")).hasSize(1);
    }

    @Test
    void system_keys_are_hidden_and_not_writable() {
        registerService("{\"Name\":\"hidden\",\"Address\":\"10.0.0.1\"}");
        http.send("PUT", "/v1/kv/seen", "1");

        assertThat(getJsonExpectingOk("/v1/kv/?keys").toString())
                .contains("seen")
                .doesNotContain("@sys");
        http.send("DELETE", "/v1/kv/?recurse");

        assertThat(fetchPassingInstanceIds("hidden")).containsExactly("hidden");
        assertThat(http.send("PUT", "/v1/kv/@sys/registry/instances/x", "1").status())
                .isEqualTo(400);
    }

    @Test
    void compare_and_set_succeeds_only_with_the_current_index() {
        assertThat(http.send("PUT", "/v1/kv/one?cas=0", "a").body()).isEqualTo("true");
        assertThat(http.send("PUT", "/v1/kv/one?cas=0", "b").body()).isEqualTo("false");
        long index = getJsonExpectingOk("/v1/kv/one").get(0).path("ModifyIndex").asLong();
        assertThat(http.send("PUT", "/v1/kv/one?cas=" + index, "a").body()).isEqualTo("true");
        assertThat(getJsonExpectingOk("/v1/kv/one").get(0).path("ModifyIndex").asLong())
                .as("nothing has changed")
                .isEqualTo(index);
        assertThat(http.send("PUT", "/v1/kv/one?cas=" + index, "c").body()).isEqualTo("true");
        assertThat(http.send("DELETE", "/v1/kv/one?cas=" + index).body()).isEqualTo("false");
    }

    private String createSession(String json) {
        HttpResult response = http.send("PUT", "/v1/session/create", json);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return response.json().path("ID").asText();
    }

    @Test
    void lock_is_exclusive_until_released() {
        String ann = createSession("{\"Name\":\"ann\",\"TTL\":\"1h\"}");
        String ben = createSession("{\"Name\":\"ben\",\"TTL\":\"1h\"}");

        assertThat(http.send("PUT", "/v1/kv/lock?acquire=" + ann, "ann").body()).isEqualTo("true");
        assertThat(http.send("PUT", "/v1/kv/lock?acquire=" + ben, "ben").body()).isEqualTo("false");
        assertThat(getJsonExpectingOk("/v1/kv/lock").get(0).path("Session").asText())
                .isEqualTo(ann);
        assertThat(http.send("PUT", "/v1/kv/lock?release=" + ben, "").body()).isEqualTo("false");
        assertThat(http.send("PUT", "/v1/kv/lock?release=" + ann, "").body()).isEqualTo("true");

        assertThat(http.send("PUT", "/v1/kv/lock?acquire=" + ben, "ben").body()).isEqualTo("true");
        assertThat(getJsonExpectingOk("/v1/kv/lock").get(0).path("LockIndex").asInt())
                .isEqualTo(2);
        assertThat(http.send("PUT", "/v1/kv/lock?acquire=nobody", "").status()).isEqualTo(500);
    }

    @Test
    void destroying_a_session_starts_the_lock_delay() {
        String ann = createSession("{\"TTL\":\"1h\",\"LockDelay\":\"1s\",\"Behavior\":\"delete\"}");
        String ben = createSession("{}");
        http.send("PUT", "/v1/kv/resting?acquire=" + ann, "ann");

        long startNanos = System.nanoTime();
        http.send("PUT", "/v1/session/destroy/" + ann);

        assertThat(http.send("GET", "/v1/kv/resting").status())
                .as("the key is deleted with its session")
                .isEqualTo(404);
        await(
                "the delay is over",
                () -> http.send("PUT", "/v1/kv/resting?acquire=" + ben, "ben")
                        .body()
                        .equals("true"));
        assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThanOrEqualTo(Duration.ofSeconds(1));
        assertThat(http.send("PUT", "/v1/session/renew/" + ann).status()).isEqualTo(404);
        assertThat(getJsonExpectingOk("/v1/session/info/" + ann)).isEmpty();
    }

    @Test
    void transaction_is_atomic_and_reports_all_failed_operations() {
        String two = Base64.getEncoder().encodeToString("2".getBytes(UTF_8));
        String steps = "[{\"KV\":{\"Verb\":\"set\",\"Key\":\"t/a\",\"Value\":\"" + two + "\"}},"
                + "{\"KV\":{\"Verb\":\"get\",\"Key\":\"t/a\"}}]";

        JsonNode done = http.send("PUT", "/v1/txn", steps).json();

        assertThat(done.at("/Results/0/KV/Value").isNull()).isTrue();
        assertThat(decodeValue(done.at("/Results/1/KV"))).isEqualTo("2");
        assertThat(done.at("/Results/1/KV/ModifyIndex").asLong())
                .isEqualTo(getJsonExpectingOk("/v1/kv/t/a")
                        .get(0)
                        .path("ModifyIndex")
                        .asLong());

        HttpResult rejected = http.send(
                "PUT",
                "/v1/txn",
                "[{\"KV\":{\"Verb\":\"delete\",\"Key\":\"t/a\"}},{\"KV\":{\"Verb\":\"get\",\"Key\":\"t/none\"}},"
                        + "{\"KV\":{\"Verb\":\"check-index\",\"Key\":\"t/none\",\"Index\":5}}]");
        assertThat(rejected.status()).isEqualTo(409);
        assertThat(rejected.json().path("Errors")).hasSize(2);
        assertThat(rejected.json().at("/Errors/0/What").asText()).isEqualTo("key \"t/none\" doesn't exist");
        assertThat(getJsonExpectingOk("/v1/kv/t/a")).hasSize(1);
    }
}
