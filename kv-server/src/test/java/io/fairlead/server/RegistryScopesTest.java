package io.fairlead.server;

import static io.fairlead.server.AdapterSupport.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.api.http.BasicAuthenticator;
import io.fairlead.server.embedded.process.FreePort;
import java.io.IOException;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryUntilElapsed;
import org.apache.curator.x.discovery.ServiceCache;
import org.apache.curator.x.discovery.ServiceDiscovery;
import org.apache.curator.x.discovery.ServiceDiscoveryBuilder;
import org.apache.curator.x.discovery.ServiceInstance;
import org.apache.zookeeper.KeeperException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how clients whose protocols have no namespaces reach each namespace and group, with authentication enabled. */
class RegistryScopesTest {
    private static TestMember member;
    private static HttpTester http;
    private static HttpTester eurekaPort;
    private static AuthFixture teams;
    private static int zooKeeperPort;
    private static String root;

    @BeforeAll
    static void start() throws IOException {
        zooKeeperPort = FreePort.next();
        int port = FreePort.next();
        member = new TestMember("--zookeeper-port=" + zooKeeperPort, "--eureka-port=" + port);
        http = new HttpTester(member.port());
        eurekaPort = new HttpTester(port);
        teams = AuthFixture.enableAuth(http);
        root = teams.createToken("scopes", "root");
    }

    @AfterAll
    static void stop() throws IOException {
        member.close();
    }

    private static HttpResult send(String token, String method, String path, String body) {
        return (path.contains("/eureka/") ? eurekaPort : http)
                .send(
                        method,
                        path,
                        body.replace('\'', '"'),
                        "Authorization",
                        "Bearer " + token,
                        "Accept",
                        "application/json");
    }

    private static JsonNode ok(String token, String method, String path, String body) {
        HttpResult response = send(token, method, path, body);
        assertThat(response.status()).as(path + ": " + response.body()).isBetween(200, 204);
        return response.json();
    }

    private static List<String> values(String token, String path, String field) {
        return ok(token, "GET", path, "").findValuesAsText(field);
    }

    private static String tokenWith(String role, String grant) {
        teams.addRole(role, grant);
        return ok(root, "POST", "/auth/v1/tokens", "{'name':'%s','role':'%s'}".formatted(role, role))
                .get("token")
                .asText();
    }

    private static void register(String instance) {
        register(instance, "'host':'192.0.2.1','port':80");
    }

    private static void register(String instance, String fields) {
        ok(root, "PUT", "/registry/v1/services/" + instance, "{'ttlSeconds':0," + fields + "}");
    }

    private static String eurekaInstance(String id) {
        return "{'app':'CART','instanceId':'" + id + "','hostName':'h','ipAddr':'192.0.2.9','vipAddress':'cart',"
                + "'dataCenterInfo':{'name':'MyOwn'}}";
    }

    @Test
    void eureka_prefix_selects_the_scope_of_reads_writes_and_deltas() {
        String shop = "/ns/Prod_1.eu/group/A%2FB/eureka";
        String other = "/ns/Prod_1.eu/eureka/v2";
        ok(root, "POST", shop + "/apps/CART", "{'instance':" + eurekaInstance("shop") + "}");
        ok(
                root,
                "POST",
                other + "/peerreplication/batch",
                "{'replicationList':[{'appName':'CART','id':'other','action':'Register','instanceInfo':"
                        + eurekaInstance("other") + "}]}");
        ok(root, "PUT", shop + "/apps/CART/shop", "");
        ok(root, "PUT", shop + "/apps/CART/shop/status?value=DOWN", "");

        assertThat(values(root, "/registry/v1/services/cart?consistent&namespace=Prod_1.eu&group=A/B", "id"))
                .containsExactly("shop");
        for (String query : List.of("/apps", "/apps/delta", "/apps/CART", "/vips/cart")) {
            assertThat(values(root, shop + query, "instanceId")).containsExactly("shop");
            assertThat(values(root, other + query, "instanceId")).containsExactly("other");
        }
        assertThat(values(root, shop + "/apps/delta", "apps__hashcode")).containsExactly("DOWN_1_");
        assertThat(send(root, "GET", other + "/instances/shop", "").status()).isEqualTo(404);
        assertThat(send(root, "PUT", "/eureka/apps/CART/shop", "").status()).isEqualTo(404);

        ok(root, "DELETE", shop + "/apps/CART/shop", "");
        eventually(() ->
                assertThat(values(root, shop + "/apps/delta", "actionType")).containsExactly("DELETED"));
        assertThat(values(root, "/eureka/apps/delta", "instanceId")).doesNotContain("shop", "other");
    }

    @ParameterizedTest
    @CsvSource({
        "/ns/unused/eureka/apps, 200",
        "/ns/unused//eureka/apps, 200",
        "/ns/%20/eureka/apps, 400",
        "/ns//eureka/apps, 400",
        "/ns/@nodes/group/@nodes/eureka/apps, 400",
        "/ns/prod/v1/status/leader, 200",
        "/ns/prod/registry/v1/services, 404",
        "/ns/prod/v1/ns/service/list, 404"
    })
    void prefix_is_refused_if_it_is_invalid_or_would_be_ignored(String path, int status) {
        assertThat(send(root, "GET", path, "").status()).isEqualTo(status);
    }

    @Test
    void token_selects_the_scope_unless_the_request_names_one_and_grants_nothing() {
        teams.addRole("staging", "write service * staging *");
        JsonNode created = ok(
                root,
                "POST",
                "/auth/v1/tokens",
                "{'name':'staging','role':'staging','namespace':'staging','group':'SHOP'}");
        String token = created.get("token").asText();
        assertThat(created.get("group").asText()).isEqualTo("SHOP");
        ok(token, "POST", "/eureka/apps/CART", "{'instance':" + eurekaInstance("implied") + "}");
        ok(token, "POST", "/ns/staging/eureka/apps/CART", "{'instance':" + eurekaInstance("named") + "}");

        assertThat(values(token, "/v1/catalog/service/cart?consistent", "ServiceID"))
                .containsExactly("implied");
        assertThat(http.send("GET", "/ns/staging/v1/catalog/service/cart?token=" + token)
                        .json()
                        .findValuesAsText("ServiceID"))
                .containsExactly("named");
        assertThat(http.send("GET", "/eureka/apps", "", "Authorization", BasicAuthenticator.basicHeader("any:" + token))
                        .body())
                .contains("implied");
        assertThat(send(token, "GET", "/ns/public/eureka/apps/CART", "").status())
                .isEqualTo(403);
        assertThat(send(root, "POST", "/auth/v1/tokens", "{'name':'blank','role':'staging','namespace':' '}")
                        .status())
                .isEqualTo(400);
    }

    @Test
    void prometheus_gets_the_readable_targets_of_all_namespaces() {
        register("api/instances/plain?namespace=scraped-a", "'host':'2001:db8::1','port':80,'metadata':{'a.b-c':'d'}");
        register("api/instances/tls?namespace=scraped-b&group=SHOP", "'host':'api.example','securePort':443");
        register("api/instances/hidden?namespace=unscraped");
        ok(root, "POST", "/registry/v1/services/api/instances/plain/drain?namespace=scraped-a", "");
        String token = tokenWith("prometheus", "read service * scraped-*");
        String path = "/registry/v1/prometheus";

        JsonNode all = ok(token, "GET", path, "");
        assertThat(all.findValues("targets"))
                .extracting(targets -> targets.get(0).asText())
                .containsExactly("[2001:db8::1]:80", "api.example:443");
        assertThat(all.findValues("labels"))
                .extracting(labels -> labels.path("__scheme__").asText())
                .containsExactly("", "https");
        assertThat(all.findValuesAsText("__meta_fairlead_metadata_a_b_c")).containsExactly("d");
        for (String query :
                List.of("?available", "?group=SHOP&service=API", "?namespace=unscraped&namespace=scraped-b")) {
            assertThat(values(token, path + query, "__meta_fairlead_id")).containsExactly("tls");
        }
        assertThat(ok(token, "GET", path + "?service=none", "")).hasToString("[]");
    }

    private static CuratorFramework connect(String token, String chroot) {
        CuratorFramework client = CuratorFrameworkFactory.builder()
                .connectString("127.0.0.1:" + zooKeeperPort + chroot)
                .authorization("digest", ("any:" + token).getBytes(UTF_8))
                .retryPolicy(new RetryUntilElapsed(60_000, 100))
                .build();
        client.start();
        return client;
    }

    private static ServiceDiscovery<Void> discovery(CuratorFramework client, String base) throws Exception {
        ServiceDiscovery<Void> discovery = ServiceDiscoveryBuilder.builder(Void.class)
                .client(client)
                .basePath(base)
                .build();
        discovery.start();
        return discovery;
    }

    private static ServiceInstance<Void> curatorInstance(String service) throws Exception {
        return ServiceInstance.<Void>builder()
                .name(service)
                .id("curator")
                .address("192.0.2.5")
                .port(80)
                .build();
    }

    @ParameterizedTest
    @CsvSource({
        "one, /fairlead/ns/Zoo_1.eu, /services, Zoo_1.eu, DEFAULT_GROUP",
        "two, /fairlead/ns/zoo/group/A%2FB, /services, zoo, A/B",
        "three, '', /fairlead/ns/base/group/SHOP/services, base, SHOP",
        "four, /fairlead/ns/public/group/DEFAULT_GROUP, /services, public, DEFAULT_GROUP"
    })
    @Tag("extended")
    void curator_discovers_and_registers_in_an_unprepared_chroot(
            String service, String chroot, String base, String namespace, String group) throws Exception {
        String scope = "?namespace=" + namespace + "&group=" + group;
        register(service + "/instances/native" + scope);
        register(service + "/instances/elsewhere?namespace=elsewhere");
        register("hidden/instances/1" + scope);
        String token = tokenWith(service, String.join(" ", "write service", service, namespace, group));
        String lookup = "/registry/v1/services/" + service + scope;

        try (CuratorFramework client = connect(token, chroot);
                ServiceDiscovery<Void> discovery = discovery(client, base)) {
            assertThat(discovery.queryForInstances(service))
                    .extracting(ServiceInstance::getId)
                    .containsExactly("native");
            assertThat(discovery.queryForNames()).containsExactly(service);
            discovery.registerService(curatorInstance(service));
            eventually(() -> assertThat(values(root, lookup, "id")).containsExactly("curator", "native"));
        }
        eventually(() -> assertThat(values(root, lookup, "id")).containsExactly("native"));
    }

    @Test
    void read_only_watcher_of_an_empty_scope_sees_instances_come_and_go() throws Exception {
        try (CuratorFramework client = connect(tokenWith("watcher", "read service * late"), "/fairlead/ns/late");
                ServiceDiscovery<Void> discovery = discovery(client, "/services");
                ServiceCache<Void> cache =
                        discovery.serviceCacheBuilder().name("mail").build()) {
            cache.start();
            register("mail/instances/1?namespace=late");
            eventually(() -> assertThat(cache.getInstances()).hasSize(1));
            ok(root, "DELETE", "/registry/v1/services/mail/instances/1?namespace=late", "");
            eventually(() -> assertThat(cache.getInstances()).isEmpty());
        }
    }

    @Test
    void chroot_needs_a_permission_in_its_scope_and_other_znodes_stay_plain() throws Exception {
        register("vault/instances/1?namespace=closed");
        try (CuratorFramework denied = connect(tokenWith("outsider", "write service *"), "/fairlead/ns/closed");
                CuratorFramework operator = connect(root, "")) {
            assertThatThrownBy(() -> denied.getChildren().forPath("/services/vault"))
                    .isInstanceOf(KeeperException.NoAuthException.class);
            byte[] data = "{\"address\":\"192.0.2.5\",\"port\":80}".getBytes(UTF_8);
            operator.create().creatingParentsIfNeeded().forPath("/ns/public/services/vault/plain", data);
            operator.create().creatingParentsIfNeeded().forPath("/fairlead/ns/public/services/vault/scoped", data);

            eventually(() -> assertThat(operator.checkExists().forPath("/services/vault/scoped"))
                    .isNotNull());
            assertThat(values(root, "/registry/v1/services/vault", "id")).containsExactly("scoped");
            assertThat(operator.getChildren().forPath("/fairlead/ns")).doesNotContain("closed");
        }
    }
}
