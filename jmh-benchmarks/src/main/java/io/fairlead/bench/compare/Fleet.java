package io.fairlead.bench.compare;

/**
 * Builds the registry requests for a fleet of numbered service instances, each with a zone and three metadata entries.
 */
record Fleet(String prefix, int perService) {
    String service(int number) {
        return prefix + "-" + number / perService;
    }

    private String path(int number, int generation) {
        return "/registry/v1/services/" + service(number) + "/instances/" + id(number, generation);
    }

    private static String id(int number, int generation) {
        return (char) ('a' + generation) + "-" + number;
    }

    private static String host(int number) {
        return "10." + ((number >> 16) & 255) + "." + ((number >> 8) & 255) + "." + (number & 255);
    }

    private static String metadata(int number) {
        return "{\"version\":\"1." + number % 7 + ".0\",\"team\":\"team-" + number % 40 + "\",\"port\":\"8081\"}";
    }

    /** Returns a registration request. The instance has no health check, so nothing connects to its address. */
    BlockingHttp.Request register(int number, int generation) {
        return new BlockingHttp.Request(
                "PUT",
                path(number, generation),
                "{\"host\":\"" + host(number) + "\",\"port\":8080,\"zone\":\"z" + number % 3
                        + "\",\"ttlSeconds\":86400,\"metadata\":" + metadata(number) + "}");
    }

    BlockingHttp.Request deregister(int number) {
        return new BlockingHttp.Request("DELETE", path(number, 0), "");
    }

    BlockingHttp.Request heartbeat(int number) {
        return new BlockingHttp.Request("POST", path(number, 0) + "/heartbeat", "");
    }

    BlockingHttp.Request get(int number) {
        return new BlockingHttp.Request("GET", path(number, 0), "");
    }

    BlockingHttp.Request lookUp(int number) {
        return new BlockingHttp.Request("GET", "/registry/v1/services/" + service(number) + "?available", "");
    }

    BlockingHttp.Request registerInConsul(int number) {
        return new BlockingHttp.Request(
                "PUT",
                "/v1/catalog/register",
                "{\"Node\":\"" + id(number, 0) + "\",\"Address\":\"" + host(number) + "\",\"Service\":{\"Service\":\""
                        + service(number) + "\",\"Port\":8080,\"Meta\":" + metadata(number) + "}}");
    }

    BlockingHttp.Request deregisterInConsul(int number) {
        return new BlockingHttp.Request("PUT", "/v1/catalog/deregister", "{\"Node\":\"" + id(number, 0) + "\"}");
    }
}
