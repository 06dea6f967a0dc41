package io.fairlead.server.adapter.consul;

import static io.fairlead.server.adapter.consul.ConsulCalls.assertOkAndParse;
import static io.fairlead.server.adapter.consul.ConsulCalls.txnOperationJson;
import static io.fairlead.server.adapter.consul.ConsulCalls.txnSetOperationJson;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.KvCluster;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.ForwardingCaller;
import io.fairlead.server.replica.Replica;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the Consul API with large lists, an exhausted memory budget and malformed records. */
@KvCluster
class ConsulLimitsTest {
    private final ConsulCalls consul;
    private final HttpTester http;
    private final MemoryBudget memory;
    private final Replica replica;

    ConsulLimitsTest(EmbeddedKv kv) {
        consul = ConsulCalls.forMember(kv.members().get(0));
        http = consul.http();
        replica = kv.members().get(0).server().replica();
        memory = replica.memory();
    }

    private MemoryBudget.Account exhaustMemoryBudget() {
        MemoryBudget.Account account = memory.open(MemoryBudget.Use.RESPONSES);
        account.charge(memory.maxBytes() - memory.bytes(MemoryBudget.Use.RESPONSES) - (256 << 10));
        return account;
    }

    private void putEtcdKey(String key, String value) {
        Base64.Encoder base64 = Base64.getEncoder();
        assertOkAndParse(http.send(
                "POST",
                "/v3/kv/put",
                ConsulMetadata.toJson(Map.of(
                        "key",
                        base64.encodeToString(key.getBytes(UTF_8)),
                        "value",
                        base64.encodeToString(value.getBytes(UTF_8))))));
    }

    @Test
    void without_memory_recursive_get_is_streamed_and_get_tree_transaction_is_rejected() {
        List<String> keys = List.of("tree/a", "tree/b/1", "tree/b/2", "tree/c", "tree/d/1");
        keys.forEach(
                key -> consul.putKey(key + "?flags=" + key.length(), "x".repeat(key.equals("tree/c") ? 1 : 60_000)));
        MemoryBudget.Account full = exhaustMemoryBudget();
        try (full) {
            JsonNode entries = assertOkAndParse(consul.get("tree/?recurse"));
            assertThat(entries.findValuesAsText("Key")).isEqualTo(keys);
            assertThat(entries.findValuesAsText("Flags")).containsExactly("6", "8", "8", "6", "8");
            assertThat(ConsulCalls.decodeValue(entries.get(4))).hasSize(60_000);
            assertThat(consul.get("tree/?keys&separator=/").body())
                    .isEqualTo("[\"tree/a\",\"tree/b/\",\"tree/c\",\"tree/d/\"]");

            HttpResult rejected =
                    consul.sendTxn(txnSetOperationJson("beside", "1"), txnOperationJson("get-tree", "tree/"));
            assertThat(rejected.status()).isEqualTo(503);
            assertThat(rejected.body()).contains("memory_budget_bytes");
            assertThat(consul.get("beside").status()).isEqualTo(404);
        }
        assertThat(assertOkAndParse(consul.sendTxn(
                                txnSetOperationJson("beside", "1"), txnOperationJson("get-tree", "tree/")))
                        .path("Results"))
                .hasSize(6);
    }

    @Test
    void import_above_a_quota_writes_nothing() {
        String export = IntStream.range(0, 130)
                .mapToObj(i -> "{\"key\":\"quota/" + i + "\",\"value\":\"eA==\"}")
                .collect(Collectors.joining(",", "[", "]"));
        consul.putKey("quota/old", "x");
        putEtcdKey("@sys/limits/prefix/quota/", "keys=130");

        assertThat(http.send("POST", "/v1/import?apply", export).body()).contains("130 keys below");
        assertThat(consul.readStoredKeys("quota/")).hasSize(1);

        consul.delete("quota/old");
        assertThat(http.send("POST", "/v1/import?apply", export).body()).contains("130 new", "Imported");
    }

    @Test
    void results_that_outgrow_the_budget_before_the_commit_are_streamed() throws Exception {
        MemoryBudget.Account full = memory.open(MemoryBudget.Use.RESPONSES);
        CompletableFuture<Runnable> proposal = new CompletableFuture<>();
        AtomicBoolean isPaused = new AtomicBoolean();
        Caller pausesBeforeItsWrite = new ForwardingCaller(Caller.SERVER) {
            @Override
            public boolean hasBackpressure() {
                return !proposal.isDone() && isPaused.getAndSet(true);
            }

            @Override
            public void whenCaughtUp(Runnable action) {
                proposal.complete(action);
            }
        };
        List<KvOperation> operations = List.of(
                new KvOperation("set", "trigger", ByteString.copyFromUtf8("1"), 0, 0, ""),
                new KvOperation("get-tree", "growing/", ByteString.EMPTY, 0, 0, ""));
        CompletionStage<WebResponse> response = new KvTxnExecutor(replica, new KvLayout(""))
                .transact(
                        pausesBeforeItsWrite,
                        operations,
                        Replica.Freshness.LINEARIZABLE,
                        result -> WebResponse.text(200, result.results().size() + " " + result.isReserved()));
        Runnable propose = proposal.get();
        consul.putKey("growing/a", "x".repeat(60_000));

        try (full) {
            full.charge(memory.maxBytes());
            propose.run();
            assertThat(response.toCompletableFuture().get().content().plain())
                    .asString(UTF_8)
                    .isEqualTo("2 false");
        }
    }

    @Test
    void exhausted_memory_budget_rejects_toml_parsing_but_not_heartbeats() {
        http.send("PUT", "/v1/agent/service/register", "{\"Name\":\"indexed\",\"Check\":{\"TTL\":\"1h\"}}");
        MemoryBudget.Account full = exhaustMemoryBudget();
        try (full) {
            assertThat(http.send("PUT", "/config/v1/documents/a.toml", "a=[" + "1,".repeat(10_000) + "]")
                            .body())
                    .contains("memory_budget_bytes");
            full.charge(256 << 10);
            assertThat(http.send("PUT", "/v1/agent/check/pass/service:indexed").status())
                    .isEqualTo(200);
        }
    }

    @Test
    void catalog_list_is_streamed_if_there_is_no_memory_to_keep_it() {
        for (int i = 0; i < 20; i++) {
            String service = ConsulMetadata.toJson(Map.of(
                    "Name",
                    "wide",
                    "ID",
                    "wide-" + i,
                    "Tags",
                    List.of("t".repeat(4000)),
                    "Check",
                    Map.of("TTL", "1h")));
            assertThat(http.send("PUT", "/v1/agent/service/register", service).body())
                    .isEmpty();
        }
        JsonNode streamed;
        MemoryBudget.Account full = exhaustMemoryBudget();
        try (full) {
            streamed = assertOkAndParse(http.send("GET", "/v1/health/service/wide"));
        }
        assertThat(streamed)
                .hasSize(20)
                .isEqualTo(assertOkAndParse(http.send("GET", "/v1/health/service/wide?format=other")));
        assertThat(memory.bytes(MemoryBudget.Use.CACHES)).isGreaterThan(160_000);
    }

    @Test
    void malformed_extras_of_an_instance_do_not_affect_lists_and_heartbeats() {
        http.send("PUT", "/v1/agent/service/register", "{\"Name\":\"sound\",\"Check\":{\"TTL\":\"1h\"}}");
        List<String> values = List.of("null", "[null]", "[{}]", "{\"a\":".repeat(999) + "1" + "}".repeat(999));
        for (int i = 0; i < values.size(); i++) {
            String value = values.get(i);
            Map<String, String> extras =
                    Map.of("consul.tags", value, "consul.checks", value, ConsulMetadata.ADDRESSES, value);
            assertThat(http.send(
                                    "PUT",
                                    "/registry/v1/services/odd/instances/" + i,
                                    ConsulMetadata.toJson(Map.of("host", "10.0.0.1", "extras", extras)))
                            .status())
                    .isLessThan(300);
        }
        assertThat(http.send("PUT", "/v1/agent/check/pass/service:sound").status())
                .isEqualTo(200);
        for (String list : List.of("catalog/services", "health/state/any", "agent/services", "agent/checks")) {
            assertThat(assertOkAndParse(http.send("GET", "/v1/" + list)).toString())
                    .contains("sound");
        }
        assertThat(assertOkAndParse(http.send("GET", "/v1/health/service/odd"))).hasSize(values.size());
    }

    @Test
    void malformed_sessions_flags_and_locks_affect_only_themselves() {
        assertOkAndParse(http.send("PUT", "/v1/catalog/register", "{\"Node\":\"here\",\"Address\":\"192.0.2.1\"}"));
        String validSession = consul.createSession("{'Node':'here','Checks':[],'Behavior':'delete'}");
        consul.putKey("marked?acquire=" + validSession, "1");
        putEtcdKey(KvLayout.SESSIONS + "odd", "{}");
        putEtcdKey(KvLayout.LAST_WRITE + "marked", "null");
        putEtcdKey(KvLayout.LOCK_HOLDER + "@sys/reserved", validSession);

        assertThat(assertOkAndParse(http.send("GET", "/v1/session/node/here")).findValuesAsText("ID"))
                .containsExactly(validSession);
        assertThat(http.send("GET", "/v1/session/info/odd").body()).contains("malformed");
        assertThat(consul.getEntry("marked?recurse").path("Session").asText()).isEqualTo(validSession);
        consul.destroySession("odd");
        consul.destroySession(validSession);
        assertThat(consul.readStoredKeys(KvLayout.SESSIONS)).isEmpty();
        assertThat(consul.get("marked").status()).isEqualTo(404);
    }
}
