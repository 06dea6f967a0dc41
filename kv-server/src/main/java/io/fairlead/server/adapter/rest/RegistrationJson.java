package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.service.registry.Check;
import io.fairlead.server.service.registry.ConsulAttributes;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceBuilder;
import io.fairlead.server.service.registry.InstanceJson;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.NodeLink;
import io.fairlead.server.service.registry.RegistrationApi;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The body of a registration. It may be a response that the client has changed and sent back. */
final class RegistrationJson {
    /**
     * The fields accepted in a registration. Response fields are included, so that a client can send back what it read.
     */
    private static final List<String> FIELDS = List.of(
            "host",
            "port",
            "securePort",
            "status",
            "weight",
            "zone",
            "metadata",
            "ttlSeconds",
            "check",
            "checks",
            "namespace",
            "group",
            "service",
            "id",
            "override",
            "overrides",
            "reported",
            "healthy",
            "extras",
            "registeredMillis",
            "upMillis",
            "change",
            "effectiveStatus",
            "protocol",
            "silence",
            "silent",
            "node",
            "nodeDown",
            "consulTags",
            "available",
            "revision");

    /** Callers could not build an address from such a host. An IPv6 address has two colons or more. */
    private static final Pattern NOT_A_HOST = Pattern.compile("[/\\s]|^[^:]*:[^:]*$|]:");

    private static final Pattern PLAIN_HOST = Pattern.compile("[\\w.-]*+");

    private static final Pattern ADDRESS = Pattern.compile(
            "(?:(?<scheme>https?)://)?(?:\\[(?<v6>[^]/\\s]+)]|(?<host>[^:/@\\s]+))(?::(?<port>\\d{1,5}))?/?");

    /** The TTL of an instance that specifies none. */
    private static final long DEFAULT_TTL_SECONDS = 30;

    /** Without {@link #checks}. */
    private final Instance described;

    /** The instance if it takes nothing from a stored one. */
    private final Instance fresh;

    private final @Nullable JsonNode checks;
    private final JsonNode tags;
    private final boolean isResponse;
    private final boolean hasSilence;

    /** Throws an {@link IllegalArgumentException} if the body is invalid. */
    RegistrationJson(WebRequest request, InstanceKey key, ObjectNode json) {
        RegistryJson.rejectUnknownFields(json, FIELDS);
        json.put("namespace", key.namespace())
                .put("group", key.group())
                .put("service", request.parameter("service"))
                .put("id", key.id());
        if (!json.hasNonNull("ttlSeconds")) {
            json.put("ttlSeconds", DEFAULT_TTL_SECONDS);
        }
        checks = json.remove("checks");
        tags = json.path("consulTags");
        hasSilence = json.has("silence");
        isResponse =
                json.has("revision") || json.has("protocol") || (checks != null && checks.findValue("output") != null);
        List<String> ofResponse = List.of("silence", "silent", "node", "nodeDown", "consulTags");
        for (String field : ofResponse) {
            if (json.remove(field) != null && !isResponse) {
                request.warnings().add("the field '" + field + "' cannot be set, and was ignored");
            }
        }
        json.remove(InstanceJson.OVERRIDE_FIELDS);
        json.remove("registeredMillis"); // It would mark the checks as probed already.
        String host = json.path("host").asText("");
        if (!PLAIN_HOST.matcher(host).matches() && NOT_A_HOST.matcher(host).find()) {
            splitHost(json);
            request.warnings().add("the field 'host' should have no scheme or port");
        }
        described =
                InstanceJson.read(json).toBuilder().api(RegistrationApi.HTTP).build();
        fresh = CheckJson.withChecks(described, checks, isResponse, null);
        if (checks != null
                && checks.isArray()
                && described.check() != null
                && (checks.isEmpty() || CheckJson.contradicts(checks, described))) {
            request.warnings()
                    .add(
                            "the fields 'check' and 'checks' differ; leave out 'check' to make sure that 'checks' applies");
        }
    }

    private static void splitHost(ObjectNode json) {
        Matcher parts = ADDRESS.matcher(json.path("host").asText());
        if (!parts.matches()) {
            throw new IllegalArgumentException("the field 'host' must be an IP address or a host name, not "
                    + RegistryJson.excerpt(json.path("host")));
        }
        json.put("host", parts.group("v6") == null ? parts.group("host") : parts.group("v6"));
        boolean isSecure = "https".equals(parts.group("scheme"));
        String field = isSecure ? "securePort" : "port";
        List<Integer> given =
                List.of(json.path("port").asInt(), json.path("securePort").asInt());
        if (parts.group("port") == null) {
            if (parts.group("scheme") != null && given.equals(List.of(0, 0))) {
                json.put(field, isSecure ? 443 : 80);
            }
            return;
        }
        int port = Integer.parseInt(parts.group("port"));
        if (given.contains(port)) {
            return;
        }
        if (json.path(field).asInt() != 0) {
            throw new IllegalArgumentException("the field 'host' has the port " + port + ", but '" + field + "' is "
                    + json.path(field).asInt());
        }
        json.put(field, port);
    }

    /** The instance that replaces {@code stored}. A Consul service that is sent back stays one, on the same node. */
    Instance toInstance(@Nullable Instance stored) {
        if (stored == null || !isResponse) {
            return fresh;
        }
        InstanceBuilder kept = described.toBuilder();
        if (stored.protocol().equals("consul")) {
            Map<String, String> extras = new HashMap<>(stored.extras());
            extras.putAll(described.extras());
            if (tags.isArray()) {
                ArrayNode texts = RegistryJson.array();
                tags.forEach(tag -> texts.add(tag.asText()));
                extras.put(ConsulAttributes.TAGS, texts.toString());
            }
            NodeLink node = stored.node();
            kept.api(RegistrationApi.CONSUL)
                    .extras(extras)
                    .node(
                            node == null || stored.host().equals(described.host())
                                    ? node
                                    : new NodeLink(
                                            node.name(), node.address(), node.serviceId(), node.byAgent(), false));
        }
        if (stored.checks().stream().noneMatch(Check::usesInstanceLease)) {
            kept.silence(hasSilence ? stored.silence() : null);
        } else if (checks != null && stored.ttlSeconds() == described.ttlSeconds()) {
            kept.ttlSeconds(0); // It is derived from the TTL check again.
        }
        return CheckJson.withChecks(kept.build(), checks, true, stored);
    }
}
