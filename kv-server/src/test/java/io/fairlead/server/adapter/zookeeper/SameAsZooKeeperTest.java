package io.fairlead.server.adapter.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.KvCluster;
import io.fairlead.server.embedded.process.FreePort;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.curator.test.TestingServer;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.auth.ProviderRegistry;
import org.apache.zookeeper.server.auth.SASLAuthenticationProvider;
import org.apache.zookeeper.server.auth.X509AuthenticationProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sends the same random requests from two sessions to a real ZooKeeper and to a member, and compares results, errors
 * and events.
 */
@KvCluster
@Timeout(300)
@Tag("extended")
class SameAsZooKeeperTest {
    private static final String PROVIDER = "zookeeper.authProvider.test";
    private static final int STEPS = 600;
    private static final List<List<ACL>> ACLS = List.of(
            Ids.OPEN_ACL_UNSAFE,
            Ids.CREATOR_ALL_ACL,
            singleEntryAcl(27, "world", "anyone"),
            singleEntryAcl(29, "ip", "127.0.0.0/8"),
            singleEntryAcl(16, "ip", "127.0.0.1"),
            singleEntryAcl(31, "nothing", "x"));
    private static final List<CreateMode> MODES = List.of(
            CreateMode.PERSISTENT,
            CreateMode.PERSISTENT,
            CreateMode.PERSISTENT,
            CreateMode.EPHEMERAL,
            CreateMode.EPHEMERAL_SEQUENTIAL,
            CreateMode.CONTAINER);

    private static List<ACL> singleEntryAcl(int permissions, String scheme, String id) {
        return new ArrayList<>(List.of(new ACL(permissions, new Id(scheme, id))));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void random_requests_have_the_same_results_as_in_zookeeper(long seed, EmbeddedKv kv) throws Exception {
        try (TestingServer real = new TestingServer(FreePort.next())) {
            ServerDriver theirs = new ServerDriver(real.getConnectString(), seed);
            ServerDriver ours = new ServerDriver(kv.members().get(0).zooKeeper(), seed);
            try {
                for (int step = 0; step < STEPS; step++) {
                    assertThat(ours.runRandomRequest()).as("step %d", step).isEqualTo(theirs.runRandomRequest());
                }
            } finally {
                theirs.close();
                ours.close();
            }
        }
    }

    @Test
    void system_node_protection_and_acl_validation_match_zookeeper(EmbeddedKv kv) throws Exception {
        System.setProperty(PROVIDER, SASLAuthenticationProvider.class.getName());
        ProviderRegistry.addOrUpdateProvider(PROVIDER);
        System.setProperty(PROVIDER, X509AuthenticationProvider.class.getName());
        ProviderRegistry.addOrUpdateProvider(PROVIDER);
        System.clearProperty(PROVIDER);
        try (TestingServer real = new TestingServer(FreePort.next())) {
            assertThat(collectAclRequestResults(kv.members().get(0).zooKeeper()))
                    .containsExactlyElementsOf(collectAclRequestResults(real.getConnectString()));
        }
    }

    private static List<String> collectAclRequestResults(String server) throws Exception {
        ZooKeeper zk = new ZooKeeper(server, 40_000, event -> {});
        List<String> results = new ArrayList<>();
        try {
            for (String path : List.of("/", "/zookeeper", "/zookeeper/config", "/zookeeper/quota")) {
                String child = path.equals("/") ? "/child" : path + "/child";
                Stream.<Callable<?>>of(
                                () -> zk.getACL(path, null) + " "
                                        + zk.exists(path, false).getAversion(),
                                () -> zk.setData(path, new byte[0], -1).getVersion(),
                                () -> zk.setACL(path, Ids.OPEN_ACL_UNSAFE, -1).getAversion(),
                                () -> zk.create(path, null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT),
                                () -> zk.create(child, null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT),
                                () -> ServerDriver.describe(
                                        zk.multi(List.of(Op.check(path, -1), Op.delete(child, -1)))),
                                () -> zk.multi(List.of(Op.check(path, -1), Op.setData(path, null, -1)))
                                        .size(),
                                () -> ServerDriver.describe(zk.multi(List.of(Op.delete(path, -1)))))
                        .forEach(call -> results.add(path + " " + resultOrError(call)));
            }
            String ids = """
                    ip:::1 ip::: ip:1:: ip:::/0 ip:fe80::/10 ip:::1/128 ip:::1/129 ip:1:2:3:4:5:6:7:8 ip:1:2:3:4:5:6:7
                    ip:1::2::3 ip:1:2:3:4::5:6:7:8 ip:::12345 ip:::g ip:::ffff:127.0.0.1 ip:[::1] ip:0.0.0.0/0
                    ip:127.0.0.0/31 ip:127.0.0.2/31 sasl:ann sasl: sasl:a/b@C sasl:a@b@c sasl:a/b/c@D sasl:a/b/c
                    x509:CN=ann,O=shop x509:ann x509:""";
            for (String id : ids.split("\\s", -1)) {
                String[] parts = id.split(":", 2);
                results.add(id + " "
                        + resultOrError(() -> zk.getACL(
                                zk.create(
                                        "/acl",
                                        null,
                                        singleEntryAcl(31, parts[0], parts[1]),
                                        CreateMode.EPHEMERAL_SEQUENTIAL),
                                null)));
            }
        } finally {
            zk.close();
        }
        return results;
    }

    private static String resultOrError(Callable<?> call) {
        try {
            return String.valueOf(call.call());
        } catch (KeeperException e) {
            return e.code() + " " + (e.getResults() == null ? "" : ServerDriver.describe(e.getResults()));
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /** Runs random requests from two sessions against one server, under a separate root node for each seed. */
    private static final class ServerDriver {
        private final ZooKeeper[] sessions = new ZooKeeper[2];
        private final Queue<String> events = new ConcurrentLinkedQueue<>();
        private final String address;
        private final Random random;

        ServerDriver(String server, long seed) throws Exception {
            address = server + "/" + seed;
            random = new Random(seed);
            openSession(0);
            openSession(1);
            sessions[0].create("/", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }

        private void openSession(int sessionIndex) throws IOException {
            sessions[sessionIndex] = new ZooKeeper(address, 40_000, event -> {
                if (event.getPath() != null) {
                    events.add(sessionIndex + " " + event.getType() + " " + event.getPath());
                }
            });
            if (sessionIndex == 0) {
                sessions[sessionIndex].addAuthInfo("digest", "ann:secret".getBytes(UTF_8));
            }
        }

        String runRandomRequest() throws Exception {
            int sessionIndex = random.nextInt(2);
            int kind = random.nextInt(20);
            String path = randomPath();
            String result;
            try {
                result = String.valueOf(executeRequestOfKind(sessionIndex, kind, path));
            } catch (KeeperException e) {
                result = e.code() + " " + (e.getResults() == null ? "" : describe(e.getResults()));
            }
            // The sync callback runs after all earlier watch events have been delivered.
            for (ZooKeeper session : sessions) {
                CompletableFuture<Integer> synced = new CompletableFuture<>();
                session.sync("/", (code, syncedPath, context) -> synced.complete(code), null);
                assertThat(synced.get()).isZero();
            }
            List<String> received = events.stream().sorted().toList();
            events.clear();
            return "session " + sessionIndex + ", call " + kind + " " + path + ": " + result + " " + received;
        }

        private Object executeRequestOfKind(int sessionIndex, int kind, String path) throws Exception {
            ZooKeeper zk = sessions[sessionIndex];
            Stat stat = new Stat();
            return switch (kind) {
                case 0, 1, 2, 3 -> createRandomNode(zk, path, stat) + describe(stat);
                case 4, 5, 6 -> {
                    zk.delete(path, randomVersion());
                    yield "deleted";
                }
                case 7, 8 -> describe(zk.setData(path, randomData(), randomVersion()));
                case 9 -> describe(zk.exists(path, true));
                case 10 -> Arrays.toString(zk.getData(path, true, stat)) + describe(stat);
                case 11 -> new TreeSet<>(zk.getChildren(path, true, stat)) + describe(stat);
                case 12 ->
                    describe(zk.setACL(
                            path, ACLS.get(random.nextBoolean() ? 0 : random.nextInt(ACLS.size())), randomVersion()));
                case 13 -> zk.getACL(path, stat) + describe(stat);
                case 14, 15 ->
                    describe(zk.multi(Stream.of(path, randomPath(), randomPath())
                            .distinct()
                            .map(this::randomOp)
                            .toList()));
                case 16 ->
                    zk.getEphemerals().size() + " " + zk.getAllChildrenNumber("/") + " "
                            + describe(zk.multi(List.of(Op.getData(path), Op.getChildren(randomPath()))));
                case 17 -> {
                    zk.addWatch(
                            path, random.nextBoolean() ? AddWatchMode.PERSISTENT : AddWatchMode.PERSISTENT_RECURSIVE);
                    yield "watched";
                }
                case 18 -> {
                    zk.removeAllWatches(path, Watcher.WatcherType.Any, false);
                    yield "unwatched";
                }
                default -> reopenSession(sessionIndex);
            };
        }

        /**
         * Creates a node of a random type. Containers never get children, because the two servers would delete an
         * emptied container at different times.
         */
        private String createRandomNode(ZooKeeper zk, String path, Stat stat) throws Exception {
            CreateMode mode = MODES.get(random.nextInt(MODES.size()));
            return zk.create(mode.isContainer() ? "/container" : path, randomData(), Ids.OPEN_ACL_UNSAFE, mode, stat);
        }

        private String reopenSession(int sessionIndex) throws Exception {
            assertThat(sessions[sessionIndex].close(60_000)).isTrue();
            events.removeIf(event -> event.startsWith(sessionIndex + " "));
            openSession(sessionIndex);
            return "closed";
        }

        private Op randomOp(String path) {
            return switch (random.nextInt(4)) {
                case 0 -> Op.create(path, randomData(), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                case 1 -> Op.delete(path, -1);
                case 2 -> Op.setData(path, randomData(), -1);
                default -> Op.check(path, randomVersion());
            };
        }

        private String randomPath() {
            return random.ints(1 + random.nextInt(2), 0, 3)
                    .mapToObj(name -> "/n" + name)
                    .collect(Collectors.joining());
        }

        private byte @Nullable [] randomData() {
            return random.nextInt(5) == 0 ? null : new byte[random.nextInt(3)];
        }

        private int randomVersion() {
            return random.nextBoolean() ? -1 : random.nextInt(2);
        }

        private static List<String> describe(List<OpResult> results) {
            return results.stream()
                    .map(result -> result instanceof OpResult.ErrorResult error
                            ? "error " + error.getErr()
                            : result instanceof OpResult.SetDataResult set
                                    ? describe(set.getStat())
                                    : "type " + result.getType())
                    .toList();
        }

        /**
         * Describes a node's stat for comparison. The servers assign different zxids, so only their relative order is
         * included.
         */
        private static String describe(@Nullable Stat stat) {
            return stat == null
                    ? "none"
                    : List.of(
                                    stat.getVersion(),
                                    stat.getCversion(),
                                    stat.getAversion(),
                                    stat.getDataLength(),
                                    stat.getNumChildren(),
                                    stat.getEphemeralOwner() != 0,
                                    Long.compare(stat.getMzxid(), stat.getCzxid()),
                                    Long.compare(stat.getPzxid(), stat.getCzxid()),
                                    Long.compare(stat.getPzxid(), stat.getMzxid()))
                            .toString();
        }

        void close() throws InterruptedException {
            for (ZooKeeper session : sessions) {
                session.close();
            }
        }
    }
}
