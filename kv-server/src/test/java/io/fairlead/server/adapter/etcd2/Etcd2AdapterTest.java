package io.fairlead.server.adapter.etcd2;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.ClientProgram;
import io.fairlead.server.EtcdProcess;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.KvCluster;
import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.StoreOps;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the etcd v2 keys API, including a comparison with a real etcd that still supports it. */
@KvCluster
class Etcd2AdapterTest {
    private static final List<String> CALLS = List.of(
            "GET ?sorted=true",
            "GET ?sorted=true&recursive=true",
            "PUT ?value=a",
            "PUT ?value=b",
            "PUT ?value=a&ttl=1000",
            "PUT ?dir=true",
            "PUT ?value=b&prevValue=a",
            "PUT ?value=a&prevExist=true",
            "PUT ?value=a&prevExist=false",
            "PUT ?value=a&prevIndex=999999",
            "PUT ?ttl=1000&refresh=true",
            "PUT ?ttl=soon",
            "DELETE ",
            "DELETE ?dir=true",
            "DELETE ?recursive=true",
            "DELETE ?prevValue=a");

    @Test
    @Tag("extended")
    void random_requests_produce_the_same_responses_and_events_as_etcd(EmbeddedKv kv, @TempDir Path directory)
            throws Exception {
        assumeTrue(
                EtcdProcess.isInstalled()
                        && ClientProgram.runsSuccessfully(
                                Map.of(), List.of("sh", "-c", "etcd --help 2>&1 | grep -q enable-v2")),
                "no etcd with the v2 API is installed");
        int port = FreePort.next();
        String url = "http://127.0.0.1:" + port;
        try (ClientProgram etcd = new ClientProgram(
                Map.of(),
                List.of(
                        "etcd",
                        "--enable-v2",
                        "--logger=zap",
                        "--log-level=error",
                        "--data-dir=" + directory.resolve("etcd"),
                        "--listen-client-urls=" + url,
                        "--advertise-client-urls=" + url,
                        "--listen-peer-urls=http://127.0.0.1:" + FreePort.next()))) {
            HttpTester theirs = new HttpTester(port);
            HttpTester ours = AdapterSupport.httpClientFor(kv.members().get(0));
            AdapterSupport.eventually(
                    () -> assertThat(theirs.send("GET", "/v2/keys").status())
                            .as("%s", etcd.outputLines())
                            .isEqualTo(200));
            Random random = new Random(1);
            SoftAssertions softly = new SoftAssertions();
            for (int step = 0; step < 1000 && softly.errorsCollected().size() < 5; step++) {
                String path = "/v2/keys/random"
                        + random.ints(1 + random.nextInt(3), 0, 2)
                                .mapToObj(name -> "/n" + name)
                                .collect(Collectors.joining());
                String[] call = CALLS.get(random.nextInt(CALLS.size())).split(" ", 2);
                softly.assertThat(sendAndCollectResponseAndEvent(ours, call[0], path + call[1]))
                        .as("step %d: %s %s%s", step, call[0], path, call[1])
                        .isEqualTo(sendAndCollectResponseAndEvent(theirs, call[0], path + call[1]));
            }
            softly.assertAll();
        }
    }

    private static List<Object> sendAndCollectResponseAndEvent(HttpTester server, String method, String path) {
        HttpResult response = server.send(method, path);
        if (method.equals("GET") || response.status() >= 300 || path.contains("refresh")) {
            return List.of(response.status(), removeVariableFields(response.json()));
        }
        HttpResult event = server.send(
                "GET",
                "/v2/keys/random?wait=true&recursive=true&waitIndex="
                        + response.json().at("/node/modifiedIndex"));
        return List.of(response.status(), removeVariableFields(response.json()), removeVariableFields(event.json()));
    }

    private static JsonNode removeVariableFields(JsonNode json) {
        if (json instanceof ObjectNode object) {
            object.remove(List.of("modifiedIndex", "createdIndex", "index", "cause", "expiration"));
            if (object.has("ttl")) {
                object.put("ttl", true);
            }
        }
        json.forEach(Etcd2AdapterTest::removeVariableFields);
        return json;
    }

    @Test
    void watch_reports_expiry_but_not_ttl_refresh(EmbeddedKv kv) {
        HttpTester http = AdapterSupport.httpClientFor(kv.members().get(0));
        long index = http.send("PUT", "/v2/keys/kites/a", "value=here&ttl=600")
                .json()
                .at("/node/modifiedIndex")
                .asLong();
        http.send("PUT", "/v2/keys/kites/a", "ttl=1&refresh=true&prevExist=true");
        JsonNode event = http.send("GET", "/v2/keys/kites?wait=true&recursive=true&waitIndex=" + (index + 1))
                .json();
        assertThat(event.path("action").asText()).isEqualTo("expire");
        assertThat(event.at("/prevNode/value").asText()).isEqualTo("here");
        assertThat(http.send("GET", "/v2/keys/kites").json().at("/node/dir").asBoolean())
                .isTrue();
    }

    @Test
    void expired_directory_is_deleted_with_its_children(EmbeddedKv kv) {
        HttpTester http = AdapterSupport.httpClientFor(kv.members().get(0));
        http.send("PUT", "/v2/keys/brief/deep/file", "value=1");
        assertThat(http.send("PUT", "/v2/keys/brief", "dir=true&prevExist=true&ttl=1")
                        .status())
                .isEqualTo(200);
        AdapterSupport.eventually(
                () -> assertThat(http.send("GET", "/v2/keys/brief").status()).isEqualTo(404));
    }

    @Test
    void low_memory_rejects_a_recursive_listing_but_not_a_shallow_one(EmbeddedKv kv) {
        HttpTester http = AdapterSupport.httpClientFor(kv.members().get(0));
        List.of("a/1", "a/2", "a/3", "a/4", "_hidden/1")
                .forEach(key -> http.send("PUT", "/v2/keys/wide/" + key, "value=" + "x".repeat(100_000)));
        http.send("PUT", "/v2/keys/wide/a-2", "value=1");
        MemoryBudget memory = kv.members().get(0).server().replica().memory();
        try (MemoryBudget.Account full = memory.open(MemoryBudget.Use.RESPONSES)) {
            full.charge(memory.maxBytes() - (256 << 10));
            assertThat(http.send("GET", "/v2/keys/wide").json().findValuesAsText("key"))
                    .containsExactly("/wide", "/wide/a", "/wide/a-2");
            assertThat(http.send("GET", "/v2/keys/wide?recursive=true")
                            .json()
                            .path("cause")
                            .asText())
                    .contains("memory_budget_bytes");
        }
        assertThat(http.send("GET", "/v2/keys/wide?recursive=true").json().findValues("value"))
                .hasSize(5);
    }

    @Test
    void malformed_action_record_does_not_hide_an_event(EmbeddedKv kv) {
        HttpTester http = AdapterSupport.httpClientFor(kv.members().get(0));
        TxnRequest.Builder txn = TxnRequest.newBuilder()
                .addSuccess(StoreOps.put("/odd", ByteString.copyFromUtf8("1"), 0))
                .addSuccess(StoreOps.put(NodeTree.ACTION_KEY, ByteString.copyFromUtf8("nonsense"), 0));
        long index = StoreOps.transact(kv.members().get(0).server().replica(), Caller.SERVER, txn)
                .toCompletableFuture()
                .join()
                .getHeader()
                .getRevision();
        assertThat(http.send("GET", "/v2/keys/odd?wait=true&waitIndex=" + index)
                        .json()
                        .path("action")
                        .asText())
                .isEqualTo("set");
    }

    @Test
    void in_order_keys_stay_sorted_and_are_visible_in_the_v3_api(EmbeddedKv kv) {
        HttpTester http = AdapterSupport.httpClientFor(kv.members().get(0));
        List.of("c", "a", "b").forEach(job -> http.send("POST", "/v2/keys/queue", "value=" + job));
        assertThat(http.send("GET", "/v2/keys/queue?sorted=true").json().findValuesAsText("value"))
                .containsExactly("c", "a", "b");
        assertThat(http.send("POST", "/v3/kv/range", "{\"key\":\"L3F1ZXVlLw==\",\"range_end\":\"L3F1ZXVlMA==\"}")
                        .json()
                        .path("count")
                        .asInt())
                .isEqualTo(3);
    }
}
