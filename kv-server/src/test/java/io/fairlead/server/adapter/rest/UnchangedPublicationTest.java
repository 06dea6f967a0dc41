package io.fairlead.server.adapter.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fairlead.kv.FeatureLevel;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.replica.Replica;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests that publishing unchanged content writes nothing to the log. */
class UnchangedPublicationTest {
    private static final String DOCUMENTS = "/config/v1/documents/";

    private static EmbeddedKv kv;
    private static Replica replica;
    private static HttpTester http;

    @BeforeAll
    static void startCluster() {
        kv = EmbeddedKv.start();
        replica = kv.members().get(0).server().replica();
        http = new HttpTester(kv.endpoints().get(0).getPort());
        await().until(() -> replica.featureLevel() == FeatureLevel.SUPPORTED);
    }

    @AfterAll
    static void stopCluster() {
        kv.close();
    }

    private static long publishAndGetVersion(String path, String text) {
        HttpResult response = http.send("PUT", DOCUMENTS + path, text);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return response.json().path("version").asLong();
    }

    @Test
    void publishing_unchanged_content_writes_no_log_entry_through_any_api() {
        publishAndGetVersion("same.yml", "a: 1");
        publishAndGetVersion("same.yml/gray?label=a,b", "a: 2");
        long logIndex = replica.raftStatus().commitIndex();

        assertThat(publishAndGetVersion("same.yml", "a: 1")).isEqualTo(1);
        assertThat(publishAndGetVersion("same.yml/gray?label=b,a", "a: 2")).isEqualTo(2);
        assertThat(http.send("POST", DOCUMENTS + "same.yml/rollback?to=1").status())
                .isEqualTo(200);
        assertThat(http.send("POST", "/nacos/v1/cs/configs?dataId=same.yml&group=DEFAULT_GROUP&content=a:+1")
                        .body())
                .isEqualTo("true");
        HttpResult released = http.send(
                "POST", "/registry/v1/releases", "{\"documents\":[{\"name\":\"same.yml\",\"content\":\"a: 1\"}]}");
        assertThat(released.json().at("/documents/0/version").asLong())
                .as(released.body())
                .isEqualTo(1);
        assertThat(released.json().path("revision").asLong()).isEqualTo(replica.revision());

        assertThat(replica.raftStatus().commitIndex()).isEqualTo(logIndex);
    }

    @Test
    void changed_content_type_or_canary_rule_creates_a_new_version() {
        publishAndGetVersion("other.yml", "a: 1");
        assertThat(publishAndGetVersion("other.yml?type=text", "a: 1")).isEqualTo(2);
        publishAndGetVersion("other.yml/gray?percent=10", "a: 2");
        assertThat(publishAndGetVersion("other.yml/gray?percent=20", "a: 2")).isEqualTo(4);
    }

    @Test
    void precondition_is_checked_for_an_unchanged_text() {
        publishAndGetVersion("known.yml", "a: 1");
        assertThat(http.send("PUT", DOCUMENTS + "known.yml?known=7", "a: 1").status())
                .isEqualTo(409);
        assertThat(publishAndGetVersion("known.yml?known=1", "a: 1")).isEqualTo(1);
    }

    @Test
    void concurrent_publications_without_a_precondition_all_succeed() {
        List<CompletableFuture<Long>> versions = IntStream.range(0, 8)
                .mapToObj(i -> CompletableFuture.supplyAsync(
                        () -> publishAndGetVersion("busy.yml", "a: " + i), task -> new Thread(task).start()))
                .toList();
        assertThat(versions.stream().map(CompletableFuture::join))
                .containsExactlyInAnyOrder(1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L);
    }
}
