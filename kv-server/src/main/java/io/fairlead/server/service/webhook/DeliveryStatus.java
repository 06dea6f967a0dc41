package io.fairlead.server.service.webhook;

import static java.util.Objects.requireNonNull;

/**
 * The stored results of a webhook. A repeated failure does not change it, so a dead receiver causes no writes.
 *
 * @param delivered the number of acknowledged events
 * @param dropped the number of events that exceeded a limit
 * @param lastDeliveryMillis in Unix time; 0 if there was none
 * @param failingSinceMillis in Unix time; 0 unless the last attempt failed
 * @param error why the last attempt failed; empty if it did not
 */
public record DeliveryStatus(
        long delivered, long dropped, long lastDeliveryMillis, long failingSinceMillis, String error) {
    static final DeliveryStatus NONE = new DeliveryStatus(0, 0, 0, 0, "");

    /** Checks the fields. */
    public DeliveryStatus {
        requireNonNull(error);
    }

    DeliveryStatus after(String newError, long newlyDropped, long nowMillis) {
        return newError.isEmpty()
                ? new DeliveryStatus(delivered + 1, dropped + newlyDropped, nowMillis, 0, "")
                : new DeliveryStatus(
                        delivered,
                        dropped + newlyDropped,
                        lastDeliveryMillis,
                        error.isEmpty() ? nowMillis : failingSinceMillis,
                        newError);
    }
}
