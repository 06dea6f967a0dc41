package io.fairlead.chaos.registry;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.common.Json;

/**
 * The response to a {@link Request}.
 *
 * @param status 0 if there was none in time
 * @param sentAt when the request was sent
 */
record Response(int status, String body, long sentAt) {
    boolean isOk() {
        return status / 100 == 2;
    }

    /** Whether the request may or may not have taken effect, or may still do so. */
    boolean isOutcomeUnknown() {
        return status == 0 || status >= 500;
    }

    JsonNode json() {
        try {
            return Json.MAPPER.readTree(body);
        } catch (JsonProcessingException e) {
            throw new AssertionError("the response is not JSON: " + body, e);
        }
    }

    @Override
    public String toString() {
        return status + " " + body.strip();
    }
}
