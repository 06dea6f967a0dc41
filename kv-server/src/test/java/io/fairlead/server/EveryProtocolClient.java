package io.fairlead.server;

import static io.fairlead.server.TestMember.utf8;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.config.listener.AbstractListener;
import com.alibaba.nacos.api.naming.NamingService;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.api.http.WebRoutes.Route;
import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.rpc.Rpc;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.xds.shaded.io.envoyproxy.envoy.service.discovery.v3.AggregatedDiscoveryServiceGrpc;
import io.grpc.xds.shaded.io.envoyproxy.envoy.service.discovery.v3.DiscoveryRequest;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/**
 * Starts a member with authentication, and calls all of its HTTP routes and gRPC methods, as its own tables list them.
 * It also waits for a change in each protocol that can, and uses the protocols that have ports of their own.
 */
public final class EveryProtocolClient implements Callable<Boolean> {
    private static final String INSTANCE = "/registry/v1/services/x/instances/x";
    private static final String DOCUMENT = "/config/v1/documents/x";
    /** Streams, which are called separately, and what would lock the client out. */
    private static final String OTHER_ROUTES =
            "GET /config/.*/events|POST /registry/v1/subscribe|DELETE /auth/v1/self/token";

    private static final String OTHER_METHODS = ".*(BiStream|Resources|/Stream.*|/Delta.*|AuthDisable)";
    private static final long LEASE = 7;

    private final int zooKeeperPort = FreePort.next();
    private final int dnsPort = FreePort.next();
    private final TestMember member;
    private final HttpTester http;
    private final AuthFixture auth;
    private final String token;
    private int changes;

    /** Starts the member. */
    public EveryProtocolClient() throws Exception {
        member = new TestMember(
                "--enable-v2", "--zookeeper-port=" + zooKeeperPort, "--dns-port=" + dnsPort, "--dns-user=root");
        http = new HttpTester(member.port());
        auth = AuthFixture.enableAuth(http);
        token = auth.createToken("client", "root");
    }

    @Override
    public Boolean call() throws Exception {
        try (member) {
            change();
            var unused = SharedThreadProbe.takeEntries(); // What the member does at its start.
            waitForChanges();
            useNacosClient();
            useZooKeeperClient();
            queryDns();
            queryPeerPort();
            callGrpcMethods();
            callHttpRoutes();
        }
        return true;
    }

    /** Creates or changes one object of each kind. */
    private void change() {
        changes++;
        auth.sendAsRoot("PUT", INSTANCE, "{\"host\":\"192.0.2.1\",\"port\":%d,\"ttlSeconds\":3600}".formatted(changes));
        auth.sendAsRoot("PUT", DOCUMENT, "version " + changes);
        auth.sendAsRoot("PUT", "/v1/kv/x", "version " + changes);
        http.send("PUT", "/v2/keys/x?value=" + changes, "", auth.rootHeader());
        http.send("POST", "/znodes/v1/x", "data", auth.rootHeader());
    }

    private void callHttpRoutes() {
        String[] password = AuthFixture.basicAuthHeader("root");
        int succeeded = 0;
        for (Route route : member.routes().all()) {
            if (!(route.method() + " " + route.template()).matches(OTHER_ROUTES)) {
                succeeded += RouteCalls.call(http, route, "x", password).status() < 300 ? 1 : 0;
                if (route.template().endsWith("/protection")) {
                    http.send("DELETE", route.template(), "", password);
                } else if (route.method().equals("DELETE")) {
                    change();
                }
            }
        }
        assertThat(succeeded).isGreaterThan(member.routes().all().size() / 2);
    }

    private void callGrpcMethods() throws Exception {
        for (Rpc rpc : member.rpcs().all()) {
            if (!rpc.name().matches(OTHER_METHODS)) {
                for (String name : List.of("a", "b")) {
                    http.send(
                            "POST", "/v3/lease/grant", "{\"ID\":%d,\"TTL\":3600}".formatted(LEASE), auth.rootHeader());
                    try (var call = open(rpc)) {
                        call.send(filled(rpc.request(), name + rpc.name().hashCode()));
                        if (rpc.name().endsWith("Observe")) {
                            campaign(name + rpc.name().hashCode());
                        }
                        assertThat(call.awaitFirstResponseOrStatus()).isNotNull();
                    }
                }
            }
        }
    }

    private void campaign(String election) throws Exception {
        Rpc rpc = requireNonNull(member.rpcs().find("v3electionpb.Election/Campaign"));
        try (var call = open(rpc)) {
            call.send(filled(rpc.request(), election));
            call.next();
        }
    }

    private TestMember.Stream<Message, Message> open(Rpc rpc) {
        return member.openStream(
                MethodDescriptor.newBuilder(ProtoUtils.marshaller(rpc.request()), ProtoUtils.marshaller(rpc.response()))
                        .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                        .setFullMethodName(rpc.name())
                        .build(),
                token);
    }

    /** Sets the names, keys and leases of a request, so that it passes validation and reaches the store. */
    private static Message filled(Message empty, String name) {
        Message.Builder request = empty.toBuilder();
        for (FieldDescriptor field : empty.getDescriptorForType().getFields()) {
            if (field.getName().matches("key|name|user|role|password")) {
                request.setField(field, field.getType() == FieldDescriptor.Type.BYTES ? utf8(name) : name);
            } else if (field.getName().matches("lease|ID|TTL")) {
                request.setField(field, LEASE);
            } else if (field.getName().matches("create_request|leader|perm")) {
                request.setField(field, filled((Message) empty.getField(field), name));
            }
        }
        return request.build();
    }

    private void waitForChanges() throws Exception {
        String[] root = auth.rootHeader();
        long revision = member.replica().revision();

        String md5 = http.send("GET", "/nacos/v1/cs/configs?dataId=x&group=DEFAULT_GROUP", "", root)
                .headers()
                .firstValue("Content-MD5")
                .orElseThrow();
        List<Callable<HttpResult>> polls = List.of(
                () -> http.send("GET", "/v1/kv/x?index=" + revision, "", root),
                () -> http.send("GET", "/v1/health/service/x?index=" + revision, "", root),
                () -> http.send("GET", "/v2/keys/x?wait=true", "", root),
                () -> http.send("GET", DOCUMENT + "?wait=50s&known=" + changes, "", root),
                () -> http.send(
                        "POST",
                        "/nacos/v1/cs/configs/listener?Listening-Configs=x%02DEFAULT_GROUP%02" + md5 + "%01",
                        "",
                        root[0],
                        root[1],
                        "Long-Pulling-Timeout",
                        "50000"));
        String subscription = "{\"services\":[{\"service\":\"x\"}],\"documents\":[{\"name\":\"x\"}]}";
        try (var instances = http.openEventStream("/registry/v1/events", root);
                var documents = http.openEventStream("/config/v1/events", root);
                var document = http.openEventStream(DOCUMENT + "/events", root);
                var both = http.postForEvents("/registry/v1/subscribe", subscription, root);
                var xds =
                        member.openStream(AggregatedDiscoveryServiceGrpc.getStreamAggregatedResourcesMethod(), token)) {
            xds.send(DiscoveryRequest.newBuilder()
                    .setTypeUrl("type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment")
                    .addResourceNames("x")
                    .build());
            xds.next();
            both.next();
            document.next();

            List<CompletableFuture<HttpResult>> waiting = polls.stream()
                    .map(poll -> CompletableFuture.supplyAsync(() -> result(poll), task -> new Thread(task).start()))
                    .toList();
            await().until(() -> {
                change();
                return waiting.stream().allMatch(CompletableFuture::isDone);
            });

            waiting.forEach(poll -> assertThat(poll.join().status()).isEqualTo(200));
            assertThat(instances.next().data()).contains("192.0.2.1");
            assertThat(documents.next().kind()).isEqualTo("ready");
            assertThat(documents.next().data()).contains("\"x\"");
        }
    }

    private static HttpResult result(Callable<HttpResult> poll) {
        try {
            return poll.call();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private void useNacosClient() throws Exception {
        Properties properties = new Properties();
        properties.setProperty("serverAddr", "127.0.0.1:" + member.port());
        properties.setProperty("username", "root");
        properties.setProperty("password", "root");
        NamingService naming = NacosFactory.createNamingService(properties);
        ConfigService config = NacosFactory.createConfigService(properties);
        try {
            CountDownLatch pushes = new CountDownLatch(2);
            config.addListener("y", "DEFAULT_GROUP", new AbstractListener() {
                @Override
                public void receiveConfigInfo(String content) {
                    pushes.countDown();
                }
            });
            naming.subscribe("y", event -> {});
            naming.registerInstance("y", "192.0.2.2", 80);
            var instance = new com.alibaba.nacos.api.naming.pojo.Instance();
            instance.setIp("192.0.2.3");
            instance.setPort(80);
            naming.batchRegisterInstance("z", "DEFAULT_GROUP", List.of(instance));
            assertThat(naming.getAllInstances("z", false)).hasSize(1);
            assertThat(naming.getServicesOfServer(1, 10).getData()).contains("y");
            await().until(() -> naming.getAllInstances("y").size() == 1);
            naming.deregisterInstance("y", "192.0.2.2", 80);
            assertThat(config.publishConfig("y", "DEFAULT_GROUP", "first")).isTrue();
            await().until(() -> pushes.getCount() == 1);
            assertThat(config.getConfig("y", "DEFAULT_GROUP", 60_000)).isEqualTo("first");
            assertThat(config.removeConfig("y", "DEFAULT_GROUP")).isTrue();
            assertThat(pushes.await(60, SECONDS)).isTrue();
        } finally {
            naming.shutDown();
            config.shutDown();
        }
    }

    private void useZooKeeperClient() throws Exception {
        byte[] data = "data".getBytes(UTF_8);
        CountDownLatch notified = new CountDownLatch(1);
        ZooKeeper client = new ZooKeeper("127.0.0.1:" + zooKeeperPort, 30_000, event -> {});
        try {
            client.addAuthInfo("digest", "root:root".getBytes(UTF_8));
            client.addWatch("/y", event -> notified.countDown(), AddWatchMode.PERSISTENT_RECURSIVE);
            client.create("/y", data, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            client.create("/y/", data, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL);
            client.setData("/y", data, -1);
            client.setACL("/y", client.getACL("/y", null), -1);
            client.multi(
                    List.of(Op.check("/y", -1), Op.create("/y/z", data, Ids.OPEN_ACL_UNSAFE, CreateMode.CONTAINER)));
            client.delete("/y/z", -1);
            CountDownLatch synced = new CountDownLatch(1);
            client.sync("/y", (code, path, context) -> synced.countDown(), null);
            assertThat(client.getData("/y", true, client.exists("/y", true))).isEqualTo(data);
            assertThat(client.getChildren("/y", true)).hasSize(1);
            assertThat(client.getEphemerals()).hasSize(client.getAllChildrenNumber("/y"));
            assertThat(synced.await(60, SECONDS) && notified.await(60, SECONDS)).isTrue();
        } finally {
            client.close();
        }
    }

    /** Another member does this for its client. The Raft threads read this port. */
    private void queryPeerPort() {
        String url = auth.sendAsRoot("POST", "/v3/cluster/member/list", "{}")
                .json()
                .findValue("peerURLs")
                .get(0)
                .asText();
        HttpTester peer = new HttpTester(URI.create(url).getPort());
        for (String endpoint : List.of("state", "hour", "slow", "watchers?from=eA&to=eQ", "nacos/port")) {
            assertThat(peer.send("GET", "/fairlead/" + endpoint).body())
                    .as(endpoint)
                    .doesNotContain("not found");
        }
    }

    private void queryDns() throws Exception {
        Record question = Record.newRecord(Name.fromString("x.service.consul."), Type.SRV, DClass.IN);
        assertThat(new SimpleResolver(new InetSocketAddress(InetAddress.getLoopbackAddress(), dnsPort))
                        .send(org.xbill.DNS.Message.newQuery(question))
                        .getSection(Section.ANSWER))
                .hasSize(1);
    }
}
