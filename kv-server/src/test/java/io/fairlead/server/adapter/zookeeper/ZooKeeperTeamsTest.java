package io.fairlead.server.adapter.zookeeper;

import static io.fairlead.server.AdapterSupport.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.tree.TreePaths;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.AuthFixture;
import io.fairlead.server.CapturedLog;
import io.fairlead.server.HttpTester;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryForever;
import org.apache.curator.x.discovery.ServiceCache;
import org.apache.curator.x.discovery.ServiceDiscovery;
import org.apache.curator.x.discovery.ServiceDiscoveryBuilder;
import org.apache.curator.x.discovery.ServiceInstance;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests ZooKeeper permissions through Curator, with two teams, a read-only user and anonymous callers. */
@Tag("extended")
class ZooKeeperTeamsTest {
    @RegisterExtension
    static final CapturedLog LOG = new CapturedLog(RefusalLog.class.getName(), Level.WARN);

    private static final byte[] INSTANCE = "{\"address\":\"192.0.2.9\",\"port\":80}".getBytes(UTF_8);
    private static EmbeddedKv kv;
    private static EmbeddedMember member;
    private static HttpTester http;
    private static AuthFixture teams;

    private final List<AutoCloseable> opened = new ArrayList<>();
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    @BeforeAll
    static void startClusterWithTeams() {
        kv = EmbeddedKv.start();
        member = kv.members().get(0);
        http = AdapterSupport.httpClientFor(member);
        http.send("POST", "/znodes/v1/services/old/1", new String(INSTANCE, UTF_8));
        teams = AuthFixture.enableAuth(http)
                .addUser("a", "write znode /apps/a")
                .addUser("b", "write znode /apps/b")
                .addUser("orders", "write service a-*")
                .addUser("reader", "read service *")
                .addUser("broad", "write znode /services")
                .addRole("guests", "write znode /open")
                .setAnonymousRole("zookeeper", "guests");
    }

    @AfterAll
    static void stopCluster() {
        kv.close();
    }

    @AfterEach
    void closeClients() {
        // Close the clients in parallel, because each takes 100 ms.
        List<Thread> closing = new ArrayList<>();
        for (AutoCloseable client : opened) {
            closing.add(new Thread(new FutureTask<>(() -> {
                client.close();
                return true;
            })));
        }
        closing.forEach(Thread::start);
        eventually(() -> assertThat(closing).noneMatch(Thread::isAlive));
    }

    private CuratorFramework connectCurator(String credentials, String namespace) throws InterruptedException {
        CuratorFrameworkFactory.Builder builder = CuratorFrameworkFactory.builder()
                .connectString(member.zooKeeper())
                .namespace(namespace.isEmpty() ? null : namespace)
                .retryPolicy(new RetryForever(100));
        if (!credentials.isEmpty()) {
            builder.authorization("digest", credentials.getBytes(UTF_8));
        }
        CuratorFramework client = builder.build();
        opened.add(client);
        client.getUnhandledErrorListenable().addListener((message, cause) -> events.add("error " + cause));
        client.start();
        client.blockUntilConnected();
        return client;
    }

    private ZooKeeper connectZooKeeper(String credentials) throws IOException {
        ZooKeeper zk = new ZooKeeper(member.zooKeeper(), 40_000, event -> {
            if (event.getPath() != null) {
                events.add(event.getType() + " " + event.getPath());
            }
        });
        opened.add(zk);
        if (!credentials.isEmpty()) {
            zk.addAuthInfo("digest", credentials.getBytes(UTF_8));
        }
        return zk;
    }

    private static void createZnode(ZooKeeper zk, String path, CreateMode mode) throws Exception {
        zk.create(path, new byte[0], Ids.OPEN_ACL_UNSAFE, mode);
    }

    private static void assertDenied(ThrowingCallable call) {
        assertThatThrownBy(call).isInstanceOf(KeeperException.NoAuthException.class);
    }

    private static ServiceDiscovery<Object> startDiscovery(CuratorFramework client) throws Exception {
        ServiceDiscovery<Object> discovery = ServiceDiscoveryBuilder.builder(Object.class)
                .client(client)
                .basePath("/services")
                .build();
        discovery.start();
        return discovery;
    }

    private static List<String> fetchInstanceIds(String service) {
        return http.send("GET", "/registry/v1/services/" + service, "", teams.rootHeader())
                .json()
                .findValuesAsText("id");
    }

    private static void registerInstance(String service, String id) {
        teams.sendAsRoot(
                "PUT",
                "/registry/v1/services/" + service + "/instances/" + id,
                "{\"ttlSeconds\":0,\"host\":\"192.0.2.2\",\"port\":80}");
    }

    private static int putEtcdKeyAndGetStatus(String key, ByteString value, String... headers) {
        Base64.Encoder base64 = Base64.getEncoder();
        String body = "{\"key\":\"%s\",\"value\":\"%s\"}"
                .formatted(base64.encodeToString(key.getBytes(UTF_8)), base64.encodeToString(value.toByteArray()));
        return http.send("POST", "/v3/kv/put", body, headers).status();
    }

    /** Resumes a session on a new connection, without credentials. Returns whether the session is still there. */
    private static boolean tryResumeSession(long id, byte[] password) throws IOException {
        try (Socket socket = new Socket(
                InetAddress.getLoopbackAddress(),
                URI.create("//" + member.zooKeeper()).getPort())) {
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(28 + password.length);
            out.write(new byte[12]);
            out.writeInt(40_000);
            out.writeLong(id);
            out.writeInt(password.length);
            out.write(password);
            DataInputStream in = new DataInputStream(socket.getInputStream());
            in.readFully(new byte[12]);
            return in.readLong() == id;
        }
    }

    @Test
    void one_znode_grant_is_enough_for_curator_recipes() throws Exception {
        teams.addUser("deep", "write znode /org/unit/deep");
        CuratorFramework client = connectCurator("any:" + teams.createToken("deep", "deep"), "org/unit/deep");
        try (CuratorCache cache = CuratorCache.build(client, "/settings");
                LeaderLatch latch = new LeaderLatch(client, "/latch")) {
            cache.start();
            client.create().creatingParentsIfNeeded().forPath("/settings/limit", new byte[] {1});
            InterProcessMutex lock = new InterProcessMutex(client, "/locks/one");
            assertThat(lock.acquire(30, TimeUnit.SECONDS)).isTrue();
            lock.release();
            latch.start();
            latch.await();
            eventually(() -> assertThat(cache.get("/settings/limit")).isPresent());
        }
        assertThat(client.getZookeeperClient().getZooKeeper().getConfig(false, null))
                .isEmpty();
        assertThat(events).isEmpty();
    }

    @Test
    void ancestor_cannot_be_used_to_store_data_or_to_lock_others_out() throws Exception {
        teams.addUser("first", "write znode /shared/first");
        ZooKeeper zk = connectZooKeeper("first:first");
        assertDenied(() -> zk.create("/shared", new byte[1], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
        assertDenied(() -> zk.create("/shared", null, Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT));
        assertDenied(() -> createZnode(zk, "/shared", CreateMode.EPHEMERAL));
        assertDenied(() -> createZnode(zk, "/shared", CreateMode.PERSISTENT_SEQUENTIAL));
        assertDenied(() -> createZnode(zk, "/elsewhere", CreateMode.PERSISTENT));
        createZnode(zk, "/shared", CreateMode.PERSISTENT);
        assertDenied(() -> zk.setACL("/shared", Ids.CREATOR_ALL_ACL, -1));
        assertDenied(() -> zk.delete("/shared", -1));
    }

    @Test
    void team_sees_only_its_own_nodes() throws Exception {
        assertThat(http.send("POST", "/znodes/v1/apps/b/db", "secret", AuthFixture.basicAuthHeader("b"))
                        .status())
                .isEqualTo(201);
        teams.sendAsRoot("PUT", "/znodes/v1/apps", "secret");
        ZooKeeper a = connectZooKeeper("a:a");
        ZooKeeper b = connectZooKeeper("b:b");
        assertThat(a.getChildren("/apps", true)).isEmpty();
        a.addWatch("/", AddWatchMode.PERSISTENT_RECURSIVE);
        b.delete("/apps/b/db", -1);
        b.delete("/apps/b", -1);
        createZnode(b, "/apps/b", CreateMode.PERSISTENT);
        teams.sendAsRoot("PUT", "/znodes/v1/apps", "another secret");
        createZnode(a, "/apps/a", CreateMode.PERSISTENT);

        assertThat(List.of(events.take(), events.take()))
                .containsExactly("NodeCreated /apps/a", "NodeChildrenChanged /apps");
        assertThat(a.getChildren("/", false)).containsExactly("apps");
        assertThat(a.getAllChildrenNumber("/")).isEqualTo(2);
        assertThat(a.exists("/apps", false).getNumChildren()).isEqualTo(1);
        assertThat(a.exists("/apps", false).getDataLength()).isZero();
        assertDenied(() -> a.getData("/apps", false, null));
        for (String path : List.of("/apps/b", "/apps/missing")) {
            assertDenied(() -> a.exists(path, false));
            assertDenied(() -> a.getChildren(path, false));
            assertDenied(() -> createZnode(a, path, CreateMode.PERSISTENT));
            assertDenied(() -> a.multi(List.of(Op.check("/apps/a", -1), Op.check(path, -1))));
            assertThat(http.send("GET", "/znodes/v1" + path, "", AuthFixture.basicAuthHeader("a"))
                            .status())
                    .isEqualTo(403);
        }
        assertThat(http.send("GET", "/znodes/v1/apps?view=children", "", AuthFixture.basicAuthHeader("a"))
                        .body())
                .contains("[\"a\"]");
        assertThat(http.send("GET", "/znodes/v1/apps", "", AuthFixture.basicAuthHeader("a"))
                        .status())
                .isEqualTo(403);
    }

    @Test
    void one_service_grant_is_enough_for_discovery() throws Exception {
        ServiceDiscovery<Object> allServices = startDiscovery(connectCurator("reader:reader", ""));
        CuratorFramework client = connectCurator("orders:orders", "");
        ServiceDiscovery<Object> team = startDiscovery(client);
        try (ServiceCache<Object> cache =
                        allServices.serviceCacheBuilder().name("a-orders").build();
                CuratorCache all = CuratorCache.build(client, "/services")) {
            cache.start();
            all.start();
            registerInstance("b-billing", "b1");
            team.registerService(ServiceInstance.builder()
                    .name("a-orders")
                    .id("curator")
                    .address("192.0.2.1")
                    .port(80)
                    .build());
            registerInstance("a-orders", "rest");

            eventually(() -> assertThat(cache.getInstances())
                    .extracting(ServiceInstance::getId)
                    .containsExactlyInAnyOrder("curator", "rest"));
            eventually(() -> assertThat(fetchInstanceIds("a-orders")).containsExactlyInAnyOrder("curator", "rest"));
            eventually(() -> assertThat(all.get("/services/a-orders/rest")).isPresent());
        }
        assertThat(allServices.queryForNames()).contains("a-orders", "b-billing");
        assertThat(team.queryForNames()).containsExactly("a-orders");
        assertDenied(() -> team.queryForInstances("b-billing"));
        assertDenied(() -> client.create().forPath("/services/b-billing/intruder", INSTANCE));
        assertDenied(() -> client.setData().forPath("/services", INSTANCE));
        assertDenied(() -> allServices.registerService(
                ServiceInstance.builder().name("a-orders").address("192.0.2.3").build()));
        assertThat(fetchInstanceIds("old")).as("written without authentication").containsExactly("1");
        assertThat(events).isEmpty();
    }

    @Test
    void dubbo_provider_needs_only_its_service() throws Exception {
        teams.addUser("dubbo", "write service providers:com.a.Orders:*");
        CuratorFramework client = connectCurator("dubbo:dubbo", "");
        String url = URLEncoder.encode("dubbo://192.0.2.1:20880/com.a.Orders?version=1", UTF_8);
        client.create().creatingParentsIfNeeded().forPath("/dubbo/com.a.Orders/providers/" + url);
        eventually(
                () -> assertThat(fetchInstanceIds("providers:com.a.Orders:1:")).hasSize(1));
        assertDenied(() -> client.create().creatingParentsIfNeeded().forPath("/dubbo/com.b.Billing/providers/" + url));
        assertDenied(() -> client.getChildren().forPath("/dubbo/config/dubbo"));
    }

    @Test
    void znodes_are_shared_with_the_registry_only_with_a_grant_on_that_service() throws Exception {
        teams.addUser("exact", "write znode /services/c-stock");
        registerInstance("c-stock", "rest");
        ZooKeeper exact = connectZooKeeper("exact:exact");
        ZooKeeper broad = connectZooKeeper("broad:broad");
        eventually(
                () -> assertThat(exact.getChildren("/services/c-stock", false)).containsExactly("rest"));
        assertThat(broad.getChildren("/services", false)).doesNotContain("c-stock");
        assertThat(broad.exists("/services/c-stock/rest", false)).isNull();
        assertThatThrownBy(() -> broad.setData("/services/c-stock/rest", INSTANCE, -1))
                .isInstanceOf(KeeperException.NoNodeException.class);

        broad.create("/services/c-stock/intruder", INSTANCE, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        exact.create("/services/c-stock/closed", INSTANCE, Ids.CREATOR_ALL_ACL, CreateMode.EPHEMERAL);
        exact.create("/services/c-stock/open", INSTANCE, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);

        eventually(() -> assertThat(fetchInstanceIds("c-stock")).containsExactlyInAnyOrder("rest", "open", "closed"));
        assertThat(broad.getChildren("/services/c-stock", false))
                .containsExactlyInAnyOrder("intruder", "closed", "open");
        teams.deleteUser("exact");
        eventually(() -> assertThat(fetchInstanceIds("c-stock")).containsExactly("rest"));
    }

    @Test
    void instance_with_a_closed_acl_is_published_and_its_znode_stays_closed() throws Exception {
        teams.addUser("hidden", "write service hidden");
        ZooKeeper zk = connectZooKeeper("hidden:hidden");
        zk.create("/services/hidden", null, Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
        zk.create("/services/hidden/1", INSTANCE, Ids.CREATOR_ALL_ACL, CreateMode.EPHEMERAL);
        registerInstance("hidden", "rest");

        eventually(() -> assertThat(fetchInstanceIds("hidden")).containsExactly("1", "rest"));
        eventually(() -> assertThat(zk.getChildren("/services/hidden", false)).containsExactlyInAnyOrder("1", "rest"));
        assertDenied(() -> connectZooKeeper("reader:reader").getData("/services/hidden/1", false, null));
    }

    @Test
    void grants_on_the_registry_replace_acls_among_the_services_of_a_chroot() throws Exception {
        teams.addUser("team", "write namespace shop")
                .addUser("mate", "write namespace shop")
                .addUser("viewer", "read namespace shop")
                .addUser("services", "write service * shop")
                .addUser("znodes", "write znode /fairlead/ns/shop");
        String chroot = "/fairlead/ns/shop";
        ZooKeeper team = connectZooKeeper("team:team");
        for (String path : List.of("/dubbo", "/dubbo/config", "/services")) {
            team.create(chroot + path, path.getBytes(UTF_8), Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
        }
        String config = chroot + "/dubbo/config";

        connectZooKeeper("mate:mate").setData(config, INSTANCE, -1);
        ZooKeeper viewer = connectZooKeeper("viewer:viewer");
        assertThat(viewer.getData(config, false, null)).isEqualTo(INSTANCE);
        assertThat(viewer.getACL(config, null))
                .anyMatch(entry -> entry.getId().getId().equals("team:x"));
        assertDenied(() -> viewer.setData(config, INSTANCE, -1));
        ZooKeeper services = connectZooKeeper("services:services");
        createZnode(services, chroot + "/services/cart", CreateMode.PERSISTENT);
        assertDenied(() -> services.getData(config, false, null));
        assertDenied(() -> connectZooKeeper("znodes:znodes").getData(config, false, null));
        for (String path : List.of(chroot + "/other", chroot + "/dubbox", "/fairlead/ns/other", "/dubbo/config")) {
            assertDenied(() -> team.create(path, INSTANCE, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
        }
        assertDenied(() -> createZnode(team, chroot + "/dubbo", CreateMode.PERSISTENT_SEQUENTIAL));
    }

    @Test
    void znode_that_does_not_become_an_instance_is_logged_with_the_cause() throws Exception {
        String url = URLEncoder.encode("dubbo://host_name/com.c.Stock?token=secret", UTF_8);
        teams.sendAsRoot("POST", "/znodes/v1/dubbo/com.c.Stock/providers/" + URLEncoder.encode(url, UTF_8), "");
        teams.sendAsRoot("POST", "/znodes/v1/services/logged/text", "text");
        connectZooKeeper("broad:broad")
                .create("/services/logged/broad", INSTANCE, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);

        eventually(() -> assertThat(String.join("\n", LOG.messages()))
                .contains(
                        "is not an instance: path=/services/logged/text cause=its data is not JSON",
                        "path=/services/logged/broad cause=its writer 'broad' may not write the service 'logged'",
                        "com.c.Stock cause=the znode name is not a Dubbo provider URL")
                .doesNotContain("secret"));
    }

    @Test
    void rate_limit_refuses_no_deregistration() throws Exception {
        teams.addUser("busy", "write service busy");
        ZooKeeper zk = connectZooKeeper("busy:busy");
        createZnode(zk, "/services/busy", CreateMode.PERSISTENT);
        for (int i = 0; i < 20; i++) {
            zk.create("/services/busy/" + i, INSTANCE, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        }
        eventually(() -> assertThat(fetchInstanceIds("busy")).hasSize(20));
        String[] token = AuthFixture.bearerHeader(teams.createToken("busy", "busy"));
        assertThat(putEtcdKeyAndGetStatus(
                        "@sys/limits/user/busy", ByteString.copyFromUtf8("requests=1"), teams.rootHeader()))
                .isEqualTo(200);
        eventually(() -> assertThatThrownBy(() -> zk.exists("/services/busy", false))
                .isInstanceOf(KeeperException.QuotaExceededException.class));

        for (int i = 0; i < 8; i++) {
            zk.delete("/services/busy/" + i, -1);
            assertThat(http.send("DELETE", "/znodes/v1/services/busy/" + (i + 8), "", token)
                            .status())
                    .isEqualTo(204);
        }
        zk.close();

        eventually(() -> assertThat(fetchInstanceIds("busy")).isEmpty());
    }

    @Test
    void wrong_credentials_do_not_fall_back_to_the_anonymous_role() throws Exception {
        String revoked = teams.createToken("ended", "a");
        teams.sendAsRoot("DELETE", "/auth/v1/tokens/ended", "");
        for (String credentials : List.of("a:wrong", "any:" + revoked, revoked)) {
            assertDenied(() -> connectZooKeeper(credentials).exists("/open/missing", false));
        }
        assertThat(connectZooKeeper("legacy:secret").exists("/open/missing", false))
                .isNull();
    }

    @Test
    void bare_token_authenticates_and_is_not_exposed_as_a_user_name() throws Exception {
        assertThat(connectZooKeeper(teams.createToken("bare", "a")).whoAmI())
                .extracting(identity -> identity.getAuthScheme() + ":" + identity.getUser())
                .containsExactlyInAnyOrder("ip:127.0.0.1", "digest:", "user:a");
    }

    @Test
    void etcd_api_cannot_forge_an_owner() {
        String[] broad = AuthFixture.bearerHeader(teams.createToken("forger", "broad"));
        String key = TreePaths.NODES + "/services/forged/1";
        Znode.Builder node = Znode.newBuilder().setData(ByteString.copyFrom(INSTANCE));
        assertThat(putEtcdKeyAndGetStatus(key, node.build().toByteString(), broad))
                .isEqualTo(403);
        assertThat(putEtcdKeyAndGetStatus(key, node.setWriter("root").build().toByteString(), broad))
                .isEqualTo(403);
        assertThat(putEtcdKeyAndGetStatus(key, node.setWriter("broad").build().toByteString(), broad))
                .isEqualTo(200);
        assertThat(putEtcdKeyAndGetStatus(key, node.setOwner(7).build().toByteString(), broad))
                .isEqualTo(403);
    }

    @Test
    void lock_of_a_revoked_session_stays_until_the_session_timeout() throws Exception {
        teams.addUser("locker", "write znode /mutex");
        teams.sendAsRoot("POST", "/znodes/v1/mutex", "");
        ZooKeeper holder = new ZooKeeper(member.zooKeeper(), 15_000, event -> {});
        opened.add(holder);
        holder.addAuthInfo("digest", teams.createToken("locking", "locker").getBytes(UTF_8));
        createZnode(holder, "/mutex/lock-", CreateMode.EPHEMERAL_SEQUENTIAL);
        createZnode(holder, "/mutex/other", CreateMode.EPHEMERAL);
        ZooKeeper rival = connectZooKeeper("locker:locker");

        teams.sendAsRoot("DELETE", "/auth/v1/tokens/locking", "");

        eventually(() -> assertThat(rival.getChildren("/mutex", false)).containsExactly("lock-0000000000"));
        eventually(() -> assertThat(holder.getState().isAlive()).isFalse());
        eventually(() -> assertThat(rival.getChildren("/mutex", false)).isEmpty());
    }

    @Test
    void session_ends_with_its_user_its_token_or_the_permission_on_its_nodes() throws Exception {
        teams.addUser("deleted", "write znode /held")
                .addUser("revoked", "write znode /held")
                .addUser("demoted", "write znode /held");
        teams.sendAsRoot("POST", "/znodes/v1/held", "");
        List<ZooKeeper> clients = List.of(
                connectZooKeeper("deleted:deleted"),
                connectZooKeeper("x:" + teams.createToken("revoked", "revoked")),
                connectZooKeeper("demoted:demoted"),
                connectZooKeeper("revoked:revoked"));
        for (int i = 0; i < clients.size(); i++) {
            createZnode(clients.get(i), "/held/" + i, CreateMode.EPHEMERAL);
        }

        teams.deleteUser("deleted");
        teams.sendAsRoot("DELETE", "/auth/v1/tokens/revoked", "");
        teams.sendAsRoot("POST", "/v3/auth/user/revoke", "{\"name\":\"demoted\",\"role\":\"demoted\"}");

        eventually(() -> assertThat(clients.get(3).getChildren("/held", false)).containsExactly("3"));
        assertThat(tryResumeSession(
                        clients.get(0).getSessionId(), clients.get(0).getSessionPasswd()))
                .isFalse();
    }

    @Test
    void disconnected_session_can_be_resumed_only_while_its_user_exists() throws Exception {
        teams.addUser("away", "write znode /away");
        ZooKeeper zk = connectZooKeeper("away:away");
        createZnode(zk, "/away", CreateMode.EPHEMERAL);
        zk.getTestable().injectSessionExpiration(); // Stops the client without closing its session on the server.
        assertThat(tryResumeSession(zk.getSessionId(), zk.getSessionPasswd())).isTrue();

        teams.deleteUser("away");
        teams.sendAsRoot("POST", "/v3/auth/user/add", "{\"name\":\"away\",\"password\":\"away\"}");
        teams.sendAsRoot("POST", "/v3/auth/user/grant", "{\"user\":\"away\",\"role\":\"away\"}");

        assertThat(tryResumeSession(zk.getSessionId(), zk.getSessionPasswd())).isFalse();
        assertThat(http.send("GET", "/znodes/v1/away", "", teams.rootHeader()).status())
                .isEqualTo(404);
    }

    @Test
    void authenticated_client_keeps_its_session_through_a_restart() throws Exception {
        teams.addUser("stays", "write znode /stays");
        ZooKeeper zk = connectZooKeeper("stays:stays");
        createZnode(zk, "/stays", CreateMode.EPHEMERAL);
        zk.exists("/stays", true);

        member.kill();
        member.start();

        eventually(() -> assertThat(zk.setData("/stays", new byte[1], -1).getEphemeralOwner())
                .isEqualTo(zk.getSessionId()));
        assertThat(events.take()).isEqualTo("NodeDataChanged /stays");
    }

    @Test
    void watches_count_toward_the_limit_and_end_with_the_permission() throws Exception {
        teams.addUser("watcher", "read znode /watched");
        assertThat(putEtcdKeyAndGetStatus(
                        "@sys/limits/user/watcher", ByteString.copyFromUtf8("watches=1"), teams.rootHeader()))
                .isEqualTo(200);
        ZooKeeper zk = connectZooKeeper("watcher:watcher");
        zk.exists("/watched", true);
        assertThatThrownBy(() -> zk.exists("/watched/more", true))
                .isInstanceOf(KeeperException.QuotaExceededException.class);
        teams.sendAsRoot("POST", "/znodes/v1/watched", "");
        assertThat(events.take()).isEqualTo("NodeCreated /watched");
        zk.addWatch("/watched", AddWatchMode.PERSISTENT_RECURSIVE);

        teams.sendAsRoot("POST", "/v3/auth/user/revoke", "{\"name\":\"watcher\",\"role\":\"watcher\"}");
        teams.sendAsRoot("POST", "/znodes/v1/watched/hidden", "");
        teams.sendAsRoot("POST", "/v3/auth/user/grant", "{\"user\":\"watcher\",\"role\":\"watcher\"}");
        teams.sendAsRoot("POST", "/znodes/v1/watched/shown", "");

        assertThat(events.take()).isEqualTo("NodeCreated /watched/shown");
    }

    @Test
    void anonymous_callers_have_their_role_but_no_user_in_acls() throws Exception {
        ZooKeeper anonymous = connectZooKeeper("");
        ZooKeeper withDigest = connectZooKeeper("legacy:secret");
        createZnode(anonymous, "/open", CreateMode.PERSISTENT);
        withDigest.create("/open/mine", null, Ids.CREATOR_ALL_ACL, CreateMode.EPHEMERAL);

        assertThat(withDigest.getACL("/open/mine", null))
                .extracting(ACL::getId)
                .extracting("scheme")
                .containsExactly("digest");
        assertDenied(() -> anonymous.getData("/open/mine", false, null));
        assertThatThrownBy(() -> anonymous.create("/open/x", null, Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT))
                .isInstanceOf(KeeperException.InvalidACLException.class);
        assertDenied(() -> anonymous.getChildren("/apps", false));
        assertDenied(() -> connectZooKeeper("a:a").getChildren("/open", false));
    }
}
