package io.fairlead.server.adapter.consul;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.common.Spelling;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists the input that would change the result in Consul, and refuses it where it is not implemented. Other unknown
 * parameters are ignored as in Consul, because clients send the same options with every request. Empty values always pass.
 */
final class UnsupportedInput {
    /** Query parameters, and the routes on which Consul reads them. */
    private static final Map<String, String> PARAMETERS = Map.of(
            "partition", ".*",
            "peer", "/(catalog|health)/.*",
            "sameness-group", "/(catalog|health)/.*",
            "segment", "/agent/members",
            "filter", "/(catalog/(node|service)|health/|agent/(services|checks|members)).*",
            "node-meta", "/(catalog/(nodes|service)|health/(service|checks|state)).*",
            "tag", "/(catalog|health)/service/.*");

    private static final String PARTITION_HEADER = "X-Consul-Partition";

    /** Fields that no route implements, in the form of {@link JsonBody#normalize}. */
    private static final Set<String> FIELDS = normalized("Partition PeerName"
            + " ProxyDestination SocketPath"
            + " Args ScriptArgs Script DockerContainerID AliasNode AliasService H2PING UDP OSService");

    /** Fields whose objects have fields of Consul's. The names in other objects, such as {@code Meta}, are the client's. */
    private static final Set<String> NESTED = normalized("Service Check Checks Definition ServiceChecks KV");

    /** Input for which {@code default} means the same as no value. */
    private static final Set<String> SCOPES = normalized("Partition X-Consul-Partition");

    /** Fields that describe a service or its health. In an object that does not have them, their values would be lost. */
    private static final Set<String> MISPLACED = normalized("Meta Metadata Tags Check Checks TTL HTTP TCP GRPC");

    private UnsupportedInput() {}

    static Set<String> normalized(String names) {
        return Stream.of(names.split(" ")).map(JsonBody::normalize).collect(Collectors.toUnmodifiableSet());
    }

    /** The query parameters that a route must refuse. */
    static Set<String> parametersOf(String path, Set<String> implemented) {
        return PARAMETERS.entrySet().stream()
                .filter(parameter -> path.matches(parameter.getValue()) && !implemented.contains(parameter.getKey()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }

    static void check(WebRequest request, Set<String> refusedParameters) {
        for (Map.Entry<String, String> parameter : request.query().all()) {
            if (refusedParameters.contains(parameter.getKey()) && !isUnset(parameter.getKey(), parameter.getValue())) {
                throw refusal("query parameter", parameter.getKey());
            }
        }
        if (!isUnset(PARTITION_HEADER, request.headers().find(PARTITION_HEADER).orElse(""))) {
            throw refusal("header", PARTITION_HEADER);
        }
    }

    static void check(JsonBody body) {
        if (body.json().isArray()) {
            body.elements().forEach(UnsupportedInput::check);
        }
        for (Map.Entry<String, JsonNode> field : body.json().properties()) {
            String name = JsonBody.normalize(field.getKey());
            if (FIELDS.contains(name) && !isUnset(name, field.getValue())) {
                throw refusal("field", field.getKey());
            }
            if (NESTED.contains(name)) {
                check(body.child(field.getValue()));
            }
        }
    }

    /** Refuses fields of one object that other routes implement, or that mean something else there. */
    static void refuse(JsonBody body, String... fields) {
        for (String field : fields) {
            if (!isUnset(field, body.get(field).json())) {
                throw refusal("field", field);
            }
        }
    }

    /** Refuses all fields of one object but the {@link #normalized} ones. */
    static void refuseOthers(JsonBody body, Set<String> implemented) {
        checkOthers(body, implemented, name -> true);
    }

    /** Warns of the fields of one object that are not implemented, and refuses those that are misspelled or misplaced. */
    static void checkOthers(JsonBody body, Set<String> implemented) {
        checkOthers(
                body,
                implemented,
                name -> MISPLACED.contains(name)
                        || implemented.stream().anyMatch(known -> Spelling.resembles(name, known) && !body.has(known)));
    }

    private static void checkOthers(JsonBody body, Set<String> implemented, Predicate<String> isRefused) {
        for (Map.Entry<String, JsonNode> field : body.asObject().properties()) {
            String name = JsonBody.normalize(field.getKey());
            if (implemented.contains(name) || isUnset(name, field.getValue())) {
                continue;
            }
            if (isRefused.test(name)) {
                throw new WebException(
                        400, "Request decode failed: unknown or unsupported field \"" + field.getKey() + "\"");
            }
            body.warnings().add("the field '" + field.getKey() + "' is unknown or not supported, and was ignored");
        }
    }

    /** Whether a value is missing or has only zero values. */
    static boolean isEmpty(JsonBody body) {
        return isUnset("", body.json());
    }

    /** The values of both lists, without those that are {@linkplain #isEmpty empty}. */
    static List<JsonBody> nonEmpty(List<JsonBody> first, List<JsonBody> second) {
        List<JsonBody> values = new ArrayList<>();
        for (List<JsonBody> part : List.of(first, second)) {
            for (JsonBody value : part) {
                if (!isEmpty(value)) {
                    values.add(value);
                }
            }
        }
        return values;
    }

    private static boolean isUnset(String name, String value) {
        return value.isEmpty()
                // ConsulNamespaces reads or refuses this field for all objects.
                || name.equalsIgnoreCase(ConsulNamespaces.FIELD)
                || value.equals("0s")
                || (value.equals("default") && SCOPES.contains(JsonBody.normalize(name)))
                || (value.equals("_all") && name.equals("segment"));
    }

    /** Go clients send structures that contain only zero values. */
    private static boolean isUnset(String name, JsonNode value) {
        return switch (value.getNodeType()) {
            case STRING -> isUnset(name, value.asText());
            case BOOLEAN -> !value.asBoolean();
            case NUMBER -> value.asDouble() == 0;
            case ARRAY -> value.isEmpty();
            // An empty SidecarService asks for a sidecar with the default settings.
            case OBJECT ->
                hasOnlyUnsetFields(value) && !JsonBody.normalize(name).equals("sidecarservice");
            default -> true;
        };
    }

    private static boolean hasOnlyUnsetFields(JsonNode object) {
        for (Map.Entry<String, JsonNode> field : object.properties()) {
            if (!isUnset(field.getKey(), field.getValue())) {
                return false;
            }
        }
        return true;
    }

    private static WebException refusal(String kind, String name) {
        return new WebException(400, "Invalid " + kind + ": \"" + name + "\" is not supported by Fairlead");
    }
}
