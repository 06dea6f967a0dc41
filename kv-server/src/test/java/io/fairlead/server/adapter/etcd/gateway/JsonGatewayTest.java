package io.fairlead.server.adapter.etcd.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fairlead.server.InProcessMember;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the JSON gateway with the requests that curl, Patroni and APISIX send. */
class JsonGatewayTest {
    private static final int MAX_REQUEST_BYTES = 64 * 1024;
    private static final Pattern IDS = Pattern.compile("\"(cluster_id|member_id|raft_term)\":\"\\d+\",?");

    private static InProcessMember member;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        member = new InProcessMember(directory, "--cors=*", "--max-request-bytes=" + MAX_REQUEST_BYTES);
    }

    @AfterAll
    static void stop() {
        member.close();
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private static HttpResponse<String> put(String key, String value) throws IOException, InterruptedException {
        return member.post("/v3/kv/put", "{\"key\":\"" + base64(key) + "\",\"value\":\"" + base64(value) + "\"}");
    }

    /**
     * Compares responses with a transcript recorded against an empty etcd 3.4.23. To record it again, start such an
     * etcd and run this test with {@code -Dgateway.record=http://127.0.0.1:2379}. The new transcript is written to
     * {@code target/gateway.txt}.
     */
    @Test
    void responses_match_the_transcript_recorded_against_etcd(@TempDir Path directory) throws Exception {
        List<String> recorded;
        try (InputStream in =
                Objects.requireNonNull(JsonGatewayTest.class.getResourceAsStream("/gateway/transcript.txt"))) {
            recorded = new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        }
        String etcd = System.getProperty("gateway.record");
        if (etcd != null) {
            Files.write(Path.of("target/gateway.txt"), replayTranscript(recorded, etcd));
            return;
        }
        try (InProcessMember fresh = new InProcessMember(directory)) {
            assertThat(replayTranscript(recorded, fresh.url())).isEqualTo(recorded);
        }
    }

    /**
     * Replays a transcript and returns the new one. Lines that start with a slash are requests, each followed by its
     * response.
     */
    private static List<String> replayTranscript(List<String> recorded, String url) throws IOException {
        List<String> actual = new ArrayList<>();
        for (String line : recorded) {
            if (line.startsWith("/")) {
                String[] pathAndBody = line.split(" ", 2);
                actual.add(line);
                actual.add(postAndNormalize(url + pathAndBody[0], pathAndBody[1]));
            }
        }
        return actual;
    }

    /**
     * Posts a request, and returns the status and body without cluster-specific IDs. Avoids the JDK's
     * {@code HttpClient}, which fails on etcd's HTTP trailers.
     */
    private static String postAndNormalize(String url, String body) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(url).toURL().openConnection();
        connection.setDoOutput(true);
        connection.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
        int status = connection.getResponseCode();
        try (InputStream in = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
            String response = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            return status + " "
                    + IDS.matcher(response)
                            .replaceAll("")
                            .replace(",\"details\":[]", "")
                            .replace(",}", "}");
        }
    }

    @Test
    void put_without_a_content_type_succeeds_and_has_no_error_field() throws Exception {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), member.port())) {
            String body = "{\"value\":\"aW5pdF9kaXI=\",\"key\":\"L2FwaXNpeC9yb3V0ZXMv\"}";
            socket.getOutputStream()
                    .write(("POST /v3/kv/put HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Length: "
                                    + body.length() + "\r\n\r\n" + body)
                            .getBytes(StandardCharsets.US_ASCII));

            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
                    .startsWith("HTTP/1.1 200 OK")
                    .contains("\"revision\"")
                    .doesNotContain("error");
        }
    }

    @Test
    void unpadded_and_url_safe_base64_are_accepted() throws Exception {
        put("~~~?", "found");

        for (String key : List.of("fn5+Pw==", "fn5+Pw", "fn5-Pw==", "fn5-Pw")) {
            assertThat(member.post("/v3/kv/range", "{\"key\":\"" + key + "\"}").body())
                    .as(key)
                    .contains("\"count\":\"1\"")
                    .contains("\"key\":\"fn5+Pw==\"");
        }
    }

    @Test
    void v3alpha_and_v3beta_paths_are_aliases_of_v3() throws Exception {
        put("old", "name");

        for (String root : List.of("/v3", "/v3beta", "/v3alpha")) {
            assertThat(member.post(root + "/kv/range", "{\"key\":\"b2xk\"}").body())
                    .contains("bmFtZQ==");
        }
    }

    @Test
    void unknown_path_returns_404_and_get_returns_501() throws Exception {
        assertThat(member.post("/v3/no/such", "{}").statusCode()).isEqualTo(404);
        assertThat(member.get("/v3/kv/range").statusCode()).isEqualTo(501);
        assertThat(member.get("/v3/kv/range").body()).contains("\"code\":12");
    }

    @Test
    void wildcard_cors_allows_all_origins() throws Exception {
        HttpResponse<String> preflight = member.send("OPTIONS", "/v3/kv/range", "");

        assertThat(preflight.statusCode()).isEqualTo(200);
        assertThat(preflight.body()).isEmpty();
        for (HttpResponse<String> response : List.of(preflight, put("a", "b"), member.get("/version"))) {
            assertThat(response.headers().firstValue("access-control-allow-origin"))
                    .hasValue("*");
            assertThat(response.headers().firstValue("access-control-allow-headers"))
                    .hasValue("accept, content-type, authorization");
        }
    }

    @Test
    @Tag("extended")
    void oversized_request_is_rejected_and_later_requests_succeed() throws Exception {
        assertThat(put("large", "x".repeat(MAX_REQUEST_BYTES)).body()).contains("etcdserver: request is too large");
        assertThat(put("larger", "x".repeat(MAX_REQUEST_BYTES + (1 << 20))).statusCode())
                .isEqualTo(429);
        assertThat(put("larger", "x".repeat(20 << 20)).statusCode()).isEqualTo(429);
        assertThat(put("small", "x").statusCode()).isEqualTo(200);
    }

    @Test
    @Tag("extended")
    void large_range_is_returned_completely() throws Exception {
        for (int i = 0; i < 60; i++) {
            put("long/" + (char) ('0' + i), "v".repeat(30_000));
        }

        String body = member.post(
                        "/v3/kv/range",
                        "{\"key\":\"" + base64("long/") + "\",\"range_end\":\"" + base64("long0") + "\"}")
                .body();

        assertThat(body).endsWith("}],\"count\":\"60\"}").hasSizeGreaterThan(60 * 40_000);
        for (int i = 0; i < 60; i++) {
            assertThat(body).contains("{\"key\":\"" + base64("long/" + (char) ('0' + i)) + "\"");
        }
    }

    @Test
    void call_fails_with_504_when_its_grpc_timeout_expires() throws Exception {
        String lock = "{\"name\":\"" + base64("deadline") + "\"}";
        assertThat(member.post("/v3/lock/lock", lock).statusCode()).isEqualTo(200);
        HttpURLConnection waiting = (HttpURLConnection)
                URI.create(member.url() + "/v3/lock/lock").toURL().openConnection();
        waiting.setRequestProperty("Grpc-Timeout", "200m");
        waiting.setDoOutput(true);
        waiting.getOutputStream().write(lock.getBytes(StandardCharsets.US_ASCII));

        assertThat(waiting.getResponseCode()).isEqualTo(504);
        assertThat(new String(waiting.getErrorStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("\"error\":\"context deadline exceeded\"", "\"code\":4");
    }

    private static void awaitLockQueueLength(int count) {
        String range = "{\"key\":\"" + base64("queue/") + "\",\"range_end\":\"" + base64("queue0") + "\"}";
        await().untilAsserted(() ->
                assertThat(member.post("/v3/kv/range", range).body()).contains("\"count\":\"" + count + "\""));
    }

    @Test
    void disconnected_client_leaves_the_lock_queue() throws Exception {
        String lock = "{\"name\":\"" + base64("queue") + "\"}";
        assertThat(member.post("/v3/lock/lock", lock).statusCode()).isEqualTo(200);
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), member.port())) {
            socket.getOutputStream()
                    .write(("POST /v3/lock/lock HTTP/1.1\r\nHost: x\r\nContent-Length: " + lock.length() + "\r\n\r\n"
                                    + lock)
                            .getBytes(StandardCharsets.US_ASCII));
            awaitLockQueueLength(2);
        }

        awaitLockQueueLength(1);
    }
}
