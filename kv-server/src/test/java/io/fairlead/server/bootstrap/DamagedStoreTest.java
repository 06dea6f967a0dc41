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
@Tag("extended")
class DamagedStoreTest {
    private static final int KEYS = 500;
    private static final GetOption ALL_HERE =
            GetOption.builder().isPrefix(true).withSerializable(true).build();

    @TempDir
    Path directory;

    private ProcessCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = new ProcessCluster(directory, 3);
        cluster.startAll();
        put("before");
    }

    @AfterEach
    void stop() throws Exception {
        cluster.close();
    }

    private void put(String value) throws Exception {
        put("k", value + "-".repeat(2_000));
    }

    private void put(String prefix, String value) throws Exception {
        try (Client client = cluster.client(0)) {
            for (int i = 0; i < KEYS; i++) {
                client.getKVClient().put(bytes(prefix + i), bytes(value)).get(60, TimeUnit.SECONDS);
            }
        }
    }

    private List<Path> files(String pattern) throws IOException {
        try (Stream<Path> files = Files.walk(cluster.dataDirectory(1).resolve("kv"))) {
            return files.filter(file -> file.getFileName().toString().matches(pattern))
                    .toList();
        }
    }

    /**
     * Flips bits in the middle of the large SST files. The first and last blocks stay intact, because a member reads
     * them at startup.
     */
    private void damageValues() throws IOException {
        for (Path table : files(".*\\.sst")) {
            if (Files.size(table) < KEYS * 1_000) {
                continue;
            }
            try (RandomAccessFile bytes = new RandomAccessFile(table.toFile(), "rw")) {
                for (long place = 50_000; place < bytes.length() * 8 / 10; place += 4_000) {
                    bytes.seek(place);
                    int value = bytes.read();
                    bytes.seek(place);
                    bytes.write(value ^ 1);
                }
            }
        }
    }

    private void awaitAll(String value) {
        Awaitility.await("the member has all keys")
                .atMost(Duration.ofSeconds(90))
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptions()
                .until(() -> {
                    try (Client client = cluster.client(1)) {
                        return client.getKVClient().get(bytes("k"), ALL_HERE).get(5, TimeUnit.SECONDS).getKvs().stream()
                                        .filter(found ->
                                                found.getValue().toString().startsWith(value))
                                        .count()
                                == KEYS;
                    }
                });
    }

    @Test
    void what_cannot_be_read_is_fetched_from_the_others() throws Exception {
        assertThat(cluster.stop(1)).isZero();
        damageValues();

        cluster.start(1);

        awaitAll("before");
        assertThat(cluster.logFile(1)).content().contains("resynchronizing the store from peers");
        assertThat(cluster.stop(1)).isZero();
    }

    /**
     * RocksDB rejects all writes after a failed compaction. Small values are stored with the keys, whose file is
     * compacted soon after startup. No client reads these values, so only the compaction finds the corruption.
     */
    @Test
    void a_member_that_cannot_write_on_is_refilled() throws Exception {
        put("small", "-".repeat(1_000));
        assertThat(cluster.stop(1)).isZero();
        damageValues();
        cluster.start(1);

        put("after");
        // Compaction runs in the background, and the member notices its failure at the next write.
        try (Client client = cluster.client(0)) {
            Awaitility.await("the member detects the corruption")
                    .atMost(Duration.ofSeconds(90))
                    .until(() -> {
                        client.getKVClient().put(bytes("write"), bytes("")).get(60, TimeUnit.SECONDS);
                        return Files.readString(cluster.logFile(1)).contains("resynchronizing the store from peers");
                    });
        }
        put("refilled");
        awaitAll("refilled");
        assertThat(cluster.stop(1)).isZero();
    }

    @Test
    void a_store_that_cannot_be_opened_is_replaced() throws Exception {
        assertThat(cluster.stop(1)).isZero();
        for (Path file : files("MANIFEST-.*")) {
            Files.write(file, new byte[10]);
        }

        cluster.start(1);

        awaitAll("before");
        assertThat(cluster.logFile(1)).content().contains("resynchronizing the store from peers");
        assertThat(cluster.stop(1)).isZero();
    }

    /** The other members have no quorum without this one, so its corrupt store may be needed for recovery. */
    @Test
    void one_that_the_others_need_keeps_what_it_has() throws Exception {
        assertThat(cluster.stop(1)).isZero();
        assertThat(cluster.stop(2)).isZero();
        for (Path file : files("MANIFEST-.*")) {
            Files.write(file, new byte[10]);
        }

        cluster.start(1);

        Awaitility.await("startup fails")
                .atMost(Duration.ofSeconds(90))
                .until(() -> Files.readString(cluster.logFile(1)).contains("the store cannot be opened"));
        assertThat(cluster.dataDirectory(1).resolve("kv.distrusted")).doesNotExist();
        assertThat(files("MANIFEST-.*")).isNotEmpty();
    }
}
