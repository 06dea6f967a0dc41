package io.fairlead.server.service.webhook;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * An entry of a queue. It is complete, so that each attempt sends the same, whichever member makes it.
 *
 * @param millis when it happened, in Unix time
 * @param queuedMillis when the leader found it; the time for retries counts from then
 * @param sentence for chat tools, with each name in backticks
 * @param data the exact names, and the link
 */
record WebhookEvent(String id, String type, long millis, long queuedMillis, String sentence, ObjectNode data) {
    WebhookEvent {
        Stream.of(id, type, sentence, data).forEach(Objects::requireNonNull);
    }

    WebhookEvent withId(String newId) {
        return new WebhookEvent(newId, type, millis, queuedMillis, sentence, data);
    }
}
