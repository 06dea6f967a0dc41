package io.fairlead.server.adapter.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.ProcessCluster;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests configuration listeners on a follower while the leader of a three-process cluster is killed. */
@Tag("extended")
class ConfigListenersTest {
    private static final String DOCUMENT = "/config/v1/documents/orders.yml";

    @TempDir
    Path directory;

    @Test
    void listeners_receive_all_changes_across_a_failover() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, 3)) {
            cluster.startAll();
            int leader = cluster.findLeader();
            int port = URI.create(cluster.clientUrl((leader + 1) % 3)).getPort();
            HttpTester http = new HttpTester(port);
            http.send("PUT", DOCUMENT, "a: 1\n");
            try (EventStreamReader listener = new EventStreamReader(port, "/config/v1/events?after=0")) {
                assertThat(listener.next().name()).isEqualTo("ready");
                assertThat(listener.next().json().get("version").asInt()).isEqualTo(1);
                CompletableFuture<HttpResult> waiting =
                        CompletableFuture.supplyAsync(() -> http.send("GET", DOCUMENT + "?known=1&wait=5m"));

                cluster.kill(leader);
                Awaitility.await("a new leader is elected")
                        .atMost(Duration.ofSeconds(60))
                        .until(() -> http.send("PUT", DOCUMENT + "?known=1", "a: 2\n")
                                        .status()
                                != 503);

                assertThat(listener.next().json().get("version").asInt()).isEqualTo(2);
                assertThat(waiting.join().body()).isEqualTo("a: 2\n");
            }
        }
    }
}
