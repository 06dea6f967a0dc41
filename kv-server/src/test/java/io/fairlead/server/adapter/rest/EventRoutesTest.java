package io.fairlead.server.adapter.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.Event;
import io.fairlead.server.HttpTester.EventStream;
import io.fairlead.server.TestMember;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests the registry's event history, event stream and diff endpoints. Each test uses its own service. */
class EventRoutesTest {
    private static final String SERVICES = "/registry/v1/services/";

    private static TestMember member;
    private static HttpTester http;

    @BeforeAll
    static void startMember() throws IOException {
        member = new TestMember();
        http = new HttpTester(member.port());
    }

    @AfterAll
    static void stopMember() throws IOException {
        member.close();
    }

    private static long registerInstance(String service, String id, String extraFields) {
        String ttl = extraFields.contains("ttlSeconds") ? "" : ",\"ttlSeconds\":3600";
        JsonNode response = http.send(
                        "PUT",
                        SERVICES + service + "/instances/" + id,
                        "{\"host\":\"10.1.0.7\",\"port\":8080" + ttl + extraFields + "}")
                .json();
        return response.get("revision").asLong();
    }

    private static void deregisterInstance(String service, String id, String reason) {
        assertThat(http.send("DELETE", SERVICES + service + "/instances/" + id + "?why=" + reason)
                        .status())
                .isEqualTo(204);
    }

    @Test
    void patch_event_describes_the_changed_fields() {
        long first = registerInstance("patched", "a", "");
        for (String patch : new String[] {
            "{'weight':0.25}", "{'weight':null}", "{'zone':'east'}", "{'weight':3,'metadata':{'a':'b'}}"
        }) {
            http.send("PATCH", "/registry/v1/services/patched/instances/a", patch.replace('\'', '"'));
        }

        assertThat(http.send("GET", "/registry/v1/events?service=patched&from=" + (first + 1))
                        .json()
                        .get("events"))
                .extracting(event -> event.get("why").asText())
                .containsExactly(
                        "weight set to 0.25",
                        "weight override removed",
                        "zone changed",
                        "weight set to 3, metadata changed");
    }

    @Test
    void event_history_records_why_instances_were_removed() {
        long first = registerInstance("asked", "a", "");
        deregisterInstance("asked", "a", "upgraded");
        registerInstance("asked", "b", ",\"ttlSeconds\":2");
        member.awaitKeyDeleted("@sys/registry/instances/public/DEFAULT_GROUP/asked/b");

        JsonNode events = http.send("GET", "/registry/v1/events?service=asked&from=" + first)
                .json()
                .get("events");

        assertThat(events.findValuesAsText("kind"))
                .containsExactly("registered", "changed", "left", "registered", "left");
        assertThat(events.get(2).get("why").asText()).isEqualTo("upgraded");
        assertThat(events.get(4).get("why").asText()).isEqualTo("heartbeat TTL expired");
        assertThat(System.currentTimeMillis() - events.get(4).get("atMillis").asLong())
                .isBetween(-1_000L, 60_000L);
        assertThat(http.send("GET", "/registry/v1/events?service=asked&from=10m&limit=1")
                        .json()
                        .get("events"))
                .hasSize(1);
    }

    @Test
    void event_stream_delivers_changes_and_resumes_without_gaps() throws InterruptedException {
        String path = "/registry/v1/events?service=heard";
        Event first;
        try (EventStream events = http.openEventStream(path)) {
            registerInstance("heard", "a", "");
            registerInstance("other", "a", "");
            first = events.next();
        }
        assertThat(first.kind()).isEqualTo("registered");
        assertThat(first.json().get("instance").get("id").asText()).isEqualTo("a");

        registerInstance("heard", "b", "");
        deregisterInstance("heard", "a", "done");
        try (EventStream events = http.openEventStream(path, "Last-Event-ID", first.id())) {
            assertThat(events.next().json().get("instance").get("id").asText()).isEqualTo("b");
            assertThat(events.next().kind()).isEqualTo("changed");
            Event left = events.next();
            assertThat(left.kind()).isEqualTo("left");
            assertThat(left.json().get("why").asText()).isEqualTo("done");
            assertThat(System.currentTimeMillis() - left.json().get("atMillis").asLong())
                    .isBetween(-1_000L, 60_000L);
        }
    }

    @Test
    void diff_lists_added_removed_and_changed_instances_between_revisions() {
        long before = registerInstance("compared", "stays", "");
        registerInstance("compared", "leaves", "");
        long from = registerInstance("compared", "changes", "");
        http.send("PATCH", SERVICES + "compared/instances/changes", "{\"weight\":5}");
        registerInstance("compared", "comes", "");
        deregisterInstance("compared", "leaves", "done");

        JsonNode diff = http.send("GET", "/registry/v1/diff?service=compared&from=" + from)
                .json();
        assertThat(diff.get("registered").findValuesAsText("id")).containsExactly("comes");
        assertThat(diff.get("left").findValuesAsText("id")).containsExactly("leaves");
        assertThat(diff.get("changed")).hasSize(1);
        assertThat(diff.get("changed").get(0).get("before").get("weight").asInt())
                .isEqualTo(1);
        assertThat(diff.get("changed").get(0).get("after").get("weight").asInt())
                .isEqualTo(5);
        assertThat(http.send("GET", "/registry/v1/diff?service=compared&from=" + before + "&to=" + from)
                        .json()
                        .get("registered")
                        .findValuesAsText("id"))
                .containsExactly("changes", "leaves");
    }

    @Test
    void events_and_diffs_can_be_filtered_by_group() {
        long from = registerInstance("grouped", "usual", "");
        String path = SERVICES + "grouped/instances/blue?group=blue";
        assertThat(http.send("PUT", path, "{\"host\":\"10.1.0.7\"}").status()).isEqualTo(200);

        assertThat(http.send("GET", "/registry/v1/events?group=blue&from=" + from)
                        .json()
                        .findValuesAsText("id"))
                .containsExactly("blue");
        assertThat(http.send("GET", "/registry/v1/diff?group=blue&from=" + (from - 1))
                        .json()
                        .findValuesAsText("id"))
                .containsExactly("blue");
    }

    @Test
    void invalid_requests_get_descriptive_errors() {
        assertThat(http.send("GET", "/registry/v1/events").body()).contains("such as from=10m");
        assertThat(http.send("GET", "/registry/v1/diff").body()).contains("missing parameter 'from'");
        assertThat(http.send("GET", "/registry/v1/events?from=soon").body()).contains("90s, 10m, 2h30m or 1d");
        assertThat(http.send("GET", "/registry/v1/diff?from=99999999").status()).isEqualTo(400);
        assertThat(http.send("GET", "/registry/v1/events", "", "Accept", "text/event-stream", "Last-Event-ID", "x")
                        .body())
                .contains("Last-Event-ID");
    }
}
