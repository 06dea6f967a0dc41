package io.fairlead.server.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.MemoryBudget.Use;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HttpAdmissionTest {
    private static TestMember member;
    private static HttpTester http;

    @BeforeAll
    static void start() throws IOException {
        member = new TestMember("--cors", "https://ops.example");
        http = new HttpTester(member.port());
    }

    @AfterAll
    static void stop() throws IOException {
        member.close();
    }

    private static Socket connectAndSend(String text) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), member.port());
        socket.setSoTimeout(60_000);
        socket.getOutputStream().write(text.getBytes(UTF_8));
        return socket;
    }

    private static String fetchRawResponse(String head) throws IOException {
        try (Socket socket = connectAndSend(head + "\r\nHost: localhost\r\nConnection: close\r\n\r\n")) {
            BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            StringBuilder response = new StringBuilder();
            for (String line = in.readLine(); line != null; line = line.startsWith("{") ? null : in.readLine()) {
                response.append(line).append('\n');
            }
            return response.toString();
        }
    }

    @Test
    void long_url_or_header_is_rejected_with_the_name_of_the_limit() throws IOException {
        String filler = "x".repeat((2 << 20) + 1);

        assertThat(fetchRawResponse("GET /" + filler + " HTTP/1.1")).contains(" 414 ", "http_request_line_bytes");
        assertThat(fetchRawResponse("GET /version HTTP/1.1\r\nX: " + filler)).contains(" 431 ", "http_header_bytes");
    }

    @Test
    void announced_length_above_the_limit_is_rejected_before_the_body_arrives() throws IOException {
        String length = " HTTP/1.1\r\nContent-Length: 100000000";

        assertThat(fetchRawResponse("PUT /config/v1/documents/a" + length)).contains(" 413 ");
        try (Socket socket = connectAndSend("POST /v3/kv/put" + length + "\r\nHost: localhost\r\n\r\n")) {
            assertThat(new String(socket.getInputStream().readNBytes(12), UTF_8))
                    .isEqualTo("HTTP/1.1 429");
        }
    }

    @Test
    void malformed_query_is_rejected_without_being_quoted() throws IOException {
        assertThat(fetchRawResponse("GET /v1/kv/a?token=me:secret%zz HTTP/1.1"))
                .contains(" 400 ")
                .doesNotContain("secret");
    }

    @Test
    void body_is_limited_after_decompression() throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (GZIPOutputStream zip = new GZIPOutputStream(compressed)) {
            zip.write(new byte[9 << 20]);
        }

        var response = http.send("PUT", "/config/v1/documents/a", compressed.toByteArray(), "Content-Encoding", "gzip");

        assertThat(response.status()).isEqualTo(413);
        assertThat(response.body()).contains("request_bytes");
    }

    @Test
    void incomplete_requests_use_memory_only_for_received_bytes_and_do_not_block_others() throws IOException {
        MemoryBudget budget = member.replica().memory();
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < 40; i++) {
                String target = i % 2 == 0 ? "PUT /v1/kv/a" : "POST /v3/kv/put";
                sockets.add(connectAndSend(target + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2000000\r\n\r\n"));
            }
            sockets.add(connectAndSend("GET /version HTTP/1.1\r\nX: " + "x".repeat(50_000)));
            await().until(() -> budget.bytes(Use.REQUESTS) >= 50_000);

            assertThat(http.send("PUT", "/v1/kv/b", "x".repeat(400_000)).status())
                    .isEqualTo(200);
            assertThat(http.send("GET", "/v1/kv/b?raw").body()).hasSize(400_000);
            assertThat(budget.bytes(Use.REQUESTS)).isLessThan(1 << 20);
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
        await().until(() -> budget.bytes(Use.REQUESTS) + budget.bytes(Use.RESPONSES) == 0);
    }

    /** Netty responds with 431 to headers that are slightly too large, and closes the connection for larger ones. */
    @ParameterizedTest
    @ValueSource(ints = {135, 170})
    void http2_headers_above_the_limit_are_counted(int frames) throws IOException {
        long before = TransportLimits.HTTP2_HEADERS.timesExceeded();
        ByteBuffer out = ByteBuffer.allocate(3 << 20);
        out.putInt(Http2FrameTypes.SETTINGS).put((byte) 0).putInt(0);
        for (int i = 0; i < frames; i++) {
            // One header field per frame: a literal name "x", and a value of 127 + 125 * 128 bytes.
            byte[] field = Arrays.copyOf(new byte[] {0, 1, 'x', 127, (byte) 128, 125}, 6 + 16_127);
            Arrays.fill(field, 6, field.length, (byte) 'v');
            out.putInt(field.length << 8 | (i == 0 ? Http2FrameTypes.HEADERS : Http2FrameTypes.CONTINUATION))
                    .put((byte) (i == frames - 1 ? Http2Flags.END_HEADERS : 0))
                    .putInt(1)
                    .put(field);
        }

        try (Socket socket = connectAndSend("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")) {
            // The server may close the connection before everything is written.
            var unused = catchThrowable(() -> socket.getOutputStream().write(out.array(), 0, out.position()));
            await().pollInterval(Duration.ofMillis(5))
                    .untilAsserted(() -> assertThat(TransportLimits.HTTP2_HEADERS.timesExceeded())
                            .isEqualTo(before + 1));
        }
    }

    @Test
    void rejected_origin_is_named_in_escaped_and_shortened_form() {
        var response = http.send("POST", "/v3/kv/range", "{}", "Origin", "https://a.example/<b>" + "x".repeat(5_000));

        assertThat(response.status()).isEqualTo(403);
        assertThat(response.body())
                .contains("https://a.example/%3Cb%3Exx", "--cors")
                .hasSizeLessThan(500);
    }
}
