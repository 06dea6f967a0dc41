package io.fairlead.server;

import static io.fairlead.server.AdapterSupport.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.embedded.process.FreePort;
import io.grpc.Status;
import io.grpc.xds.shaded.io.envoyproxy.envoy.config.endpoint.v3.ClusterLoadAssignment;
import io.grpc.xds.shaded.io.envoyproxy.envoy.service.discovery.v3.AggregatedDiscoveryServiceGrpc;
import io.grpc.xds.shaded.io.envoyproxy.envoy.service.discovery.v3.DeltaDiscoveryRequest;
import io.grpc.xds.shaded.io.envoyproxy.envoy.service.discovery.v3.DeltaDiscoveryResponse;
import io.grpc.xds.shaded.io.envoyproxy.envoy.service.discovery.v3.Resource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/**
 * Tests registry permissions through the native API, Eureka, xDS and DNS, for two teams, a read-only user and anonymous
 * callers.
 */
@Tag("extended")
class DiscoveryTeamsTest {
    private static final String SERVICES = "/registry/v1/services";
    private static final String KEYS = "@sys/registry/instances/public/DEFAULT_GROUP/";
    private static final String CLUSTERS = "type.googleapis.com/envoy.config.cluster.v3.Cluster";
    private static final String ENDPOINTS = "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment";

    private static TestMember member;
    private static HttpTester http;
    private static AuthFixture teams;
    private static int dnsPort;
    private static String root;
    private static String teamAToken;
    private static String teamBToken;
    private static String reader;

    @BeforeAll
    static void start() throws IOException {
        dnsPort = FreePort.next();
        member = new TestMember("--dns-port=" + dnsPort);
        http = new HttpTester(member.port());
        teams = AuthFixture.enableAuth(http);
        root = teams.createToken("second-operator", "root");
        teamAToken = createRoleAndToken("a", "write service a-*");
        teamBToken = createRoleAndToken("b", "write service b-*");
        reader = createRoleAndToken("reader", "read service *");
        registerInstance(teamAToken, "a-orders/instances/1", "192.0.2.1");
        registerInstance(teamBToken, "b-billing/instances/1", "192.0.2.2");
    }

    @AfterAll
    static void stop() throws IOException {
        member.close();
    }

    private static String createRoleAndToken(String role, String... grants) {
        teams.addRole(role, grants);
        return sendWithToken(root, "POST", "/auth/v1/tokens", "{'name':'%s','role':'%s'}".formatted(role, role))
                .json()
                .get("token")
                .asText();
    }

    private static HttpResult sendWithToken(String token, String method, String path, String body) {
        return http.send(
                method,
                path,
                body.replace('\'', '"'),
                "Authorization",
                "Bearer " + token,
                "Accept",
                "application/json",
                "Content-Type",
                "application/json");
    }

    private static JsonNode getJson(String token, String path) {
        HttpResult response = sendWithToken(token, "GET", path, "");
        assertThat(response.status()).as(path + ": " + response.body()).isEqualTo(200);
        return response.json();
    }

    private static void registerInstance(String token, String path, String host) {
        String body = "{'host':'%s','port':80,'ttlSeconds':0}".formatted(host);
        assertThat(sendWithToken(token, "PUT", SERVICES + "/" + path, body).status())
                .isEqualTo(200);
    }

    private static HttpResult registerWithEureka(String token, String app, String id, String extraFields) {
        return sendWithToken(
                token,
                "POST",
                "/eureka/apps/" + app,
                ("{'instance':{'app':'%s','instanceId':'%s','hostName':'h','ipAddr':'192.0.2.9',"
                                + "'dataCenterInfo':{'name':'MyOwn'}%s}}")
                        .formatted(app, id, extraFields));
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.replace('\'', '"').getBytes(UTF_8));
    }

    private static int putEtcdKey(String token, String key, String value) {
        return sendWithToken(
                        token, "POST", "/v3/kv/put", "{'key':'%s','value':'%s'}".formatted(base64(key), base64(value)))
                .status();
    }

    private static void revokeServicePermission(String role, String service) {
        teams.sendAsRoot(
                "POST",
                "/v3/auth/role/revoke",
                "{\"role\":\"%s\",\"key\":\"%s\",\"range_end\":\"%s\"}"
                        .formatted(role, base64(KEYS + service + "/"), base64(KEYS + service + "0")));
    }

    @Test
    void write_grant_covers_all_instance_updates_and_other_callers_are_denied() {
        String instance = SERVICES + "/a-load/instances/1";
        assertThat(sendWithToken(teamAToken, "PUT", instance, "{'host':'192.0.2.1'}")
                        .status())
                .isEqualTo(200);
        for (int connections = 1; connections <= 2; connections++) {
            assertThat(sendWithToken(teamAToken, "POST", instance + "/heartbeat", "{'connections':" + connections + "}")
                            .status())
                    .isEqualTo(204);
        }
        assertThat(sendWithToken(teamAToken, "PUT", instance, "{'host':'192.0.2.1'}")
                        .status())
                .isEqualTo(200);
        assertThat(sendWithToken(teamAToken, "PATCH", instance, "{'weight':2}").status())
                .isEqualTo(200);
        assertThat(sendWithToken(teamAToken, "DELETE", instance, "").status()).isEqualTo(204);

        for (String id : List.of("1", "missing")) {
            String heartbeat = SERVICES + "/a-orders/instances/" + id + "/heartbeat";
            assertThat(http.send("POST", heartbeat).status()).isEqualTo(401);
            for (String other : List.of(teamBToken, reader)) {
                assertThat(sendWithToken(other, "POST", heartbeat, "").status()).isEqualTo(403);
                assertThat(sendWithToken(other, "PUT", "/eureka/apps/A-ORDERS/" + id, "")
                                .status())
                        .isEqualTo(403);
            }
        }
    }

    @Test
    void lists_and_history_are_filtered_by_read_permission() {
        for (String path : List.of(
                SERVICES,
                SERVICES + "?q=i",
                SERVICES + "?revision=" + member.replica().revision(),
                "/registry/v1/events?from=1",
                "/registry/v1/diff?from=1",
                "/eureka/apps",
                "/eureka/apps/delta",
                "/eureka/vips/b-billing")) {
            assertThat(getJson(reader, path).toString()).as(path).containsIgnoringCase("b-billing");
            assertThat(getJson(teamAToken, path).toString()).as(path).doesNotContainIgnoringCase("\"b-billing");
            assertThat(getJson(teamBToken, path).toString())
                    .containsIgnoringCase("b-billing")
                    .doesNotContainIgnoringCase("a-orders");
        }
        assertThat(sendWithToken(teamAToken, "GET", "/registry/v1/events?from=1&service=b-billing", "")
                        .status())
                .isEqualTo(403);
        assertThat(getJson(teamAToken, "/registry/v1/brake").get("held").asInt())
                .isZero();
    }

    @Test
    void team_sees_and_ends_self_preservation_only_in_its_namespace() {
        String team = createRoleAndToken("jobs", "write namespace jobs");
        for (int i = 1; i <= 20; i++) {
            String path = SERVICES + "/batch/instances/" + i + "?namespace=" + (i % 2 == 0 ? "jobs" : "other");
            sendWithToken(root, "PUT", path, "{'host':'192.0.2." + i + "','ttlSeconds':2}");
        }
        String brake = "/registry/v1/brake";
        eventually(() ->
                assertThat(getJson(root, brake).findValuesAsText("namespace")).containsExactly("jobs", "other"));
        assertThat(getJson(team, brake).findValuesAsText("namespace")).containsExactly("jobs");
        assertThat(sendWithToken(root, "GET", "/metrics", "").body())
                .contains("fairlead_registry_namespace_held_instances{namespace=\"jobs\"}");

        assertThat(sendWithToken(team, "DELETE", brake, "").status()).isEqualTo(403);
        assertThat(sendWithToken(team, "DELETE", brake + "?namespace=other", "").status())
                .isEqualTo(403);
        assertThat(sendWithToken(team, "DELETE", brake + "?namespace=jobs", "").status())
                .isEqualTo(204);
        eventually(() -> assertThat(getJson(root, SERVICES + "?namespace=jobs").toString())
                .doesNotContain("batch"));
        assertThat(getJson(root, brake).findValuesAsText("namespace")).containsExactly("other");

        sendWithToken(root, "DELETE", brake, "");
        eventually(() -> assertThat(getJson(root, SERVICES + "?namespace=other").toString())
                .doesNotContain("batch"));
    }

    @Test
    void event_stream_applies_permission_changes_and_ends_when_its_token_is_deleted() throws InterruptedException {
        String token = createRoleAndToken("events", "read service a-first", "read service a-second");
        String path = "/registry/v1/events?from=" + (member.replica().revision() + 1);
        try (HttpTester.EventStream events = http.openEventStream(path, AuthFixture.bearerHeader(token))) {
            registerInstance(teamBToken, "b-hidden/instances/1", "192.0.2.2");
            registerInstance(teamAToken, "a-first/instances/1", "192.0.2.1");
            assertThat(events.next().data()).contains("a-first");

            revokeServicePermission("events", "a-first");
            registerInstance(teamAToken, "a-first/instances/2", "192.0.2.1");
            registerInstance(teamAToken, "a-second/instances/1", "192.0.2.1");
            assertThat(events.next().data()).contains("a-second");

            teams.sendAsRoot("DELETE", "/auth/v1/tokens/events", "");
            assertThat(events.next().kind()).isEqualTo("error");
        }
    }

    @Test
    void eureka_delta_matches_the_filtered_registry_after_a_permission_change() {
        assertThat(putEtcdKey(
                        teamAToken,
                        KEYS + "a-old/1",
                        "{'service':'a-old','id':'1','host':'h','change':{'atMillis':1}}"))
                .isEqualTo(200);
        String token = createRoleAndToken("delta", "read service b-billing");
        assertThat(getJson(token, "/eureka/apps").findValuesAsText("app")).containsExactly("B-BILLING");

        revokeServicePermission("delta", "b-billing");
        teams.addGrant("delta", "read service a-old");
        registerInstance(teamBToken, "b-gone/instances/1", "192.0.2.2");
        assertThat(sendWithToken(teamBToken, "DELETE", "/eureka/apps/B-GONE/1", "")
                        .status())
                .isEqualTo(200);

        JsonNode delta = getJson(token, "/eureka/apps/delta");
        assertThat(delta.findValuesAsText("app")).containsExactly("A-OLD");
        assertThat(delta.findValuesAsText("apps__hashcode")).containsExactly("UP_1_");
        assertThat(getJson(token, "/eureka/apps").findValuesAsText("app")).containsExactly("A-OLD");
    }

    @Test
    void eureka_vip_address_requires_write_permission_on_that_service_name() {
        HttpResult rejected = registerWithEureka(teamAToken, "A-VIP", "1", ",'secureVipAddress':'a-vip, B-Billing'");
        assertThat(rejected.status()).isEqualTo(403);
        assertThat(rejected.body()).contains("secureVipAddress 'b-billing'");
        String record = "{'service':'a-vip','id':'1','host':'h','extras':{'eureka.vipAddress':'b-billing'}}";
        assertThat(sendWithToken(teamAToken, "PUT", SERVICES + "/a-vip/instances/1", record)
                        .status())
                .isEqualTo(403);
        assertThat(putEtcdKey(teamAToken, KEYS + "a-vip/1", record)).isEqualTo(403);

        assertThat(registerWithEureka(teamAToken, "A-VIP", "1", ",'vipAddress':'A-VIP,a-other'")
                        .status())
                .isEqualTo(204);
        registerInstance(teamAToken, "a-x,b-billing/instances/1", "192.0.2.1");
        assertThat(getJson(reader, "/eureka/vips/b-billing").findValuesAsText("app"))
                .containsExactly("B-BILLING");
        assertThat(getJson(reader, "/eureka/apps").findValuesAsText("vipAddress"))
                .doesNotContain("a-x,b-billing");
        assertThat(sendWithToken(teamAToken, "DELETE", SERVICES + "/a-x,b-billing/instances/1", "")
                        .status())
                .isEqualTo(204);

        assertThat(registerWithEureka(root, "A-VIP", "2", ",'vipAddress':'shared'")
                        .status())
                .isEqualTo(204);
        assertThat(registerWithEureka(teamAToken, "A-VIP", "2", ",'vipAddress':'shared','port':81")
                        .status())
                .isEqualTo(204);
    }

    @Test
    void default_eureka_vip_addresses_are_accepted_without_a_grant_but_not_published() {
        String defaults = ",'vipAddress':'h:80','secureVipAddress':'unknown'";
        assertThat(registerWithEureka(teamAToken, "A-PLAIN", "1", defaults).status())
                .isEqualTo(204);
        assertThat(registerWithEureka(root, "ROOT-PLAIN", "1", defaults).status())
                .isEqualTo(204);

        assertThat(getJson(reader, "/eureka/vips/h:80").findValuesAsText("app")).containsExactly("ROOT-PLAIN");
        assertThat(getJson(reader, "/eureka/svips/unknown").findValuesAsText("app"))
                .containsExactly("ROOT-PLAIN");
        assertThat(getJson(reader, "/eureka/vips/a-plain").findValuesAsText("app"))
                .containsExactly("A-PLAIN");
    }

    @Test
    void eureka_uses_the_anonymous_role_only_without_credentials() {
        assertThat(http.send("GET", "/eureka/apps").status()).isEqualTo(401);

        teams.addRole("open-eureka", "read service a-orders").setAnonymousRole("eureka", "open-eureka");
        assertThat(http.send("GET", "/eureka/apps").body()).contains("A-ORDERS").doesNotContain("B-BILLING");
        assertThat(http.send("GET", "/eureka/apps/B-BILLING").status()).isEqualTo(401);
        assertThat(http.send("DELETE", "/eureka/apps/A-ORDERS/1").status()).isEqualTo(401);
        assertThat(http.send("GET", SERVICES).status()).isEqualTo(401);
        assertThat(sendWithToken("wrong", "GET", "/eureka/apps", "").status()).isEqualTo(401);
        assertThat(http.send("GET", "/eureka/apps", "", "Authorization", "Basic " + base64("any:" + teamBToken))
                        .body())
                .contains("B-BILLING")
                .doesNotContain("A-ORDERS");
    }

    @Test
    void duplicate_instance_id_does_not_hide_the_instance_of_another_team() {
        assertThat(registerWithEureka(teamBToken, "B-ID", "same", "").status()).isEqualTo(204);
        assertThat(sendWithToken(teamAToken, "GET", "/eureka/instances/same", "")
                        .status())
                .isEqualTo(404);
        assertThat(putEtcdKey(teamAToken, KEYS + "a-id/same", "{'service':'a-id','id':'same','host':'h'}"))
                .isEqualTo(200);

        eventually(
                () -> assertThat(getJson(teamAToken, "/eureka/instances/same").findValuesAsText("app"))
                        .containsExactly("A-ID"));
        assertThat(getJson(reader, "/eureka/instances/same").findValuesAsText("app"))
                .containsExactly("B-ID");
    }

    @Test
    void peer_replication_needs_only_the_permissions_of_its_instances() {
        String beat = "{'appName':'%s','id':'1','action':'Heartbeat'}";
        String batch = "{'replicationList':[" + beat.formatted("A-ORDERS") + "," + beat.formatted("B-BILLING") + "]}";

        assertThat(sendWithToken(teamAToken, "POST", "/eureka/peerreplication/batch", batch)
                        .json()
                        .findValuesAsText("statusCode"))
                .containsExactly("200", "403");
    }

    @Test
    void write_through_the_etcd_api_cannot_forge_the_author_of_a_change() {
        String key = KEYS + "a-direct/1";
        String record = "{'service':'a-direct','id':'1','host':'h','change':{'by':'%s'}}";
        assertThat(putEtcdKey(teamAToken, key, record.formatted("root at 192.0.2.1")))
                .isEqualTo(403);
        assertThat(putEtcdKey(teamAToken, key, record.formatted(""))).isEqualTo(200);
        registerInstance(root, "a-direct/instances/1", "192.0.2.1");
        assertThat(sendWithToken(
                                teamAToken,
                                "POST",
                                "/v3/kv/put",
                                "{'key':'%s','ignore_value':true}".formatted(base64(key)))
                        .status())
                .isEqualTo(403);
        assertThat(sendWithToken(teamAToken, "POST", "/v3/kv/deleterange", "{'key':'%s'}".formatted(base64(key)))
                        .status())
                .isEqualTo(200);

        JsonNode last = getJson(teamAToken, "/registry/v1/events?from=1&limit=1&service=a-direct")
                .at("/events/0");
        assertThat(last.get("why").asText()).isEqualTo("deleted through the etcd API");
        assertThat(last.at("/instance/change/by").asText()).isEmpty();
    }

    private static TestMember.Stream<DeltaDiscoveryRequest, DeltaDiscoveryResponse> openXdsStream(
            String token, String type, String... names) {
        var stream = member.openStream(AggregatedDiscoveryServiceGrpc.getDeltaAggregatedResourcesMethod(), token);
        stream.send(DeltaDiscoveryRequest.newBuilder()
                .setTypeUrl(type)
                .addAllResourceNamesSubscribe(List.of(names))
                .build());
        return stream;
    }

    private static String describeXdsEndpoints(DeltaDiscoveryResponse response) throws IOException {
        return response.getResources(0)
                .getResource()
                .unpack(ClusterLoadAssignment.class)
                .toString();
    }

    @Test
    void xds_stream_applies_permission_changes_and_ends_when_its_token_is_deleted() throws Exception {
        String token = createRoleAndToken("envoy", "read service a-orders");
        try (var clusters = openXdsStream(token, CLUSTERS);
                var billing = openXdsStream(token, ENDPOINTS, "b-billing")) {
            assertThat(clusters.next().getResourcesList())
                    .extracting(Resource::getName)
                    .containsExactly("a-orders");
            assertThat(describeXdsEndpoints(billing.next())).doesNotContain("192.0.2.2");

            teams.addGrant("envoy", "read service b-billing");
            assertThat(describeXdsEndpoints(billing.next())).contains("192.0.2.2");
            assertThat(clusters.next().getResourcesList())
                    .extracting(Resource::getName)
                    .containsExactly("b-billing");
            revokeServicePermission("envoy", "a-orders");
            assertThat(clusters.next().getRemovedResourcesList()).containsExactly("a-orders");

            teams.sendAsRoot("DELETE", "/auth/v1/tokens/envoy", "");
            assertThat(billing.awaitStatus().getCode()).isEqualTo(Status.Code.UNAUTHENTICATED);
        }
    }

    @Test
    void xds_uses_the_anonymous_role_only_without_credentials_and_while_it_is_set() throws Exception {
        teams.addRole("open-xds", "read service a-orders").setAnonymousRole("xds", "open-xds");
        try (var anonymous = openXdsStream("", CLUSTERS);
                var wrong = openXdsStream("wrong", CLUSTERS)) {
            assertThat(anonymous.next().getResourcesList())
                    .extracting(Resource::getName)
                    .containsExactly("a-orders");
            assertThat(wrong.awaitStatus().getCode()).isEqualTo(Status.Code.UNAUTHENTICATED);

            teams.sendAsRoot("DELETE", "/auth/v1/anonymous/xds", "");
            assertThat(anonymous.awaitStatus().getDescription()).contains("user name is empty");
        }
    }

    @Test
    void service_name_cannot_shadow_a_fully_qualified_xds_name() throws Exception {
        registerInstance(root, "a-pay/instances/1?namespace=prod", "192.0.2.7");
        registerInstance(teamAToken, "a-pay.prod.fairlead/instances/1", "192.0.2.66");
        try (var stream = openXdsStream(root, ENDPOINTS, "a-pay.prod.fairlead")) {
            assertThat(describeXdsEndpoints(stream.next()))
                    .contains("192.0.2.7")
                    .doesNotContain("192.0.2.66");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "web.one/instances/1,                web,     public, one",
        "web/instances/1?group=Two,          web,     public, two",
        "web/instances/1?namespace=three.ns, web,     ns,     three",
        "web/instances/1?group=x.four,       web.x,   public, four",
        "web/instances/1?group=FIVE,         web,     public, Five"
    })
    void new_service_cannot_take_the_domain_name_of_another(
            String existing, String service, String namespace, String group) {
        String token = createRoleAndToken(group, "write service * " + namespace + " " + group);
        String query = "/instances/1?namespace=" + namespace + "&group=" + group;
        String record = "{'namespace':'%s','group':'%s','service':'%s','id':'1','host':'h'}"
                .formatted(namespace, group, service);
        registerInstance(root, existing, "192.0.2.7");

        HttpResult rejected = sendWithToken(token, "PUT", SERVICES + "/" + service + query, "{'host':'h'}");

        assertThat(rejected.status()).isEqualTo(403);
        assertThat(rejected.body()).contains("DNS and xDS name");
        assertThat(putEtcdKey(token, "@sys/registry/instances/%s/%s/%s/1".formatted(namespace, group, service), record))
                .isEqualTo(403);
        assertThat(sendWithToken(root, "DELETE", SERVICES + "/" + existing, "").status())
                .isEqualTo(204);
        registerInstance(token, service + query, "192.0.2.8");
        assertThat(sendWithToken(token, "DELETE", SERVICES + "/" + service + query, "")
                        .status())
                .isEqualTo(204);
    }

    @Test
    void xds_stream_counts_toward_the_watch_limit() throws Exception {
        teams.addUser("limited", "read service a-orders");
        assertThat(putEtcdKey(root, "@sys/limits/user/limited", "watches=1")).isEqualTo(200);
        String token = teams.createToken("limited", "limited");
        try (var first = openXdsStream(token, CLUSTERS)) {
            assertThat(first.next().getResourcesList()).hasSize(1);
            try (var second = openXdsStream(token, CLUSTERS)) {
                assertThat(second.awaitStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
            }
        }
    }

    private static Message queryDns(String name, int type) throws IOException {
        return new SimpleResolver(new InetSocketAddress(InetAddress.getLoopbackAddress(), dnsPort))
                .send(Message.newQuery(Record.newRecord(Name.fromString(name + ".fairlead."), type, DClass.IN)));
    }

    @Test
    void dns_resolves_only_services_that_the_anonymous_role_may_read() throws IOException {
        registerInstance(root, "hidden/instances/1?namespace=secret", "192.0.2.8");
        registerInstance(root, "http.a-orders/instances/1", "192.0.2.66");
        assertThat(queryDns("a-orders.public", Type.A).getRcode()).isEqualTo(Rcode.REFUSED);

        teams.addRole("dns", "read service a-orders", "read service http.*").setAnonymousRole("dns", "dns");
        assertThat(queryDns("_http._tcp.a-orders.public", Type.SRV).getSection(Section.ANSWER))
                .extracting(Record::rdataToString)
                .containsExactly("1 1 80 c0000201.addr.fairlead.");
        assertThat(queryDns("b-billing.public", Type.A).getRcode()).isEqualTo(Rcode.NXDOMAIN);
        assertThat(queryDns("secret", Type.A).getRcode()).isEqualTo(Rcode.NXDOMAIN);

        revokeServicePermission("dns", "a-orders");
        assertThat(queryDns("a-orders.public", Type.A).getSection(Section.ANSWER))
                .isEmpty();
    }
}
