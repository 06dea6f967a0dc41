package io.fairlead.server.service.webhook;

import static io.fairlead.server.AdapterSupport.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.fairlead.server.common.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;

/** A webhook receiver on loopback that records its requests, and can fail, stall or redirect. */
final class Receiver implements AutoCloseable {
    static final int STALL = 0;
    static final String SECRET_PATH = "/path-is-a-credential";

    final List<Delivery> attempts = new CopyOnWriteArrayList<>();
    volatile int status = 200;
    volatile String response = "";

    private final HttpServer server;
    private final List<HttpExchange> stalled = new ArrayList<>();

    record Delivery(String uri, Headers headers, String body, JsonNode json, int status) {
        String header(String name) {
            return String.valueOf(headers.getFirst(name));
        }

        /** The type and the document or service. */
        String summary() {
            return (json.path("type").asText() + " " + json.at("/data/document").asText()
                            + json.at("/data/service").asText())
                    .strip();
        }
    }

    Receiver() throws IOException {
        this(HttpServer.create());
    }

    private Receiver(HttpServer server) throws IOException {
        this.server = server;
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::handle);
        server.start();
    }

    static Receiver withTls(SSLContext context) throws IOException {
        HttpsServer server = HttpsServer.create();
        server.setHttpsConfigurator(new HttpsConfigurator(context));
        return new Receiver(server);
    }

    private synchronized void handle(HttpExchange exchange) throws IOException {
        int chosen = status;
        byte[] reply = response.getBytes(UTF_8);
        String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        attempts.add(new Delivery(
                exchange.getRequestURI().toString(),
                exchange.getRequestHeaders(),
                body,
                Json.MAPPER.readTree(body),
                chosen));
        if (chosen == STALL) {
            stalled.add(exchange);
            return;
        }
        try (exchange) {
            exchange.getResponseHeaders().add("Location", "/elsewhere");
            exchange.sendResponseHeaders(chosen, 0);
            exchange.getResponseBody().write(reply);
        }
    }

    synchronized void recover() {
        status = 200;
        stalled.forEach(HttpExchange::close);
    }

    String host() {
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    String url() {
        return (server instanceof HttpsServer ? "https://" : "http://") + host() + SECRET_PATH;
    }

    /** Waits for exactly these acknowledged events. Only an identical, immediate repetition is allowed. */
    void awaitEvents(String... expected) {
        eventually(() -> {
            List<Delivery> accepted =
                    attempts.stream().filter(one -> one.status == 200).toList();
            assertThat(IntStream.range(0, accepted.size())
                            .filter(i -> i == 0 || !accepted.get(i).body.equals(accepted.get(i - 1).body))
                            .mapToObj(i -> accepted.get(i).summary()))
                    .containsExactly(expected);
        });
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
