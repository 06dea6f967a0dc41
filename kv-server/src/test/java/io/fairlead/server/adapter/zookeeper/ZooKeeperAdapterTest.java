package io.fairlead.server.adapter.zookeeper;

import static io.fairlead.server.AdapterSupport.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.proto.TreeRequest;
import io.fairlead.kv.proto.TreeResponse;
import io.fairlead.kv.proto.TreeWrite;
import io.fairlead.kv.proto.Znode;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.api.http.BasicAuthenticator;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import io.fairlead.server.embedded.KvCluster;
import io.fairlead.server.replica.Caller;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests ZooKeeper's guarantees for sessions, ordering and watches with the standard ZooKeeper client. */
@KvCluster(members = 3, options = "--election-timeout=1000")
class ZooKeeperAdapterTest {
    private final List<ZooKeeper> opened = new ArrayList<>();
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    private ZooKeeper connect(int timeoutMillis, EmbeddedMember... members) throws IOException {
        ZooKeeper zk = new ZooKeeper(
                Arrays.stream(members).map(EmbeddedMember::zooKeeper).collect(Collectors.joining(",")),
                timeoutMillis,
                event -> {
                    if (event.getPath() != null) {
                        events.add(event.getType() + " " + event.getPath());
                    }
                });
        opened.add(zk);
        eventually(() -> assertThat(zk.getState().isConnected()).isTrue());
        return zk;
    }

    @AfterEach
    void close() throws InterruptedException {
        for (ZooKeeper zk : opened) {
            zk.close();
        }
    }

    private static String create(ZooKeeper zk, String path, CreateMode mode) throws Exception {
        return zk.create(path, new byte[0], Ids.OPEN_ACL_UNSAFE, mode);
    }

    private static String ask(EmbeddedMember member, byte[] bytes) throws IOException {
        try (Socket socket = new Socket(
                InetAddress.getLoopbackAddress(),
                URI.create("//" + member.zooKeeper()).getPort())) {
            socket.getOutputStream().write(bytes);
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    @Test
    void watches_fire_at_the_next_member_for_what_was_missed_between(EmbeddedKv kv) throws Exception {
        EmbeddedMember leader = AdapterSupport.leader(kv);
        EmbeddedMember first = AdapterSupport.other(kv, leader);
        EmbeddedMember next = kv.members().stream()
                .filter(member -> member != leader && member != first)
                .findFirst()
                .orElseThrow();
        ZooKeeper writer = connect(40_000, leader);
        ZooKeeper owner = connect(40_000, leader);
        create(writer, "/w", CreateMode.PERSISTENT);
        create(owner, "/w/owned", CreateMode.EPHEMERAL);
        ZooKeeper watcher = connect(40_000, first);
        create(watcher, "/mine", CreateMode.EPHEMERAL);
        watcher.getData("/w", true, null);
        watcher.getChildren("/w", true);
        watcher.exists("/new", true);

        first.kill();
        owner.close();
        writer.setData("/w", new byte[1], -1);
        create(writer, "/new", CreateMode.PERSISTENT);
        next.kill(); // The restart forces the member to find the missed changes on disk.
        next.start();
        watcher.updateServerList(next.zooKeeper());

        eventually(() -> assertThat(events)
                .containsExactlyInAnyOrder("NodeDataChanged /w", "NodeChildrenChanged /w", "NodeCreated /new"));
        assertThat(watcher.exists("/mine", false).getEphemeralOwner()).isEqualTo(watcher.getSessionId());
    }

    @Test
    @Tag("extended") // Compares two real timeouts, so a pause can reverse their order.
    void a_client_of_a_member_that_is_cut_off_knows_before_its_nodes_go(EmbeddedKv kv) throws Exception {
        EmbeddedMember leader = AdapterSupport.leader(kv);
        ZooKeeper holder = connect(6_000, leader);
        ZooKeeper rival = connect(40_000, AdapterSupport.other(kv, leader));
        create(holder, "/held", CreateMode.EPHEMERAL);
        rival.sync("/");
        rival.getData("/held", true, null);
        holder.register(event -> events.add(event.getState().name()));

        kv.partition(leader);

        assertThat(events.take()).isEqualTo("Disconnected");
        eventually(() -> assertThat(events).contains("NodeDeleted /held"));
        kv.heal();
        eventually(() -> assertThat(events).contains("Expired"));
    }

    @Test
    void a_wrong_password_takes_no_session_and_disturbs_none(EmbeddedKv kv) throws Exception {
        EmbeddedMember member = AdapterSupport.leader(kv);
        ZooKeeper owner = connect(40_000, member);
        opened.add(new ZooKeeper(
                member.zooKeeper(),
                40_000,
                event -> events.add(event.getState().name()),
                owner.getSessionId(),
                new byte[16]));
        assertThat(events.take()).isEqualTo("Expired");
        assertThat(create(owner, "/still", CreateMode.EPHEMERAL)).isEqualTo("/still");
    }

    @Test
    void calls_that_wait_for_no_answer_happen_in_their_order_and_events_come_first(EmbeddedKv kv) throws Exception {
        ZooKeeper zk = connect(40_000, AdapterSupport.other(kv, AdapterSupport.leader(kv)));
        create(zk, "/order", CreateMode.PERSISTENT);
        List<String> expected = new ArrayList<>();
        for (int version = 0; version < 5000; version++) {
            if (version % 100 == 0) {
                zk.getData(
                        "/order",
                        true,
                        (code, path, context, data, stat) -> events.add("read " + stat.getVersion()),
                        null);
                expected.addAll(List.of("read " + version, "NodeDataChanged /order"));
            }
            zk.setData(
                    "/order", new byte[100], version, (code, path, context, stat) -> events.add("set " + code), null);
            expected.add("set 0");
        }
        for (String next : expected) {
            assertThat(events.take()).isEqualTo(next);
        }
    }

    @Test
    void a_node_goes_when_its_time_to_live_is_over(EmbeddedKv kv) throws Exception {
        ZooKeeper zk = connect(40_000, AdapterSupport.leader(kv));
        zk.addWatch("/brief", AddWatchMode.PERSISTENT);
        zk.create("/brief", new byte[1_000_000], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, new Stat(), 100);
        assertThat(List.of(events.take(), events.take())).containsExactly("NodeCreated /brief", "NodeDeleted /brief");
    }

    @Test
    void monitors_are_answered_and_nonsense_is_not(EmbeddedKv kv) throws Exception {
        EmbeddedMember leader = AdapterSupport.leader(kv);
        assertThat(ask(leader, "ruok".getBytes(UTF_8))).isEqualTo("imok");
        assertThat(ask(leader, "stat\n".getBytes(UTF_8))).contains("Clients:\n /127.0.0.1:", "Mode: leader\n");
        assertThat(ask(AdapterSupport.other(kv, leader), "mntr".getBytes(UTF_8)))
                .contains("zk_server_state\tfollower\n");
        eventually(() -> assertThat(ask(leader, "mntr".getBytes(UTF_8)))
                .contains("zk_followers\t2\n", "zk_synced_followers\t2\n", "zk_quorum_size\t3\n"));
        assertThat(ask(leader, new byte[] {-1, 0, 0, 0})).isEmpty();
        assertThat(ask(leader, new byte[] {0, 0, 0, 2, 7, 7})).isEmpty();
    }

    @Test
    void connections_are_listed_as_the_parsers_of_monitors_expect_them(EmbeddedKv kv) throws Exception {
        EmbeddedMember leader = AdapterSupport.leader(kv);
        ZooKeeper zk = connect(40_000, leader);
        create(zk, "/listed", CreateMode.EPHEMERAL);

        assertThat(ask(leader, "cons".getBytes(UTF_8)))
                .containsPattern(" /127.0.0.1:\\d+\\[1]\\(queued=0,recved=\\d+,sent=\\d+,sid=0x"
                        + Long.toHexString(zk.getSessionId())
                        + ",lop=(CREA|PING),est=\\d+,to=40000,lcxid=0x1,lzxid=0x\\w+,lresp=\\d+,llat=\\d+,minlat=\\d+"
                        + ",avglat=\\d+,maxlat=\\d+\\)\n");
    }

    @Test
    void a_digest_signs_a_user_in_whose_roles_count() throws Exception {
        try (EmbeddedKv kv = EmbeddedKv.start()) {
            EmbeddedMember member = kv.members().get(0);
            AdapterSupport.enableUsers(AdapterSupport.http(member), "@sys/zookeeper/tree/app");
            ZooKeeper zk = connect(40_000, member);
            zk.addAuthInfo("digest", "app:wrong".getBytes(UTF_8));
            assertThatThrownBy(() -> create(zk, "/app", CreateMode.PERSISTENT))
                    .isInstanceOf(KeeperException.NoAuthException.class);
            assertThatThrownBy(() -> zk.exists("/app", true)).isInstanceOf(KeeperException.NoAuthException.class);

            zk.addAuthInfo("digest", "app:app".getBytes(UTF_8));
            for (String path : List.of("/app", "/other", "/app/a")) {
                zk.create(
                        path,
                        new byte[0],
                        Ids.CREATOR_ALL_ACL,
                        CreateMode.PERSISTENT,
                        (code, same, context, name) -> events.add(path + " " + code),
                        null);
            }

            assertThat(List.of(events.take(), events.take(), events.take()))
                    .containsExactly("/app 0", "/other -102", "/app/a 0");
            assertThat(zk.getChildren("/", false)).containsExactly("app");
            assertThat(AdapterSupport.http(member)
                            .send(
                                    "GET",
                                    "/znodes/v1/app?view=children",
                                    "",
                                    "Authorization",
                                    BasicAuthenticator.basicHeader("app:app"))
                            .body())
                    .contains("[\"a\"]");
            zk.close();
        }
    }

    @Test
    void short_writes_to_a_long_node_take_several_commands_and_all_happen(EmbeddedKv kv) throws Exception {
        ZooKeeper zk = connect(40_000, AdapterSupport.leader(kv));
        zk.create("/long", new byte[1_000_000], Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        long before = AdapterSupport.leader(kv).server().replica().standing().commitIndex();
        for (int version = 0; version < 30; version++) {
            zk.setACL("/long", Ids.OPEN_ACL_UNSAFE, version, (code, path, context, stat) -> {}, null);
        }
        assertThat(zk.exists("/long", false).getAversion()).isEqualTo(30);
        assertThat(AdapterSupport.leader(kv).server().replica().standing().commitIndex())
                .isGreaterThan(before + 4);
    }

    @Test
    void a_write_of_a_connection_that_has_lost_its_session_has_no_effect(EmbeddedKv kv) throws Exception {
        ZooKeeper zk = connect(40_000, AdapterSupport.leader(kv));
        TreeRequest late = TreeRequest.newBuilder()
                .setSession(zk.getSessionId())
                .setAttachment(1)
                .addWrites(TreeWrite.newBuilder().addOps(TreeOps.create("/late", Znode.newBuilder())))
                .build();
        KvResult result = AdapterSupport.leader(kv)
                .server()
                .replica()
                .write(Caller.SERVER, KvCommand.Kind.TREE, late)
                .toCompletableFuture()
                .join();
        assertThat(TreeResponse.parseFrom(result.body()).getWrites(0).getError())
                .isEqualTo(KeeperException.Code.SESSIONMOVED.intValue());
        assertThat(create(zk, "/late", CreateMode.EPHEMERAL)).isEqualTo("/late");
    }
}
