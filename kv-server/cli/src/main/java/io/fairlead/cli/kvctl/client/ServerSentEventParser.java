package io.fairlead.cli.kvctl.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.common.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Flow;
import java.util.function.Consumer;

/** Parses server-sent events whose IDs are revisions, and passes on each revision only when it is complete. */
final class ServerSentEventParser implements Flow.Subscriber<String> {
    private final Consumer<JsonNode> listener;
    private final List<JsonNode> pendingEvents = new ArrayList<>();
    private volatile long lastId;
    private long pendingId;
    private boolean isError;

    ServerSentEventParser(long lastId, Consumer<JsonNode> listener) {
        this.lastId = lastId;
        this.listener = listener;
    }

    /** The last revision that the listener has received. */
    long lastId() {
        return lastId;
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
        pendingEvents.clear(); // The new stream repeats an incomplete revision.
        pendingId = 0;
        subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(String line) {
        if (line.startsWith("event: ")) {
            isError = line.equals("event: error"); // The stream ends, and the next request fails with the reason.
        } else if (line.startsWith("id: ")) {
            pendingId = Long.parseLong(line.substring("id: ".length()));
        } else if (line.startsWith("data: ") && !isError) {
            try {
                pendingEvents.add(Json.MAPPER.readTree(line.substring("data: ".length())));
            } catch (JsonProcessingException e) {
                pendingId = 0; // The connection broke within this line.
            }
        } else if (line.isEmpty() && pendingId > 0) {
            pendingEvents.forEach(listener);
            pendingEvents.clear();
            lastId = pendingId;
            pendingId = 0;
        }
    }

    @Override
    public void onError(Throwable failure) {
        // The HTTP request reports this failure to its caller.
    }

    @Override
    public void onComplete() {
        // Nothing to do: the HTTP request returns when the stream ends.
    }
}
