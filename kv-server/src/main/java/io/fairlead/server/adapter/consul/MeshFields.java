package io.fairlead.server.adapter.consul;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.common.Json;
import java.util.List;
import java.util.Set;

/**
 * The fields {@code Kind}, {@code Proxy} and {@code Connect} of a service that is written into the catalog. Consul's
 * catalog only stores them, and so does this one. Each value is copied with its type, because one value of another type
 * would keep clients from decoding a whole list.
 */
final class MeshFields {
    private static final List<String> PROXY_TEXTS =
            List.of("DestinationServiceName", "DestinationServiceID", "LocalServiceAddress");
    private static final List<String> UPSTREAM_TEXTS =
            List.of("DestinationType", "DestinationName", "Datacenter", "LocalBindAddress");
    private static final Set<String> PROXY =
            UnsupportedInput.normalized(String.join(" ", PROXY_TEXTS) + " LocalServicePort Config Upstreams");
    private static final Set<String> UPSTREAM =
            UnsupportedInput.normalized(String.join(" ", UPSTREAM_TEXTS) + " LocalBindPort Config");
    private static final Set<String> CONNECT = UnsupportedInput.normalized("Native");

    private MeshFields() {}

    /** Returns those of the fields that a service sets. */
    static ObjectNode of(JsonBody service) {
        ObjectNode json = Json.MAPPER.createObjectNode();
        String kind = service.get("Kind").text();
        if (!kind.isEmpty()) {
            json.put("Kind", kind);
        }
        JsonBody proxy = service.get("Proxy");
        if (kind.equals("connect-proxy")
                && proxy.get("DestinationServiceName").text().isEmpty()) {
            throw new WebException(500, "Proxy.DestinationServiceName must be non-empty for Connect proxy services");
        }
        if (!UnsupportedInput.isEmpty(proxy)) {
            json.set("Proxy", proxy(proxy));
        }
        UnsupportedInput.checkOthers(service.get("Connect"), CONNECT);
        if (service.get("Connect").get("Native").asBoolean()) {
            json.putObject("Connect").put("Native", true);
        }
        return json;
    }

    private static ObjectNode proxy(JsonBody body) {
        UnsupportedInput.checkOthers(body, PROXY);
        ObjectNode json = copy(body, PROXY_TEXTS, "LocalServicePort");
        ArrayNode upstreams = Json.MAPPER.createArrayNode();
        for (JsonBody upstream : body.get("Upstreams").elements()) {
            UnsupportedInput.checkOthers(upstream, UPSTREAM);
            upstreams.add(copy(upstream, UPSTREAM_TEXTS, "LocalBindPort"));
        }
        return upstreams.isEmpty() ? json : json.set("Upstreams", upstreams);
    }

    private static ObjectNode copy(JsonBody body, List<String> texts, String port) {
        ObjectNode json = Json.MAPPER.createObjectNode();
        for (String field : texts) {
            if (!body.get(field).text().isEmpty()) {
                json.put(field, body.get(field).text());
            }
        }
        if (body.get(port).asInt(0) != 0) {
            json.put(port, body.get(port).asInt(0));
        }
        if (!body.get("Config").asObject().isEmpty()) {
            json.set("Config", body.get("Config").asObject());
        }
        return json;
    }
}
