package io.fairlead.bench.compare;

/**
 * Builds the registry requests for a fleet of numbered service instances, each with a zone and three metadata entries.
 */
record Fleet(String prefix, int perService) {
    String serviceName(int number) {
        return prefix + "-" + number / perService;
    }

    private String instanceUrlPath(int number, int generation) {
        return "/registry/v1/services/" + serviceName(number) + "/instances/" + instanceId(number, generation);
    }

    private static String instanceId(int number, int generation) {
        return (char) ('a' + generation) + "-" + number;
    }

    private static String instanceHost(int number) {
        return "10." + ((number >> 16) & 255) + "." + ((number >> 8) & 255) + "." + (number & 255);
    }

    private static String instanceMetadataJson(int number) {
        return "{\"version\":\"1." + number % 7 + ".0\",\"team\":\"team-" + number % 40 + "\",\"port\":\"8081\"}";
    }

    /** Returns a registration request. The instance has no health check, so nothing connects to its address. */
    BlockingHttp.Request buildRegisterRequest(int number, int generation) {
        return new BlockingHttp.Request(
                "PUT",
                instanceUrlPath(number, generation),
                "{\"host\":\"" + instanceHost(number) + "\",\"port\":8080,\"zone\":\"z" + number % 3
                        + "\",\"ttlSeconds\":86400,\"metadata\":" + instanceMetadataJson(number) + "}");
    }

    BlockingHttp.Request buildDeregisterRequest(int number) {
        return new BlockingHttp.Request("DELETE", instanceUrlPath(number, 0), "");
    }

    BlockingHttp.Request buildHeartbeatRequest(int number) {
        return new BlockingHttp.Request("POST", instanceUrlPath(number, 0) + "/heartbeat", "");
    }

    BlockingHttp.Request buildGetInstanceRequest(int number) {
        return new BlockingHttp.Request("GET", instanceUrlPath(number, 0), "");
    }

    BlockingHttp.Request buildServiceLookupRequest(int number) {
        return new BlockingHttp.Request("GET", "/registry/v1/services/" + serviceName(number) + "?available", "");
    }

    BlockingHttp.Request buildConsulRegisterRequest(int number) {
        return new BlockingHttp.Request(
                "PUT",
                "/v1/catalog/register",
                "{\"Node\":\"" + instanceId(number, 0) + "\",\"Address\":\"" + instanceHost(number)
                        + "\",\"Service\":{\"Service\":\"" + serviceName(number) + "\",\"Port\":8080,\"Meta\":"
                        + instanceMetadataJson(number) + "}}");
    }

    BlockingHttp.Request buildConsulDeregisterRequest(int number) {
        return new BlockingHttp.Request(
                "PUT", "/v1/catalog/deregister", "{\"Node\":\"" + instanceId(number, 0) + "\"}");
    }

    BlockingHttp.Request buildConsulLookupRequest(int number) {
        return new BlockingHttp.Request("GET", "/v1/health/service/" + serviceName(number) + "?passing", "");
    }
}
