package io.fairlead.server.adapter.zookeeper;

import static io.fairlead.server.AdapterSupport.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.kv.KeyRange;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import io.fairlead.server.embedded.KvCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what ZooKeeper callers see of a client's instance that is out of service, or whose session has expired. */
@KvCluster(options = "--zookeeper-min-session-timeout=1s")
class ServiceZnodesTest {
    private static final int LONG_SESSION_MILLIS = 40_000;
    private static final int SHORT_SESSION_MILLIS = 3_000;

    private final List<AutoCloseable> opened = new ArrayList<>();
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> ownerEvents = new LinkedBlockingQueue<>();
    private EmbeddedMember member;
    private HttpTester http;
    private ZooKeeper caller;

    @BeforeEach
    void connectCaller(EmbeddedKv kv) throws IOException {
        member = kv.members().get(0);
        http = AdapterSupport.httpClientFor(member);
        caller = connect(LONG_SESSION_MILLIS, events);
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable one : opened) {
            one.close();
        }
    }

    private ZooKeeper connect(int timeoutMillis, BlockingQueue<String> received) throws IOException {
        ZooKeeper zk = new ZooKeeper(member.zooKeeper(), timeoutMillis, event -> {
            if (event.getPath() != null) {
                received.add(event.getType() + " " + event.getPath());
            }
        });
        opened.add(zk);
        return zk;
    }

    private int listeningPort() throws IOException {
        ServerSocket socket = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
        opened.add(socket);
        return socket.getLocalPort();
    }

    private int refusingPort() throws IOException {
        Socket socket = new Socket();
        opened.add(socket);
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        return socket.getLocalPort();
    }

    private static byte[] curatorData(int port) {
        return ("{\"address\":\"127.0.0.1\",\"port\":" + port + ",\"payload\":{\"own\":1}}").getBytes(UTF_8);
    }

    private static void register(ZooKeeper provider, String path, byte[] data) throws Exception {
        provider.create(path, data, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
    }

    private String createParent(String path) {
        assertThat(http.send("POST", "/znodes/v1" + path, "").status()).isEqualTo(201);
        return path;
    }

    private JsonNode instances(String service) {
        return http.send("GET", "/registry/v1/services/" + service).json().path("instances");
    }

    private void awaitInstances(String service, int count) {
        eventually(() -> assertThat(instances(service)).hasSize(count));
    }

    private HttpResult change(String method, String instance, String body) {
        HttpResult result = http.send(method, "/registry/v1/services/" + instance, body);
        assertThat(result.status()).as(result.body()).isEqualTo(200);
        return result;
    }

    @Test
    void instance_that_is_out_of_service_is_hidden_from_all_sessions_but_its_owner() throws Exception {
        String parent = createParent("/services/orders");
        ZooKeeper provider = connect(LONG_SESSION_MILLIS, ownerEvents);
        register(provider, parent + "/a", curatorData(listeningPort()));
        register(provider, parent + "/b", curatorData(listeningPort()));
        awaitInstances("orders", 2);
        provider.addWatch(parent, AddWatchMode.PERSISTENT_RECURSIVE);
        caller.addWatch(parent, AddWatchMode.PERSISTENT_RECURSIVE);

        for (List<String> way : List.of(
                List.of("POST", "/drain", "", "/drain"),
                List.of("PUT", "/status?value=DOWN", "", "/status"),
                List.of("PATCH", "", "{\"weight\":0}", "/overrides"))) {
            HttpResult changed = change(way.get(0), "orders/instances/a" + way.get(1), way.get(2));

            assertThat(changed.headers().firstValue("warning")).isEmpty();
            assertThat(events.take()).isEqualTo("NodeDeleted /services/orders/a");
            assertThat(caller.getChildren(parent, false)).containsExactly("b");
            assertThat(caller.exists(parent, false).getNumChildren()).isEqualTo(1);
            assertThat(http.send("GET", "/znodes/v1" + parent + "?view=children")
                            .body())
                    .contains("[\"b\"]");
            assertThat(provider.getChildren(parent, false)).containsExactlyInAnyOrder("a", "b");
            assertThat(provider.getData(parent + "/a", false, null)).isNotEmpty();

            change("DELETE", "orders/instances/a" + way.get(3), "");

            assertThat(events.take()).isEqualTo("NodeCreated /services/orders/a");
        }
        provider.delete(parent + "/b", -1);
        assertThat(ownerEvents.take()).as("the first event").isEqualTo("NodeDeleted /services/orders/b");
    }

    @Test
    void drain_outlasts_the_recreation_of_the_znode_and_ends_with_the_session() throws Exception {
        String parent = createParent("/services/cart");
        byte[] data = curatorData(listeningPort());
        ZooKeeper provider = connect(LONG_SESSION_MILLIS, ownerEvents);
        register(provider, parent + "/a", data);
        awaitInstances("cart", 1);
        caller.getChildren(parent, true);
        change("POST", "cart/instances/a/drain", "");
        assertThat(events.take()).isEqualTo("NodeChildrenChanged /services/cart");

        provider.delete(parent + "/a", -1);
        register(provider, parent + "/a", data);
        assertThat(caller.getChildren(parent, false)).isEmpty();

        provider.close();
        awaitInstances("cart", 0);
        register(connect(LONG_SESSION_MILLIS, ownerEvents), parent + "/a", data);

        eventually(() ->
                assertThat(instances("cart").findValuesAsText("available")).containsExactly("true"));
        eventually(() -> assertThat(caller.getChildren(parent, false)).containsExactly("a"));
    }

    @Test
    void drain_of_a_dubbo_interface_hides_its_url_and_names_the_other_registrations() throws Exception {
        String parent = createParent("/dubbo/shop.Stock/providers");
        String address = "127.0.0.1:" + listeningPort();
        register(connect(LONG_SESSION_MILLIS, ownerEvents), parent + "/" + dubboName(address), new byte[0]);
        awaitInstances("providers:shop.Stock::", 1);

        HttpResult drained = change("POST", "providers:shop.Stock::/instances/dubbo@" + address + "/drain", "");

        assertThat(drained.headers().firstValue("warning").orElseThrow()).contains("Dubbo callers");
        assertThat(drained.json().at("/unreachedCallers/0/kind").asText()).isEqualTo("dubbo");
        eventually(() -> assertThat(caller.getChildren(parent, false)).isEmpty());
    }

    @Test
    void service_with_the_name_of_a_companion_does_not_hide_another() throws Exception {
        for (String service : List.of("shown.fairlead-hidden", "shown")) {
            AdapterSupport.registerInstance(http, service, "a", "'host':'127.0.0.1','port':" + listeningPort());
        }

        eventually(
                () -> assertThat(caller.getChildren("/services/shown", false)).containsExactly("a"));
        assertThat(caller.getChildren("/services", false)).contains("shown");
    }

    private static String dubboName(String address) {
        return URLEncoder.encode("dubbo://" + address + "/shop.Stock?side=provider", UTF_8);
    }

    @Test
    void closed_session_removes_its_instances_although_their_addresses_accept_connections() throws Exception {
        String parent = createParent("/services/closed");
        ZooKeeper provider = connect(LONG_SESSION_MILLIS, ownerEvents);
        for (int i = 0; i < 4; i++) {
            register(provider, parent + "/" + i, curatorData(listeningPort()));
        }
        awaitInstances("closed", 4);

        provider.close();

        assertThat(caller.getChildren(parent, false)).isEmpty();
        awaitInstances("closed", 0);
    }

    @Test
    @Tag("extended") // A pause of the process can expire a short session too early.
    void service_is_not_emptied_when_its_sessions_expire_and_a_returning_client_takes_over() throws Exception {
        String parent = createParent("/services/cut-off");
        String providers = createParent("/dubbo/shop.CutOff/providers");
        ZooKeeper provider = connect(SHORT_SESSION_MILLIS, ownerEvents);
        List<byte[]> data = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            data.add(curatorData(listeningPort()));
            register(provider, parent + "/" + i, data.get(i));
        }
        String url = dubboName("127.0.0.1:" + listeningPort());
        register(provider, providers + "/" + url, new byte[0]);
        register(provider, parent + "/lock", new byte[0]);
        awaitInstances("cut-off", 4);
        awaitInstances("providers:shop.CutOff::", 1);
        caller.addWatch(parent, AddWatchMode.PERSISTENT_RECURSIVE);
        caller.getChildren(providers, true);

        provider.getTestable().injectSessionExpiration(); // Stops the client without closing its session.

        assertThat(events.take()).isEqualTo("NodeDeleted /services/cut-off/lock");
        eventually(() -> assertThat(instances("cut-off").findValuesAsText("isOver"))
                .containsExactly("true", "true", "true", "true"));
        assertThat(events).isEmpty();
        assertThat(caller.getChildren(providers, false)).containsExactly(url);

        member.kill();
        member.start();
        eventually(() -> assertThat(caller.getChildren(parent, false)).containsExactlyInAnyOrder("0", "1", "2", "3"));
        assertThat(caller.getData(parent + "/0", false, null)).isEqualTo(data.get(0));

        ZooKeeper returned = connect(LONG_SESSION_MILLIS, ownerEvents);
        assertThat(returned.exists(parent + "/0", false)).isNull();
        for (int i = 0; i < 3; i++) {
            register(returned, parent + "/" + i, data.get(i));
        }

        eventually(() -> assertThat(events).contains("NodeDeleted /services/cut-off/3"));
        assertThat(caller.getChildren(parent, false)).containsExactlyInAnyOrder("0", "1", "2");
        eventually(() -> assertThat(instances("cut-off").valueStream().filter(one -> !one.has("silence")))
                .hasSize(3)
                .allMatch(one -> one.path("available").asBoolean()
                        && one.path("ttlSeconds").asInt() == 0));
    }

    @Test
    @Tag("extended")
    void instances_that_expire_at_once_are_not_withheld_for_each_other() throws Exception {
        String parent = createParent("/services/together");
        ZooKeeper provider = connect(SHORT_SESSION_MILLIS, ownerEvents);
        for (int i = 0; i < 12; i++) {
            register(provider, parent + "/" + i, curatorData(listeningPort()));
        }
        awaitInstances("together", 12);

        provider.getTestable().injectSessionExpiration();

        eventually(() -> assertThat(instances("together").findValues("silent")).hasSize(12));
        List<String> firstStates = new ArrayList<>();
        member.server()
                .localMember()
                .read(
                        true,
                        true,
                        store -> store.changes(KeyRange.all(), 1, false, event -> {
                            String value = event.getKv().getValue().toStringUtf8();
                            if (value.contains("\"together\"") && value.contains("ZooKeeper session expired")) {
                                firstStates.add(value);
                            }
                        }))
                .toCompletableFuture()
                .join();
        assertThat(firstStates).hasSize(12).allMatch(value -> value.contains("OFFERED"));
    }

    @Test
    @Tag("extended")
    void crashed_provider_disappears_once_and_leaves_no_znodes() throws Exception {
        String parent = createParent("/services/crashed");
        ZooKeeper provider = connect(SHORT_SESSION_MILLIS, ownerEvents);
        register(provider, parent + "/a", curatorData(refusingPort()));
        awaitInstances("crashed", 1);
        caller.addWatch(parent, AddWatchMode.PERSISTENT_RECURSIVE);

        provider.getTestable().injectSessionExpiration();

        assertThat(events.take()).isEqualTo("NodeDeleted /services/crashed/a");
        awaitInstances("crashed", 0);
        eventually(() -> caller.delete(parent, -1));
        assertThat(events.take()).isEqualTo("NodeDeleted /services/crashed");
    }
}
