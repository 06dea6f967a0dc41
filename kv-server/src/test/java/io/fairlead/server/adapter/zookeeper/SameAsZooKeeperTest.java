package io.fairlead.server.adapter.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.FreePort;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.KvCluster;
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
            acl(27, "world", "anyone"),
            acl(29, "ip", "127.0.0.0/8"),
            acl(16, "ip", "127.0.0.1"),
            acl(31, "nothing", "x"));
    private static final List<CreateMode> MODES = List.of(
            CreateMode.PERSISTENT,
            CreateMode.PERSISTENT,
            CreateMode.PERSISTENT,
            CreateMode.EPHEMERAL,
            CreateMode.EPHEMERAL_SEQUENTIAL,
            CreateMode.CONTAINER);

    private static List<ACL> acl(int permissions, String scheme, String id) {
        return new ArrayList<>(List.of(new ACL(permissions, new Id(scheme, id))));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void both_say_the_same(long seed, EmbeddedKv kv) throws Exception {
        try (TestingServer real = new TestingServer(FreePort.next())) {
            Side theirs = new Side(real.getConnectString(), seed);
            Side ours = new Side(kv.members().get(0).zooKeeper(), seed);
            try {
                for (int step = 0; step < STEPS; step++) {
                    assertThat(ours.step()).as("step %d", step).isEqualTo(theirs.step());
                }
            } finally {
                theirs.close();
                ours.close();
            }
        }
    }

    @Test
    void both_protect_the_same_nodes_and_accept_the_same_acls(EmbeddedKv kv) throws Exception {
        System.setProperty(PROVIDER, SASLAuthenticationProvider.class.getName());
        ProviderRegistry.addOrUpdateProvider(PROVIDER);
        System.setProperty(PROVIDER, X509AuthenticationProvider.class.getName());
        ProviderRegistry.addOrUpdateProvider(PROVIDER);
        System.clearProperty(PROVIDER);
        try (TestingServer real = new TestingServer(FreePort.next())) {
            assertThat(tryRules(kv.members().get(0).zooKeeper()))
                    .containsExactlyElementsOf(tryRules(real.getConnectString()));
        }
    }

    private static List<String> tryRules(String server) throws Exception {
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
                                () -> Side.told(zk.multi(List.of(Op.check(path, -1), Op.delete(child, -1)))),
                                () -> zk.multi(List.of(Op.check(path, -1), Op.setData(path, null, -1)))
                                        .size(),
                                () -> Side.told(zk.multi(List.of(Op.delete(path, -1)))))
                        .forEach(call -> results.add(path + " " + outcome(call)));
            }
            String ids = """
                    ip:::1 ip::: ip:1:: ip:::/0 ip:fe80::/10 ip:::1/128 ip:::1/129 ip:1:2:3:4:5:6:7:8 ip:1:2:3:4:5:6:7
                    ip:1::2::3 ip:1:2:3:4::5:6:7:8 ip:::12345 ip:::g ip:::ffff:127.0.0.1 ip:[::1] ip:0.0.0.0/0
                    ip:127.0.0.0/31 ip:127.0.0.2/31 sasl:ann sasl: sasl:a/b@C sasl:a@b@c sasl:a/b/c@D sasl:a/b/c
                    x509:CN=ann,O=shop x509:ann x509:""";
            for (String id : ids.split("\\s", -1)) {
                String[] parts = id.split(":", 2);
                results.add(id + " "
                        + outcome(() -> zk.getACL(
                                zk.create("/acl", null, acl(31, parts[0], parts[1]), CreateMode.EPHEMERAL_SEQUENTIAL),
                                null)));
            }
        } finally {
            zk.close();
        }
        return results;
    }

    private static String outcome(Callable<?> call) {
        try {
            return String.valueOf(call.call());
        } catch (KeeperException e) {
            return e.code() + " " + (e.getResults() == null ? "" : Side.told(e.getResults()));
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /** Runs random requests from two sessions against one server, under a separate root node for each seed. */
    private static final class Side {
        private final ZooKeeper[] sessions = new ZooKeeper[2];
        private final Queue<String> events = new ConcurrentLinkedQueue<>();
        private final String address;
        private final Random random;

        Side(String server, long seed) throws Exception {
            address = server + "/" + seed;
            random = new Random(seed);
            open(0);
            open(1);
            sessions[0].create("/", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }

        private void open(int which) throws IOException {
            sessions[which] = new ZooKeeper(address, 40_000, event -> {
                if (event.getPath() != null) {
                    events.add(which + " " + event.getType() + " " + event.getPath());
                }
            });
            if (which == 0) {
                sessions[which].addAuthInfo("digest", "ann:secret".getBytes(UTF_8));
            }
        }

        String step() throws Exception {
            int which = random.nextInt(2);
            int kind = random.nextInt(20);
            String path = path();
            String result;
            try {
                result = String.valueOf(call(which, kind, path));
            } catch (KeeperException e) {
                result = e.code() + " " + (e.getResults() == null ? "" : told(e.getResults()));
            }
            // The sync callback runs after all earlier watch events have been delivered.
            for (ZooKeeper session : sessions) {
                CompletableFuture<Integer> synced = new CompletableFuture<>();
                session.sync("/", (code, same, context) -> synced.complete(code), null);
                assertThat(synced.get()).isZero();
            }
            List<String> heard = events.stream().sorted().toList();
            events.clear();
            return "session " + which + ", call " + kind + " " + path + ": " + result + " " + heard;
        }

        private Object call(int which, int kind, String path) throws Exception {
            ZooKeeper zk = sessions[which];
            Stat stat = new Stat();
            return switch (kind) {
                case 0, 1, 2, 3 -> create(zk, path, stat) + told(stat);
                case 4, 5, 6 -> {
                    zk.delete(path, version());
                    yield "deleted";
                }
                case 7, 8 -> told(zk.setData(path, data(), version()));
                case 9 -> told(zk.exists(path, true));
                case 10 -> Arrays.toString(zk.getData(path, true, stat)) + told(stat);
                case 11 -> new TreeSet<>(zk.getChildren(path, true, stat)) + told(stat);
                case 12 ->
                    told(zk.setACL(path, ACLS.get(random.nextBoolean() ? 0 : random.nextInt(ACLS.size())), version()));
                case 13 -> zk.getACL(path, stat) + told(stat);
                case 14, 15 ->
                    told(zk.multi(Stream.of(path, path(), path())
                            .distinct()
                            .map(this::op)
                            .toList()));
                case 16 ->
                    zk.getEphemerals().size() + " " + zk.getAllChildrenNumber("/") + " "
                            + told(zk.multi(List.of(Op.getData(path), Op.getChildren(path()))));
                case 17 -> {
                    zk.addWatch(
                            path, random.nextBoolean() ? AddWatchMode.PERSISTENT : AddWatchMode.PERSISTENT_RECURSIVE);
                    yield "watched";
                }
                case 18 -> {
                    zk.removeAllWatches(path, Watcher.WatcherType.Any, false);
                    yield "unwatched";
                }
                default -> reopen(which);
            };
        }

        /**
         * Creates a node of a random type. Containers never get children, because the two servers would delete an
         * emptied container at different times.
         */
        private String create(ZooKeeper zk, String path, Stat stat) throws Exception {
            CreateMode mode = MODES.get(random.nextInt(MODES.size()));
            return zk.create(mode.isContainer() ? "/container" : path, data(), Ids.OPEN_ACL_UNSAFE, mode, stat);
        }

        private String reopen(int which) throws Exception {
            assertThat(sessions[which].close(60_000)).isTrue();
            events.removeIf(event -> event.startsWith(which + " "));
            open(which);
            return "closed";
        }

        private Op op(String path) {
            return switch (random.nextInt(4)) {
                case 0 -> Op.create(path, data(), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                case 1 -> Op.delete(path, -1);
                case 2 -> Op.setData(path, data(), -1);
                default -> Op.check(path, version());
            };
        }

        private String path() {
            return random.ints(1 + random.nextInt(2), 0, 3)
                    .mapToObj(name -> "/n" + name)
                    .collect(Collectors.joining());
        }

        private byte @Nullable [] data() {
            return random.nextInt(5) == 0 ? null : new byte[random.nextInt(3)];
        }

        private int version() {
            return random.nextBoolean() ? -1 : random.nextInt(2);
        }

        private static List<String> told(List<OpResult> results) {
            return results.stream()
                    .map(one -> one instanceof OpResult.ErrorResult error
                            ? "error " + error.getErr()
                            : one instanceof OpResult.SetDataResult set ? told(set.getStat()) : "type " + one.getType())
                    .toList();
        }

        /**
         * Describes a node's stat for comparison. The servers assign different zxids, so only their relative order is
         * included.
         */
        private static String told(@Nullable Stat stat) {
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
