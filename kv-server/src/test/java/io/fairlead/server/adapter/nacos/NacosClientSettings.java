package io.fairlead.server.adapter.nacos;

import java.util.Map;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Configures the Nacos Java client for a test class. The client uses the member's client port for gRPC, and gets request
 * timeouts that are long enough for an overloaded machine.
 */
public final class NacosClientSettings implements BeforeAllCallback, AfterAllCallback {
    private static final Map<String, String> PROPERTIES = Map.of(
            "nacos.server.grpc.port.offset", "0",
            "namingRequestTimeout", "60000",
            "configRequestTimeout", "60000");

    @Override
    public void beforeAll(ExtensionContext context) {
        PROPERTIES.forEach(System::setProperty);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        PROPERTIES.keySet().forEach(System::clearProperty);
    }
}
