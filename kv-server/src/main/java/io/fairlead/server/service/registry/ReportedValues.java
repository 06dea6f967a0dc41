package io.fairlead.server.service.registry;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What an instance has reported about itself. {@link Overrides} can replace status, weight, zone and metadata.
 *
 * @param api through which it has registered
 * @param host see {@link Instance#host}
 * @param port see {@link Instance#port}
 * @param securePort see {@link Instance#securePort}
 * @param node see {@link Instance#node}
 * @param status see {@link Instance#status}
 * @param weight see {@link Instance#weight}
 * @param zone see {@link Instance#zone}
 * @param metadata see {@link Instance#metadata}
 * @param extras see {@link Instance#extras}
 */
public record ReportedValues(
        RegistrationApi api,
        String host,
        int port,
        int securePort,
        @Nullable NodeLink node,
        InstanceStatus status,
        double weight,
        String zone,
        Map<String, String> metadata,
        Map<String, String> extras) {
    private static final int MAX_PORT = 65535;

    /** Validates the values. */
    public ReportedValues {
        checkPort(port);
        checkPort(securePort);
        Instance.checkWeight(weight);
        if (host.isBlank()) {
            throw new IllegalArgumentException("the instance host is missing: set the field 'host'");
        }
    }

    private static void checkPort(int port) {
        if (port < 0 || port > MAX_PORT) {
            throw new IllegalArgumentException("the port must be from 0 to " + MAX_PORT + ", not " + port);
        }
    }
}
