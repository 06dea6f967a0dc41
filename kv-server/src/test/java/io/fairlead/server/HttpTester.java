package io.fairlead.server;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** A blocking HTTP client for tests. */
public final class HttpTester {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String root;
    private final Duration timeout;

    /** Creates a client for the member on the given loopback port. */
    public HttpTester(int port) {
        this(port, Duration.ofSeconds(60));
    }

    /** Creates a client for the member on the given loopback port, with a custom response timeout. */
    public HttpTester(int port, Duration timeout) {
        this.root = "http://127.0.0.1:" + port;
        this.timeout = timeout;
    }

    /** The status, body and headers of an HTTP response. */
    public record HttpResult(int status, String body, java.net.http.HttpHeaders headers) {
        /** Parses the body as JSON. */
        public JsonNode json() {
            try {
                return MAPPER.readTree(body);
            } catch (IOException e) {
                throw new UncheckedIOException(body, e);
            }
        }
    }

    /** Sends a request without a body. */
    public HttpResult send(String method, String path) {
        return send(method, path, "");
    }

    /** Sends a request with a text body. The {@code headers} alternate between names and values. */
    public HttpResult send(String method, String path, String body, String... headers) {
        return send(method, path, body.getBytes(StandardCharsets.UTF_8), headers);
    }

    /** Sends a request with a binary body. The {@code headers} alternate between names and values. */
    public HttpResult send(String method, String path, byte[] body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(root + path))
                .timeout(timeout)
                .method(
                        method,
                        body.length == 0
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofByteArray(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        try {
            // The request timeout applies only until the response headers arrive, so reading the body needs its own
            // timeout.
            HttpResponse<String> response = client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                    .get(timeout.toMillis() * 2, TimeUnit.MILLISECONDS);
            return new HttpResult(response.statusCode(), response.body(), response.headers());
        } catch (ExecutionException e) {
            throw new UncheckedIOException(e.getCause() instanceof IOException cause ? cause : new IOException(e));
        } catch (TimeoutException e) {
            throw new UncheckedIOException(new IOException("the response does not end: " + method + " " + path, e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Opens a stream of server-sent events. */
    public EventStream openEventStream(String path, String... headers) {
        return openEventStream(HttpRequest.newBuilder(URI.create(root + path)), headers);
    }

    /** Opens a stream of server-sent events with a POST request. */
    public EventStream postForEvents(String path, String body, String... headers) {
        return openEventStream(
                HttpRequest.newBuilder(URI.create(root + path)).POST(HttpRequest.BodyPublishers.ofString(body)),
                headers);
    }

    private EventStream openEventStream(HttpRequest.Builder request, String... headers) {
        request.header("Accept", "text/event-stream");
        if (headers.length > 0) {
            request.headers(headers);
        }
        BlockingQueue<Event> received = new LinkedBlockingQueue<>();
        CompletableFuture<HttpResponse<Stream<String>>> response =
                client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofLines());
        HttpResponse<Stream<String>> opened =
                response.orTimeout(60, TimeUnit.SECONDS).join();
        if (opened.statusCode() != 200) {
            throw new IllegalStateException(
                    opened.statusCode() + " " + opened.body().toList());
        }
        Thread reader = new Thread(() -> readEvents(opened.body(), received), "events");
        reader.setDaemon(true);
        reader.start();
        return new EventStream(received, opened.body());
    }

    private static void readEvents(Stream<String> lines, BlockingQueue<Event> received) {
        String id = "";
        String kind = "message";
        String data = "";
        try (lines) {
            for (String line : (Iterable<String>) lines::iterator) {
                if (line.startsWith("id: ")) {
                    id = line.substring(4);
                } else if (line.startsWith("event: ")) {
                    kind = line.substring(7);
                } else if (line.startsWith("data: ")) {
                    data += line.substring(6);
                } else if (line.isEmpty() && !data.isEmpty()) {
                    received.add(new Event(id, kind, data));
                    data = "";
                }
            }
        } catch (UncheckedIOException e) {
            received.add(new Event(id, "closed", "{}"));
        }
    }

    /** A server-sent event, with the most recent event ID of its stream. */
    public record Event(String id, String kind, String data) {
        /** Parses the event's data as JSON. */
        public JsonNode json() {
            return new HttpResult(200, data, java.net.http.HttpHeaders.of(java.util.Map.of(), (a, b) -> true)).json();
        }
    }

    /** An open stream of server-sent events. */
    public record EventStream(BlockingQueue<Event> received, Stream<String> body) implements AutoCloseable {
        /** Waits for the next event and returns it. */
        public Event next() throws InterruptedException {
            Event event = received.poll(60, TimeUnit.SECONDS);
            if (event == null) {
                throw new AssertionError("timed out waiting for an event");
            }
            return event;
        }

        @Override
        public void close() {
            body.close();
        }
    }
}
