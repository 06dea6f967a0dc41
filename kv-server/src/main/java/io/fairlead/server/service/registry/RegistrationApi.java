package io.fairlead.server.service.registry;

import java.util.Locale;

/** The API through which an instance has registered. */
public enum RegistrationApi {
    /** The native API, or a direct write of the instance's key. */
    HTTP,
    /** Eureka's API. */
    EUREKA,
    /** Consul's agent or catalog API. */
    CONSUL,
    /** Nacos's HTTP or gRPC API. */
    NACOS,
    /** A znode of Curator or Dubbo. */
    ZOOKEEPER;

    private final String text = name().toLowerCase(Locale.ROOT);

    /** The name in lower case, as the native API spells it. */
    public String text() {
        return text;
    }

    /** Whether clients report the health of a probed instance, which applies until the first probe. */
    boolean reportsProbedHealth() {
        return this == NACOS;
    }
}
