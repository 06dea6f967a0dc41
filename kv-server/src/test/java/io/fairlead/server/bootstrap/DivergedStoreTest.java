package io.fairlead.server.bootstrap;

import static io.fairlead.server.ProcessCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.options.GetOption;
import io.fairlead.server.ProcessCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a member whose store has diverged from its peers, as after a memory or disk fault. */
@Tag("exhaustive")
class DivergedStoreTest {
    private static final GetOption LOCAL_READ =
            GetOption.builder().withSerializable(true).build();

    @TempDir
    Path directory;

    /**
     * With little data, the member rebuilds its store from its own log. With more than the log retains, it needs a
     * snapshot.
     */
    @ParameterizedTest
    @ValueSource(ints = {1, 90})
    void diverged_store_is_detected_and_resynchronized(int megabytes) throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, 3)) {
            cluster.startAll();
            try (Client client = cluster.newClient(0)) {
                ByteSequence large = ByteSequence.from(new byte[1_000_000]);
                for (int i = 0; i < megabytes; i++) {
                    client.getKVClient().put(bytes("large"), large).get(60, TimeUnit.SECONDS);
                }
                client.getKVClient().put(bytes("a"), bytes("right")).get(60, TimeUnit.SECONDS);
                assertThat(cluster.stop(1)).isZero();
                StoreFaults.putBypassingLog(cluster.dataDirectory(1).resolve("kv"), "a", "wrong");
                client.getKVClient().put(bytes("b"), bytes("right")).get(60, TimeUnit.SECONDS);
            }

            cluster.setOptions("--initial-corrupt-check=true");
            cluster.start(1);

            Awaitility.await("the member has the correct values")
                    .atMost(Duration.ofSeconds(60))
                    .pollInterval(Duration.ofMillis(100))
                    .ignoreExceptions()
                    .until(() -> hasCorrectValue(cluster, "a") && hasCorrectValue(cluster, "b"));
            assertThat(cluster.dataDirectory(1).resolve("kv.distrusted")).isDirectory();
            assertThat(cluster.logFile(1)).content().contains("resynchronizing the store from peers");
            assertThat(cluster.stop(1)).isZero();
        }
    }

    private static boolean hasCorrectValue(ProcessCluster cluster, String key) throws Exception {
        try (Client client = cluster.newClient(1)) {
            KV store = client.getKVClient();
            return store.get(bytes(key), LOCAL_READ).get(2, TimeUnit.SECONDS).getKvs().stream()
                    .anyMatch(found -> found.getValue().equals(bytes("right")));
        }
    }
}
