package io.fairlead.server.adapter.etcd.conformance;

import static io.fairlead.server.TestMember.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.KeyValue;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the etcd API through the JSON gateway. */
class GatewayTest extends ConformanceTest {
    private final SimpleHttpClient web;

    GatewayTest(Endpoint etcd) {
        super(etcd);
        web = new SimpleHttpClient(etcd.address());
    }

    /** Builds a JSON object from alternating field names and values. */
    private static String buildJsonObject(Object... fields) {
        JsonObject object = new JsonObject();
        for (int i = 0; i < fields.length; i += 2) {
            String name = (String) fields[i];
            Object value = fields[i + 1];
            if (value instanceof Number number) {
                object.addProperty(name, number);
            } else if (value instanceof Boolean flag) {
                object.addProperty(name, flag);
            } else {
                object.addProperty(name, value.toString());
            }
        }
        return object.toString();
    }

    private static String base64(ByteString bytes) {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    private JsonObject postJson(String path, String request) throws IOException {
        SimpleHttpClient.Response response = web.post(path, request);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        assertThat(response.type()).isEqualTo("application/json");
        return response.json();
    }

    @Test
    void keys_are_encoded_as_base64_and_int64_as_strings() throws Exception {
        JsonObject put =
                postJson("/v3/kv/put", buildJsonObject("key", base64(prefixedKey("a")), "value", base64(utf8("1"))));
        KeyValue written = fetchKeyValue("a");

        JsonObject range = postJson("/v3/kv/range", buildJsonObject("key", base64(prefixedKey("a"))));

        JsonObject pair = range.getAsJsonArray("kvs").get(0).getAsJsonObject();
        assertThat(put.getAsJsonObject("header").get("revision").toString())
                .isEqualTo("\"" + written.getModRevision() + "\"");
        assertThat(range.get("count").toString()).isEqualTo("\"1\"");
        assertThat(pair.get("key").getAsString()).isEqualTo(base64(prefixedKey("a")));
        assertThat(pair.get("value").getAsString()).isEqualTo("MQ==");
        assertThat(pair.get("mod_revision").toString()).isEqualTo("\"" + written.getModRevision() + "\"");
        assertThat(pair.get("version").toString()).isEqualTo("\"1\"");
    }

    @Test
    void zero_and_empty_fields_are_omitted() throws Exception {
        JsonObject response = postJson("/v3/kv/range", buildJsonObject("key", base64(prefixedKey("a"))));

        assertThat(response.keySet()).containsExactly("header");
        assertThat(response.getAsJsonObject("header").keySet())
                .containsExactly("cluster_id", "member_id", "revision", "raft_term");
    }

    @Test
    void snake_case_and_camel_case_fields_and_quoted_numbers_are_accepted() throws Exception {
        put("a", "1");
        put("b", "1");

        for (String request : List.of(
                buildJsonObject(
                        "key",
                        base64(prefixedKey("")),
                        "range_end",
                        base64(prefixEnd()),
                        "limit",
                        1,
                        "keys_only",
                        true),
                buildJsonObject(
                        "key",
                        base64(prefixedKey("")),
                        "rangeEnd",
                        base64(prefixEnd()),
                        "limit",
                        "1",
                        "keysOnly",
                        true),
                buildJsonObject(
                        "key",
                        base64(prefixedKey("")),
                        "range_end",
                        base64(prefixEnd()),
                        "limit",
                        1,
                        "keys_only",
                        true,
                        "no",
                        "such"))) {
            JsonObject response = postJson("/v3/kv/range", request);

            assertThat(response.getAsJsonArray("kvs")).as(request).hasSize(1);
            assertThat(response.get("more").getAsBoolean()).isTrue();
        }
    }

    @Test
    void json_transaction_executes_and_returns_typed_responses() throws Exception {
        String compare = buildJsonObject(
                "key", base64(prefixedKey("a")), "target", "VERSION", "result", "EQUAL", "version", "0");
        String put = "{\"request_put\":" + buildJsonObject("key", base64(prefixedKey("a")), "value", base64(utf8("1")))
                + "}";
        String request = "{\"compare\":[" + compare + "],\"success\":[" + put + "]}";

        JsonObject first = postJson("/v3/kv/txn", request);
        JsonObject second = postJson("/v3/kv/txn", request);

        assertThat(first.get("succeeded").getAsBoolean()).isTrue();
        assertThat(first.getAsJsonArray("responses").get(0).getAsJsonObject().keySet())
                .containsExactly("response_put");
        assertThat(second.has("succeeded")).isFalse();
    }

    @Test
    void error_has_a_code_and_a_message() throws Exception {
        assertRejected("/v3/kv/range", "{}", 400, 3, "etcdserver: key is not provided");
        assertRejected(
                "/v3/lease/revoke", buildJsonObject("ID", "4711"), 404, 5, "etcdserver: requested lease not found");
        long tooLong = 9_000_000_001L;
        assertRejected("/v3/lease/grant", buildJsonObject("TTL", tooLong), 400, 11, "etcdserver: too large lease TTL");
    }

    private void assertRejected(String path, String request, int status, int code, String message) throws IOException {
        SimpleHttpClient.Response response = web.post(path, request);

        assertThat(response.status()).isEqualTo(status);
        assertThat(response.json().get("code").getAsInt()).isEqualTo(code);
        assertThat(response.json().get("message").getAsString()).isEqualTo(message);
    }

    @Test
    void json_keep_alive_renews_a_lease() throws Exception {
        long lease = etcd.grantLease(0, 60).getID();

        JsonObject response = postJson("/v3/lease/keepalive", buildJsonObject("ID", Long.toString(lease)));

        JsonObject result = response.getAsJsonObject("result");
        assertThat(result.get("ID").toString()).isEqualTo("\"" + lease + "\"");
        assertThat(result.get("TTL").toString()).isEqualTo("\"60\"");
    }

    @Test
    void json_watch_sends_one_line_per_message() throws Exception {
        String request = "{\"create_request\":" + buildJsonObject("key", base64(prefixedKey("a"))) + "}";
        try (BufferedReader lines = web.postForLines("/v3/watch", request)) {
            assertThat(readResultLine(lines).get("created").getAsBoolean()).isTrue();

            put("a", "1");
            JsonObject event =
                    readResultLine(lines).getAsJsonArray("events").get(0).getAsJsonObject();
            assertThat(event.has("type")).as("a put is the default").isFalse();
            assertThat(event.getAsJsonObject("kv").get("key").getAsString()).isEqualTo(base64(prefixedKey("a")));

            etcd.delete(deleteRequest("a"));
            event = readResultLine(lines).getAsJsonArray("events").get(0).getAsJsonObject();
            assertThat(event.get("type").getAsString()).isEqualTo("DELETE");
        }
    }

    private static JsonObject readResultLine(BufferedReader lines) throws IOException {
        return JsonParser.parseString(lines.readLine()).getAsJsonObject().getAsJsonObject("result");
    }

    @Test
    void json_field_names_match_the_protobuf_definitions() throws Exception {
        JsonObject status = postJson("/v3/maintenance/status", "{}");

        assertThat(status.keySet()).contains("header", "version", "dbSize", "leader", "raftIndex", "raftTerm");
        assertThat(postJson("/v3/cluster/member/list", "{}")
                        .getAsJsonArray("members")
                        .get(0)
                        .getAsJsonObject()
                        .keySet())
                .contains("ID", "name", "peerURLs", "clientURLs");
    }

    @Test
    void gateway_rejects_get_requests_and_unknown_paths() throws Exception {
        assertThat(web.get("/v3/kv/range").status())
                .isEqualTo(etcd.serverVersion().isAtLeast("3.6.0") ? 501 : 405);
        assertThat(web.post("/v3/no/such", "{}").status()).isEqualTo(404);
    }

    @Test
    void unpadded_and_url_safe_base64_are_accepted() throws Exception {
        assumeTrue(etcd.serverVersion().isAtLeast("3.6.0"), "older etcd versions accept only standard base64");
        ByteString key = prefixedKey("~~~?");
        put("~~~?", "1");
        byte[] bytes = key.toByteArray();

        for (Base64.Encoder encoder : List.of(
                Base64.getEncoder().withoutPadding(),
                Base64.getUrlEncoder(),
                Base64.getUrlEncoder().withoutPadding())) {
            String encoded = encoder.encodeToString(bytes);
            assertThat(postJson("/v3/kv/range", buildJsonObject("key", encoded))
                            .get("count")
                            .getAsString())
                    .as(encoded)
                    .isEqualTo("1");
        }
    }

    @Test
    void lease_ttls_are_encoded_as_strings() throws Exception {
        JsonObject granted = postJson("/v3/lease/grant", buildJsonObject("TTL", "60"));
        String id = granted.get("ID").getAsString();

        assertThat(granted.get("TTL").toString()).isEqualTo("\"60\"");
        for (String path : List.of("/v3/lease/timetolive", "/v3/kv/lease/timetolive")) {
            assertThat(postJson(path, buildJsonObject("ID", id))
                            .get("grantedTTL")
                            .toString())
                    .isEqualTo("\"60\"");
        }
        assertThat(postJson("/v3/lease/revoke", buildJsonObject("ID", id)).keySet())
                .containsExactly("header");
        assertThat(postJson("/v3/lease/timetolive", buildJsonObject("ID", id))
                        .get("TTL")
                        .toString())
                .isEqualTo("\"-1\"");
    }

    @Test
    void malformed_json_request_is_rejected() throws Exception {
        for (String request : List.of("{\"key\":", "{\"key\":7}", "{\"key\":\"*\"}", "[]")) {
            SimpleHttpClient.Response response = web.post("/v3/kv/range", request);

            assertThat(response.status()).as(request).isEqualTo(400);
            assertThat(response.json().get("code").getAsInt()).isEqualTo(3);
        }
    }
}
