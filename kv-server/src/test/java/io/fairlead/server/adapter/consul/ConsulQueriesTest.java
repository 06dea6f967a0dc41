package io.fairlead.server.adapter.consul;

import static io.fairlead.server.AdapterSupport.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.KvCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URLEncoder;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests hash-based blocking queries, filters, services with several checks, and key import in the Consul API. */
@KvCluster(options = "--registry-check-allow=127.0.0.0/8")
class ConsulQueriesTest {
    private final HttpTester http;

    ConsulQueriesTest(EmbeddedKv kv) {
        http = AdapterSupport.httpClientFor(kv.members().get(0));
    }

    private void registerService(String json) {
        assertThat(http.send("PUT", "/v1/agent/service/register", json.replace('\'', '"'))
                        .body())
                .isEmpty();
    }

    @Test
    void hash_based_blocking_query_returns_when_the_service_definition_changes() {
        registerService("{'Name':'hashed','Port':1}");
        String path = "/v1/agent/service/hashed?hash="
                + http.send("GET", "/v1/agent/service/hashed")
                        .json()
                        .path("ContentHash")
                        .asText();
        CompletableFuture<HttpResult> blocked = CompletableFuture.supplyAsync(() -> http.send("GET", path));
        registerService("{'Name':'hashed','Port':1}");
        assertThat(http.send("GET", path + "&wait=200ms").json().path("Port").asInt())
                .isEqualTo(1);
        registerService("{'Name':'hashed','Port':2}");
        assertThat(blocked.join().json().path("Port").asInt()).isEqualTo(2);
    }

    @Test
    void filters_support_regular_expressions_and_list_fields() {
        registerService("{'Name':'filtered','ID':'web-1'}");
        registerService("{'Name':'filtered','ID':'db-1','Check':{'TTL':'1m'}}");
        String path = "/v1/health/service/filtered?filter=";
        assertThat(http.send("GET", path + URLEncoder.encode("Service.ID matches `^w.*\\d$`", UTF_8))
                        .body())
                .contains("web-1")
                .doesNotContain("db-1");
        assertThat(http.send("GET", path + URLEncoder.encode("Checks.Status == critical", UTF_8))
                        .body())
                .contains("db-1")
                .doesNotContain("web-1");
        assertThat(http.send("GET", path + URLEncoder.encode("ID matches `((a{999}){999}){999}`", UTF_8))
                        .status())
                .isEqualTo(400);
    }

    /** The Kratos framework needs several checks per service: it registers one for HTTP and one for gRPC. */
    @Test
    void all_checks_of_a_service_are_run() throws IOException {
        try (ServerSocket first = new ServerSocket(0, 500, InetAddress.getLoopbackAddress())) {
            try (ServerSocket second = new ServerSocket(0, 500, InetAddress.getLoopbackAddress())) {
                registerService(
                        "{'Name':'twice','Address':'127.0.0.1','Checks':[{'TCP':'127.0.0.1:%d','Interval':'1s'},{'TCP':'127.0.0.1:%d','Interval':'1s'}]}"
                                .formatted(first.getLocalPort(), second.getLocalPort()));
                eventually(() -> assertThat(http.send("GET", "/v1/health/service/twice?passing")
                                .json())
                        .hasSize(1));
            }
            eventually(() -> assertThat(
                            http.send("GET", "/v1/health/service/twice?passing").json())
                    .isEmpty());
        }
    }

    @Test
    void import_only_previews_unless_apply_is_set() {
        String export =
                "\uFEFF[{'key':'moved/','flags':0,'value':''},\r\n{'key':'moved/a','flags':16210313421097356768,'value':'MQ=='}]"
                        .replace('\'', '"');
        assertThat(http.send("POST", "/v1/import", export).body())
                .contains("new      moved/a\n", "Nothing was written");
        assertThat(http.send("GET", "/v1/kv/moved/a").status()).isEqualTo(404);
        http.send("POST", "/v1/import?apply", export);
        http.send("PUT", "/v1/kv/unrelated", "1");

        HttpResult key = http.send("GET", "/v1/kv/moved/a");
        assertThat(key.body()).contains("\"Flags\":16210313421097356768,\"Value\":\"MQ==\"");
        assertThat(key.headers().firstValue("X-Consul-Index"))
                .contains(key.json().at("/0/ModifyIndex").asText());
        assertThat(http.send("POST", "/v1/import", export).body()).startsWith("0 new, 0 changed, 2 unchanged");
    }
}
