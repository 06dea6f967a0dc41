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
import io.fairlead.server.TestFlags;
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
@KvCluster(members = 3, options = TestFlags.STABLE_LEADER)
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
    void closeClients() throws InterruptedException {
        for (ZooKeeper zk : opened) {
            zk.close();
        }
    }

    private static String createZnode(ZooKeeper zk, String path, CreateMode mode) throws Exception {
        return zk.create(path, new byte[0], Ids.OPEN_ACL_UNSAFE, mode);
    }

    private static String sendRawRequest(EmbeddedMember member, byte[] bytes) throws IOException {
        try (Socket socket = new Socket(
                InetAddress.getLoopbackAddress(),
                URI.create("//" + member.zooKeeper()).getPort())) {
            socket.getOutputStream().write(bytes);
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    @Test
    @Tag("extended")
    void watches_fire_after_reconnecting_for_changes_missed_while_disconnected(EmbeddedKv kv) throws Exception {
        EmbeddedMember leader = AdapterSupport.awaitLeader(kv);
        EmbeddedMember first = AdapterSupport.otherRunningMember(kv, leader);
        EmbeddedMember next = kv.members().stream()
                .filter(member -> member != leader && member != first)
                .findFirst()
                .orElseThrow();
        ZooKeeper writer = connect(40_000, leader);
        ZooKeeper owner = connect(40_000, leader);
        createZnode(writer, "/w", CreateMode.PERSISTENT);
        createZnode(owner, "/w/owned", CreateMode.EPHEMERAL);
        ZooKeeper watcher = connect(40_000, first);
        createZnode(watcher, "/mine", CreateMode.EPHEMERAL);
        watcher.getData("/w", true, null);
        watcher.getChildren("/w", true);
        watcher.exists("/new", true);

        first.kill();
        owner.close();
        writer.setData("/w", new byte[1], -1);
        createZnode(writer, "/new", CreateMode.PERSISTENT);
        next.kill(); // The restart forces the member to find the missed changes on disk.
        next.start();
        watcher.updateServerList(next.zooKeeper());

        eventually(() -> assertThat(events)
                .containsExactlyInAnyOrder("NodeDataChanged /w", "NodeChildrenChanged /w", "NodeCreated /new"));
        assertThat(watcher.exists("/mine", false).getEphemeralOwner()).isEqualTo(watcher.getSessionId());
    }

    @Test
    @Tag("extended") // Compares two real timeouts, so a pause can reverse their order.
    void client_of_a_partitioned_member_is_disconnected_before_its_ephemerals_are_deleted(EmbeddedKv kv)
            throws Exception {
        EmbeddedMember leader = AdapterSupport.awaitLeader(kv);
        ZooKeeper holder = connect(6_000, leader);
        ZooKeeper rival = connect(40_000, AdapterSupport.otherRunningMember(kv, leader));
        createZnode(holder, "/held", CreateMode.EPHEMERAL);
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
    void wrong_session_password_is_rejected_without_affecting_the_session(EmbeddedKv kv) throws Exception {
        EmbeddedMember member = AdapterSupport.awaitLeader(kv);
        ZooKeeper owner = connect(40_000, member);
        opened.add(new ZooKeeper(
                member.zooKeeper(),
                40_000,
                event -> events.add(event.getState().name()),
                owner.getSessionId(),
                new byte[16]));
        assertThat(events.take()).isEqualTo("Expired");
        assertThat(createZnode(owner, "/still", CreateMode.EPHEMERAL)).isEqualTo("/still");
    }

    @Test
    @Tag("extended")
    void pipelined_requests_run_in_order_and_watch_events_precede_responses(EmbeddedKv kv) throws Exception {
        ZooKeeper zk = connect(40_000, AdapterSupport.otherRunningMember(kv, AdapterSupport.awaitLeader(kv)));
        createZnode(zk, "/order", CreateMode.PERSISTENT);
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
    void node_is_deleted_when_its_ttl_expires(EmbeddedKv kv) throws Exception {
        ZooKeeper zk = connect(40_000, AdapterSupport.awaitLeader(kv));
        zk.addWatch("/brief", AddWatchMode.PERSISTENT);
        zk.create("/brief", new byte[1_000_000], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, new Stat(), 100);
        assertThat(List.of(events.take(), events.take())).containsExactly("NodeCreated /brief", "NodeDeleted /brief");
    }

    @Test
    void four_letter_commands_get_responses_and_garbage_gets_none(EmbeddedKv kv) throws Exception {
        EmbeddedMember leader = AdapterSupport.awaitLeader(kv);
        assertThat(sendRawRequest(leader, "ruok".getBytes(UTF_8))).isEqualTo("imok");
        assertThat(sendRawRequest(leader, "stat\n".getBytes(UTF_8)))
                .contains("Clients:\n /127.0.0.1:", "Mode: leader\n");
        assertThat(sendRawRequest(AdapterSupport.otherRunningMember(kv, leader), "mntr".getBytes(UTF_8)))
                .contains("zk_server_state\tfollower\n");
        eventually(() -> assertThat(sendRawRequest(leader, "mntr".getBytes(UTF_8)))
                .contains("zk_followers\t2\n", "zk_synced_followers\t2\n", "zk_quorum_size\t3\n"));
        assertThat(sendRawRequest(leader, new byte[] {-1, 0, 0, 0})).isEmpty();
        assertThat(sendRawRequest(leader, new byte[] {0, 0, 0, 2, 7, 7})).isEmpty();
    }

    @Test
    void cons_command_lists_connections_in_zookeeper_format(EmbeddedKv kv) throws Exception {
        EmbeddedMember leader = AdapterSupport.awaitLeader(kv);
        ZooKeeper zk = connect(40_000, leader);
        createZnode(zk, "/listed", CreateMode.EPHEMERAL);

        assertThat(sendRawRequest(leader, "cons".getBytes(UTF_8)))
                .containsPattern(" /127.0.0.1:\\d+\\[1]\\(queued=0,recved=\\d+,sent=\\d+,sid=0x"
                        + Long.toHexString(zk.getSessionId())
                        + ",lop=(CREA|PING),est=\\d+,to=40000,lcxid=0x1,lzxid=0x\\w+,lresp=\\d+,llat=\\d+,minlat=\\d+"
                        + ",avglat=\\d+,maxlat=\\d+\\)\n");
    }

    @Test
    @Tag("extended")
    void digest_authentication_applies_the_users_roles() throws Exception {
        try (EmbeddedKv kv = EmbeddedKv.start()) {
            EmbeddedMember member = kv.members().get(0);
            AdapterSupport.enableAuthentication(AdapterSupport.httpClientFor(member), "@sys/zookeeper/tree/app");
            ZooKeeper zk = connect(40_000, member);
            zk.addAuthInfo("digest", "app:wrong".getBytes(UTF_8));
            assertThatThrownBy(() -> createZnode(zk, "/app", CreateMode.PERSISTENT))
                    .isInstanceOf(KeeperException.NoAuthException.class);
            assertThatThrownBy(() -> zk.exists("/app", true)).isInstanceOf(KeeperException.NoAuthException.class);

            zk.addAuthInfo("digest", "app:app".getBytes(UTF_8));
            for (String path : List.of("/app", "/other", "/app/a")) {
                zk.create(
                        path,
                        new byte[0],
                        Ids.CREATOR_ALL_ACL,
                        CreateMode.PERSISTENT,
                        (code, createdPath, context, name) -> events.add(path + " " + code),
                        null);
            }

            assertThat(List.of(events.take(), events.take(), events.take()))
                    .containsExactly("/app 0", "/other -102", "/app/a 0");
            assertThat(zk.getChildren("/", false)).containsExactly("app");
            assertThat(AdapterSupport.httpClientFor(member)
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
    @Tag("extended")
    void small_writes_to_a_large_node_are_split_across_log_entries(EmbeddedKv kv) throws Exception {
        ZooKeeper zk = connect(40_000, AdapterSupport.awaitLeader(kv));
        zk.create("/long", new byte[1_000_000], Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        long before =
                AdapterSupport.awaitLeader(kv).server().replica().raftStatus().commitIndex();
        for (int version = 0; version < 30; version++) {
            zk.setACL("/long", Ids.OPEN_ACL_UNSAFE, version, (code, path, context, stat) -> {}, null);
        }
        assertThat(zk.exists("/long", false).getAversion()).isEqualTo(30);
        assertThat(AdapterSupport.awaitLeader(kv)
                        .server()
                        .replica()
                        .raftStatus()
                        .commitIndex())
                .isGreaterThan(before + 4);
    }

    @Test
    void write_of_a_connection_that_has_lost_its_session_has_no_effect(EmbeddedKv kv) throws Exception {
        ZooKeeper zk = connect(40_000, AdapterSupport.awaitLeader(kv));
        TreeRequest late = TreeRequest.newBuilder()
                .setSession(zk.getSessionId())
                .setAttachment(1)
                .addWrites(TreeWrite.newBuilder().addOps(TreeOps.create("/late", Znode.newBuilder())))
                .build();
        KvResult result = AdapterSupport.awaitLeader(kv)
                .server()
                .replica()
                .write(Caller.SERVER, KvCommand.Kind.TREE, late)
                .toCompletableFuture()
                .join();
        assertThat(TreeResponse.parseFrom(result.body()).getWrites(0).getError())
                .isEqualTo(KeeperException.Code.SESSIONMOVED.intValue());
        assertThat(createZnode(zk, "/late", CreateMode.EPHEMERAL)).isEqualTo("/late");
    }
}
