package io.fairlead.server.bootstrap;

import static io.fairlead.server.ProcessCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.GetOption;
import io.fairlead.server.ProcessCluster;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the recovery of a member whose store files are corrupt. */
@Tag("exhaustive")
class CorruptStoreTest {
    private static final int KEYS = 500;
    private static final GetOption LOCAL_PREFIX_READ =
            GetOption.builder().isPrefix(true).withSerializable(true).build();

    @TempDir
    Path directory;

    private ProcessCluster cluster;

    @BeforeEach
    void startClusterWithKeys() throws Exception {
        cluster = new ProcessCluster(directory, 3);
        cluster.startAll();
        putAllKeys("before");
    }

    @AfterEach
    void stopCluster() throws Exception {
        cluster.close();
    }

    private void putAllKeys(String value) throws Exception {
        putAllKeys("k", value + "-".repeat(2_000));
    }

    private void putAllKeys(String prefix, String value) throws Exception {
        try (Client client = cluster.newClient(0)) {
            for (int i = 0; i < KEYS; i++) {
                client.getKVClient().put(bytes(prefix + i), bytes(value)).get(60, TimeUnit.SECONDS);
            }
        }
    }

    private List<Path> findStoreFiles(String pattern) throws IOException {
        try (Stream<Path> files = Files.walk(cluster.dataDirectory(1).resolve("kv"))) {
            return files.filter(file -> file.getFileName().toString().matches(pattern))
                    .toList();
        }
    }

    /**
     * Flips bits in the middle of the large SST files. The first and last blocks stay intact, because a member reads
     * them at startup.
     */
    private void corruptSstFiles() throws IOException {
        for (Path table : findStoreFiles(".*\\.sst")) {
            if (Files.size(table) < KEYS * 1_000) {
                continue;
            }
            try (RandomAccessFile bytes = new RandomAccessFile(table.toFile(), "rw")) {
                for (long offset = 50_000; offset < bytes.length() * 8 / 10; offset += 4_000) {
                    bytes.seek(offset);
                    int value = bytes.read();
                    bytes.seek(offset);
                    bytes.write(value ^ 1);
                }
            }
        }
    }

    private void awaitAllKeys(String value) {
        Awaitility.await("the member has all keys")
                .atMost(Duration.ofSeconds(90))
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptions()
                .until(() -> {
                    try (Client client = cluster.newClient(1)) {
                        return client
                                        .getKVClient()
                                        .get(bytes("k"), LOCAL_PREFIX_READ)
                                        .get(5, TimeUnit.SECONDS)
                                        .getKvs()
                                        .stream()
                                        .filter(found ->
                                                found.getValue().toString().startsWith(value))
                                        .count()
                                == KEYS;
                    }
                });
    }

    @Test
    void store_with_unreadable_values_is_resynchronized_from_peers() throws Exception {
        assertThat(cluster.stop(1)).isZero();
        corruptSstFiles();

        cluster.start(1);

        awaitAllKeys("before");
        assertThat(cluster.logFile(1)).content().contains("resynchronizing the store from peers");
        assertThat(cluster.stop(1)).isZero();
    }

    /**
     * RocksDB rejects all writes after a failed compaction. Small values are stored with the keys, whose file is
     * compacted soon after startup. No client reads these values, so only the compaction finds the corruption.
     */
    @Test
    void store_is_resynchronized_after_a_failed_compaction() throws Exception {
        putAllKeys("small", "-".repeat(1_000));
        assertThat(cluster.stop(1)).isZero();
        corruptSstFiles();
        cluster.start(1);

        putAllKeys("after");
        // Compaction runs in the background, and the member notices its failure at the next write.
        try (Client client = cluster.newClient(0)) {
            Awaitility.await("the member detects the corruption")
                    .atMost(Duration.ofSeconds(90))
                    .until(() -> {
                        client.getKVClient().put(bytes("write"), bytes("")).get(60, TimeUnit.SECONDS);
                        return Files.readString(cluster.logFile(1)).contains("resynchronizing the store from peers");
                    });
        }
        putAllKeys("refilled");
        awaitAllKeys("refilled");
        assertThat(cluster.stop(1)).isZero();
    }

    @Test
    void store_that_cannot_be_opened_is_replaced() throws Exception {
        assertThat(cluster.stop(1)).isZero();
        for (Path file : findStoreFiles("MANIFEST-.*")) {
            Files.write(file, new byte[10]);
        }

        cluster.start(1);

        awaitAllKeys("before");
        assertThat(cluster.logFile(1)).content().contains("resynchronizing the store from peers");
        assertThat(cluster.stop(1)).isZero();
    }

    /** The other members have no quorum without this one, so its corrupt store may be needed for recovery. */
    @Test
    void corrupt_store_is_kept_when_the_other_members_have_no_quorum() throws Exception {
        assertThat(cluster.stop(1)).isZero();
        assertThat(cluster.stop(2)).isZero();
        for (Path file : findStoreFiles("MANIFEST-.*")) {
            Files.write(file, new byte[10]);
        }

        cluster.start(1);

        Awaitility.await("startup fails")
                .atMost(Duration.ofSeconds(90))
                .until(() -> Files.readString(cluster.logFile(1)).contains("the store cannot be opened"));
        assertThat(cluster.dataDirectory(1).resolve("kv.distrusted")).doesNotExist();
        assertThat(findStoreFiles("MANIFEST-.*")).isNotEmpty();
    }
}
