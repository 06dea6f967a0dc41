package io.fairlead.chaos.registry;

import io.fairlead.server.service.registry.InstanceKey;

/** The APIs through which instances register and send heartbeats, and the requests of each. */
enum Api {
    NATIVE,
    EUREKA,
    /** The Consul API with a TTL check. An instance that misses the TTL becomes critical, and stays registered. */
    CONSUL,
    /** The Nacos API. An instance that misses its heartbeats first becomes unhealthy, and is removed later. */
    NACOS;

    static final String SERVICES = "/registry/v1/services/";
    static final String NACOS_INSTANCE = "/nacos/v1/ns/instance";

    private static final String NACOS_KNOWN = "10200";
    private static final int NACOS_REMOVAL_DELAY_SECONDS = 2;

    /** The identity of a service instance. All APIs list the instance under {@code id}. */
    record Identity(String service, String id, String host, int port) {
        String address() {
            return host + ":" + port;
        }

        String nativePath() {
            return SERVICES + service + "/instances/" + id.replace("#", "%23");
        }

        String eurekaPath() {
            return "/eureka/apps/" + service + "/" + id.replace("#", "%23");
        }

        String nacosQuery() {
            return "?serviceName=" + service + "&ip=" + host + "&port=" + port;
        }
    }

    Identity createInstanceIdentity(String service, int incarnation, String host, int port) {
        return new Identity(
                service, this == NACOS ? host + "#" + port + "#DEFAULT" : service + "-" + incarnation, host, port);
    }

    /** Directs a request of this API to a namespace. */
    Request inNamespace(String namespace, Request request) {
        if (namespace.equals(InstanceKey.DEFAULT_NAMESPACE)) {
            return request;
        }
        String target = switch (this) {
            case NATIVE -> request.target() + (request.target().contains("?") ? "&" : "?") + "namespace=" + namespace;
            case NACOS -> request.target() + "&namespaceId=" + namespace;
            case EUREKA, CONSUL -> "/ns/" + namespace + request.target();
        };
        return new Request(request.method(), target, request.body());
    }

    /** After how many seconds without a heartbeat an instance is removed; 0 for never. */
    int removalTimeoutSeconds(int ttlSeconds) {
        return this == CONSUL ? 0 : this == NACOS ? ttlSeconds + NACOS_REMOVAL_DELAY_SECONDS : ttlSeconds;
    }

    /** After how many seconds without a heartbeat an instance is unhealthy; 0 for never. */
    int unhealthyTimeoutSeconds(int ttlSeconds) {
        return this == CONSUL || this == NACOS ? ttlSeconds : 0;
    }

    Request registrationRequest(Identity identity, int ttlSeconds) {
        return switch (this) {
            case NATIVE ->
                new Request(
                        "PUT",
                        identity.nativePath(),
                        "{'host':'%s','port':%s,'ttlSeconds':%s}".formatted(identity.host, identity.port, ttlSeconds));
            case EUREKA ->
                new Request(
                        "POST",
                        "/eureka/apps/" + identity.service,
                        ("{'instance':{'app':'%s','instanceId':'%s','hostName':'%s','ipAddr':'%s','status':'UP',"
                                        + "'port':{'$':%s,'@enabled':'true'},'dataCenterInfo':{'name':'MyOwn'},"
                                        + "'leaseInfo':{'durationInSecs':%s}}}")
                                .formatted(
                                        identity.service,
                                        identity.id,
                                        identity.host,
                                        identity.host,
                                        identity.port,
                                        ttlSeconds));
            case CONSUL ->
                new Request(
                        "PUT",
                        "/v1/agent/service/register",
                        "{'Name':'%s','ID':'%s','Address':'%s','Port':%s,'Check':{'TTL':'%ss','Status':'passing'}}"
                                .formatted(identity.service, identity.id, identity.host, identity.port, ttlSeconds));
            case NACOS ->
                new Request(
                        "POST",
                        NACOS_INSTANCE + identity.nacosQuery() + "&metadata={\"preserved.heart.beat.timeout\":\""
                                + ttlSeconds * 1000 + "\",\"preserved.ip.delete.timeout\":\""
                                + removalTimeoutSeconds(ttlSeconds) * 1000 + "\"}");
        };
    }

    /** Registers an instance without heartbeats through the native API, with a TCP check that runs every second. */
    static Request probedRegistrationRequest(Identity identity, int failures, int leaveAfterSeconds) {
        String body = ("{'host':'%s','port':%s,'ttlSeconds':0,'check':{'kind':'tcp','intervalSeconds':1,"
                        + "'timeoutSeconds':1,'failures':%s,'leaveAfterSeconds':%s}}")
                .formatted(identity.host, identity.port, failures, leaveAfterSeconds);
        return new Request("PUT", identity.nativePath(), body);
    }

    Request heartbeatRequest(Identity identity) {
        return switch (this) {
            case NATIVE -> new Request("POST", identity.nativePath() + "/heartbeat");
            case EUREKA -> new Request("PUT", identity.eurekaPath());
            case CONSUL -> new Request("PUT", "/v1/agent/check/pass/service:" + identity.id);
            case NACOS -> new Request("PUT", NACOS_INSTANCE + "/beat" + identity.nacosQuery());
        };
    }

    boolean acknowledgesHeartbeat(Response response) {
        return response.isOk() && (this != NACOS || response.body().contains(NACOS_KNOWN));
    }

    Request deregistrationRequest(Identity identity) {
        return switch (this) {
            case NATIVE -> new Request("DELETE", identity.nativePath());
            case EUREKA -> new Request("DELETE", identity.eurekaPath());
            case CONSUL -> new Request("PUT", "/v1/agent/service/deregister/" + identity.id);
            case NACOS -> new Request("DELETE", NACOS_INSTANCE + identity.nacosQuery());
        };
    }

    /**
     * Returns whether deregistering clears the operator's settings. Nacos keeps them, because its clients deregister at
     * every shutdown.
     */
    boolean deregistrationClearsSettings() {
        return this != NACOS;
    }
}
