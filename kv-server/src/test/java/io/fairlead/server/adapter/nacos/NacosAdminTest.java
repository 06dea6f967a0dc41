package io.fairlead.server.adapter.nacos;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.AuthFixture;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.TestFlags;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.KvCluster;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Tests the Nacos admin API. The tests share a cluster, so those that enable authentication or stop members run last.
 */
@KvCluster(members = 3, options = TestFlags.STABLE_LEADER)
@Tag("extended")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class NacosAdminTest {
    private static final String CONFIG = "/v3/admin/cs/config";

    private final EmbeddedKv kv;
    private final HttpTester http;

    NacosAdminTest(EmbeddedKv kv) {
        this.kv = kv;
        http = AdapterSupport.httpClientFor(kv.members().get(0));
    }

    private HttpResult sendNacosRequest(String method, String path, String... headers) {
        return http.send(method, "/nacos" + path, "", headers);
    }

    private JsonNode sendAndGetData(String method, String path, String... headers) {
        HttpResult response = sendNacosRequest(method, path, headers);
        assertThat(response.status()).as(path + " " + response.body()).isEqualTo(200);
        assertThat(response.json().path("code").asInt(-1)).as(path).isEqualTo(path.startsWith("/v1/") ? 200 : 0);
        return response.json().path("data");
    }

    private void assertRequestFails(int status, int code, String method, String path, String... headers) {
        HttpResult response = sendNacosRequest(method, path, headers);
        assertThat(List.of(response.status(), response.json().path("code").asInt()))
                .as(path + " " + response.body())
                .containsExactly(status, code);
    }

    @Test
    void unsupported_requests_get_nacos_errors_without_shadowing_etcd_paths() {
        assertRequestFails(501, 40001, "POST", "/v3/admin/core/ops/raft");
        assertRequestFails(405, 40001, "PUT", "/v2/core/cluster/node/list");
        assertRequestFails(404, 20004, "GET", "/v2/unknown");
        assertThat(http.send("GET", "/v3/admin/ai/mcp/list").json().path("data").asText())
                .startsWith("GET /v3/admin/ai/mcp/list is not supported");
        assertThat(http.send("GET", "/v1/cs/capacity").body()).startsWith("GET /v1/cs/capacity is not supported");

        assertThat(http.send("POST", "/v3/auth/user/list", "{}").json().has("header"))
                .isTrue();
        assertThat(http.send("GET", "/v2/keys").body()).doesNotContain("not supported");
    }

    @Test
    void v3_api_publishes_searches_annotates_and_deletes_a_document() {
        String id = "?namespaceId=life&groupName=G&dataId=a.yaml";
        assertRequestFails(400, 10000, "POST", CONFIG + "?dataId=a&content=1");
        assertRequestFails(400, 10000, "POST", CONFIG + id);
        assertRequestFails(400, 20002, "POST", CONFIG + id + "!&content=1");
        assertRequestFails(404, 20004, "GET", CONFIG + id);
        assertThat(sendAndGetData("GET", "/v3/console/cs/config" + id).isNull()).isTrue();

        sendAndGetData("POST", CONFIG + id + "&content=one&configTags=t&appName=shop");
        sendAndGetData("POST", CONFIG + id + "&content=two");
        sendAndGetData("POST", CONFIG + id + "&content=beta", "betaIps", "127.0.0.1");
        JsonNode document = sendAndGetData("GET", CONFIG + id);
        assertThat(document.path("content").asText()).isEqualTo("two");
        assertThat(sendAndGetData("GET", CONFIG + "/beta" + id).path("grayRule").asText())
                .contains("127.0.0.1");
        sendAndGetData("DELETE", CONFIG + "/beta" + id);
        assertRequestFails(404, 20004, "GET", CONFIG + "/beta" + id);

        String list = CONFIG + "/list?namespaceId=life&";
        assertThat(sendAndGetData("GET", list + "dataId=a*&configTags=t&type=yaml&configDetail=*w*")
                        .findValuesAsText("groupName"))
                .containsExactly("G");
        for (String filter :
                List.of("dataId=a*&search=accurate", "groupName=H", "type=json", "configTags=u", "configDetail=one")) {
            assertThat(sendAndGetData("GET", list + filter).path("totalCount").asInt(-1))
                    .as(filter)
                    .isZero();
        }

        String history = "/v3/admin/cs/history";
        assertThat(sendAndGetData("GET", history + "/list" + id).findValuesAsText("id"))
                .containsExactly("4", "3", "2", "1");
        assertThat(sendAndGetData(
                                "GET",
                                history + "/previous" + id + "&id="
                                        + document.path("id").asText())
                        .path("content")
                        .asText())
                .isEqualTo("one");
        JsonNode change = sendAndGetData("GET", "/v2/cs/history/detail" + id + "&nid=2");
        assertThat(change.path("originalContent").asText()
                        + change.path("updatedContent").asText())
                .isEqualTo("onetwo");

        sendAndGetData("PUT", CONFIG + "/metadata" + id + "&desc=limits");
        assertThat(sendAndGetData("GET", CONFIG + id).toString())
                .contains("\"desc\":\"limits\"", "\"content\":\"two\"");
        sendAndGetData("DELETE", CONFIG + "/batch?ids=" + document.path("id").asText());
        assertThat(sendAndGetData("GET", history + "/configs?namespaceId=life")).isEmpty();
    }

    @Test
    void large_document_is_cloned_exported_and_imported() throws IOException {
        String content = "x".repeat(1_900_000);
        http.send("POST", CONFIG, "namespaceId=from&groupName=G&dataId=large&content=" + content);
        String id = sendAndGetData("GET", CONFIG + "/list?namespaceId=from")
                .at("/pageItems/0/id")
                .asText();
        http.send("POST", CONFIG + "/clone?namespaceId=to", "[{\"configId\":" + id + ",\"targetGroupName\":\"H\"}]");

        byte[] zip;
        URI export = kv.endpoints().get(0).resolve(CONFIG + "/export?namespaceId=to&groupName=H");
        try (InputStream in = export.toURL().openStream()) {
            zip = in.readAllBytes();
        }
        assertThat(new ZipInputStream(new ByteArrayInputStream(zip)).getNextEntry())
                .isNotNull();
        String form = "--edge\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a.zip\"\r\n\r\n"
                + new String(zip, StandardCharsets.ISO_8859_1) + "\r\n--edge--\r\n";
        HttpResult imported = http.send(
                "POST",
                "/v3/console/cs/config/import?namespaceId=back",
                form.getBytes(StandardCharsets.ISO_8859_1),
                "Content-Type",
                "multipart/form-data; boundary=edge");

        assertThat(imported.body()).contains("\"code\":0", "\"succCount\":1");
        assertThat(sendAndGetData("GET", CONFIG + "?namespaceId=back&groupName=H&dataId=large")
                        .path("content")
                        .asText())
                .hasSameSizeAs(content);
    }

    @Test
    void namespaces_are_validated_as_in_nacos() {
        String path = "/v3/admin/core/namespace";
        sendAndGetData("POST", path + "?namespaceId=dev&namespaceName=Dev");
        assertRequestFails(400, 22002, "POST", path + "?namespaceId=dev&namespaceName=Other");
        assertRequestFails(400, 22002, "POST", path + "?namespaceId=public&namespaceName=Other");
        assertRequestFails(400, 22000, "POST", path + "?namespaceId=a/b&namespaceName=Other");
        assertRequestFails(400, 22000, "PUT", path + "?namespaceId=dev&namespaceName=a*");
        assertRequestFails(400, 10000, "POST", path + "?namespaceId=other");
        sendAndGetData("PUT", path + "?namespaceId=other&namespaceName=Other");
        assertRequestFails(404, 22001, "GET", path + "?namespaceId=other");

        assertThat(sendAndGetData("GET", path + "/list").findValuesAsText("namespace"))
                .startsWith("public")
                .contains("dev");
        assertThat(sendAndGetData("GET", path + "/check?namespaceId=dev").asInt())
                .isOne();
        sendAndGetData("DELETE", path + "?namespaceId=dev");
        assertThat(sendAndGetData("GET", "/v3/console/core/namespace/exist?customNamespaceId=dev")
                        .asBoolean(true))
                .isFalse();
    }

    @Test
    @Order(Order.DEFAULT + 1)
    void user_created_through_nacos_sees_only_listeners_of_readable_documents_on_all_members() {
        String[] root = AuthFixture.enableAuth(http).rootHeader();
        sendAndGetData("POST", "/v1/auth/users?username=ann&password=ann", root);
        assertRequestFails(400, 20002, "POST", "/v3/auth/user?username=ann&password=other", root);
        sendAndGetData("POST", "/v1/auth/roles?username=ann&role=shop", root);
        sendAndGetData("POST", "/v3/auth/permission?role=shop&resource=shop:*:*&action=r", root);
        assertRequestFails(400, 20002, "POST", "/v3/auth/permission?role=shop&resource=shop:*:*&action=w", root);
        assertRequestFails(400, 20002, "DELETE", "/v3/auth/user?username=root", root);
        assertRequestFails(403, 10001, "GET", "/v3/auth/user/list", AuthFixture.basicAuthHeader("ann"));
        assertThat(sendAndGetData("GET", "/v3/auth/role/list", root).findValuesAsText("role"))
                .containsExactly("shop", "ROLE_ADMIN");
        assertThat(sendAndGetData("GET", "/v3/auth/permission/list?role=shop", root)
                        .findValuesAsText("resource"))
                .containsExactly("shop:*:*");

        HttpTester other = AdapterSupport.httpClientFor(kv.members().get(1));
        eventually(() -> assertThat(other.send("GET", "/v1/core/cluster/self", "", AuthFixture.basicAuthHeader("ann"))
                        .status())
                .isEqualTo(200));
        CompletableFuture<HttpResult> poll = CompletableFuture.supplyAsync(() -> other.send(
                "POST",
                "/v1/cs/configs/listener",
                "Listening-Configs=a%02G%02%02shop%01b%02G%02%02bank%01",
                root[0],
                root[1],
                "Long-Pulling-Timeout",
                "50000"));
        String byAddress = "/v3/admin/cs/listener?ip=127.0.0.1&all=true";
        eventually(() -> assertThat(sendAndGetData("GET", byAddress, root).path("listenersStatus"))
                .hasSize(2));
        assertThat(sendAndGetData("GET", byAddress, AuthFixture.basicAuthHeader("ann"))
                        .path("listenersStatus"))
                .hasToString("{\"a+G+shop\":\"\"}");
        assertThat(sendAndGetData("GET", byAddress + "&aggregation=false", root).path("listenersStatus"))
                .isEmpty();
        assertThat(sendNacosRequest(
                                "GET",
                                "/v1/cs/configs/listener?dataId=a&group=G&tenant=shop",
                                AuthFixture.basicAuthHeader("ann"))
                        .body())
                .contains("\"lisentersGroupkeyStatus\":{\"127.0.0.1\":\"\"}");
        assertRequestFails(
                403,
                10001,
                "GET",
                CONFIG + "/listener?dataId=b&groupName=G&namespaceId=bank",
                AuthFixture.basicAuthHeader("ann"));
        sendAndGetData("POST", CONFIG + "?dataId=a&groupName=G&namespaceId=shop&content=1", root);
        poll.join();
        assertThat(sendAndGetData("GET", byAddress, root).path("listenersStatus"))
                .isEmpty();

        sendAndGetData("PUT", "/v3/auth/user?username=ann&newPassword=new", root);
        assertThat(http.send("POST", "/v3/auth/user/login", "username=ann&password=new")
                        .status())
                .isEqualTo(200);
        sendAndGetData("DELETE", "/v3/auth/permission?role=shop&resource=shop:*:*&action=r", root);
        assertRequestFails(
                403, 10001, "GET", CONFIG + "?dataId=a&groupName=G&namespaceId=shop&username=ann&password=new");
        sendAndGetData("DELETE", "/v1/auth/roles?role=shop", root);
        sendAndGetData("DELETE", "/v1/auth/users?username=ann", root);
        assertThat(sendAndGetData("GET", "/v3/auth/user/search?username=", root))
                .hasToString("[\"root\"]");
        http.send("POST", "/v3/auth/disable", "{}", root);
    }

    @Test
    @Order(Order.DEFAULT + 2)
    void nodes_and_probes_follow_the_state_of_the_members() {
        List<String> probes = List.of(
                "/actuator/health",
                "/v2/console/health/readiness",
                "/v3/console/health/readiness",
                "/v3/admin/core/state/readiness");
        probes.forEach(path ->
                assertThat(sendNacosRequest("GET", path).status()).as(path).isEqualTo(200));
        assertThat(sendAndGetData("GET", "/v1/core/cluster/nodes").findValuesAsText("state"))
                .containsExactly("UP", "UP", "UP");
        assertRequestFails(400, 23000, "GET", "/v2/core/cluster/node/list?state=asleep");

        kv.members().get(2).stop();
        eventually(() -> assertThat(sendAndGetData("GET", "/v3/admin/core/cluster/node/list?state=down")
                        .findValuesAsText("address"))
                .containsExactly(kv.members().get(2).endpoint().getAuthority()));

        kv.members().get(1).kill();
        eventually(() ->
                assertThat(sendNacosRequest("GET", "/v1/cs/health").body()).startsWith("DOWN:"));
        probes.forEach(path ->
                assertThat(sendNacosRequest("GET", path).status()).as(path).isEqualTo(503));
        assertThat(sendAndGetData("GET", "/v2/core/cluster/node/self/health").asText())
                .isEqualTo("DOWN");
        assertThat(sendAndGetData("GET", "/v3/console/health/liveness").asText())
                .isEqualTo("ok");
    }
}
