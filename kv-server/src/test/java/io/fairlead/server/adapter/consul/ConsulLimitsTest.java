package io.fairlead.server.adapter.consul;

import static io.fairlead.server.adapter.consul.ConsulCalls.ok;
import static io.fairlead.server.adapter.consul.ConsulCalls.set;
import static io.fairlead.server.adapter.consul.ConsulCalls.step;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.Answer;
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
        consul = ConsulCalls.at(kv.members().get(0));
        http = consul.http();
        replica = kv.members().get(0).server().replica();
        memory = replica.memory();
    }

    private MemoryBudget.Account fillBudget() {
        MemoryBudget.Account account = memory.open(MemoryBudget.Use.RESPONSES);
        account.charge(memory.maxBytes() - memory.bytes(MemoryBudget.Use.RESPONSES) - (256 << 10));
        return account;
    }

    private void store(String key, String value) {
        Base64.Encoder base64 = Base64.getEncoder();
        ok(http.send(
                "POST",
                "/v3/kv/put",
                ConsulMetadata.toJson(Map.of(
                        "key",
                        base64.encodeToString(key.getBytes(UTF_8)),
                        "value",
                        base64.encodeToString(value.getBytes(UTF_8))))));
    }

    @Test
    void a_tree_is_streamed_while_a_transaction_on_it_is_refused_without_effect() {
        List<String> keys = List.of("tree/a", "tree/b/1", "tree/b/2", "tree/c", "tree/d/1");
        keys.forEach(key -> consul.put(key + "?flags=" + key.length(), "x".repeat(key.equals("tree/c") ? 1 : 60_000)));
        MemoryBudget.Account full = fillBudget();
        try (full) {
            JsonNode entries = ok(consul.get("tree/?recurse"));
            assertThat(entries.findValuesAsText("Key")).isEqualTo(keys);
            assertThat(entries.findValuesAsText("Flags")).containsExactly("6", "8", "8", "6", "8");
            assertThat(ConsulCalls.decoded(entries.get(4))).hasSize(60_000);
            assertThat(consul.get("tree/?keys&separator=/").body())
                    .isEqualTo("[\"tree/a\",\"tree/b/\",\"tree/c\",\"tree/d/\"]");

            Answer refused = consul.txn(set("beside", "1"), step("get-tree", "tree/"));
            assertThat(refused.status()).isEqualTo(503);
            assertThat(refused.body()).contains("memory_budget_bytes");
            assertThat(consul.get("beside").status()).isEqualTo(404);
        }
        assertThat(ok(consul.txn(set("beside", "1"), step("get-tree", "tree/"))).path("Results"))
                .hasSize(6);
    }

    @Test
    void an_import_above_a_quota_writes_nothing() {
        String export = IntStream.range(0, 130)
                .mapToObj(i -> "{\"key\":\"quota/" + i + "\",\"value\":\"eA==\"}")
                .collect(Collectors.joining(",", "[", "]"));
        consul.put("quota/old", "x");
        store("@sys/limits/prefix/quota/", "keys=130");

        assertThat(http.send("POST", "/v1/import?apply", export).body()).contains("130 keys below");
        assertThat(consul.stored("quota/")).hasSize(1);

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
            public boolean isBehind() {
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
        consul.put("growing/a", "x".repeat(60_000));

        try (full) {
            full.charge(memory.maxBytes());
            propose.run();
            assertThat(response.toCompletableFuture().get().content().plain())
                    .asString(UTF_8)
                    .isEqualTo("2 false");
        }
    }

    @Test
    void a_toml_tree_needs_memory_from_the_budget_but_a_heartbeat_does_not() {
        http.send("PUT", "/v1/agent/service/register", "{\"Name\":\"indexed\",\"Check\":{\"TTL\":\"1h\"}}");
        MemoryBudget.Account full = fillBudget();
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
    void a_catalog_list_is_streamed_if_there_is_no_memory_to_keep_it() {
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
        MemoryBudget.Account full = fillBudget();
        try (full) {
            streamed = ok(http.send("GET", "/v1/health/service/wide"));
        }
        assertThat(streamed).hasSize(20).isEqualTo(ok(http.send("GET", "/v1/health/service/wide?format=other")));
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
            assertThat(ok(http.send("GET", "/v1/" + list)).toString()).contains("sound");
        }
        assertThat(ok(http.send("GET", "/v1/health/service/odd"))).hasSize(values.size());
    }

    @Test
    void malformed_sessions_flags_and_locks_affect_only_themselves() {
        ok(http.send("PUT", "/v1/catalog/register", "{\"Node\":\"here\",\"Address\":\"192.0.2.1\"}"));
        String sound = consul.session("{'Node':'here','Checks':[],'Behavior':'delete'}");
        consul.put("marked?acquire=" + sound, "1");
        store(KvLayout.SESSIONS + "odd", "{}");
        store(KvLayout.LAST_WRITE + "marked", "null");
        store(KvLayout.LOCK_HOLDER + "@sys/reserved", sound);

        assertThat(ok(http.send("GET", "/v1/session/node/here")).findValuesAsText("ID"))
                .containsExactly(sound);
        assertThat(http.send("GET", "/v1/session/info/odd").body()).contains("malformed");
        assertThat(consul.entry("marked?recurse").path("Session").asText()).isEqualTo(sound);
        consul.destroy("odd");
        consul.destroy(sound);
        assertThat(consul.stored(KvLayout.SESSIONS)).isEmpty();
        assertThat(consul.get("marked").status()).isEqualTo(404);
    }
}
