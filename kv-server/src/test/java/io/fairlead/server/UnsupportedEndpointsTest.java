package io.fairlead.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.HttpTester.HttpResult;
import org.junit.jupiter.api.Test;

class UnsupportedEndpointsTest {
    @Test
    void unsupported_endpoint_is_rejected_in_the_error_format_of_its_protocol() throws Exception {
        try (TestMember member = new TestMember()) {
            HttpTester http = new HttpTester(member.port());

            HttpResult consul = http.send("GET", "/v1/acl/tokens");
            assertThat(consul.status()).isEqualTo(404);
            assertThat(consul.body()).isEqualTo("GET /v1/acl/tokens is not supported");
            HttpResult method = http.send("POST", "/v1/kv/a");
            assertThat(method.status()).isEqualTo(405);
            assertThat(method.body()).startsWith("POST /v1/kv/a is not supported");
            assertThat(method.headers().firstValue("allow")).hasValue("GET, PUT, DELETE");

            assertThat(http.send("GET", "/v2/keys/a").json().path("message").asText())
                    .contains("--enable-v2");
            assertThat(http.send("POST", "/spring/monitor")
                            .json()
                            .path("message")
                            .asText())
                    .startsWith("POST /spring/monitor is not supported");

            // Nacos paths share the prefixes /v1 and /v2 with Consul and etcd.
            assertThat(http.send("GET", "/v2/ns/unknown").json().has("code")).isTrue();
            assertThat(http.send("GET", "/v1/cs/capacity").body()).contains("quotas");
        }
    }
}
