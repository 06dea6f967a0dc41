package io.fairlead.server.adapter.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Reads the history of the registry, the config center and etcd v2 at the compacted revision and next to it. */
class CompactionBoundaryTest {
    private final TestMember member;
    private final HttpTester http;

    CompactionBoundaryTest() throws IOException {
        member = new TestMember("--enable-v2=true");
        http = new HttpTester(member.port());
    }

    @AfterEach
    void stopMember() throws IOException {
        member.close();
    }

    @Test
    void registry_history_starts_exactly_at_compacted_revision() throws InterruptedException {
        registerInstance("a");
        long compacted = registerInstance("b");
        registerInstance("c");
        compact(compacted);

        String service = "/registry/v1/services/orders?revision=";
        assertThat(http.send("GET", service + compacted).json().findValuesAsText("id"))
                .containsExactlyInAnyOrder("a", "b");
        assertThat(http.send("GET", service + (compacted - 1)).status()).isEqualTo(410);

        String events = "/registry/v1/events?from=";
        JsonNode retained = http.send("GET", events + compacted).json();
        assertThat(retained.findValuesAsText("id")).containsExactlyInAnyOrder("b", "c");
        assertThat(retained.has("compactedRevision")).isFalse();
        assertThat(http.send("GET", events + (compacted - 1)).status()).isEqualTo(410);

        try (HttpTester.EventStream stream =
                http.openEventStream("/registry/v1/events", "Last-Event-ID", Long.toString(compacted - 1))) {
            assertThat(readFieldOfNextEvents(stream, "id", 2)).containsExactly("b", "c");
        }
    }

    @Test
    void removal_at_compacted_revision_is_reported_as_compacted_instead_of_being_skipped() throws InterruptedException {
        registerInstance("a");
        http.send("DELETE", "/registry/v1/services/orders/instances/a");
        long removal = member.replica().revision();
        registerInstance("b");
        compact(removal);

        try (HttpTester.EventStream stream =
                http.openEventStream("/registry/v1/events", "Last-Event-ID", Long.toString(removal - 1))) {
            assertThat(stream.next().json().toString()).contains("compacted");
        }
        assertThat(http.send("GET", "/registry/v1/events?from=" + removal).status())
                .isEqualTo(410);
        assertThat(http.send("GET", "/registry/v1/events?from=1h").json().findValuesAsText("id"))
                .containsExactly("b");
    }

    @Test
    void config_stream_replays_every_version_from_compacted_revision() throws InterruptedException {
        publishDocument("first");
        long compacted = publishDocument("second");
        publishDocument("third");
        publishDocument("fourth");
        compact(compacted);

        try (HttpTester.EventStream stream =
                http.openEventStream("/config/v1/events?namespace=public&after=" + (compacted - 1))) {
            assertThat(readFieldOfNextEvents(stream, "version", 3)).containsExactly("2", "3", "4");
        }
    }

    @Test
    void etcd_v2_watch_starts_at_compacted_revision_without_the_previous_value() {
        http.send("PUT", "/v2/keys/a?value=first");
        long compacted = http.send("PUT", "/v2/keys/a?value=second")
                .json()
                .at("/node/modifiedIndex")
                .asLong();
        http.send("PUT", "/v2/keys/a?value=third");
        compact(compacted);

        String watch = "/v2/keys/a?wait=true&waitIndex=";
        assertThat(http.send("GET", watch + (compacted - 1))
                        .json()
                        .path("errorCode")
                        .asInt())
                .isEqualTo(401);
        assertThat(http.send("GET", watch + compacted).json().findValuesAsText("value"))
                .containsExactly("second");
        assertThat(http.send("GET", watch + (compacted + 1)).json().findValuesAsText("value"))
                .containsExactly("third", "second");
    }

    /** Returns a field's values from the next {@code count} events that have the field. */
    private static List<String> readFieldOfNextEvents(HttpTester.EventStream stream, String field, int count)
            throws InterruptedException {
        List<String> values = new ArrayList<>();
        while (values.size() < count) {
            stream.next().json().findValuesAsText(field).stream().findFirst().ifPresent(values::add);
        }
        return values;
    }

    private long registerInstance(String id) {
        AdapterSupport.registerInstance(http, "orders", id, "'host':'h'");
        return member.replica().revision();
    }

    private long publishDocument(String content) {
        assertThat(http.send("PUT", "/config/v1/documents/a.txt", content).status())
                .isBetween(200, 201);
        return member.replica().revision();
    }

    private void compact(long revision) {
        assertThat(http.send("POST", "/v3/kv/compaction", "{\"physical\":true,\"revision\":" + revision + "}")
                        .status())
                .isEqualTo(200);
    }
}
