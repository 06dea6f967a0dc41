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

/** Asks a member over HTTP, as curl would. */
public final class HttpTester {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String root;
    private final Duration patience;

    /** Of the member at a port of this machine. */
    public HttpTester(int port) {
        this(port, Duration.ofSeconds(60));
    }

    /** As above, but waits no longer than this for an answer. */
    public HttpTester(int port, Duration patience) {
        this.root = "http://127.0.0.1:" + port;
        this.patience = patience;
    }

    /** What came back. */
    public record Answer(int status, String body, java.net.http.HttpHeaders headers) {
        /** The body as JSON. */
        public JsonNode json() {
            try {
                return MAPPER.readTree(body);
            } catch (IOException e) {
                throw new UncheckedIOException(body, e);
            }
        }
    }

    /** Sends a request without a body. */
    public Answer send(String method, String path) {
        return send(method, path, "");
    }

    /** Sends a request; {@code headers} are names and values in turn. */
    public Answer send(String method, String path, String body, String... headers) {
        return send(method, path, body.getBytes(StandardCharsets.UTF_8), headers);
    }

    /** Sends a request with a file; {@code headers} are names and values in turn. */
    public Answer send(String method, String path, byte[] body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(root + path))
                .timeout(patience)
                .method(
                        method,
                        body.length == 0
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofByteArray(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        try {
            // The request's own timeout ends with the response headers, so an endless body needs another.
            HttpResponse<String> response = client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                    .get(patience.toMillis() * 2, TimeUnit.MILLISECONDS);
            return new Answer(response.statusCode(), response.body(), response.headers());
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
    public Events events(String path, String... headers) {
        return events(HttpRequest.newBuilder(URI.create(root + path)), headers);
    }

    /** Opens a stream of server-sent events with a POST request. */
    public Events postForEvents(String path, String body, String... headers) {
        return events(
                HttpRequest.newBuilder(URI.create(root + path)).POST(HttpRequest.BodyPublishers.ofString(body)),
                headers);
    }

    private Events events(HttpRequest.Builder request, String... headers) {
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
        Thread reader = new Thread(() -> read(opened.body(), received), "events");
        reader.setDaemon(true);
        reader.start();
        return new Events(received, opened.body());
    }

    private static void read(Stream<String> lines, BlockingQueue<Event> received) {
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

    /** One event, and the last id that had come then. */
    public record Event(String id, String kind, String data) {
        /** Its data as JSON. */
        public JsonNode json() {
            return new Answer(200, data, java.net.http.HttpHeaders.of(java.util.Map.of(), (a, b) -> true)).json();
        }
    }

    /** A stream of events under way. */
    public record Events(BlockingQueue<Event> received, Stream<String> body) implements AutoCloseable {
        /** The next one; waits for it. */
        public Event next() throws InterruptedException {
            Event event = received.poll(60, TimeUnit.SECONDS);
            if (event == null) {
                throw new AssertionError("no event came");
            }
            return event;
        }

        @Override
        public void close() {
            body.close();
        }
    }
}
