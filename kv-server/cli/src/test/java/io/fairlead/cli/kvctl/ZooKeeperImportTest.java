package io.fairlead.cli.kvctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.ZooDefs.Ids.CREATOR_ALL_ACL;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fairlead.kv.FeatureLevel;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import java.io.File;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.persistence.FileTxnLog;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.persistence.SnapStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Imports the files of a real ZooKeeper, and compares what clients see on both sides. */
@Tag("extended")
class ZooKeeperImportTest {
    @TempDir
    Path directory;

    private String endpoint = "";

    @Test
    void import_keeps_every_znode_and_refuses_incomplete_files() throws Exception {
        Path data = Files.createDirectory(directory.resolve("data"));
        Path logs = Files.createDirectory(directory.resolve("logs"));
        Map<String, String> expected = populateRealZooKeeper(data.toFile(), logs.toFile());
        Path config = Files.writeString(directory.resolve("zoo.cfg"), "dataDir=" + data + "\ndataLogDir=" + logs);
        try (EmbeddedKv kv = EmbeddedKv.builder()
                .members(1)
                .directory(directory.resolve("kv"))
                .start()) {
            EmbeddedMember member = kv.members().get(0);
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> member.server().replica().featureLevel() == FeatureLevel.SUPPORTED);
            endpoint = member.endpoint().toString();

            assertThat(runImportCommand(data + " --yes").err()).contains("no transaction log", "--log-dir");
            assertThat(runImportCommand(config + " --dry-run").out())
                    .contains(".snappy", "digest      matches", "/live/ephemeral", "(dry run)");
            assertThat(runImportCommand(config + " --yes --exclude /app/queu").err())
                    .contains("'/app/queu'", "no such znode");
            assertThat(member.server().replica().revision()).isLessThan(100);
            assertThat(runImportCommand(config + " --yes --exclude /app/queue").out())
                    .contains("Imported");
            assertThat(runImportCommand(config + " --yes").out()).contains("Imported 2 znodes.");
            member.stop();
            member.start();
            ZooKeeper ours = connect(member.zooKeeper());
            assertThat(readAllZnodes(ours)).isEqualTo(expected);
            assertThat(ours.exists("/live", false).getCversion()).isEqualTo(2);
            assertThat(ours.create("/app/queue/n", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL))
                    .isEqualTo("/app/queue/n0000000002");
            Stat written = ours.setData("/app", bytes("ours"), 1);
            assertThat(written.getVersion()).isEqualTo(2);
            assertThat(written.getMzxid()).isGreaterThan(1L << 32);

            CommandRun conflict = runImportCommand(config + " --yes");
            assertThat(conflict.exitCode()).isEqualTo(1);
            assertThat(conflict.out()).contains("/app (data, Stat)");
            assertThat(runImportCommand(config + " --yes --policy skip").out()).contains("Imported 0 znodes.");
            assertThat(ours.getData("/app", false, null)).isEqualTo(bytes("ours"));
            assertThat(runImportCommand(config + " --yes --policy overwrite").out())
                    .contains("Imported 1 znode.");
            assertThat(ours.getData("/app", false, null)).isEqualTo(bytes("v1"));
            assertThat(ours.create("/app/queue/n", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL))
                    .isEqualTo("/app/queue/n0000000003");
            ours.close();

            corruptFilesAndAssertImportOutput(
                    config + " --dry-run --policy skip", listDataFilesByZxid(data), listDataFilesByZxid(logs));
        }
    }

    private void corruptFilesAndAssertImportOutput(String arguments, List<Path> snapshots, List<Path> logs)
            throws Exception {
        byte[] newest = Files.readAllBytes(snapshots.get(2));
        Path fuzzy = Files.write(snapshots.get(1), newest); // This snapshot contains writes after the zxid in its name.
        Files.write(snapshots.get(2), Arrays.copyOf(newest, newest.length / 2));
        CommandRun fallback = runImportCommand(arguments);
        assertThat(fallback.err()).contains("skipping", "incomplete");
        assertThat(fallback.out()).contains(fuzzy.toString(), "digest      matches");

        byte[] log = Files.readAllBytes(logs.get(2));
        int end = log.length - 1;
        while (log[end] == 0) {
            end--;
        }
        Arrays.fill(log, end - 20, end + 1, (byte) 0);
        Files.write(logs.get(2), log);
        CommandRun torn = runImportCommand(arguments);
        assertThat(torn.err()).contains("incomplete transaction");
        assertThat(torn.out()).contains("digest      matches");
        log[40] ^= 1;
        Files.write(logs.get(2), log);
        assertThat(runImportCommand(arguments).err()).contains("corrupt record at offset 16");
        Files.delete(logs.get(1));
        assertThat(runImportCommand(arguments).err()).contains("are missing");
    }

    private static Map<String, String> populateRealZooKeeper(File data, File logs) throws Exception {
        System.setProperty("zookeeper.extendedTypesEnabled", "true");
        FileTxnLog.setPreallocSize(64 << 10);
        ZooKeeperServer server = new ZooKeeperServer(new FileTxnSnapLog(logs, data), 2_000, "");
        ServerCnxnFactory port =
                ServerCnxnFactory.createFactory(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        port.startup(server);
        ZooKeeper client = connect("127.0.0.1:" + port.getLocalPort());
        try {
            client.create("/app", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            client.create("/app/gone", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            client.create("/app/queue", new byte[0], OPEN_ACL_UNSAFE, CreateMode.CONTAINER);
            client.create("/app/ttl", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, new Stat(), 3_600_000);
            takeSnapshotAndRollLog(server, SnapStream.StreamMode.GZIP);
            client.create("/app/gone/child", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            client.multi(List.of(Op.delete("/app/gone/child", -1), Op.delete("/app/gone", -1)));
            client.create("/app/queue/n", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
            client.create("/app/订单", bytes("x".repeat(100_000)), OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            ZooKeeper other = connect("127.0.0.1:" + port.getLocalPort());
            other.create("/app/queue/n", null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL);
            takeSnapshotAndRollLog(server, SnapStream.StreamMode.SNAPPY);
            other.close();
            client.setData("/app", bytes("v1"), 0);
            client.setACL("/app/订单", CREATOR_ALL_ACL, 0);
            assertThatThrownBy(() -> client.multi(List.of(Op.delete("/app/ttl", -1), Op.check("/app", 7))))
                    .isInstanceOf(KeeperException.BadVersionException.class);
            client.create("/live", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            client.create("/live/ephemeral", null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            return readAllZnodes(client);
        } finally {
            port.shutdown();
            server.getTxnLogFactory().close();
            client.close();
            SnapStream.setStreamMode(SnapStream.StreamMode.DEFAULT_MODE);
            System.clearProperty("zookeeper.extendedTypesEnabled");
        }
    }

    private static void takeSnapshotAndRollLog(ZooKeeperServer server, SnapStream.StreamMode mode) throws Exception {
        SnapStream.setStreamMode(mode);
        server.takeSnapshot();
        server.getZKDatabase().rollLog();
    }

    private static ZooKeeper connect(String address) throws Exception {
        ZooKeeper client = new ZooKeeper(address, 30_000, event -> {});
        client.addAuthInfo("digest", bytes("app:secret"));
        await().atMost(Duration.ofSeconds(60)).until(() -> client.getState().isConnected());
        return client;
    }

    private static Map<String, String> readAllZnodes(ZooKeeper client) throws Exception {
        Map<String, String> nodes =
                new TreeMap<>(Map.of("/", client.exists("/", false).toString()));
        List<String> open = new ArrayList<>(List.of("/app"));
        while (!open.isEmpty()) {
            String path = open.remove(open.size() - 1);
            Stat stat = new Stat();
            byte[] data = client.getData(path, false, stat);
            nodes.put(path, Arrays.hashCode(data) + " " + client.getACL(path, null) + " " + stat);
            client.getChildren(path, false).forEach(name -> open.add(path + "/" + name));
        }
        return nodes;
    }

    /** Lists ZooKeeper's data files, oldest first. */
    private static List<Path> listDataFilesByZxid(Path directory) throws Exception {
        try (Stream<Path> files = Files.list(directory.resolve("version-2"))) {
            return files.sorted((a, b) -> Long.compare(zxidOf(a), zxidOf(b))).toList();
        }
    }

    private static long zxidOf(Path file) {
        return Long.parseLong(file.getFileName().toString().split("\\.", -1)[1], 16);
    }

    private CommandRun runImportCommand(String arguments) {
        return CommandRun.runKvctl(
                Map.of("KVCTL_ENDPOINTS", endpoint), "", ("zookeeper import " + arguments).split(" ", -1));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
