package io.fairlead.server.api.http;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP response.
 *
 * @param status the HTTP status code
 * @param headers additional headers
 * @param contentType the content type; empty if there is no body
 * @param content the body
 * @param events starts sending the body of a streaming response; otherwise null
 */
public record WebResponse(
        int status,
        Map<String, String> headers,
        String contentType,
        HttpBody content,
        @Nullable Consumer<EventSink> events) {
    /** The content type of JSON. */
    public static final String JSON = "application/json";

    /** The content type of server-sent events. */
    public static final String EVENTS = "text/event-stream";

    private static final String TEXT = "text/plain; charset=utf-8";

    /** Creates a response with a body. */
    public static WebResponse of(int status, String contentType, HttpBody content) {
        return new WebResponse(status, Map.of(), contentType, content, null);
    }

    /** Creates a JSON response. */
    public static WebResponse json(int status, String json) {
        return of(status, JSON, HttpBody.of(json));
    }

    /** Creates a plain-text response. */
    public static WebResponse text(int status, String text) {
        return of(status, TEXT, HttpBody.of(text));
    }

    /** Creates a response without a body. */
    public static WebResponse empty(int status) {
        return of(status, "", HttpBody.NONE);
    }

    /** Creates a server-sent events response. */
    public static WebResponse events(Consumer<EventSink> events) {
        return new WebResponse(200, Map.of("cache-control", "no-store"), EVENTS, HttpBody.NONE, events);
    }

    /** Returns a copy with another body. */
    public WebResponse withContent(HttpBody body) {
        return new WebResponse(status, headers, contentType, body, events);
    }

    /** Returns a copy with the header set. */
    public WebResponse withHeader(String header, String value) {
        Map<String, String> more = new LinkedHashMap<>(headers);
        more.put(header, value);
        return new WebResponse(status, more, contentType, content, events);
    }

    /** Returns this response without the header. */
    public WebResponse withoutHeader(String header) {
        if (!headers.containsKey(header)) {
            return this;
        }
        Map<String, String> fewer = new LinkedHashMap<>(headers);
        fewer.remove(header);
        return new WebResponse(status, fewer, contentType, content, events);
    }

    /** Returns this response as a completed stage. */
    public CompletionStage<WebResponse> toFuture() {
        return CompletableFuture.completedFuture(this);
    }
}
