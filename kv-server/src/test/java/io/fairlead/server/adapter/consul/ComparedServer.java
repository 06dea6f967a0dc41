package io.fairlead.server.adapter.consul;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.adapter.consul.RandomConsulRequests.Request;
import io.fairlead.server.common.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * One of the two servers in the differential test. Substitutes server-generated values (session IDs and indexes) into
 * requests, and normalizes them in responses.
 */
final class ComparedServer {
    private static final Pattern PLACEHOLDER = Pattern.compile("<(session|index) ([^>]*)>");
    private static final String UNKNOWN_SESSION = "00000000-0000-0000-0000-000000000000";

    private final Function<String, InetSocketAddress> addressForHost;
    private final List<String> sessions = new ArrayList<>();

    /** The last {@code X-Consul-Index} received for each host and path. */
    private final Map<String, Long> indexes = new HashMap<>();

    ComparedServer(Function<String, InetSocketAddress> addressForHost) {
        this.addressForHost = addressForHost;
    }

    /**
     * Sends a request and returns the normalized response: the status, relevant headers, the body, and whether the
     * index changed since the last identical request.
     */
    ObjectNode sendAndNormalize(Request request) {
        String path = fillPlaceholders(request.path());
        String[] parts = sendRawRequest(request.host(), request.method(), path, fillPlaceholders(request.body()));
        List<String> head = parts[0].lines().toList();
        ObjectNode response =
                Json.MAPPER.createObjectNode().put("status", head.get(0).split(" ", -1)[1]);
        for (String line : head.subList(1, head.size())) {
            String name = line.substring(0, line.indexOf(':')).toLowerCase(Locale.ROOT);
            String value = line.substring(name.length() + 1).strip();
            if (name.equals("x-consul-index")) {
                Long before = indexes.put(request.host() + " " + path, Long.parseLong(value));
                int change = before == null ? 0 : Long.compare(Long.parseLong(value), before);
                response.put(
                        "index", before == null ? "first" : change == 0 ? "same" : change > 0 ? "higher" : "lower");
            } else if (name.startsWith("x-consul-") || name.equals("content-type")) {
                response.put(name, value);
            }
        }
        if (request.path().equals("session/create")
                && response.path("status").asText().equals("200")) {
            sessions.add(parseJson(parts[1]).path("ID").asText());
        }
        // A Consul agent adds this prefix to errors that it forwards from a server.
        String text = parts[1].replace("rpc error making call: ", "");
        for (int i = 0; i < sessions.size(); i++) {
            text = text.replace(sessions.get(i), "session-" + i);
        }
        text = text.replaceAll("\"(Create|Modify)Index\": ?[1-9]\\d*", "\"$1Index\":1")
                .replaceAll("index \\d+ != \\d+", "index N != M");
        if (!response.path("content-type").asText().equals("application/json")) {
            return response.put("body", text);
        }
        JsonNode body = parseJson(text);
        // Consul's order of these lists is random, or a side effect of how it stores and filters them.
        if (request.path().startsWith("session/") && body.isArray()) {
            body = sortJsonArray(body, entry -> entry.path("ID").asText());
        } else if (request.path().matches("health/service/.*[?&]passing.*")) {
            body = sortJsonArray(
                    body,
                    entry -> entry.at("/Node/Node").asText() + " "
                            + entry.at("/Service/ID").asText());
        } else if (request.path().startsWith("health/checks/")) {
            body = sortJsonArray(body, ComparedServer::healthCheckSortKey);
        } else if (request.path().startsWith("agent/health/")
                && body.path("Checks").isArray()) {
            ((ObjectNode) body).set("Checks", sortJsonArray(body.get("Checks"), ComparedServer::healthCheckSortKey));
        } else if (request.path().startsWith("catalog/services")) {
            body.properties().forEach(service -> service.setValue(sortJsonArray(service.getValue(), JsonNode::asText)));
        }
        return response.set("body", body);
    }

    private static String healthCheckSortKey(JsonNode check) {
        return check.path("Node").asText() + " " + check.path("CheckID").asText();
    }

    private static JsonNode sortJsonArray(JsonNode array, Function<JsonNode, String> key) {
        return Json.MAPPER
                .createArrayNode()
                .addAll(array.valueStream().sorted(Comparator.comparing(key)).toList());
    }

    /** Destroys all sessions and forgets all indexes. */
    void resetSessionsAndIndexes(String host) {
        sessions.forEach(id -> sendRawRequest(host, "PUT", "session/destroy/" + id, ""));
        sessions.clear();
        indexes.clear();
    }

    /** Replaces {@code <session 0>} with the newest session, and {@code <index KEY>} with the key's ModifyIndex. */
    private String fillPlaceholders(String text) {
        return PLACEHOLDER.matcher(text).replaceAll(found -> {
            if (found.group(1).equals("session")) {
                int position = sessions.size() - 1 - Integer.parseInt(found.group(2));
                return position < 0 ? UNKNOWN_SESSION : sessions.get(position);
            }
            return parseJson(sendRawRequest("127.0.0.1", "GET", "kv/" + found.group(2), "")[1])
                    .at("/0/ModifyIndex")
                    .asText("0");
        });
    }

    private static JsonNode parseJson(String text) {
        try {
            return Json.MAPPER.readTree(text);
        } catch (JsonProcessingException e) {
            throw new AssertionError("not JSON: " + text, e);
        }
    }

    /**
     * Sends an HTTP request and returns the response's headers and body. Uses a raw socket, because Java 17's HTTP
     * client cannot choose its local address.
     */
    private String[] sendRawRequest(String host, String method, String path, String body) {
        InetSocketAddress server = addressForHost.apply(host);
        try (Socket socket = new Socket(server.getAddress(), server.getPort(), InetAddress.getByName(host), 0)) {
            socket.setSoTimeout(30_000);
            String request = "%s /v1/%s HTTP/1.0\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%s"
                    .formatted(method, path, body.getBytes(UTF_8).length, body);
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8).split("\r\n\r\n", 2);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
