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
    private final Web web;

    GatewayTest(Endpoint etcd) {
        super(etcd);
        web = new Web(etcd.address());
    }

    /** Builds a JSON object from alternating field names and values. */
    private static String json(Object... fields) {
        JsonObject object = new JsonObject();
        for (int i = 0; i < fields.length; i += 2) {
            String name = (String) fields[i];
            Object value = fields[i + 1];
            if (value instanceof Number number) {
                object.addProperty(name, number);
            } else if (value instanceof Boolean truth) {
                object.addProperty(name, truth);
            } else {
                object.addProperty(name, value.toString());
            }
        }
        return object.toString();
    }

    private static String base64(ByteString bytes) {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    private JsonObject ask(String path, String request) throws IOException {
        Web.Answer answer = web.post(path, request);
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        assertThat(answer.type()).isEqualTo("application/json");
        return answer.json();
    }

    @Test
    void keys_are_base64_and_long_numbers_are_texts() throws Exception {
        JsonObject put = ask("/v3/kv/put", json("key", base64(key("a")), "value", base64(utf8("1"))));
        KeyValue written = get("a");

        JsonObject range = ask("/v3/kv/range", json("key", base64(key("a"))));

        JsonObject pair = range.getAsJsonArray("kvs").get(0).getAsJsonObject();
        assertThat(put.getAsJsonObject("header").get("revision").toString())
                .isEqualTo("\"" + written.getModRevision() + "\"");
        assertThat(range.get("count").toString()).isEqualTo("\"1\"");
        assertThat(pair.get("key").getAsString()).isEqualTo(base64(key("a")));
        assertThat(pair.get("value").getAsString()).isEqualTo("MQ==");
        assertThat(pair.get("mod_revision").toString()).isEqualTo("\"" + written.getModRevision() + "\"");
        assertThat(pair.get("version").toString()).isEqualTo("\"1\"");
    }

    @Test
    void what_is_zero_or_empty_is_left_out() throws Exception {
        JsonObject answer = ask("/v3/kv/range", json("key", base64(key("a"))));

        assertThat(answer.keySet()).containsExactly("header");
        assertThat(answer.getAsJsonObject("header").keySet())
                .containsExactly("cluster_id", "member_id", "revision", "raft_term");
    }

    @Test
    void fields_have_two_names_and_numbers_may_be_texts() throws Exception {
        put("a", "1");
        put("b", "1");

        for (String request : List.of(
                json("key", base64(key("")), "range_end", base64(end()), "limit", 1, "keys_only", true),
                json("key", base64(key("")), "rangeEnd", base64(end()), "limit", "1", "keysOnly", true),
                json(
                        "key",
                        base64(key("")),
                        "range_end",
                        base64(end()),
                        "limit",
                        1,
                        "keys_only",
                        true,
                        "no",
                        "such"))) {
            JsonObject answer = ask("/v3/kv/range", request);

            assertThat(answer.getAsJsonArray("kvs")).as(request).hasSize(1);
            assertThat(answer.get("more").getAsBoolean()).isTrue();
        }
    }

    @Test
    void a_transaction_names_its_operations() throws Exception {
        String compare = json("key", base64(key("a")), "target", "VERSION", "result", "EQUAL", "version", "0");
        String put = "{\"request_put\":" + json("key", base64(key("a")), "value", base64(utf8("1"))) + "}";
        String request = "{\"compare\":[" + compare + "],\"success\":[" + put + "]}";

        JsonObject first = ask("/v3/kv/txn", request);
        JsonObject second = ask("/v3/kv/txn", request);

        assertThat(first.get("succeeded").getAsBoolean()).isTrue();
        assertThat(first.getAsJsonArray("responses").get(0).getAsJsonObject().keySet())
                .containsExactly("response_put");
        assertThat(second.has("succeeded")).isFalse();
    }

    @Test
    void an_error_has_a_code_and_a_message() throws Exception {
        assertRefused("/v3/kv/range", "{}", 400, 3, "etcdserver: key is not provided");
        assertRefused("/v3/lease/revoke", json("ID", "4711"), 404, 5, "etcdserver: requested lease not found");
        long tooLong = 9_000_000_001L;
        assertRefused("/v3/lease/grant", json("TTL", tooLong), 400, 11, "etcdserver: too large lease TTL");
    }

    private void assertRefused(String path, String request, int status, int code, String message) throws IOException {
        Web.Answer answer = web.post(path, request);

        assertThat(answer.status()).isEqualTo(status);
        assertThat(answer.json().get("code").getAsInt()).isEqualTo(code);
        assertThat(answer.json().get("message").getAsString()).isEqualTo(message);
    }

    @Test
    void a_lease_is_renewed_by_one_line() throws Exception {
        long lease = etcd.grant(0, 60).getID();

        JsonObject answer = ask("/v3/lease/keepalive", json("ID", Long.toString(lease)));

        JsonObject result = answer.getAsJsonObject("result");
        assertThat(result.get("ID").toString()).isEqualTo("\"" + lease + "\"");
        assertThat(result.get("TTL").toString()).isEqualTo("\"60\"");
    }

    @Test
    void a_watcher_reads_a_line_for_each_message() throws Exception {
        String request = "{\"create_request\":" + json("key", base64(key("a"))) + "}";
        try (BufferedReader lines = web.postForLines("/v3/watch", request)) {
            assertThat(result(lines).get("created").getAsBoolean()).isTrue();

            put("a", "1");
            JsonObject event = result(lines).getAsJsonArray("events").get(0).getAsJsonObject();
            assertThat(event.has("type")).as("a put is the default").isFalse();
            assertThat(event.getAsJsonObject("kv").get("key").getAsString()).isEqualTo(base64(key("a")));

            etcd.delete(deleting("a"));
            event = result(lines).getAsJsonArray("events").get(0).getAsJsonObject();
            assertThat(event.get("type").getAsString()).isEqualTo("DELETE");
        }
    }

    private static JsonObject result(BufferedReader lines) throws IOException {
        return JsonParser.parseString(lines.readLine()).getAsJsonObject().getAsJsonObject("result");
    }

    @Test
    void the_names_of_fields_are_those_of_the_protocol() throws Exception {
        JsonObject status = ask("/v3/maintenance/status", "{}");

        assertThat(status.keySet()).contains("header", "version", "dbSize", "leader", "raftIndex", "raftTerm");
        assertThat(ask("/v3/cluster/member/list", "{}")
                        .getAsJsonArray("members")
                        .get(0)
                        .getAsJsonObject()
                        .keySet())
                .contains("ID", "name", "peerURLs", "clientURLs");
    }

    @Test
    void the_gateway_is_only_posted_to() throws Exception {
        assertThat(web.get("/v3/kv/range").status()).isEqualTo(etcd.release().has("3.6.0") ? 501 : 405);
        assertThat(web.post("/v3/no/such", "{}").status()).isEqualTo(404);
    }

    @Test
    void base64_may_lack_its_padding_or_be_fit_for_addresses() throws Exception {
        assumeTrue(etcd.release().has("3.6.0"), "older etcd versions accept only standard base64");
        ByteString key = key("~~~?");
        put("~~~?", "1");
        byte[] bytes = key.toByteArray();

        for (Base64.Encoder encoder : List.of(
                Base64.getEncoder().withoutPadding(),
                Base64.getUrlEncoder(),
                Base64.getUrlEncoder().withoutPadding())) {
            String encoded = encoder.encodeToString(bytes);
            assertThat(ask("/v3/kv/range", json("key", encoded)).get("count").getAsString())
                    .as(encoded)
                    .isEqualTo("1");
        }
    }

    @Test
    void leases_have_long_numbers() throws Exception {
        JsonObject granted = ask("/v3/lease/grant", json("TTL", "60"));
        String id = granted.get("ID").getAsString();

        assertThat(granted.get("TTL").toString()).isEqualTo("\"60\"");
        for (String path : List.of("/v3/lease/timetolive", "/v3/kv/lease/timetolive")) {
            assertThat(ask(path, json("ID", id)).get("grantedTTL").toString()).isEqualTo("\"60\"");
        }
        assertThat(ask("/v3/lease/revoke", json("ID", id)).keySet()).containsExactly("header");
        assertThat(ask("/v3/lease/timetolive", json("ID", id)).get("TTL").toString())
                .isEqualTo("\"-1\"");
    }

    @Test
    void what_cannot_be_read_is_refused() throws Exception {
        for (String request : List.of("{\"key\":", "{\"key\":7}", "{\"key\":\"*\"}", "[]")) {
            Web.Answer answer = web.post("/v3/kv/range", request);

            assertThat(answer.status()).as(request).isEqualTo(400);
            assertThat(answer.json().get("code").getAsInt()).isEqualTo(3);
        }
    }
}
