package io.fairlead.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.server.embedded.process.FreePort;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the options that restrict client access: separate ports, CORS, the host whitelist and the JSON gateway. */
class ClientRulesTest {
    private static final HttpClient CLIENT = HttpClient.newHttpClient();
    private static final int METRICS_PORT = FreePort.next();
    private static final int CONSOLE_PORT = FreePort.next();
    private static final String LISTED = "https://example.org";

    private static TestMember member;

    @BeforeAll
    static void start() throws IOException {
        member = new TestMember(
                "--listen-metrics-urls=http://127.0.0.1:" + METRICS_PORT,
                "--console-port=" + CONSOLE_PORT,
                "--cors=https://example.org",
                "--host-whitelist=127.0.0.1",
                "--enable-grpc-gateway=false");
    }

    @AfterAll
    static void stop() throws IOException {
        member.close();
    }

    private static HttpResponse<String> httpGetWithOrigin(String host, int port, String path, String origin)
            throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + host + ":" + port + path))
                .header("origin", origin)
                .build();
        return CLIENT.send(request, HttpResponse.BodyHandlers.ofString());
    }

    @Test
    @Tag("extended")
    void metrics_port_serves_only_metrics_and_health() throws Exception {
        assertThat(httpGetWithOrigin("127.0.0.1", METRICS_PORT, "/metrics", LISTED)
                        .body())
                .contains("etcd_server_has_leader 1");
        assertThat(httpGetWithOrigin("127.0.0.1", METRICS_PORT, "/health", LISTED)
                        .statusCode())
                .isEqualTo(200);
        assertThat(httpGetWithOrigin("127.0.0.1", METRICS_PORT, "/v3/kv/range", LISTED)
                        .statusCode())
                .isEqualTo(404);
    }

    @Test
    @Tag("extended")
    void disabled_json_gateway_returns_404_while_grpc_works() throws Exception {
        assertThat(httpGetWithOrigin("127.0.0.1", member.port(), "/v3/kv/range", LISTED)
                        .statusCode())
                .isEqualTo(404);
        assertThat(httpGetWithOrigin("127.0.0.1", CONSOLE_PORT, "/v3/kv/range", LISTED)
                        .statusCode())
                .isEqualTo(404);
        assertThat(member.put("k", 0).getHeader().getRevision()).isPositive();
    }

    @Test
    @Tag("extended")
    void cors_header_is_sent_only_for_listed_origins() throws Exception {
        assertThat(httpGetWithOrigin("127.0.0.1", member.port(), "/health", "https://example.org")
                        .headers()
                        .firstValue("access-control-allow-origin"))
                .hasValue("https://example.org");
        assertThat(httpGetWithOrigin("127.0.0.1", member.port(), "/health", "https://example.com")
                        .headers()
                        .firstValue("access-control-allow-origin"))
                .isEmpty();
    }

    @Test
    void every_port_rejects_an_origin_that_is_not_listed() throws Exception {
        for (int port : new int[] {member.port(), CONSOLE_PORT, METRICS_PORT}) {
            HttpResponse<String> response = httpGetWithOrigin("127.0.0.1", port, "/health", "https://example.com");

            assertThat(response.statusCode()).isEqualTo(403);
            assertThat(response.body()).contains("--cors");
        }
    }

    @Test
    void preflight_request_allows_the_methods_and_headers_of_all_apis() throws Exception {
        HttpRequest preflight = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + member.port() + "/v1/kv/a"))
                .method("OPTIONS", HttpRequest.BodyPublishers.noBody())
                .header("origin", LISTED)
                .header("access-control-request-method", "PATCH")
                .header("access-control-request-headers", "x-consul-token,accesstoken")
                .build();

        HttpHeaders headers =
                CLIENT.send(preflight, HttpResponse.BodyHandlers.discarding()).headers();

        assertThat(headers.firstValue("access-control-allow-methods").orElseThrow())
                .contains("PATCH");
        assertThat(headers.firstValue("access-control-allow-headers")).hasValue("x-consul-token,accesstoken");
    }

    @Test
    void host_outside_the_whitelist_is_rejected() throws Exception {
        HttpResponse<String> response = httpGetWithOrigin("localhost", member.port(), "/health", LISTED);

        assertThat(response.statusCode()).isEqualTo(421);
        assertThat(response.body()).contains("Host 'localhost' is not allowed", "--host-whitelist");
    }

    @Test
    void one_port_cannot_serve_metrics_and_an_adapter() {
        int port = FreePort.next();

        assertThatThrownBy(
                        () -> new TestMember("--listen-metrics-urls=http://127.0.0.1:" + port, "--eureka-port=" + port)
                                .close())
                .hasMessageContaining("port " + port + " is given to two options");
    }
}
