package io.fairlead.server.adapter.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.etcd.jetcd.api.PutRequest;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.TestMember;
import io.fairlead.server.adapter.nacos.proto.Metadata;
import io.fairlead.server.adapter.nacos.proto.Payload;
import io.fairlead.server.replica.Caller;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests large, malformed and unauthenticated Nacos requests, with authentication enabled. */
class NacosLimitsTest {
    private static TestMember member;
    private static HttpTester http;
    private static String token;
    private static TestMember.Stream<Payload, Payload> stream;

    @BeforeAll
    static void startMemberWithAuth() throws Exception {
        member = new TestMember();
        http = new HttpTester(member.port());
        putEtcdKey("@sys/nacos/services/public/DEFAULT_GROUP/broken", "{\"name\":");
        putEtcdKey("@sys/nacos/services/public/DEFAULT_GROUP/forged", "{\"name\":\"other\"}");
        putEtcdKey("@sys/nacos/namespaces/forged", "{\"namespace\":\"\",\"namespaceShowName\":\"forged\"}");
        putEtcdKey("@sys/limits/prefix/@sys/registry/instances/public/DEFAULT_GROUP/quota/", "keys=2");
        putEtcdKey("@sys/limits/prefix/@sys/config/quota/", "keys=5");
        putEtcdKey("@sys/limits/prefix/@sys/config/slow/", "requests=2");
        AdapterSupport.enableAuthentication(http, "@sys/registry/instances/public/DEFAULT_GROUP/half/192.0.2.1");
        token = sendFormRequest("POST", "auth/login", "username=root&password=root", "")
                .json()
                .path("accessToken")
                .asText();
        stream = member.openStream(
                "BiRequestStream/requestBiStream", Payload.getDefaultInstance(), Payload.getDefaultInstance());
        stream.send(buildPayload("ConnectionSetupRequest", "", "{\"abilityTable\":{}}"));
        stream.next();
    }

    @AfterAll
    static void stopMember() throws IOException {
        stream.close();
        member.close();
    }

    private static void putEtcdKey(String key, String value) {
        member.kvStub()
                .put(PutRequest.newBuilder()
                        .setKey(TestMember.utf8(key))
                        .setValue(TestMember.utf8(value))
                        .build());
    }

    private static HttpResult sendFormRequest(String method, String path, String form, String accessToken) {
        return http.send(
                method,
                "/nacos/v1/" + path,
                form,
                "accessToken",
                accessToken,
                "content-type",
                "application/x-www-form-urlencoded");
    }

    private static Payload buildPayload(String type, String accessToken, String json) {
        Payload.Builder payload =
                Payload.newBuilder().setMetadata(Metadata.newBuilder().setType(type));
        if (!accessToken.isEmpty()) {
            payload.getMetadataBuilder().putHeaders("accessToken", accessToken);
        }
        payload.getBodyBuilder().setValue(TestMember.utf8(json));
        return payload.build();
    }

    private static JsonNode sendGrpcRequest(String type, String accessToken, String json) {
        Payload response = member.callUnary(
                "Request/request", buildPayload(type, accessToken, json), Payload.getDefaultInstance());
        return NacosGrpcRequest.of(Caller.SERVER, response).json();
    }

    @Test
    void payload_is_parsed_only_after_authentication() {
        String deep = "[".repeat(100_000);
        assertThat(sendGrpcRequest("ServiceListRequest", "", deep)
                        .path("errorCode")
                        .asInt())
                .isEqualTo(403);
        assertThat(sendGrpcRequest("ServiceListRequest", token, deep)
                        .path("message")
                        .asText())
                .contains("json_depth");
        assertThat(sendGrpcRequest(
                                "ServiceListRequest",
                                "",
                                "{\"a\":[{}],\"headers\":{\"accessToken\":\"" + token + "\"}}")
                        .path("success")
                        .asBoolean())
                .isTrue();
    }

    @Test
    void credentials_are_accepted_in_the_query_and_in_the_form() {
        String form = "dataId=a&content=b";
        assertThat(sendFormRequest("POST", "cs/configs", form, "").status()).isEqualTo(403);
        assertThat(sendFormRequest("POST", "cs/configs?accessToken=" + token, form, "")
                        .body())
                .isEqualTo("true");
        assertThat(sendFormRequest("POST", "cs/configs", form + "&accessToken=" + token, "")
                        .body())
                .isEqualTo("true");
        assertThat(http.send("GET", "/nacos/v1/cs/configs?dataId=a&username=root&password=root")
                        .body())
                .isEqualTo("b");
        assertThat(http.send(
                                "POST",
                                "/nacos/v1/cs/configs?username=root&password=root",
                                form,
                                "content-type",
                                "application/x-www-form-urlencoded")
                        .body())
                .isEqualTo("true");
    }

    @Test
    void malformed_login_is_rejected_without_quoting_it() {
        HttpResult response = sendFormRequest("POST", "auth/login", "username=root&password=se%qzret", "");
        assertThat(response.status()).isEqualTo(400);
        assertThat(response.body()).doesNotContain("qz");
    }

    @Test
    void batch_with_a_refused_instance_registers_none() {
        String app = sendFormRequest("POST", "auth/login", "username=app&password=app", "")
                .json()
                .path("accessToken")
                .asText();
        String batch = "{\"serviceName\":\"half\",\"instances\":[{\"ip\":\"192.0.2.1\"}";

        assertThat(sendGrpcRequest("BatchInstanceRequest", app, batch + ",{\"ip\":\"192.0.2.2\"}]}")
                        .path("errorCode")
                        .asInt())
                .isEqualTo(403);

        assertThat(sendGrpcRequest("ServiceQueryRequest", token, "{\"serviceName\":\"half\"}")
                        .at("/serviceInfo/hosts"))
                .isEmpty();
        assertThat(sendGrpcRequest("BatchInstanceRequest", app, batch + "]}")
                        .path("success")
                        .asBoolean())
                .isTrue();
    }

    @Test
    void refused_batch_does_not_update_its_existing_instances() {
        String batch = "{\"serviceName\":\"quota\",\"instances\":[{\"ip\":\"192.0.2.1\",\"weight\":%d}%s]}";
        sendGrpcRequest("BatchInstanceRequest", token, batch.formatted(1, ""));
        long revision = member.replica().revision();

        JsonNode rejected = sendGrpcRequest(
                "BatchInstanceRequest", token, batch.formatted(7, ",{\"ip\":\"192.0.2.2\"},{\"ip\":\"192.0.2.3\"}"));

        assertThat(rejected.path("message").asText()).contains("2 keys below");
        assertThat(member.replica().revision()).isEqualTo(revision);
    }

    private static HttpResult importThreeLargeDocuments(String namespace) throws IOException {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(archive)) {
            for (int i = 0; i < 3; i++) {
                zip.putNextEntry(new ZipEntry("G/" + i));
                zip.write(TestMember.utf8("x".repeat(70_000)).toByteArray());
            }
        }
        return http.send(
                "POST", "/nacos/import?apply&namespace=" + namespace, archive.toByteArray(), "authorization", token);
    }

    @Test
    void import_above_a_quota_writes_nothing() throws IOException {
        long revision = member.replica().revision();

        assertThat(importThreeLargeDocuments("quota").body()).contains("5 keys below");
        assertThat(member.replica().revision()).isEqualTo(revision);
    }

    @Test
    void rate_limit_does_not_stop_an_import_halfway() throws IOException {
        assertThat(importThreeLargeDocuments("slow").body()).contains("3 new", "Imported");
    }

    @Test
    void metadata_is_parsed_only_after_the_permission_check() {
        String app = sendFormRequest("POST", "auth/login", "username=app&password=app", "")
                .json()
                .path("accessToken")
                .asText();
        String form = "serviceName=foreign&ip=192.0.2.1&port=80&metadata=%7B&beat=%7B";

        for (String route : List.of("POST ns/instance", "PUT ns/instance", "PUT ns/instance/beat", "POST ns/service")) {
            String[] parts = route.split(" ", 2);
            assertThat(sendFormRequest(parts[0], parts[1], form, app).status())
                    .as(route)
                    .isEqualTo(403);
        }
        assertThat(sendFormRequest("POST", "ns/instance", form, token).status()).isEqualTo(400);
    }

    @Test
    void large_service_is_listed_completely_over_grpc_and_http() {
        String instances = IntStream.range(0, 80)
                .mapToObj(port -> "{\"ip\":\"192.0.2.1\",\"port\":" + port + ",\"metadata\":{\"a\":\""
                        + "x".repeat(4000) + "\"}}")
                .collect(Collectors.joining(","));
        sendGrpcRequest("BatchInstanceRequest", token, "{\"serviceName\":\"large\",\"instances\":[" + instances + "]}");

        assertThat(sendGrpcRequest("ServiceQueryRequest", token, "{\"serviceName\":\"large\"}")
                        .at("/serviceInfo/hosts"))
                .hasSize(80);
        assertThat(sendFormRequest("GET", "ns/instance/list?serviceName=large", "", token)
                        .json()
                        .path("hosts"))
                .hasSize(80);
    }

    @Test
    void search_returns_a_page_of_large_documents() {
        for (int i = 0; i < 6; i++) {
            sendFormRequest(
                    "POST", "cs/configs", "tenant=found&dataId=d" + i + "&content=" + "x".repeat(40_000), token);
        }
        String search = "cs/configs?search=blur&tenant=found&pageSize=2000000000&dataId=";

        assertThat(sendFormRequest("GET", search + "d*", "", token).json().findValuesAsText("dataId"))
                .containsExactly("d0", "d1", "d2", "d3", "d4", "d5");
        JsonNode second = sendFormRequest("GET", "cs/configs?search=blur&tenant=found&pageSize=2&pageNo=2", "", token)
                .json();
        assertThat(second.findValuesAsText("dataId")).containsExactly("d2", "d3");
        assertThat(second.path("totalCount").asInt()).isEqualTo(6);
        assertThat(sendFormRequest("GET", search + "none", "", token).json().get("pageItems"))
                .isEmpty();
    }

    @Test
    void malformed_records_affect_only_themselves() {
        assertThat(sendFormRequest("GET", "ns/service/list", "", token).body())
                .contains("doms")
                .doesNotContain("other", "broken");
        assertThat(sendFormRequest("GET", "ns/instance/list?serviceName=broken", "", token)
                        .status())
                .isEqualTo(200);
        assertThat(sendFormRequest("GET", "console/namespaces", "", token).body())
                .contains("public")
                .doesNotContain("forged");
    }

    @Test
    void long_field_is_rejected_with_the_name_of_the_limit() {
        HttpResult response =
                sendFormRequest("GET", "ns/instance/list?serviceName=a&clusters=" + "x".repeat(5000), "", token);
        assertThat(response.status()).isEqualTo(413);
        assertThat(response.body()).contains("nacos_field_characters");
    }
}
