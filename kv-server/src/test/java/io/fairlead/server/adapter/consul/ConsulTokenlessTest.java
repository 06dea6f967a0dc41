package io.fairlead.server.adapter.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.AuthFixture;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.TestMember;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests reads without a token. The expected responses are those of Consul 1.7.3 with {@code default_policy=deny}. */
class ConsulTokenlessTest {
    private static TestMember member;
    private static HttpTester http;
    private static AuthFixture teams;
    private static String session;

    @BeforeAll
    static void startMemberWithData() throws IOException {
        member = new TestMember();
        http = new HttpTester(member.port());
        session = new ConsulCalls(http).createSession("{'TTL':'600s'}");
        teams = AuthFixture.enableAuth(http).addRole("nothing").addRole("orders", "read service orders");
        teams.sendAsRoot(
                "PUT",
                "/v1/catalog/register",
                "{\"Node\":\"n\",\"Address\":\"192.0.2.1\",\"Service\":{\"Service\":\"orders\"}}");
        teams.sendAsRoot("PUT", "/v1/kv/a/b", "value");
    }

    @AfterAll
    static void stopMember() throws IOException {
        member.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            status/leader           | 200 | false | "127.0.0.1:8300"
            status/peers            | 200 | false | ["127.0.0.1:8300"]
            catalog/datacenters     | 200 | false | ["dc1"]
            agent/members           | 200 | true  | []
            agent/services          | 200 | true  | {}
            agent/checks            | 200 | true  | {}
            catalog/services        | 200 | true  | {}
            catalog/service/orders  | 200 | true  | []
            catalog/service/consul  | 200 | true  | []
            catalog/nodes           | 200 | true  | []
            catalog/node/n          | 200 | true  | null
            catalog/node-services/n | 200 | true  | {"Node":null,"Services":null}
            health/service/orders   | 200 | true  | []
            health/checks/orders    | 200 | true  | []
            health/node/n           | 200 | true  | []
            health/state/any        | 200 | true  | []
            session/list            | 200 | true  | []
            session/node/127.0.0.1  | 200 | true  | []
            session/info/SESSION    | 200 | true  | []
            kv/?keys                | 200 | true  | []
            kv/a?keys               | 404 | true  | ''
            kv/a?recurse            | 404 | true  | ''
            """)
    void read_reveals_nothing_and_an_invalid_token_is_refused(
            String path, int status, boolean isFiltered, String body) {
        String url = "/v1/" + path.replace("SESSION", session);

        HttpResult response = http.send("GET", url);

        assertThat(response.status()).isEqualTo(status);
        assertThat(response.body().strip()).isEqualTo(body);
        assertThat(response.headers().firstValue(ConsulResponses.FILTERED).isPresent())
                .isEqualTo(isFiltered);
        assertThat(http.send("GET", url, "", "X-Consul-Token", "invalid").body())
                .startsWith("ACL not found");
    }

    @Test
    void other_reads_are_refused() {
        assertThat(List.of("kv/a/b", "agent/self", "agent/service/orders", "operator/raft/configuration"))
                .allSatisfy(path ->
                        assertThat(http.send("GET", "/v1/" + path).status()).isEqualTo(403));
    }

    @Test
    void blocking_query_waits_and_finds_instances_once_the_anonymous_role_allows_it() {
        String path = "/v1/health/service/orders";
        teams.setAnonymousRole("consul", "nothing");
        try {
            assertThat(http.send("GET", "/v1/catalog/services").body()).isEqualTo("{}");
            String index = http.send("GET", path)
                    .headers()
                    .firstValue("X-Consul-Index")
                    .orElseThrow();
            long start = System.nanoTime();
            assertThat(http.send("GET", path + "?wait=200ms&index=" + index).body())
                    .isEqualTo("[]");
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(Duration.ofMillis(200));

            teams.setAnonymousRole("consul", "orders");

            assertThat(http.send("GET", path + "?index=" + index).body()).contains("192.0.2.1");
        } finally {
            teams.sendAsRoot("DELETE", "/auth/v1/anonymous/consul", "");
        }
    }
}
