package io.fairlead.client;

import java.net.URI;
import java.util.Map;

/**
 * A registered instance of a service, with its operator overrides applied.
 *
 * @param id unique within the service
 * @param host an IP address or host name
 * @param port the plaintext port; 0 if there is none
 * @param securePort the TLS port; 0 if there is none
 * @param status the effective status, such as {@code UP} or {@code DRAINING}
 * @param weight the relative share of requests
 * @param zone the availability zone; empty if there is none
 * @param metadata the instance's own key-value pairs
 * @param revision the store revision of its last change
 */
public record Instance(
        String id,
        String host,
        int port,
        int securePort,
        String status,
        double weight,
        String zone,
        Map<String, String> metadata,
        long revision) {
    /** Copies the metadata. */
    public Instance {
        metadata = Map.copyOf(metadata);
    }

    /** {@return whether it should receive requests: its status is {@code UP} and its weight is above 0} */
    public boolean isAvailable() {
        return status.equals("UP") && weight > 0;
    }

    /** {@return the base URL: {@code https://host:securePort} if it has a TLS port, otherwise {@code http://host:port}} */
    public URI uri() {
        String authority = host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
        return URI.create(
                securePort > 0
                        ? "https://" + authority + ":" + securePort
                        : "http://" + authority + (port > 0 ? ":" + port : ""));
    }
}
