package io.fairlead.cli.kvctl.command;

import static io.fairlead.cli.kvctl.command.ConfigApi.queryParameter;
import static io.fairlead.cli.kvctl.command.ConfigApi.replaceControlCharacters;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.cli.kvctl.client.CallException;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.server.common.Json;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Calls the routes below {@code /registry/v1} and prints services and instances. */
final class RegistryApi {
    static final String ROOT = "/registry/v1";

    private static final int MAX_OUTPUT_LENGTH = 120;

    private final AccessApi api;

    /** A request that changes one instance. {@code pastTenseVerb} starts the line that reports its success. */
    record Change(
            String pastTenseVerb,
            String method,
            String suffix,
            String parameters,
            @Nullable JsonNode body) {}

    RegistryApi(CommandContext context) {
        this.api = new AccessApi(context, ROOT);
    }

    void printServices(@Nullable String text, LocationOptions location, boolean allNamespaces, boolean onlyUnhealthy) {
        JsonNode found = api.get("/summary?" + queryParameter("namespace", location.namespace)
                + queryParameter("q", text) + (allNamespaces ? "&allNamespaces" : ""));
        List<JsonNode> services = Stream.concat(
                        found.path("lost")
                                .valueStream()
                                .map(lost ->
                                        ((ObjectNode) lost).put("instances", 0).put("available", 0)),
                        found.path("services").valueStream())
                .filter(item ->
                        location.group == null || item.path("group").asText().equals(location.group))
                .filter(item -> !onlyUnhealthy || availableFraction(item) < 1)
                .sorted(Comparator.comparingDouble(RegistryApi::availableFraction))
                .map(JsonNode.class::cast)
                .toList();
        ObjectNode json = Json.MAPPER.createObjectNode();
        json.putArray("services").addAll(services);
        api.printRows(
                json,
                services.stream().map(RegistryApi::serviceRow).toList(),
                "namespace",
                "group",
                "service",
                "available",
                "zones",
                "versions",
                "protocols");
    }

    private static double availableFraction(JsonNode service) {
        return service.path("available").asDouble()
                / Math.max(1, service.path("instances").asInt());
    }

    private static JsonNode serviceRow(JsonNode service) {
        ObjectNode row = ConfigCommands.printableRow(service, "namespace", "group", "service")
                .put(
                        "available",
                        service.path("available").asInt() + " of "
                                + service.path("instances").asInt());
        for (String field : List.of("zones", "versions", "protocols")) {
            row.put(
                    field,
                    replaceControlCharacters(service.path(field)
                            .propertyStream()
                            .map(Map.Entry::getKey)
                            .filter(name -> !name.isEmpty())
                            .collect(Collectors.joining(" "))));
        }
        return row;
    }

    /** Fetches a service. Fails if it has no instances, because its name or namespace is then probably misspelled. */
    private JsonNode fetchService(ServiceRef service) {
        JsonNode found = api.get(service.requestPath(""));
        if (found.path("instances").isEmpty()) {
            throw new CommandException(
                    CommandException.FAILED,
                    "the service " + service + " has no instances\n  run 'kvctl service list -A "
                            + replaceControlCharacters(service.name) + "' to find it");
        }
        return found;
    }

    void printInstances(ServiceRef service) {
        JsonNode found = fetchService(service);
        api.printRows(
                found,
                found.path("instances")
                        .valueStream()
                        .map(RegistryApi::instanceRow)
                        .toList(),
                "id",
                "address",
                "status",
                "weight",
                "zone",
                "version",
                "lastChange");
    }

    private static String addressOf(JsonNode instance) {
        String host = instance.path("host").asText();
        int port = instance.path(instance.path("port").asInt() > 0 ? "port" : "securePort")
                .asInt();
        return port == 0 ? host : (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    private static JsonNode instanceRow(JsonNode instance) {
        return ConfigCommands.printableRow(instance, "id", "weight", "zone")
                .put("address", replaceControlCharacters(addressOf(instance)))
                .put("status", instance.path("effectiveStatus").asText())
                .put(
                        "version",
                        replaceControlCharacters(
                                instance.at("/metadata/version").asText()))
                .put(
                        "lastChange",
                        replaceControlCharacters(instance.at("/change/why").asText()));
    }

    void printHealthChecks(ServiceRef service) {
        ObjectNode all = Json.MAPPER.createObjectNode();
        ArrayNode checks = all.putArray("checks");
        for (JsonNode instance : fetchService(service).path("instances")) {
            for (JsonNode check : instance.path("checks")) {
                checks.addObject().put("instance", instance.path("id").asText()).setAll((ObjectNode) check);
            }
        }
        api.printRows(
                all,
                checks.valueStream().map(RegistryApi::toHealthCheckRow).toList(),
                "instance",
                "id",
                "kind",
                "status",
                "output");
    }

    private static JsonNode toHealthCheckRow(JsonNode check) {
        String output = check.path("output").asText().replaceAll("\\p{Cc}+", " ");
        return ConfigCommands.printableRow(check, "instance", "id", "status")
                .put("kind", check.at("/definition/kind").asText())
                .put(
                        "output",
                        output.length() > MAX_OUTPUT_LENGTH ? output.substring(0, MAX_OUTPUT_LENGTH) + "..." : output);
    }

    /** Applies a change to each instance in turn. All IDs are checked first, so a misspelled ID changes nothing. */
    void changeInstances(ServiceRef service, List<String> ids, Change change) {
        if (ids.size() > 1) {
            ids.forEach(id ->
                    callWithHintIfIdNotFound(service, id, () -> api.get(service.instancePath(id, "") + "&consistent")));
        }
        ObjectNode json = Json.MAPPER.createObjectNode();
        ArrayNode results = json.putArray("instances");
        try {
            for (String id : new LinkedHashSet<>(ids)) {
                String path = service.instancePath(id, change.suffix) + change.parameters;
                JsonNode result = callWithHintIfIdNotFound(
                        service, id, () -> api.sendWriteRequest(change.method, path, change.body));
                results.add(
                        result.isObject()
                                ? result
                                : Json.MAPPER.createObjectNode().put("id", id));
            }
        } finally {
            if (!results.isEmpty()) {
                api.printLines(
                        json,
                        results.valueStream().toList(),
                        item -> change.pastTenseVerb + " "
                                + replaceControlCharacters(item.path("id").asText()) + " of " + service
                                + "."
                                + (item.has("weight")
                                        ? " It is "
                                                + item.path("effectiveStatus").asText() + " with weight "
                                                + item.path("weight").asText() + "."
                                        : ""),
                        "id",
                        "effectiveStatus",
                        "weight");
            }
        }
    }

    /** Sends a request to one instance. If there is no such instance, the error says how to find its ID. */
    private JsonNode callWithHintIfIdNotFound(ServiceRef service, String id, Supplier<JsonNode> request) {
        try {
            return request.get();
        } catch (CallException e) {
            if (!e.isNotFound()) {
                throw e;
            }
            List<String> ids = findIdsByAddress(service, id);
            String hint = ids.isEmpty()
                    ? "run 'kvctl service get " + replaceControlCharacters(service.name)
                            + service.location.toCommandLineText() + "' to list the instance IDs"
                    : replaceControlCharacters(
                            id + " is an address: use the instance ID instead: " + String.join(", ", ids));
            throw new CommandException(e.exitCode(), e.getMessage() + "\n  " + hint);
        }
    }

    /** Returns the IDs of the instances at an address, given as {@code host} or {@code host:port}. */
    private List<String> findIdsByAddress(ServiceRef service, String address) {
        try {
            return api.get(service.requestPath(""))
                    .path("instances")
                    .valueStream()
                    .filter(item -> address.equals(addressOf(item))
                            || address.equals(item.path("host").asText()))
                    .map(item -> item.path("id").asText())
                    .sorted()
                    .toList();
        } catch (CallException e) {
            return List.of(); // A failed lookup for a hint must not replace the error itself.
        }
    }
}
