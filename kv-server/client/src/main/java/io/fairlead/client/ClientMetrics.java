package io.fairlead.client;

import java.time.Duration;

/**
 * Receives measurements of a client, to pass them to a metrics library. For gauges, read {@link
 * FairleadClient#status}. The methods are called on the client's threads and the caller's, and must neither block nor
 * throw.
 */
public interface ClientMetrics {
    /** Discards all measurements. */
    ClientMetrics NONE = new ClientMetrics() {};

    /**
     * Called after each request to a member.
     *
     * @param operation {@code subscribe}, {@code register}, {@code heartbeat}, {@code deregister}, {@code list} or
     *     {@code decrypt}
     * @param isSuccess whether the member served it
     * @param duration the time until the response or failure
     */
    default void onRequest(String operation, boolean isSuccess, Duration duration) {}

    /** Called when the client has applied changes to its view. */
    default void onUpdate() {}

    /**
     * Called when a load balancer starts to avoid an instance.
     *
     * @param service the name of the instance's service
     */
    default void onInstanceAvoided(String service) {}
}
