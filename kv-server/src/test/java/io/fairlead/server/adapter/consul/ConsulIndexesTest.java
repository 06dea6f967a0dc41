package io.fairlead.server.adapter.consul;

import static io.fairlead.server.AdapterSupport.eventually;
import static io.fairlead.server.adapter.consul.ConsulCalls.assertOkAndParse;
import static io.fairlead.server.adapter.consul.ConsulCalls.consulIndexOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.TestFlags;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.KvCluster;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Tests that {@code X-Consul-Index} and the other query headers are correct on every member. */
@Tag("extended")
@KvCluster(members = 2, options = TestFlags.STABLE_LEADER)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsulIndexesTest {
    private final EmbeddedKv kv;
    private final ConsulCalls first;
    private final ConsulCalls second;

    ConsulIndexesTest(EmbeddedKv kv) {
        this.kv = kv;
        first = ConsulCalls.forMember(kv.members().get(0));
        second = ConsulCalls.forMember(kv.members().get(1));
    }

    private static Map<String, Long> fetchConsulIndexes(ConsulCalls member, List<String> paths) {
        return paths.stream()
                .collect(Collectors.toMap(
                        path -> path, path -> consulIndexOf(member.http().send("GET", "/v1/" + path))));
    }

    private void writeOtherKeysAndCompact() {
        first.putKey("elsewhere/deleted", "");
        first.delete("elsewhere/deleted");
        first.putKey("elsewhere/last", "" + System.nanoTime());
        String request = "{\"physical\":true,\"revision\":" + consulIndexOf(first.get("elsewhere/last")) + "}";
        assertOkAndParse(first.http().send("POST", "/v3/kv/compaction", request));
        first.putKey("elsewhere/last", "");
    }

    private void assertIndexesUnchanged(List<String> paths, Runnable unrelated) {
        Map<String, Long> before = fetchConsulIndexes(first, paths);
        unrelated.run();
        writeOtherKeysAndCompact();

        assertThat(fetchConsulIndexes(first, paths)).isEqualTo(before);
        assertThat(fetchConsulIndexes(second, paths)).isEqualTo(before);
        before.forEach((path, index) -> {
            String query = (path.contains("?") ? "&" : "?") + "wait=20ms&index=" + index;
            long start = System.nanoTime();
            assertThat(consulIndexOf(second.http().send("GET", "/v1/" + path + query)))
                    .as(path)
                    .isEqualTo(index);
            assertThat(System.nanoTime() - start).as(path).isGreaterThan(20_000_000);
        });
    }

    @Test
    void key_and_session_indexes_are_unchanged_by_unrelated_writes_and_compaction() {
        String ended = first.createSession("{'LockDelay':0}");
        String live = first.createSession("{}");
        first.putKey("app/released?acquire=" + ended, "");
        first.putKey("app/held?acquire=" + live, "");
        first.putKey("app/deleted", "");
        first.delete("app/deleted");
        first.destroySession(ended);

        assertIndexesUnchanged(
                List.of(
                        "kv/app/?recurse",
                        "kv/app/?keys",
                        "kv/app/released",
                        "kv/app/held",
                        "kv/app/deleted",
                        "kv/never",
                        "kv/never/?recurse",
                        "session/list",
                        "session/info/" + live,
                        "session/info/" + ended),
                () -> first.putKey("apple", ""));
        assertThat(consulIndexOf(first.get("app/released")))
                .isEqualTo(first.getEntry("app/released").path("ModifyIndex").asLong());
    }

    @Test
    void compacted_deletion_still_raises_the_index() {
        first.putKey("shrinks/a", "");
        first.putKey("shrinks/b", "");
        long before = consulIndexOf(first.get("shrinks/?recurse"));
        first.delete("shrinks/a");
        writeOtherKeysAndCompact();

        HttpResult after = second.get("shrinks/?recurse&index=" + before);
        assertThat(after.json()).hasSize(1);
        assertThat(consulIndexOf(after)).isGreaterThan(before);
    }

    @Test
    @Order(Integer.MAX_VALUE) // Runs last, because it stops a member.
    void stale_read_reports_the_loss_of_the_leader() {
        first.putKey("stale", "v");
        assertThat(first.get("stale?stale").headers().firstValue("X-Consul-KnownLeader"))
                .contains("true");
        kv.members().get(1).stop();

        eventually(() -> {
            HttpResult response = first.get("stale?stale&raw");
            assertThat(response.body()).isEqualTo("v");
            assertThat(response.headers().firstValue("X-Consul-KnownLeader")).contains("false");
            assertThat(response.headers()
                            .firstValueAsLong("X-Consul-LastContact")
                            .orElseThrow())
                    .isBetween(2L, 60_000L);
        });
        assertThat(first.get("stale?max_stale=1h&raw").body()).isEqualTo("v");
        assertThat(assertOkAndParse(first.http()
                                .send("PUT", "/v1/txn?stale", "[" + ConsulCalls.txnOperationJson("get", "stale") + "]"))
                        .path("KnownLeader")
                        .asBoolean(true))
                .isFalse();
        assertThat(first.get("stale?cached&raw").body()).isEqualTo("v");
        assertThat(first.http()
                        .send("GET", "/v1/kv/stale?cached", "", "Cache-Control", "max-age=0")
                        .status())
                .isGreaterThanOrEqualTo(500);
        assertThat(first.get("stale?max_stale=1ms").status()).isGreaterThanOrEqualTo(500);
    }
}
