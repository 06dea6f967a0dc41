package io.fairlead.server.adapter.etcd.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fairlead.server.OneMember;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the JSON gateway with the requests that curl, Patroni and APISIX send. */
class JsonGatewayTest {
    private static final int MAX_REQUEST_BYTES = 64 * 1024;
    private static final Pattern IDS = Pattern.compile("\"(cluster_id|member_id|raft_term)\":\"\\d+\",?");

    private static OneMember member;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        member = new OneMember(directory, "--cors=*", "--max-request-bytes=" + MAX_REQUEST_BYTES);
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
    void requests_are_answered_as_etcd_answers_them(@TempDir Path directory) throws Exception {
        List<String> recorded;
        try (InputStream in =
                Objects.requireNonNull(JsonGatewayTest.class.getResourceAsStream("/gateway/transcript.txt"))) {
            recorded = new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        }
        String etcd = System.getProperty("gateway.record");
        if (etcd != null) {
            Files.write(Path.of("target/gateway.txt"), repeat(recorded, etcd));
            return;
        }
        try (OneMember fresh = new OneMember(directory)) {
            assertThat(repeat(recorded, fresh.url())).isEqualTo(recorded);
        }
    }

    /**
     * Replays a transcript and returns the new one. Lines that start with a slash are requests, each followed by its
     * response.
     */
    private static List<String> repeat(List<String> recorded, String url) throws IOException {
        List<String> now = new ArrayList<>();
        for (String line : recorded) {
            if (line.startsWith("/")) {
                String[] pathAndBody = line.split(" ", 2);
                now.add(line);
                now.add(answer(url + pathAndBody[0], pathAndBody[1]));
            }
        }
        return now;
    }

    /**
     * Posts a request, and returns the status and body without cluster-specific IDs. Avoids the JDK's
     * {@code HttpClient}, which fails on etcd's HTTP trailers.
     */
    private static String answer(String url, String body) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(url).toURL().openConnection();
        connection.setDoOutput(true);
        connection.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
        int status = connection.getResponseCode();
        try (InputStream in = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
            String answer = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            return status + " "
                    + IDS.matcher(answer)
                            .replaceAll("")
                            .replace(",\"details\":[]", "")
                            .replace(",}", "}");
        }
    }

    @Test
    void a_put_that_worked_does_not_say_error_and_needs_no_content_type() throws Exception {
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
    void bytes_may_lack_their_padding_or_be_fit_for_addresses() throws Exception {
        put("~~~?", "found");

        for (String key : List.of("fn5+Pw==", "fn5+Pw", "fn5-Pw==", "fn5-Pw")) {
            assertThat(member.post("/v3/kv/range", "{\"key\":\"" + key + "\"}").body())
                    .as(key)
                    .contains("\"count\":\"1\"")
                    .contains("\"key\":\"fn5+Pw==\"");
        }
    }

    @Test
    void old_names_of_the_api_mean_the_same() throws Exception {
        put("old", "name");

        for (String root : List.of("/v3", "/v3beta", "/v3alpha")) {
            assertThat(member.post(root + "/kv/range", "{\"key\":\"b2xk\"}").body())
                    .contains("bmFtZQ==");
        }
    }

    @Test
    void what_is_not_served_says_so() throws Exception {
        assertThat(member.post("/v3/no/such", "{}").statusCode()).isEqualTo(404);
        assertThat(member.get("/v3/kv/range").statusCode()).isEqualTo(501);
        assertThat(member.get("/v3/kv/range").body()).contains("\"code\":12");
    }

    @Test
    void pages_of_other_sites_may_call() throws Exception {
        HttpResponse<String> asked = member.send("OPTIONS", "/v3/kv/range", "");

        assertThat(asked.statusCode()).isEqualTo(200);
        assertThat(asked.body()).isEmpty();
        for (HttpResponse<String> response : List.of(asked, put("a", "b"), member.get("/version"))) {
            assertThat(response.headers().firstValue("access-control-allow-origin"))
                    .hasValue("*");
            assertThat(response.headers().firstValue("access-control-allow-headers"))
                    .hasValue("accept, content-type, authorization");
        }
    }

    @Test
    void a_request_beyond_the_limit_is_refused_and_its_connection_goes_on() throws Exception {
        assertThat(put("large", "x".repeat(MAX_REQUEST_BYTES)).body()).contains("etcdserver: request is too large");
        assertThat(put("larger", "x".repeat(MAX_REQUEST_BYTES + (1 << 20))).statusCode())
                .isEqualTo(429);
        assertThat(put("larger", "x".repeat(20 << 20)).statusCode()).isEqualTo(429);
        assertThat(put("small", "x").statusCode()).isEqualTo(200);
    }

    @Test
    void a_long_range_comes_whole() throws Exception {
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
    void a_call_ends_when_its_client_waits_no_longer() throws Exception {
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

    private static void awaitWaiting(int count) {
        String range = "{\"key\":\"" + base64("queue/") + "\",\"range_end\":\"" + base64("queue0") + "\"}";
        await().untilAsserted(() ->
                assertThat(member.post("/v3/kv/range", range).body()).contains("\"count\":\"" + count + "\""));
    }

    @Test
    void a_client_that_goes_away_gives_up_its_place_in_the_queue_for_a_lock() throws Exception {
        String lock = "{\"name\":\"" + base64("queue") + "\"}";
        assertThat(member.post("/v3/lock/lock", lock).statusCode()).isEqualTo(200);
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), member.port())) {
            socket.getOutputStream()
                    .write(("POST /v3/lock/lock HTTP/1.1\r\nHost: x\r\nContent-Length: " + lock.length() + "\r\n\r\n"
                                    + lock)
                            .getBytes(StandardCharsets.US_ASCII));
            awaitWaiting(2);
        }

        awaitWaiting(1);
    }
}
