package io.fairlead.server.transport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.TestMember;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which requests from browsers, other clients and reverse proxies a member accepts by default. */
class BrowserPolicyTest {
    private static final String GET = "GET /version HTTP/1.1|";
    private static final String LOCAL = "Host: 127.0.0.1:PORT|";
    private static final String FOREIGN = LOCAL + "Origin: https://other.example|";
    private static final String REBOUND = GET + "Host: other.example:PORT|";
    private static final String BROWSER = "User-Agent: Mozilla/5.0 (X11)|Accept-Language: en|Accept-Encoding: gzip|";

    private static TestMember member;

    @BeforeAll
    static void start() throws IOException {
        member = new TestMember();
    }

    @AfterAll
    static void stop() throws IOException {
        member.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                GET + FOREIGN,
                GET + LOCAL + "Origin: null|",
                GET + LOCAL + "Origin: http://127.0.0.1:1|",
                GET + LOCAL + "Sec-Fetch-Site: cross-site|Sec-Fetch-Mode: no-cors|",
                GET + "Host: ops.example|Origin: https://ops.example.other.example|",
                GET + "Host: ops.example|Origin: https://ops.example:8443|Sec-Fetch-Site: same-site|",
                "OPTIONS /v3/kv/put HTTP/1.1|" + FOREIGN + "Access-Control-Request-Method: POST|",
                "POST /v3/kv/put HTTP/1.1|" + FOREIGN + "Content-Type: text/plain|Content-Length: 0|",
                "POST /etcdserverpb.KV/Put HTTP/1.1|" + FOREIGN + "Content-Type: application/grpc-web|",
                "GET /v3/watch HTTP/1.1|" + FOREIGN + "Upgrade: websocket|Connection: Upgrade|"
            })
    void cross_origin_requests_are_rejected(String request) throws IOException {
        assertThat(fetchStatusCode(request)).isEqualTo(403);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                REBOUND + BROWSER,
                REBOUND + "Origin: http://other.example:PORT|",
                REBOUND + "User-Agent: node|Accept-Language: *|Accept-Encoding: gzip|",
                REBOUND + BROWSER + "X-Forwarded-Host: localhost|X-Forwarded-Proto: https|",
                GET + "Host: other.example:1|" + BROWSER + "Connection: keep-alive|X-Forwarded-For: 10.0.0.1|",
                GET + "Host: localhost.other.example:PORT|" + BROWSER
            })
    void dns_rebinding_is_rejected(String request) throws IOException {
        assertThat(fetchStatusCode(request)).isEqualTo(421);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                REBOUND,
                REBOUND + "User-Agent: node|Accept-Language: *|Accept-Encoding: gzip|Sec-Fetch-Mode: cors|",
                REBOUND + "User-Agent: Mozilla/5.0 (Linux) PowerShell/7.4|",
                GET + LOCAL + BROWSER + "Origin: http://127.0.0.1:PORT|",
                GET + "Host: [::1]:PORT|" + BROWSER + "Origin: http://[::1]:PORT|",
                GET + "Host: localhost:PORT|" + BROWSER + "Sec-Fetch-Site: cross-site|Sec-Fetch-Mode: navigate|"
            })
    void non_browser_same_origin_and_navigation_requests_are_accepted(String request) throws IOException {
        assertThat(fetchStatusCode(request)).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                GET + "Host: ops.example|" + BROWSER + "Sec-Fetch-Site: none|",
                GET + "Host: ops.example|" + BROWSER + "Origin: https://ops.example|",
                GET + "Host: ops.example|" + BROWSER + "Origin: http://ops.example:8080|X-Forwarded-For: 10.0.0.1|",
                GET + "Host: ops.example:8080|" + BROWSER + "X-Forwarded-For: 10.0.0.1|",
                "GET /ui/main.js HTTP/1.1|" + LOCAL + "Origin: http://ops.example|",
                "GET /version HTTP/1.0|Host: ops.example|" + BROWSER,
                GET + "Host: upstream|" + BROWSER + "Origin: https://ops.example|Sec-Fetch-Site: same-origin|",
                GET + LOCAL + "Origin: https://ops.example|X-Forwarded-Host: ops.example:443, inner|",
                GET + LOCAL + "Origin: https://ops.example|Forwarded: for=10.0.0.1;host=\"ops.example\"|",
                GET + LOCAL + "Origin: http://ops.example|X-Fairlead-Origin: http://ops.example|"
            })
    void browsers_behind_a_reverse_proxy_are_served(String request) throws IOException {
        assertThat(fetchStatusCode(request)).isEqualTo(200);
    }

    private static int fetchStatusCode(String request) throws IOException {
        String head = (request + "|").replace("PORT", "" + member.port()).replace("|", "\r\n");
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), member.port())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(head.getBytes(ISO_8859_1));
            String line = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1)).readLine();
            return Integer.parseInt(line.split(" ", -1)[1]);
        }
    }
}
