package io.fairlead.server.adapter.consul;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.embedded.EmbeddedMember;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** A test client for Consul's key and session API on one member. */
public record ConsulCalls(HttpTester http) {
    static ConsulCalls forMember(EmbeddedMember member) {
        return new ConsulCalls(AdapterSupport.httpClientFor(member));
    }

    /** Creates a session; single quotes in the JSON stand for double quotes. */
    public String createSession(String json) {
        return assertOkAndParse(http.send("PUT", "/v1/session/create", json.replace('\'', '"')))
                .path("ID")
                .asText();
    }

    public void destroySession(String session) {
        assertThat(assertOkAndParse(http.send("PUT", "/v1/session/destroy/" + session))
                        .asBoolean())
                .isTrue();
    }

    public boolean putKey(String keyAndQuery, String value) {
        return assertOkAndParse(http.send("PUT", "/v1/kv/" + keyAndQuery, value))
                .asBoolean();
    }

    boolean delete(String keyAndQuery) {
        return assertOkAndParse(http.send("DELETE", "/v1/kv/" + keyAndQuery)).asBoolean();
    }

    HttpResult get(String keyAndQuery) {
        return http.send("GET", "/v1/kv/" + keyAndQuery);
    }

    public JsonNode getEntry(String key) {
        return assertOkAndParse(get(key)).get(0);
    }

    HttpResult sendTxn(String... steps) {
        return http.send("PUT", "/v1/txn", "[" + String.join(",", steps) + "]");
    }

    /** Returns the keys with a prefix, read through the etcd API. */
    JsonNode readStoredKeys(String prefix) {
        String end = prefix.substring(0, prefix.length() - 1) + (char) (prefix.charAt(prefix.length() - 1) + 1);
        String range = "{\"key\":\"%s\",\"range_end\":\"%s\"}".formatted(base64(prefix), base64(end));
        return assertOkAndParse(http.send("POST", "/v3/kv/range", range)).path("kvs");
    }

    static String txnOperationJson(String verb, String key) {
        return txnOperationJson(verb, key, "");
    }

    static String txnOperationJson(String verb, String key, String session) {
        return "{\"KV\":{\"Verb\":\"%s\",\"Key\":\"%s\",\"Session\":\"%s\"}}".formatted(verb, key, session);
    }

    static String txnSetOperationJson(String key, String value) {
        return "{\"KV\":{\"Verb\":\"set\",\"Key\":\"%s\",\"Value\":\"%s\"}}".formatted(key, base64(value));
    }

    static String decodeValue(JsonNode entry) {
        JsonNode value = entry.has("value") ? entry.get("value") : entry.get("Value");
        return value.isNull() ? "" : new String(Base64.getDecoder().decode(value.asText()), UTF_8);
    }

    static long consulIndexOf(HttpResult response) {
        return Long.parseLong(response.headers().firstValue("X-Consul-Index").orElseThrow());
    }

    static JsonNode assertOkAndParse(HttpResult response) {
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return response.json();
    }

    /** Runs tasks on a thread each, and returns their results in order. */
    public static <T> List<T> runConcurrently(int count, IntFunction<T> task) {
        List<CompletableFuture<T>> running = IntStream.range(0, count)
                .mapToObj(i -> CompletableFuture.supplyAsync(() -> task.apply(i), run -> new Thread(run).start()))
                .toList();
        return running.stream().map(CompletableFuture::join).toList();
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }
}
