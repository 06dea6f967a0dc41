package io.fairlead.chaos.registry;

import static java.util.stream.Collectors.toCollection;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Looks up a service as the clients of each API do. */
final class Lookup {
    private Lookup() {}

    static Request request(Api api, String namespace, String service) {
        return api.inNamespace(
                namespace,
                new Request(
                        "GET",
                        switch (api) {
                            case NATIVE -> Api.SERVICES + service + "?available";
                            case EUREKA -> "/eureka/apps/" + service;
                            case CONSUL -> "/v1/health/service/" + service + "?passing";
                            case NACOS -> Api.NACOS_INSTANCE + "/list?healthyOnly=true&serviceName=" + service;
                        }));
    }

    /** Returns the addresses that a client would call after this response, which has status 200 or 404. */
    static Set<String> addresses(Api api, Response response) {
        if (!response.isOk()) {
            return Set.of();
        }
        JsonNode body = response.json();
        Stream<String> addresses = switch (api) {
            case NATIVE -> body.path("instances").valueStream().map(one -> address(one, "/host", "/port"));
            case EUREKA ->
                body.at("/application/instance")
                        .valueStream()
                        .filter(one -> one.path("status").asText().equals("UP"))
                        .map(one -> address(one, "/ipAddr", "/port/$"));
            case CONSUL -> body.valueStream().map(one -> address(one, "/Service/Address", "/Service/Port"));
            case NACOS -> body.path("hosts").valueStream().map(one -> address(one, "/ip", "/port"));
        };
        return addresses.collect(toCollection(TreeSet::new));
    }

    private static String address(JsonNode instance, String host, String port) {
        return instance.at(host).asText() + ":" + instance.at(port).asText();
    }
}
