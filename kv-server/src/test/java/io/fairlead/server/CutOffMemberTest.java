package io.fairlead.server;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the waiting requests of a member that is cut off from the others. */
@Tag("extended")
class CutOffMemberTest {
    private static final String DOCUMENT = "/config/v1/documents/a.yml";
    private static final String LOCK = "{\"name\":\"bA==\"}";

    private static CompletableFuture<String> start(
            HttpTester http, String method, String path, String body, String... headers) {
        return CompletableFuture.supplyAsync(
                        () -> http.send(method, path, body, headers), task -> new Thread(task).start())
                .thenApply(response -> response.status() + " " + response.body());
    }

    @Test
    void consistent_waits_end_with_the_error_of_their_protocol_and_stale_ones_go_on() throws Exception {
        try (EmbeddedKv kv = TestFlags.cluster(3, "--enable-v2").start()) {
            EmbeddedMember member = AdapterSupport.awaitLeader(kv);
            HttpTester http = new HttpTester(member.endpoint().getPort(), Duration.ofSeconds(60));
            http.send("PUT", DOCUMENT, "a: 1");
            http.send("POST", "/v3/lock/lock", LOCK);

            String index = "?index=" + member.server().replica().revision();
            var stale = start(http, "GET", "/v1/kv/a" + index + "&stale", "");
            Map<CompletableFuture<String>, String> waits = new LinkedHashMap<>();
            for (String path : List.of("kv/a", "session/list", "catalog/services", "health/service/a")) {
                waits.put(start(http, "GET", "/v1/" + path + index, ""), "^500 No cluster leader");
            }
            waits.put(start(http, "GET", DOCUMENT + "?known=1&wait=5m", ""), "^503 ");
            waits.put(start(http, "GET", "/config/v1/events", ""), "event: end");
            waits.put(start(http, "GET", "/registry/v1/events", "", "Accept", "text/event-stream"), "event: error");
            waits.put(
                    start(
                            http,
                            "POST",
                            "/nacos/v1/cs/configs/listener",
                            "Listening-Configs=b%02DEFAULT_GROUP%02%01",
                            "Content-Type",
                            "application/x-www-form-urlencoded",
                            "Long-Pulling-Timeout",
                            "300000"),
                    "^503 ");
            waits.put(start(http, "GET", "/v2/keys/b?wait=true", ""), "\"errorCode\":300");
            for (String path : List.of("lock/lock", "election/campaign", "election/observe")) {
                waits.put(start(http, "POST", "/v3/" + path, LOCK), "etcdserver: no leader");
            }
            waits.put(
                    start(
                            http,
                            "POST",
                            "/v3/watch",
                            "{\"create_request\":{\"key\":\"Yg==\"}}",
                            "Grpc-Metadata-Hasleader",
                            "true"),
                    "etcdserver: no leader");
            eventually(() -> assertThat(
                            member.server().replica().staleReads().quorum().waitCount())
                    .as(
                            "%s",
                            waits.keySet().stream()
                                    .map(wait -> wait.getNow("waits"))
                                    .toList())
                    .isEqualTo(waits.size() + 1));

            kv.partition(member);

            waits.forEach((wait, error) -> assertThat(wait.join()).containsPattern(error));
            assertThat(stale).isNotDone();
            member.stop();
            assertThat(stale.join()).as("the key is still missing").startsWith("404");
        }
    }
}
