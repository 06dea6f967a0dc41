package io.fairlead.spring.cloud;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** The metadata by which tools such as Spring Boot Admin find Actuator. Entries that equal their defaults are left out. */
final class ManagementMetadata {
    private ManagementMetadata() {}

    static Map<String, String> of(Environment environment, boolean isSecure) {
        String port = environment.getProperty("local.management.port");
        if (port == null) {
            return Map.of();
        }
        Map<String, String> entries = new HashMap<>();
        String root;
        if (!port.equals(environment.getProperty("local.server.port"))) {
            entries.put("management.port", port);
            usesTls(environment, "management.server.ssl")
                    .filter(tls -> tls != isSecure)
                    .ifPresent(tls -> entries.put("management.scheme", tls ? "https" : "http"));
            ClientFactory.given(environment.getProperty("management.server.address"))
                    .filter(address -> !address.matches("[\\[\\]0.:]+"))
                    .ifPresent(address -> entries.put("management.address", address));
            root = environment.getProperty("management.server.base-path", "");
        } else if (environment.getClass().getSimpleName().contains("Reactive")) { // Its package differs in Boot 4.
            root = environment.getProperty("spring.webflux.base-path", "");
        } else {
            root = environment.getProperty("server.servlet.context-path", "") + "/"
                    + environment.getProperty("spring.mvc.servlet.path", "");
        }
        String path = "/" + root + "/" + environment.getProperty("management.endpoints.web.base-path", "/actuator");
        entries.put("management.context-path", path.replaceAll("/+", "/").replaceFirst("(?<=.)/$", ""));
        entries.remove("management.context-path", "/actuator");
        ClientFactory.given(environment.getProperty("management.endpoints.web.path-mapping.health"))
                .ifPresent(health -> entries.put("health.path", health));
        return entries;
    }

    /** Empty if no property below the prefix is set. */
    static Optional<Boolean> usesTls(Environment environment, String prefix) {
        Binder binder = Binder.get(environment);
        return binder.bind(prefix, Bindable.mapOf(String.class, Object.class)).isBound()
                ? Optional.of(binder.bind(prefix + ".enabled", Boolean.class).orElse(true))
                : Optional.empty();
    }
}
