package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;

/** Reads server-sent events, as a browser would. */
public final class EventStreamReader implements AutoCloseable {
    private final BufferedReader lines;

    /**
     * A server-sent event.
     *
     * @param name the event type, or empty if it has none
     * @param id the event ID, or empty if it has none
     */
    public record Event(String name, String id, String data) {
        /** Parses the event's data as JSON. */
        public JsonNode json() throws IOException {
            return new ObjectMapper().readTree(data);
        }
    }

    /** Opens an event stream on a member. {@code headers} holds alternating names and values. */
    public EventStreamReader(int port, String path, String... headers) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
        if (headers.length > 0) {
            request.headers(headers);
        }
        HttpResponse<java.io.InputStream> response = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .build()
                .send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
        lines = new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8));
        if (response.statusCode() != 200) {
            throw new IOException(response.statusCode() + ": " + lines.readLine());
        }
    }

    /** Waits for the next event and returns it. */
    public Event next() throws IOException {
        String name = "";
        String id = "";
        String data = "";
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            if (line.startsWith("event: ")) {
                name = line.substring(7);
            } else if (line.startsWith("id: ")) {
                id = line.substring(4);
            } else if (line.startsWith("data: ")) {
                data = line.substring(6);
            } else if (line.isEmpty() && !data.isEmpty()) {
                return new Event(name, id, data);
            }
        }
        throw new IOException("the server closed the event stream");
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }
}
