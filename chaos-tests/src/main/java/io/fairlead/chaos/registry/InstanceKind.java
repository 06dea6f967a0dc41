package io.fairlead.chaos.registry;

/** How an instance registers, and how the registry learns that it is alive. */
enum InstanceKind {
    NATIVE(Api.NATIVE),
    EUREKA(Api.EUREKA),
    NACOS(Api.NACOS),
    CONSUL(Api.CONSUL),
    /** It sends no heartbeats, and has a TCP check. */
    PROBED(Api.NATIVE);

    private final Api api;

    InstanceKind(Api api) {
        this.api = api;
    }

    Api api() {
        return api;
    }
}
