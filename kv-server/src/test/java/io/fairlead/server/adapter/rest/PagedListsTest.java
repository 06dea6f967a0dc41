package io.fairlead.server.adapter.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.AuthFixture;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.TestMember;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the lists that are filtered, counted and paged on the server. */
class PagedListsTest {
    private static final String DOCUMENTS = "/config/v1/documents/";
    private static final String HISTORY = "/cluster/v1/history?from=1h";

    private final TestMember member;
    private final HttpTester http;

    PagedListsTest() throws IOException {
        member = new TestMember();
        http = new HttpTester(member.port());
    }

    @AfterEach
    void stop() throws IOException {
        member.close();
    }

    private JsonNode get(String path, String... headers) {
        HttpResult result = http.send("GET", path, "", headers);
        assertThat(result.status()).as(result.body()).isEqualTo(200);
        return result.json();
    }

    private void register(String service, String idAndQuery) {
        http.send(
                "PUT",
                "/registry/v1/services/" + service + "/instances/" + idAndQuery,
                "{\"host\":\"127.0.0.1\",\"ttlSeconds\":0}");
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    @Tag("extended")
    void history_finds_a_publication_among_100_000_instance_events() {
        http.send("PUT", DOCUMENTS + "cause.yml?comment=Smaller+pool", "a: 1");
        for (int i = 100; i < 200; i++) {
            register("jobs", "job-" + i);
        }
        String range = "{\"key\":\"%s\",\"range_end\":\"%s\"}"
                .formatted(base64("@sys/registry/instances/"), base64("@sys/registry/instances0"));
        String rewrite = http.send("POST", "/v3/kv/range", range)
                .json()
                .path("kvs")
                .valueStream()
                .map(one -> "{\"request_put\":" + ((ObjectNode) one).retain("key", "value") + "}")
                .collect(Collectors.joining(",", "{\"success\":[", "]}"));
        for (int i = 1; i < 1000; i++) {
            http.send("POST", "/v3/kv/txn", rewrite);
        }

        for (String filter : List.of("type=document", "kind=published", "q=smaller+CAUSE", "offset=100000")) {
            assertThat(get(HISTORY + "&" + filter).findValuesAsText("name")).containsExactly("cause.yml");
        }
        long revision = get(HISTORY).path("revision").asLong();
        http.send("DELETE", "/registry/v1/services/jobs/instances/job-100?why=done");
        assertThat(get(HISTORY).path("total").asInt()).isEqualTo(100_002);
        assertThat(get(HISTORY + "&kind=left").findValuesAsText("why")).containsExactly("done");
        assertThat(get(HISTORY + "&offset=98&limit=3&revision=" + revision).findValuesAsText("instance"))
                .containsExactly("job-101", "job-100", "job-199");

        http.send("POST", "/v3/kv/compaction", "{\"revision\":" + revision + "}");
        assertThat(get(HISTORY).path("total").asInt()).isEqualTo(101);
        assertThat(get(HISTORY).path("compactedRevision").asLong()).isEqualTo(revision);
    }

    @Test
    @Tag("extended")
    void outdated_client_comes_first_among_more_than_1000() {
        http.send("PUT", DOCUMENTS + "a", "1");
        http.send("GET", DOCUMENTS + "a?client=stuck");
        http.send("PUT", DOCUMENTS + "a", "2");
        for (int i = 1; i <= 1010; i++) {
            http.send("GET", DOCUMENTS + "a?client=pod-" + i);
        }

        JsonNode page = get(DOCUMENTS + "a/clients?limit=3");
        assertThat(page.findValuesAsText("client")).containsExactly("stuck", "pod-1", "pod-2");
        assertThat(page.at("/counts/current").asInt()).isEqualTo(1010);
        assertThat(get(DOCUMENTS + "a/readers").path("readers")).hasSize(1000);
    }

    @Test
    void lists_follow_changes_and_count_only_what_the_caller_may_read() {
        for (String team : List.of("a", "b")) {
            for (String name : List.of(team + 1, team + 2, team + 10)) {
                register(name, "1?group=" + team);
                http.send("PUT", DOCUMENTS + name + "?group=" + team, "1");
            }
            assertThat(get("/config/v1/summary?offset=1&group=" + team).findValuesAsText("document"))
                    .containsExactly(team + 2, team + 10);
            http.send("DELETE", DOCUMENTS + team + "2?group=" + team);
        }
        assertThat(get("/config/v1/summary?state=deleted").findValuesAsText("document"))
                .containsExactly("a2", "b2");
        assertThat(get("/registry/v1/summary?allNamespaces&group=b&sort=-name&limit=2")
                        .findValuesAsText("service"))
                .containsExactly("b10", "b2");
        assertThat(get("/registry/v1/summary").fieldNames())
                .toIterable()
                .containsExactly("revision", "services", "lost");
        assertThat(http.send("GET", "/config/v1/summary?state=gone").body()).contains("state must be one of");

        register("own", "1");
        http.send("PUT", DOCUMENTS + "own", "1");
        http.send("GET", DOCUMENTS + "own");
        AuthFixture teams = AuthFixture.enableAuth(http).addUser("alice", "read service own", "read document own");
        Map.of(
                        "/config/v1/summary?allNamespaces",
                        1,
                        "/registry/v1/summary?limit=9",
                        1,
                        HISTORY,
                        2,
                        DOCUMENTS + "own/clients",
                        0)
                .forEach((path, total) -> {
                    assertThat(get(path, teams.rootHeader()).path("total").asInt())
                            .isGreaterThan(total);
                    JsonNode own = get(path, AuthFixture.basicAuthHeader("alice"));
                    assertThat(own.path("total").asInt()).as(path).isEqualTo(total);
                    assertThat(own.path("counts")
                                    .valueStream()
                                    .mapToInt(JsonNode::asInt)
                                    .sum())
                            .isEqualTo(total);
                    assertThat(own.path("groups").valueStream().map(JsonNode::asText))
                            .isSubsetOf("DEFAULT_GROUP");
                });
    }
}
