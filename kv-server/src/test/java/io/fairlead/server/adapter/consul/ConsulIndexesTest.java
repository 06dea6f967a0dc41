package io.fairlead.server.adapter.consul;

import static io.fairlead.server.AdapterSupport.eventually;
import static io.fairlead.server.adapter.consul.ConsulCalls.indexOf;
import static io.fairlead.server.adapter.consul.ConsulCalls.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.HttpTester.Answer;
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
@KvCluster(members = 2)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsulIndexesTest {
    private final EmbeddedKv kv;
    private final ConsulCalls one;
    private final ConsulCalls other;

    ConsulIndexesTest(EmbeddedKv kv) {
        this.kv = kv;
        one = ConsulCalls.at(kv.members().get(0));
        other = ConsulCalls.at(kv.members().get(1));
    }

    private static Map<String, Long> indexes(ConsulCalls member, List<String> paths) {
        return paths.stream()
                .collect(Collectors.toMap(
                        path -> path, path -> indexOf(member.http().send("GET", "/v1/" + path))));
    }

    private void writeElsewhereAndCompact() {
        one.put("elsewhere/deleted", "");
        one.delete("elsewhere/deleted");
        one.put("elsewhere/last", "" + System.nanoTime());
        String request = "{\"physical\":true,\"revision\":" + indexOf(one.get("elsewhere/last")) + "}";
        ok(one.http().send("POST", "/v3/kv/compaction", request));
        one.put("elsewhere/last", "");
    }

    private void assertStable(List<String> paths, Runnable unrelated) {
        Map<String, Long> before = indexes(one, paths);
        unrelated.run();
        writeElsewhereAndCompact();

        assertThat(indexes(one, paths)).isEqualTo(before);
        assertThat(indexes(other, paths)).isEqualTo(before);
        before.forEach((path, index) -> {
            String query = (path.contains("?") ? "&" : "?") + "wait=20ms&index=" + index;
            long start = System.nanoTime();
            assertThat(indexOf(other.http().send("GET", "/v1/" + path + query)))
                    .as(path)
                    .isEqualTo(index);
            assertThat(System.nanoTime() - start).as(path).isGreaterThan(20_000_000);
        });
    }

    @Test
    void indexes_of_keys_and_sessions_stay_through_other_writes_and_a_compaction() {
        String ended = one.session("{'LockDelay':0}");
        String live = one.session("{}");
        one.put("app/released?acquire=" + ended, "");
        one.put("app/held?acquire=" + live, "");
        one.put("app/deleted", "");
        one.delete("app/deleted");
        one.destroy(ended);

        assertStable(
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
                () -> one.put("apple", ""));
        assertThat(indexOf(one.get("app/released")))
                .isEqualTo(one.entry("app/released").path("ModifyIndex").asLong());
    }

    @Test
    void a_compacted_deletion_still_raises_the_index() {
        one.put("shrinks/a", "");
        one.put("shrinks/b", "");
        long before = indexOf(one.get("shrinks/?recurse"));
        one.delete("shrinks/a");
        writeElsewhereAndCompact();

        Answer after = other.get("shrinks/?recurse&index=" + before);
        assertThat(after.json()).hasSize(1);
        assertThat(indexOf(after)).isGreaterThan(before);
    }

    @Test
    @Order(Integer.MAX_VALUE) // Runs last, because it stops a member.
    void a_stale_read_reports_the_loss_of_the_leader() {
        one.put("stale", "v");
        assertThat(one.get("stale?stale").headers().firstValue("X-Consul-KnownLeader"))
                .contains("true");
        kv.members().get(1).stop();

        eventually(() -> {
            Answer answer = one.get("stale?stale&raw");
            assertThat(answer.body()).isEqualTo("v");
            assertThat(answer.headers().firstValue("X-Consul-KnownLeader")).contains("false");
            assertThat(answer.headers().firstValueAsLong("X-Consul-LastContact").orElseThrow())
                    .isBetween(2L, 60_000L);
        });
        assertThat(one.get("stale?max_stale=1h&raw").body()).isEqualTo("v");
        assertThat(ok(one.http().send("PUT", "/v1/txn?stale", "[" + ConsulCalls.step("get", "stale") + "]"))
                        .path("KnownLeader")
                        .asBoolean(true))
                .isFalse();
        assertThat(one.get("stale?cached&raw").body()).isEqualTo("v");
        assertThat(one.http()
                        .send("GET", "/v1/kv/stale?cached", "", "Cache-Control", "max-age=0")
                        .status())
                .isGreaterThanOrEqualTo(500);
        assertThat(one.get("stale?max_stale=1ms").status()).isGreaterThanOrEqualTo(500);
    }
}
