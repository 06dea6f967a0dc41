package io.fairlead.cli.kvctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fairlead.server.AuthFixture;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
import io.fairlead.server.adapter.consul.RealConsul;
import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.tls.Certificates;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.apache.curator.test.InstanceSpec;
import org.apache.curator.test.TestingServer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code kvctl bridge} with each kind of peer. It uses TLS, and the grants that the manual lists. */
@Tag("extended")
@SuppressWarnings("NullAway.Init")
class BridgeTest {
    @TempDir
    static Path directory;

    private static Certificates certificates;
    private static Site east;
    private static Site west;

    private final Deque<Thread> bridges = new ArrayDeque<>();

    private record Site(TestMember member, int tlsPort, int zooKeeperPort, HttpTester http, AuthFixture auth) {
        static Site start() throws IOException {
            int plain = FreePort.next();
            int tls = FreePort.next();
            int zooKeeper = FreePort.next();
            TestMember member = new TestMember(
                    "--listen-client-urls=https://127.0.0.1:" + tls + ",http://127.0.0.1:" + plain,
                    "--zookeeper-port=" + zooKeeper,
                    "--cert-file=" + certificates.certificateFile("member"),
                    "--key-file=" + certificates.keyFile("member"));
            HttpTester http = new HttpTester(plain);
            return new Site(
                    member,
                    tls,
                    zooKeeper,
                    http,
                    AuthFixture.enableAuth(http)
                            .addUser(
                                    "bridge",
                                    "write namespace t-*",
                                    "write consul-key fairlead-bridge/",
                                    "write consul-key app/",
                                    "write znode /fairlead/ns/t-zk"));
        }

        void send(String method, String path, String body) {
            auth.sendAsRoot(method, path, body.replace('\'', '"'));
        }

        String get(String path) {
            return http.send("GET", path, "", auth.rootHeader()).body().replace('"', '\'');
        }

        void register(String namespace, String service, String fields) {
            send(
                    "PUT",
                    "/registry/v1/services/" + service + "/instances/1?namespace=" + namespace,
                    "{'host':'127.0.0.1','ttlSeconds':0," + fields + "}");
        }

        String lookUp(String namespace, String service) {
            return get("/registry/v1/services/" + service + "?available&consistent&namespace=" + namespace);
        }
    }

    @BeforeAll
    static void startSites() throws Exception {
        certificates = new Certificates(directory, "authority");
        certificates.issueCertificate("member");
        east = Site.start();
        west = Site.start();
    }

    @AfterAll
    static void stopSites() throws IOException {
        east.member().close();
        west.member().close();
    }

    @AfterEach
    void stopBridges() throws InterruptedException {
        while (!bridges.isEmpty()) {
            stopOldestBridge();
        }
    }

    private static void await(ThrowingRunnable assertion) {
        Awaitility.await().pollInSameThread().atMost(Duration.ofMinutes(2)).untilAsserted(assertion);
    }

    private static CommandRun bridge(String arguments) {
        return CommandRun.runKvctl(
                Map.of(
                        "KVCTL_ENDPOINTS",
                        "127.0.0.1:" + east.tlsPort(),
                        "KVCTL_USER",
                        "bridge:bridge",
                        "KVCTL_CACERT",
                        certificates.certificateFile("authority").toString()),
                "",
                ("bridge " + arguments).split(" ", -1));
    }

    private void startBridge(String arguments) {
        Thread thread = new Thread(() -> System.out.println(bridge(arguments).err()));
        bridges.add(thread);
        thread.start();
    }

    private void stopOldestBridge() throws InterruptedException {
        Thread thread = bridges.remove();
        thread.interrupt();
        thread.join();
    }

    private static String peerAt(String scheme, int port) {
        return "--peer " + scheme + "://127.0.0.1:" + port + " --peer-user bridge:bridge --peer-cacert "
                + certificates.certificateFile("authority");
    }

    private static void awaitStatus(String peer, int exitCode, String... texts) {
        await(() -> {
            CommandRun run = bridge("status --peer-name " + peer);
            assertThat(run.out() + run.err()).contains(texts).doesNotContain("error, ");
            assertThat(run.exitCode()).isEqualTo(exitCode);
        });
    }

    @Test
    void two_sites_share_services_through_a_takeover_and_copies_expire() throws Exception {
        west.register("t-west", "Billing", "'securePort':443,'weight':2.5,'zone':'w1','metadata':{'v':'1'}");
        west.register("t-west", "private", "'port':1");
        west.send("PUT", "/v1/kv/app/site/limit", "5");
        east.register("t-east", "orders", "'port':80");
        String options = peerAt("fairlead", west.tlsPort())
                + " --name east --peer-name west -n t-east=t-west --service pay=billing --service ord* --prefix app/site/";
        assertThat(bridge(options + " --dry-run").out())
                .contains("Billing 127.0.0.1:443, copy to east", "orders 127.0.0.1:80, copy to west");
        assertThat(east.lookUp("t-east", "pay")).contains("'instances':[]");

        int metrics = FreePort.next();
        startBridge(options + " --metrics-addr 127.0.0.1:" + metrics);
        awaitStatus("west", 6, "t-east/private", "not selected", "app/site/limit, the direction is off");
        assertThat(east.lookUp("t-east", "pay"))
                .contains("'securePort':443", "'weight':2.5", "'zone':'w1'", "'v':'1'", "'fairlead-origin':'west'");
        assertThat(east.lookUp("t-east", "private")).contains("'instances':[]");
        await(() -> assertThat(new HttpTester(metrics).send("GET", "/metrics").body())
                .contains("fairlead_bridge_active{peer=\"west\"} 1", "side=\"west\",kind=\"copy\"} 1"));
        String copy = west.lookUp("t-west", "orders");
        assertThat(copy).contains("'fairlead-origin':'east'");

        startBridge(options);
        stopOldestBridge();
        awaitStatus("west", 6, "still needed");
        assertThat(west.lookUp("t-west", "orders")).endsWith(copy.substring(copy.indexOf("'instances'")));
        // This ends the bridge's login token.
        east.send("POST", "/v3/auth/user/changepw", "{'name':'bridge','password':'bridge'}");
        bridge("direction from-peer --peer-name west");
        await(() -> assertThat(east.get("/v1/kv/app/site/limit?raw")).isEqualTo("5"));
        west.send("POST", "/registry/v1/services/billing/instances/1/drain?namespace=t-west", "");
        await(() -> assertThat(east.lookUp("t-east", "pay")).contains("'instances':[]"));

        stopOldestBridge();
        startBridge(options + " --copy-ttl 10s");
        awaitStatus("west", 6, "still needed");
        stopOldestBridge();
        awaitStatus("west", 1, "no bridge to west is active");
        await(() -> assertThat(west.lookUp("t-west", "orders")).contains("'instances':[]"));
    }

    @Test
    void nacos_instances_cross_both_ways_and_documents_one_way() {
        String instance =
                "/nacos/v1/ns/instance?namespaceId=t-old&groupName=SHOP&serviceName=stock&ip=127.0.0.1&port=81&clusterName=c1";
        String document = "/nacos/v1/cs/configs?group=SHOP&dataId=a.xml&type=xml&tenant=";
        west.send(
                "POST",
                instance
                        + "&weight=3&metadata=preserved.heart.beat.timeout%3D900000,preserved.ip.delete.timeout%3D900000",
                "");
        west.send("POST", document + "t-old&content=one%C3%A9", "");
        west.send("PUT", "/config/v1/documents/b.yml?namespace=t-old", "b: 1");
        east.register("t-new", "cart", "'securePort':443,'zone':'e1','weight':0.5");
        startBridge(peerAt("nacos", west.tlsPort()) + " -n t-new=t-old");

        awaitStatus("nacos", 6, "registered, t-new/SHOP/stock, 1 at nacos");
        assertThat(east.get("/nacos/v1/ns/instance/list?namespaceId=t-new&serviceName=SHOP@@stock"))
                .contains("'weight':3.0", "'clusterName':'c1'");
        assertThat(west.get("/nacos/v1/ns/instance/list?namespaceId=t-old&serviceName=cart"))
                .contains("'port':443", "'secure':'true'", "'zone':'e1'", "'weight':0.5");
        assertThat(east.get(document + "t-new&show=all")).contains("oneé", "'type':'xml'");
        assertThat(east.get("/config/v1/documents/b.yml?namespace=t-new")).isEqualTo("b: 1");

        east.send("POST", document + "t-new&content=two", "");
        west.send("DELETE", "/config/v1/documents/b.yml?namespace=t-old", "");
        west.send("PUT", instance + "&enabled=false", "");
        east.send("DELETE", "/registry/v1/services/cart/instances/1?namespace=t-new", "");
        awaitStatus("nacos", 6, "conflict, document t-new/SHOP/a.xml, was changed at fairlead");
        assertThat(east.get("/config/v1/documents?namespace=t-new")).doesNotContain("b.yml");
        assertThat(east.lookUp("t-new&group=SHOP", "stock")).contains("'instances':[]");
        assertThat(west.lookUp("t-old", "cart")).contains("'instances':[]");
        bridge("direction to-peer --peer-name nacos");
        await(() -> assertThat(west.get(document + "t-old&show=all")).contains("'two'", "'type':'xml'"));
    }

    @Test
    void consul_is_needed_until_its_services_and_locks_are_gone() throws Exception {
        assumeTrue(RealConsul.isInstalled(), "consul is not installed");
        try (RealConsul real = new RealConsul()) {
            real.startAgent(
                    directory,
                    "127.0.0.1",
                    "n1",
                    "-hcl",
                    "primary_datacenter=\"dc1\" acl{enabled=true default_policy=\"deny\" tokens{master=\"secret\" agent=\"secret\"}}");
            int port = real.agentAddressOf("127.0.0.1").getPort();
            HttpTester http = new HttpTester(port);
            String[] token = AuthFixture.bearerHeader("secret");
            UnaryOperator<String> get =
                    path -> http.send("GET", "/v1/" + path, "", token).body().replaceAll("[\\s\"]", "");
            BiConsumer<String, String> put =
                    (path, body) -> assertThat(http.send("PUT", "/v1/" + path, body.replace('\'', '"'), token)
                                    .status())
                            .isEqualTo(200);
            Awaitility.await()
                    .atMost(Duration.ofMinutes(2))
                    .ignoreExceptions()
                    .until(() -> get.apply("health/service/consul").contains("serfHealth"));
            put.accept(
                    "agent/service/register",
                    "{'Name':'web','Port':443,'Tags':['blue'],'Meta':{'secure':'true'},'Weights':{'Passing':7,'Warning':1}}");
            put.accept("kv/app/consul/a%20b?flags=9", "1");
            String session = http.send("PUT", "/v1/session/create", "{\"Name\":\"patroni\"}", token)
                    .json()
                    .path("ID")
                    .asText();
            put.accept("kv/app/consul/leader?acquire=" + session, "me");
            east.register("t-consul", "api", "'port':80,'weight':3,'zone':'e1','metadata':{'a.b':'c'}");
            startBridge("--peer consul://127.0.0.1:" + FreePort.next() + ",127.0.0.1:" + port
                    + " --peer-token secret -n t-consul --prefix app/consul/");

            awaitStatus("consul", 6, "registered, t-consul/web", "session 'patroni'", "does not accept: a.b");
            assertThat(east.get("/ns/t-consul/v1/health/service/web?passing"))
                    .contains("'blue'", "'Passing':7", "'secure':'true'");
            assertThat(east.get("/v1/kv/app/consul/?recurse"))
                    .contains("a b", "'Flags':9")
                    .doesNotContain("leader");
            await(() -> assertThat(get.apply("health/service/api?passing")).contains("Passing:3", "zone:e1"));

            put.accept("agent/service/maintenance/web?enable=true", "");
            east.send("POST", "/registry/v1/services/api/instances/1/drain?namespace=t-consul", "");
            await(() -> assertThat(east.lookUp("t-consul", "web")).contains("'instances':[]"));
            await(() -> assertThat(get.apply("health/service/api")).isEqualTo("[]"));
            put.accept("session/destroy/" + session, "");
            await(() -> assertThat(east.get("/v1/kv/app/consul/leader?raw")).isEqualTo("me"));
            bridge("direction to-peer --peer-name consul");
            east.send("PUT", "/v1/kv/app/consul/a%20b", "2");
            put.accept("agent/service/deregister/web", "");

            awaitStatus("consul", 0, "can be switched off");
            assertThat(get.apply("kv/app/consul/a%20b?raw")).isEqualTo("2");
            stopBridges();
        }
    }

    @Test
    void zookeeper_copies_pass_to_the_next_session_and_dubbo_mappings_are_merged() throws Exception {
        try (TestingServer server = startZooKeeper();
                CuttableLink link = new CuttableLink(server.getPort())) {
            ZooKeeper client = new ZooKeeper(server.getConnectString(), 60_000, event -> {});
            try {
                checkZooKeeper(client, link, "--peer zookeeper://127.0.0.1:" + link.port() + " -n t-zk --prefix /app");
            } finally {
                stopBridges();
                client.close();
            }
        }
    }

    /** Starts a real server with the setting that the manual asks for. */
    static TestingServer startZooKeeper() throws Exception {
        return startZooKeeper(FreePort.next());
    }

    private static TestingServer startZooKeeper(int port) throws Exception {
        return new TestingServer(
                new InstanceSpec(
                        null,
                        port,
                        -1,
                        -1,
                        true,
                        -1,
                        -1,
                        -1,
                        Map.of("maxSessionTimeout", "300000", "clientPortAddress", "127.0.0.1"),
                        "127.0.0.1"),
                true);
    }

    private void checkZooKeeper(ZooKeeper client, CuttableLink link, String options) throws Exception {
        String chroot = "/znodes/v1/fairlead/ns/t-zk";
        for (String node : List.of(
                "/services=",
                "/services/old=",
                "/services/old/1={\"address\":\"127.0.0.1\",\"sslPort\":443}",
                "/app=",
                "/app/limit=5",
                "/app/lock=",
                "/other=1",
                "/dubbo=",
                "/dubbo/mapping=",
                "/dubbo/mapping/a.Api=old")) {
            String[] parts = node.split("=", 2);
            client.create(
                    parts[0],
                    parts[1].getBytes(UTF_8),
                    ZooDefs.Ids.OPEN_ACL_UNSAFE,
                    node.contains("lock") ? CreateMode.EPHEMERAL : CreateMode.PERSISTENT);
        }
        east.send("POST", chroot + "/dubbo/mapping/a.Api", "new");
        east.register("t-zk", "new", "'port':80,'metadata':{'dubbo.endpoints':'[]'}");
        east.register("t-zk", "providers:a.Api::", "'port':80,'metadata':{'protocol':'dubbo'}");
        startBridge(options);

        awaitStatus("zookeeper", 6, "registered, t-zk/old", "znodes in /app, ephemeral", "znodes /other, not selected");
        assertThat(east.lookUp("t-zk", "old")).contains("'securePort':443");
        assertThat(east.get(chroot + "/app?view=children")).contains("['limit']");
        await(() -> assertThat(client.getData("/dubbo/mapping/a.Api", false, null))
                .asString(UTF_8)
                .isEqualTo("new,old"));
        assertThat(east.get(chroot + "/dubbo/mapping/a.Api?raw")).isEqualTo("new,old");
        String provider = "/dubbo/a.Api/providers/"
                + client.getChildren("/dubbo/a.Api/providers", false).get(0);
        long owner = client.exists(provider, false).getEphemeralOwner();

        stopOldestBridge();
        List<String> before = client.getChildren("/services/new", false);
        assertThat(before).hasSize(1);
        startBridge(options);
        await(() -> assertThat(client.getChildren("/services/new", false))
                .hasSize(1)
                .isNotEqualTo(before));
        assertThat(client.exists(provider, false).getEphemeralOwner()).isNotEqualTo(owner);
        long successor = client.exists(provider, false).getEphemeralOwner();

        link.reset();
        client.delete("/services/old/1", -1);
        client.setData("/app/limit", "6".getBytes(UTF_8), -1);
        await(() -> assertThat(east.lookUp("t-zk", "old")).contains("'instances':[]"));
        await(() -> assertThat(east.get(chroot + "/app/limit?raw")).isEqualTo("6"));
        assertThat(client.exists(provider, false).getEphemeralOwner()).isEqualTo(successor);
    }

    @Test
    void zookeeper_peer_is_read_with_tls_and_a_password() {
        west.send("POST", "/znodes/v1/fairlead/ns/t-zk/secured", "1");
        String options =
                peerAt("zookeeper", west.zooKeeperPort()).replace(" --peer-user", "/fairlead/ns/t-zk --peer-user")
                        + " --peer-name tls -n t-zk --prefix /secured --dry-run";

        assertThat(bridge(options).out()).contains("znode /secured, copy to fairlead");
        assertThat(bridge(options.replace("bridge:bridge", "bridge:wrong")).out())
                .contains("NoAuth");
    }

    @Test
    void wiped_zookeeper_gets_the_copies_again() throws Exception {
        int port = FreePort.next();
        east.register("t-wiped", "moved", "'port':80");
        startBridge("--peer zookeeper://127.0.0.1:" + port + " --peer-name wiped -n t-wiped");
        for (int start = 0; start < 2; start++) {
            try (TestingServer empty = startZooKeeper(port)) {
                ZooKeeper client = new ZooKeeper(empty.getConnectString(), 60_000, event -> {});
                try {
                    await(() ->
                            assertThat(client.exists("/services/moved", false)).isNotNull());
                } finally {
                    client.close();
                }
            }
        }
    }
}
