package io.fairlead.server.adapter.nacos;

import static io.fairlead.server.AdapterSupport.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.config.listener.AbstractListener;
import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.pojo.Instance;
import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.kv.proto.ExternalIdentity;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.AuthFixture;
import io.fairlead.server.GrpcTestClient;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.TestMember;
import io.fairlead.server.adapter.nacos.proto.Payload;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.service.access.ExternalUsers;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests permissions in the Nacos API, with teams that have one grant each, a read-only user and anonymous callers. */
@ExtendWith(NacosClientSettings.class)
class NacosTeamsTest {
    private static final String GROUP = "DEFAULT_GROUP";
    private static final Payload EMPTY = Payload.getDefaultInstance();

    private static TestMember member;
    private static HttpTester http;
    private static AuthFixture teams;
    private static String a;
    private static String b;
    private static String reader;
    private static String root;

    @BeforeAll
    static void startMemberWithTeams() throws IOException {
        member = new TestMember();
        http = new HttpTester(member.port());
        teams = AuthFixture.enableAuth(http)
                .addRole("open", "read service open")
                .setAnonymousRole("nacos", "open");
        a = addUserWithToken("a", "write service a-*");
        b = addUserWithToken("b", "write document b.txt");
        reader = addUserWithToken("reader", "read namespace public");
        root = teams.createToken("admin", "root");
    }

    @AfterAll
    static void stopMember() throws IOException {
        member.close();
    }

    /** Adds a user, and returns an API token for it. */
    private static String addUserWithToken(String name, String... grants) {
        return teams.addUser(name, grants).createToken(name, name);
    }

    private static HttpResult sendWithToken(String token, String method, String path) {
        return http.send(method, "/nacos/v1/" + path, "", "accessToken", token);
    }

    private static String sendExpectingOk(String token, String method, String path) {
        HttpResult response = sendWithToken(token, method, path);
        assertThat(response.status()).as(path + ": " + response.body()).isEqualTo(200);
        return response.body();
    }

    private static void registerInstanceAsRoot(String service, String ip) {
        sendExpectingOk(
                root,
                "POST",
                "ns/instance?port=80&serviceName=" + service + "&ip=" + ip
                        + "&metadata=preserved.heart.beat.timeout=600000,preserved.ip.delete.timeout=600000");
    }

    private static void publishDocumentAsRoot(String document, String content) {
        sendExpectingOk(root, "POST", "cs/configs?dataId=" + document + "&content=" + content);
    }

    private static String fetchInstanceList(String service) {
        return sendExpectingOk(root, "GET", "ns/instance/list?serviceName=" + service);
    }

    /** A Nacos gRPC connection on which each request can use a different token. */
    private static final class Connection implements AutoCloseable {
        private final GrpcTestClient calls;
        private final TestMember.Stream<Payload, Payload> pushes;

        Connection() throws InterruptedException {
            this(member);
        }

        Connection(TestMember server) throws InterruptedException {
            calls = new GrpcTestClient(server.port());
            pushes = calls.openBidiStream("BiRequestStream/requestBiStream", EMPTY, EMPTY);
            pushes.send(buildPayload("ConnectionSetup", "", "{'abilityTable':{}}"));
            pushes.next();
        }

        private static Payload buildPayload(String type, String token, String json) {
            Payload.Builder payload = Payload.newBuilder();
            payload.getMetadataBuilder().setType(type + "Request").putHeaders("accessToken", token);
            payload.getBodyBuilder().setValue(TestMember.utf8(json.replace('\'', '"')));
            return payload.build();
        }

        JsonNode sendGrpcRequest(String token, String type, String json) {
            return sendGrpcRequest(buildPayload(type, token, json));
        }

        private JsonNode sendGrpcRequest(Payload request) {
            return NacosGrpcRequest.of(Caller.SERVER, calls.call("Request/request", request, EMPTY))
                    .json();
        }

        /** Queries a service with a user name and password, and returns the error code. */
        int queryWithPassword(String user, String password, String service) {
            Payload.Builder request = buildPayload("ServiceQuery", "", "{'serviceName':'" + service + "'}").toBuilder();
            request.getMetadataBuilder().putHeaders("username", user).putHeaders("password", password);
            return sendGrpcRequest(request.build()).path("errorCode").asInt();
        }

        int callAndGetErrorCode(String token, String type, String json) {
            return sendGrpcRequest(token, type, json).path("errorCode").asInt();
        }

        /** Reads server pushes until one contains {@code text}, and returns them concatenated. */
        String readPushesUntil(String text) throws InterruptedException {
            StringBuilder all = new StringBuilder();
            while (all.indexOf(text) < 0) {
                Payload push = pushes.next();
                all.append(push.getMetadata().getType())
                        .append(push.getBody().getValue().toStringUtf8());
            }
            return all.toString();
        }

        @Override
        public void close() {
            pushes.close();
            calls.close();
        }
    }

    private static String configListenRequestJson(String... documents) {
        return "{'configListenContexts':[{'dataId':'" + String.join("'},{'dataId':'", documents) + "'}]}";
    }

    private static HttpResult longPollDocuments(String token, int millis, String... documents) {
        String lines = String.join("%02DEFAULT_GROUP%02%01", documents) + "%02DEFAULT_GROUP%02%01";
        return http.send(
                "POST",
                "/nacos/v1/cs/configs/listener?Listening-Configs=" + lines,
                "",
                "accessToken",
                token,
                "Long-Pulling-Timeout",
                Integer.toString(millis));
    }

    @Test
    void one_service_grant_covers_instances_and_metadata() {
        String instance = "?serviceName=a-web&ip=192.0.2.1&port=80";
        for (String route : List.of(
                "POST ns/instance" + instance,
                "PUT ns/instance/beat" + instance,
                "PUT ns/instance" + instance + "&weight=2",
                "PUT ns/service?serviceName=a-web&protectThreshold=0.5",
                "DELETE ns/instance" + instance,
                "DELETE ns/service?serviceName=a-web")) {
            String[] parts = route.split(" ", 2);
            for (String other : List.of(b, reader, "")) {
                assertThat(sendWithToken(other, parts[0], parts[1]).status())
                        .as(route)
                        .isEqualTo(403);
            }
            sendExpectingOk(a, parts[0], parts[1]);
        }
    }

    @Test
    @Tag("extended")
    void instance_of_a_suspended_token_is_not_withdrawn() throws Exception {
        String other = addUserWithToken("staff", "write service staff");
        teams.sendAsRoot("POST", "/auth/v1/groups", "{\"group\":\"g\",\"role\":\"staff\"}");
        ExternalUsers users = new ExternalUsers(member.replica());
        ExternalIdentity.Builder person =
                ExternalIdentity.newBuilder().addGroups("g").setValidUntilMillis(Long.MAX_VALUE);
        String name = users.signIn("eve", person.build()).toCompletableFuture().join();
        String instance = "{'type':'registerInstance','serviceName':'staff','instance':{'ip':'192.0.2.N','port':80}}";
        try (Connection connection = new Connection()) {
            assertThat(connection.callAndGetErrorCode(
                            teams.createToken("eve", name), "Instance", instance.replace(".N", ".1")))
                    .isZero();
            assertThat(connection.callAndGetErrorCode(other, "Instance", instance.replace(".N", ".2")))
                    .isZero();

            users.signIn(
                            name,
                            person.setValidUntilMillis(System.currentTimeMillis())
                                    .build())
                    .toCompletableFuture()
                    .join();
            // The removal of the other instance shows that the connection has been checked.
            teams.sendAsRoot("POST", "/v3/auth/user/revoke", "{\"name\":\"staff\",\"role\":\"staff\"}");

            eventually(() -> assertThat(fetchInstanceList("staff")).doesNotContain("192.0.2.2"));
            assertThat(fetchInstanceList("staff")).contains("192.0.2.1");
        }
    }

    @Test
    void one_document_grant_covers_publishing_beta_history_and_import() throws IOException {
        for (String route : List.of(
                "POST cs/configs?dataId=b.txt&content=1",
                "POST cs/configs?dataId=b.txt&content=2&casMd5=c4ca4238a0b923820dcc509a6f75849b",
                "POST cs/configs?dataId=b.txt&content=3&betaIps=192.0.2.1",
                "DELETE cs/configs?dataId=b.txt&beta=true",
                "DELETE cs/configs?dataId=b.txt")) {
            String[] parts = route.split(" ", 2);
            sendExpectingOk(b, parts[0], parts[1]);
            for (String other : List.of(a, reader, "")) {
                assertThat(sendWithToken(other, parts[0], parts[1]).status())
                        .as(route)
                        .isEqualTo(403);
            }
        }
        assertThat(sendExpectingOk(b, "GET", "cs/history?dataId=b.txt")).contains("\"srcUser\":\"b\"");
        assertThat(sendWithToken(a, "GET", "cs/history?dataId=b.txt").status()).isEqualTo(403);
        assertThat(previewImport(b, "b.txt").body()).contains("1 new");
        assertThat(previewImport(b, "other.txt").status()).isEqualTo(403);
    }

    private static HttpResult previewImport(String token, String document) throws IOException {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(archive)) {
            zip.putNextEntry(new ZipEntry("DEFAULT_GROUP/" + document));
            zip.write('x');
        }
        return http.send("POST", "/nacos/import", archive.toByteArray(), "accessToken", token);
    }

    @Test
    void lists_are_filtered_before_they_are_paged() {
        String token = addUserWithToken("lister", "write service m-* lists", "write document m-* lists");
        for (String name : List.of("hidden", "m-1", "m-2")) {
            registerInstanceAsRoot(name + "&namespaceId=lists", "192.0.2.1");
            sendExpectingOk(root, "POST", "ns/service?namespaceId=lists&serviceName=" + name + "-declared");
            publishDocumentAsRoot(name + "&tenant=lists", "x");
        }
        String page = "namespaceId=lists&pageSize=1&pageNo=2";

        assertThat(sendExpectingOk(token, "GET", "ns/service/list?" + page))
                .isEqualTo("{\"count\":4,\"doms\":[\"m-1-declared\"]}");
        assertThat(sendExpectingOk(token, "GET", "ns/catalog/services?" + page))
                .contains("\"count\":4", "m-1-declared");
        assertThat(sendExpectingOk(token, "GET", "cs/configs?search=blur&" + page))
                .contains("\"totalCount\":2", "m-2");
        assertThat(sendWithToken(token, "GET", "console/namespaces").json().findValuesAsText("namespace"))
                .containsExactly("lists");
        assertThat(sendExpectingOk(a, "GET", "ns/service/list?" + page)).isEqualTo("{\"count\":0,\"doms\":[]}");
        assertThat(sendWithToken("", "GET", "console/namespaces").json().findValuesAsText("namespace"))
                .containsExactly("");
    }

    @Test
    void namespace_record_needs_write_access_to_the_whole_namespace() {
        String whole = addUserWithToken("whole", "write namespace shop");
        String part = addUserWithToken("part", "write group DEFAULT_GROUP shop");
        String create = "console/namespaces?customNamespaceId=shop&namespaceName=Shop";
        String delete = "console/namespaces?namespaceId=shop";

        assertThat(sendWithToken(part, "POST", create).status()).isEqualTo(403);
        sendExpectingOk(whole, "POST", create);
        assertThat(sendExpectingOk(part, "GET", "console/namespaces")).contains("Shop");
        assertThat(sendExpectingOk(reader, "GET", "console/namespaces")).doesNotContain("shop");
        assertThat(sendWithToken(part, "DELETE", delete).status()).isEqualTo(403);
        sendExpectingOk(whole, "DELETE", delete);
    }

    @Test
    void credentials_in_query_form_or_header_override_the_anonymous_role() throws Exception {
        String list = "/nacos/v1/ns/instance/list?serviceName=";
        assertThat(http.send("GET", list + "open").status()).isEqualTo(200);
        assertThat(http.send("GET", list + "a-x").status()).isEqualTo(403);
        for (String token : List.of(a, "wrong")) {
            String url = list + (token.equals(a) ? "a-x" : "open");
            assertThat(List.of(
                            http.send("GET", url + "&accessToken=" + token),
                            http.send("GET", url + "&username=any:name&password=" + token),
                            http.send(
                                    "GET",
                                    url,
                                    "accessToken=" + token,
                                    "content-type",
                                    "application/x-www-form-urlencoded"),
                            http.send("GET", url, "", "accessToken", token),
                            http.send("GET", url, "", AuthFixture.bearerHeader(token))))
                    .extracting(HttpResult::status)
                    .containsOnly(token.equals(a) ? 200 : 403);
        }
        try (Connection connection = new Connection()) {
            String query = "{'serviceName':'%s','headers':{'accessToken':'%s'}}";
            assertThat(connection.callAndGetErrorCode("", "ServiceQuery", query.formatted("open", "")))
                    .isZero();
            assertThat(connection.callAndGetErrorCode("", "ServiceQuery", query.formatted("a-x", a)))
                    .isZero();
            assertThat(connection.callAndGetErrorCode("", "ServiceQuery", query.formatted("open", "wrong")))
                    .isEqualTo(403);
        }
    }

    @Test
    void grpc_request_can_carry_a_password_instead_of_a_token() throws Exception {
        try (Connection connection = new Connection()) {
            assertThat(connection.queryWithPassword("a", "a", "a-x")).isZero();
            assertThat(connection.queryWithPassword("any", a, "a-x")).isZero();
            assertThat(connection.queryWithPassword("a", "wrong", "open")).isEqualTo(403);
            assertThat(connection.queryWithPassword("", "", "open")).isZero();
        }
    }

    @Test
    void empty_name_and_password_are_not_credentials() {
        assertThat(sendExpectingOk("", "GET", "ns/instance/list?serviceName=open&username=&password="))
                .contains("hosts");
    }

    @Test
    void login_sets_global_admin_by_role_and_not_by_user_name() {
        assertThat(sendExpectingOk("", "POST", "auth/login?username=root&password=" + a))
                .contains("\"globalAdmin\":false");
        assertThat(sendExpectingOk("", "POST", "auth/login?username=any&password=" + root))
                .contains("\"globalAdmin\":true");
    }

    @Test
    void unreadable_document_does_not_disturb_other_listeners() throws Exception {
        String token = addUserWithToken("mixed", "read document mixed");
        publishDocumentAsRoot("secret", "1");
        try (Connection connection = new Connection()) {
            assertThat(connection
                            .sendGrpcRequest(
                                    token, "ConfigBatchListen", configListenRequestJson("secret", "missing", "mixed"))
                            .toString())
                    .contains("\"success\":true", "\"changedConfigs\":[]");

            publishDocumentAsRoot("secret", "2");
            publishDocumentAsRoot("mixed", "1");

            assertThat(connection.readPushesUntil("mixed")).doesNotContain("secret");
        }
        assertThat(longPollDocuments(token, 30_000, "secret", "mixed").body())
                .contains("mixed")
                .doesNotContain("secret");
        assertThat(longPollDocuments(token, 30_000, "secret").status()).isEqualTo(403);
    }

    @Test
    void pushes_stop_when_the_user_is_deleted() throws Exception {
        String token = addUserWithToken("gone", "read namespace public");
        try (Connection connection = new Connection();
                DatagramSocket udp = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            connection.sendGrpcRequest(token, "SubscribeService", "{'serviceName':'watched'}");
            connection.sendGrpcRequest(token, "ConfigBatchListen", configListenRequestJson("watched.txt"));
            sendExpectingOk(token, "GET", "ns/instance/list?serviceName=watched&udpPort=" + udp.getLocalPort());
            connection.readPushesUntil("watched");
            teams.deleteUser("gone");

            registerInstanceAsRoot("watched", "192.0.2.66");
            publishDocumentAsRoot("watched.txt", "1");

            // Pushes arrive in order, so a push for the changes above would arrive before those for these new
            // subscriptions.
            connection.sendGrpcRequest(reader, "SubscribeService", "{'serviceName':'later'}");
            assertThat(connection.readPushesUntil("later")).doesNotContain("192.0.2.66", "watched.txt");
            sendExpectingOk(reader, "GET", "ns/instance/list?serviceName=later&udpPort=" + udp.getLocalPort());
            udp.setSoTimeout(60_000);
            byte[] received = new byte[4096];
            do {
                udp.receive(new DatagramPacket(received, received.length));
                assertThat(new String(received, UTF_8)).doesNotContain("192.0.2.66");
            } while (!new String(received, UTF_8).contains("later"));
        }
    }

    @Test
    void another_user_on_the_connection_cannot_remove_subscriptions_or_instances() throws Exception {
        String instance = "{'serviceName':'a-shared','type':'%sInstance','instance':{'ip':'%s'}}";
        try (Connection connection = new Connection()) {
            connection.sendGrpcRequest(a, "Instance", instance.formatted("register", "192.0.2.1"));
            connection.sendGrpcRequest(a, "SubscribeService", "{'serviceName':'a-shared'}");

            connection.sendGrpcRequest(reader, "SubscribeService", "{'serviceName':'a-shared','subscribe':false}");
            assertThat(connection.callAndGetErrorCode(
                            reader, "Instance", instance.formatted("deregister", "192.0.2.1")))
                    .isEqualTo(403);
            connection.sendGrpcRequest(root, "Instance", instance.formatted("register", "192.0.2.2"));

            assertThat(connection.readPushesUntil("192.0.2.2")).contains("192.0.2.1");
            assertThat(fetchInstanceList("a-shared")).contains("192.0.2.1");
        }
    }

    @Test
    void subscriptions_and_listeners_count_as_watches() throws Exception {
        String token = addUserWithToken("limited", "read namespace public");
        Base64.Encoder base64 = Base64.getEncoder();
        teams.sendAsRoot(
                "POST",
                "/v3/kv/put",
                "{\"key\":\"%s\",\"value\":\"%s\"}"
                        .formatted(
                                base64.encodeToString("@sys/limits/user/limited".getBytes(UTF_8)),
                                base64.encodeToString("watches=2".getBytes(UTF_8))));
        try (Connection connection = new Connection()) {
            assertThat(longPollDocuments(token, 30_000, "1", "2", "3").status()).isEqualTo(429);
            assertThat(connection.callAndGetErrorCode(token, "SubscribeService", "{'serviceName':'1'}"))
                    .isZero();
            assertThat(connection.callAndGetErrorCode(token, "ConfigBatchListen", configListenRequestJson("counted")))
                    .isZero();
            assertThat(connection.callAndGetErrorCode(token, "ConfigBatchListen", configListenRequestJson("counted")))
                    .isZero();
            assertThat(connection.callAndGetErrorCode(token, "ConfigBatchListen", configListenRequestJson("2")))
                    .isEqualTo(429);
            assertThat(connection.callAndGetErrorCode(token, "SubscribeService", "{'serviceName':'2'}"))
                    .isEqualTo(429);

            publishDocumentAsRoot("counted", "1");
            assertThat(connection
                            .sendGrpcRequest(token, "ConfigBatchListen", configListenRequestJson("counted", "2"))
                            .findValuesAsText("dataId"))
                    .containsExactly("counted");

            connection.sendGrpcRequest(token, "SubscribeService", "{'serviceName':'1','subscribe':false}");
            assertThat(connection.callAndGetErrorCode(token, "SubscribeService", "{'serviceName':'2'}"))
                    .isZero();
        }
    }

    private static Properties clientProperties(String user, String password) {
        Properties properties = new Properties();
        properties.putAll(Map.of("serverAddr", "127.0.0.1:" + member.port(), "username", user, "password", password));
        return properties;
    }

    private static void addConfigListener(ConfigService client, String document, List<String> received)
            throws NacosException {
        client.addListener(document, GROUP, new AbstractListener() {
            @Override
            public void receiveConfigInfo(String content) {
                received.add(content);
            }
        });
    }

    /** The Nacos naming and config clients of one application. */
    private record Application(NamingService naming, ConfigService configs) implements AutoCloseable {
        static Application connectAsUser(String user, String password) throws NacosException {
            return new Application(
                    NacosFactory.createNamingService(clientProperties(user, password)),
                    NacosFactory.createConfigService(clientProperties(user, password)));
        }

        List<String> lookUpInstanceAddresses(String service) throws NacosException {
            return naming.getAllInstances(service).stream().map(Instance::getIp).toList();
        }

        @Override
        public void close() throws NacosException {
            naming.shutDown();
            configs.shutDown();
        }
    }

    @Test
    @Tag("extended")
    void java_clients_can_access_only_their_own_teams_group() throws Exception {
        teams.addUser("orders", "write group orders").addUser("billing", "write group billing");
        try (Application orders = Application.connectAsUser("orders", "orders");
                Application billing = Application.connectAsUser("any", teams.createToken("billing", "billing"));
                Application readOnly = Application.connectAsUser("reader", "reader");
                Application anonymous = Application.connectAsUser("", "")) {
            Map<String, Application> byGroup = Map.of("orders", orders, "billing", billing);
            for (String group : byGroup.keySet()) {
                Application own = byGroup.get(group);
                Application other = own == orders ? billing : orders;
                own.naming.registerInstance("api", group, "192.0.2.1", 80);
                assertThat(own.configs.publishConfig("api.txt", group, group)).isTrue();

                for (Application writer : List.of(other, readOnly, anonymous)) {
                    assertDenied(() -> writer.naming.registerInstance("api", group, "192.0.2.66", 80));
                    assertThat(writer.configs.publishConfig("api.txt", group, "forged"))
                            .isFalse();
                    assertThat(writer.configs.removeConfig("api.txt", group)).isFalse();
                }
                for (Application unauthorized : List.of(other, anonymous)) {
                    assertDenied(() -> unauthorized.naming.getAllInstances("api", group));
                    assertDenied(() -> unauthorized.configs.getConfig("api.txt", group, 30_000));
                }
                assertThat(other.naming.getServicesOfServer(1, 10, group).getData())
                        .isEmpty();
                for (Application allowed : List.of(own, readOnly)) {
                    assertThat(allowed.naming.getServicesOfServer(1, 10, group).getData())
                            .containsExactly("api");
                    assertThat(allowed.naming.getAllInstances("api", group))
                            .extracting(Instance::getIp)
                            .containsExactly("192.0.2.1");
                    assertThat(allowed.configs.getConfig("api.txt", group, 30_000))
                            .isEqualTo(group);
                }

                own.naming.deregisterInstance("api", group, "192.0.2.1", 80);
                assertThat(own.configs.removeConfig("api.txt", group)).isTrue();
                eventually(() -> assertThat(readOnly.naming.getAllInstances("api", group))
                        .isEmpty());
            }
            assertThat(anonymous.lookUpInstanceAddresses("open")).isEmpty();
        }
    }

    private static void assertDenied(ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        NacosException.class, e -> assertThat(e.getErrCode()).isEqualTo(403));
    }

    @Test
    @Tag("extended")
    void java_client_recovers_when_its_permission_returns() throws Exception {
        teams.addUser("paused", "write service paused", "write document paused.txt");
        List<String> received = new CopyOnWriteArrayList<>();
        try (Application paused = Application.connectAsUser("paused", "paused")) {
            addConfigListener(paused.configs, "paused.txt", received);
            addConfigListener(paused.configs, "granted-later.txt", received);
            publishDocumentAsRoot("granted-later.txt", "granted");
            paused.naming.registerInstance("paused", "192.0.2.1", 80);
            assertThat(paused.lookUpInstanceAddresses("paused")).hasSize(1);
            assertThat(paused.configs.publishConfig("paused.txt", GROUP, "first"))
                    .isTrue();
            eventually(() -> assertThat(received).contains("first"));

            teams.sendAsRoot("DELETE", "/auth/v1/roles/paused/grants?type=service&name=paused", "");
            teams.sendAsRoot("DELETE", "/auth/v1/roles/paused/grants?type=document&name=paused.txt", "");
            registerInstanceAsRoot("paused", "192.0.2.2");
            publishDocumentAsRoot("paused.txt", "second");

            eventually(() -> assertThat(fetchInstanceList("paused")).doesNotContain("192.0.2.1"));
            assertThat(paused.lookUpInstanceAddresses("paused")).containsExactly("192.0.2.1");
            assertThat(received).doesNotContain("second", "granted");

            teams.addGrant("paused", "write service paused").addGrant("paused", "read document *");

            eventually(
                    () -> assertThat(paused.lookUpInstanceAddresses("paused")).hasSize(2));
            eventually(() -> assertThat(received).contains("second", "granted"));
        }
    }

    @Test
    @Tag("extended")
    void instance_survives_token_expiry_but_not_a_password_change() throws Exception {
        try (TestMember brief = new TestMember("--auth-token-ttl=2");
                Connection stays = new Connection(brief);
                Connection ends = new Connection(brief)) {
            HttpTester api = new HttpTester(brief.port());
            AuthFixture users = AuthFixture.enableAuth(api)
                    .addUser("stays", "write service web")
                    .addUser("app", "write service web");
            String instance = "{'serviceName':'web','instance':{'ip':'%s'}}";
            assertThat(stays.callAndGetErrorCode(
                            AdapterSupport.fetchAuthToken(api, "stays"), "Instance", instance.formatted("192.0.2.1")))
                    .isZero();
            assertThat(ends.callAndGetErrorCode(
                            AdapterSupport.fetchAuthToken(api, "app"), "Instance", instance.formatted("192.0.2.2")))
                    .isZero();
            AdapterSupport.awaitExpiredRootToken(api); // When a newer token has expired, the earlier ones have too.

            users.sendAsRoot("POST", "/v3/auth/user/changepw", "{\"name\":\"app\",\"password\":\"new\"}");

            ends.readPushesUntil("ConnectResetRequest");
            eventually(() -> assertThat(users.sendAsRoot("GET", "/registry/v1/services/web", "")
                            .json()
                            .findValuesAsText("host"))
                    .containsExactly("192.0.2.1"));
        }
    }
}
