package io.fairlead.chaos.real;

import static io.fairlead.chaos.real.Requests.ANONYMOUS;
import static io.fairlead.chaos.real.Requests.await;
import static io.fairlead.chaos.real.Requests.base64;
import static io.fairlead.chaos.real.Requests.basicAuthHeader;
import static io.fairlead.chaos.real.Requests.login;
import static io.fairlead.chaos.real.Requests.readGauge;
import static io.fairlead.chaos.real.Requests.sendAndParseJson;
import static io.fairlead.chaos.real.Requests.sendUntilSuccess;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.ClientCnxnSocketNetty;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** Writes batches of data through every API, and checks that members serve what was acknowledged. */
final class ApiDataVerifier implements AutoCloseable {
    private static final String WRITES = """
            POST /v3/lease/grant {'ID':$LEASE,'TTL':86400}
            POST /v3/kv/put {'key':'$KEY','value':'$VALUE','lease':$LEASE}
            PUT /v2/keys/legacy/$NAME?value=v-$NAME
            PUT /registry/v1/services/$NAME/instances/a {'host':'$HOST','port':$PORT,'ttlSeconds':86400}
            PUT /registry/v1/services/$NAME/instances/b?namespace=prod {'host':'$HOST','port':$PORT,'ttlSeconds':0}
            PUT /registry/v1/services/$NAME/instances/b/status?namespace=prod&value=OUT_OF_SERVICE
            PUT /config/v1/documents/$NAME.yml text: v-$NAME
            POST /eureka/apps/E$LEASE {'instance':{'instanceId':'v-$NAME','app':'E$LEASE','hostName':'$HOST',\
            'ipAddr':'$HOST','status':'UP','dataCenterInfo':{'name':'MyOwn'},'leaseInfo':{'durationInSecs':86400}}}
            PUT /v1/agent/service/register {'Name':'c-$NAME','Address':'$HOST','Port':$PORT,'Check':{'TTL':'24h'}}
            PUT /v1/kv/locks/$NAME?acquire=$SESSION held
            PUT /v1/kv/flagged/$NAME?flags=$LEASE v-$NAME
            PUT /v1/kv/latest?flags=42 v-$NAME
            POST /nacos/v1/ns/instance?serviceName=n-$NAME&namespaceId=prod&ip=$HOST&port=$PORT&ephemeral=false
            POST /nacos/v1/cs/configs?dataId=$NAME.txt&group=SHOP&tenant=prod&content=v-$NAME
            POST /v3/auth/user/add {'name':'$NAME','password':'$NAME'}
            POST /v3/auth/user/grant {'user':'$NAME','role':'team'}
            """;

    /** Each request is followed by a text that its response must contain. */
    private static final String READS = """
            POST /v3/kv/range {'key':'$KEY'} => $VALUE
            POST /v3/lease/timetolive {'ID':$LEASE,'keys':true} => $KEY
            GET /v2/keys/legacy/$NAME => v-$NAME
            GET /registry/v1/services/$NAME?consistent => "available":true
            GET /registry/v1/services/$NAME/instances/b?namespace=prod => OUT_OF_SERVICE
            GET /config/v1/documents/$NAME.yml => v-$NAME
            GET /spring/$NAME/default => v-$NAME
            GET /eureka/apps/E$LEASE => v-$NAME
            PUT /v1/agent/check/pass/service:c-$NAME =>
            GET /v1/health/service/c-$NAME?passing&consistent => service:c-$NAME
            GET /v1/session/info/$SESSION => $SESSION
            GET /v1/kv/locks/$NAME => $SESSION
            GET /v1/kv/flagged/$NAME => "Flags":$LEASE
            GET /v1/kv/latest => "Flags":42
            GET /nacos/v1/ns/instance/list?serviceName=n-$NAME&namespaceId=prod => "port":$PORT
            GET /nacos/v1/cs/configs?dataId=$NAME.txt&group=SHOP&tenant=prod => v-$NAME
            GET /znodes/v1/$NAME => v-$NAME
            """;

    /** One round of writes. The API token is empty at feature level 1. */
    record Batch(int number, String session, String apiToken) {
        String name() {
            return "batch" + number;
        }
    }

    private final Installation cluster;
    private final String host;
    // Every instance registers this server's address, so that health probes reach no other host.
    private final HttpServer service;
    private final AtomicInteger probes = new AtomicInteger();
    private final List<Batch> expected = new ArrayList<>();
    private int batches;
    private boolean isProbed;

    ApiDataVerifier(Installation cluster, String host) throws IOException {
        this.cluster = cluster;
        this.host = host;
        service = HttpServer.create(new InetSocketAddress(host, 0), 0);
        service.createContext("/", exchange -> {
            probes.incrementAndGet();
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        service.start();
    }

    static void enableAuthentication(Member member) throws InterruptedException {
        String permission = "{'permType':'READ','key':'%s','range_end':'%s'}".formatted(base64("app/"), base64("app0"));
        for (String request : List.of(
                "user/add {'name':'root','password':'root'}",
                "role/add {'name':'root'}",
                "user/grant {'user':'root','role':'root'}",
                "role/add {'name':'team'}",
                "role/grant {'name':'team','perm':" + permission + "}",
                "enable {}")) {
            sendUntilSuccess(member, ANONYMOUS, "POST /v3/auth/" + request);
        }
    }

    /** Registers a healthy service on the members' host, which is removed if its HTTP check keeps failing. */
    void registerProbedService(Member member) throws IOException, InterruptedException {
        String request = """
                PUT /v1/agent/service/register {'Name':'probed','Address':'$HOST','Port':$PORT,'Check':\
                {'HTTP':'http://$HOST:$PORT/','Interval':'1s','DeregisterCriticalServiceAfter':'1m'}}""";
        sendUntilSuccess(member, substituteHostAndPort(request));
        isProbed = true;
    }

    void writeBatchThroughAllApis(Member member) throws Exception {
        String session = sendAndParseJson(member, "PUT /v1/session/create {'TTL':'86400s'}")
                .required("ID")
                .asText();
        boolean hasTokens = readGauge(member, "fairlead_cluster_feature_level") >= 2;
        Batch batch =
                new Batch(++batches, session, hasTokens ? UUID.randomUUID().toString() : "");
        for (String request : fillTemplate(WRITES, batch).lines().toList()) {
            sendUntilSuccess(member, request);
        }
        if (hasTokens) {
            sendUntilSuccess(
                    member,
                    fillTemplate("POST /auth/v1/tokens {'name':'t-$NAME','role':'team','token':'$TOKEN'}", batch));
        }
        await("a znode at " + member)
                .ignoreExceptionsMatching(e -> e instanceof KeeperException.ConnectionLossException
                        || e instanceof KeeperException.SessionExpiredException)
                .untilAsserted(() -> createZnode(member, batch.name()));
        expected.add(batch);
    }

    private void createZnode(Member member, String name) throws Exception {
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
        config.setProperty(ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, ClientCnxnSocketNetty.class.getName());
        config.setProperty(
                "zookeeper.ssl.trustStore.location", cluster.tls.certificate().toString());
        config.setProperty("zookeeper.ssl.trustStore.type", "PEM");
        ZooKeeper client = new ZooKeeper(member.enableZooKeeperPort(), 40_000, event -> {}, config);
        try {
            client.addAuthInfo("digest", "root:root".getBytes(UTF_8));
            if (client.exists("/" + name, false) == null) {
                client.create("/" + name, ("v-" + name).getBytes(UTF_8), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }
        } finally {
            client.close();
        }
    }

    List<Batch> acknowledgedBatches() {
        return List.copyOf(expected);
    }

    /** Expects only the given batches from now on, because a restore discards later writes. */
    void resetExpectedBatches(List<Batch> kept) {
        expected.clear();
        expected.addAll(kept);
    }

    /** Checks data and credentials on each running member. */
    void verifyAllMembers() throws Exception {
        int probesBefore = probes.get();
        List<Member> members = cluster.runningMembers();
        for (int i = 0; i < members.size(); i++) {
            Member member = members.get(i);
            assertThat(sendAndParseJson(member, "GET /v1/kv/app/?keys&consistent"))
                    .as("batches at %s", member)
                    .hasSameSizeAs(expected);
            for (Batch batch : expected) {
                verifyData(member, batch);
                verifyCredentials(member, members.get((i + 1) % members.size()), batch);
            }
        }
        if (isProbed) {
            await("a probe of the healthy service").untilAsserted(() -> {
                assertThat(sendUntilSuccess(members.get(0), "GET /v1/health/checks/probed"))
                        .contains("\"passing\"");
                assertThat(probes).hasValueGreaterThan(probesBefore);
            });
        }
    }

    private void verifyData(Member member, Batch batch) throws Exception {
        for (String line : fillTemplate(READS, batch).lines().toList()) {
            String[] parts = line.split(" => ?", -1);
            assertThat(sendUntilSuccess(member, parts[0]))
                    .as("%s at %s", parts[0], member)
                    .contains(parts[1]);
        }
        var dns = new SimpleResolver(new InetSocketAddress(InetAddress.getLoopbackAddress(), cluster.dnsPort(member)));
        Name name = Name.fromString(batch.name() + ".public.fairlead.");
        await("DNS at " + member).ignoreExceptionsInstanceOf(IOException.class).untilAsserted(() -> {
            Message query = Message.newQuery(org.xbill.DNS.Record.newRecord(name, Type.A, DClass.IN));
            assertThat(dns.send(query).toString()).contains(host);
        });
    }

    private void verifyCredentials(Member member, Member other, Batch batch) throws Exception {
        String value = fillTemplate("$VALUE", batch);
        String read = fillTemplate("GET /v1/kv/app/$NAME", batch);
        assertThat(sendUntilSuccess(member, basicAuthHeader(batch.name()), read))
                .contains(value);
        assertThat(sendUntilSuccess(
                        member, login(other, batch.name()), fillTemplate("POST /v3/kv/range {'key':'$KEY'}", batch)))
                .contains(value);
        if (!batch.apiToken().isEmpty()) {
            assertThat(sendUntilSuccess(member, "Bearer " + batch.apiToken(), read))
                    .contains(value);
        }
    }

    private String fillTemplate(String template, Batch batch) {
        return substituteHostAndPort(template)
                .replace("$NAME", batch.name())
                .replace("$KEY", base64("app/" + batch.name()))
                .replace("$VALUE", base64("v-" + batch.name()))
                .replace("$LEASE", Integer.toString(1000 + batch.number()))
                .replace("$SESSION", batch.session())
                .replace("$TOKEN", batch.apiToken());
    }

    private String substituteHostAndPort(String template) {
        return template.replace("$HOST", host)
                .replace("$PORT", Integer.toString(service.getAddress().getPort()));
    }

    @Override
    public void close() {
        service.stop(0);
    }
}
