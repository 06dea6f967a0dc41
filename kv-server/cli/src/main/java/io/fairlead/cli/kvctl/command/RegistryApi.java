package io.fairlead.cli.kvctl.command;

import static io.fairlead.cli.kvctl.command.ConfigApi.queryParameter;
import static io.fairlead.cli.kvctl.command.ConfigApi.replaceControlCharacters;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.cli.kvctl.client.CallException;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.output.ConfirmationPrompt;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.server.common.Json;
import java.util.Comparator;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Calls the routes below {@code /registry/v1} and prints services and instances. */
final class RegistryApi {
    static final String ROOT = "/registry/v1";

    private static final int MAX_OUTPUT_LENGTH = 120;

    private final AccessApi api;
    private final Terminal terminal;

    /**
     * A request that changes one instance.
     *
     * @param pastTenseVerb starts the line that reports its success
     * @param stopsRequests whether it makes the given instance unavailable; null if it never does
     */
    record Change(
            String pastTenseVerb,
            String method,
            String suffix,
            String parameters,
            @Nullable JsonNode body,
            @Nullable Predicate<JsonNode> stopsRequests) {
        /** Whether it leaves none of a service's {@code available} instances. */
        boolean stopsAll(Stream<JsonNode> selected, long available) {
            return stopsRequests != null
                    && available > 0
                    && selected.filter(RegistryApi::isAvailable)
                                    .filter(stopsRequests)
                                    .count()
                            == available;
        }
    }

    private record Target(ServiceRef service, String id) {}

    RegistryApi(CommandContext context) {
        this.api = new AccessApi(context, ROOT);
        this.terminal = context.terminal();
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
                .filter(item -> !onlyUnhealthy || !isHealthy(item))
                .sorted(Comparator.comparing(RegistryApi::isHealthy)
                        .thenComparingDouble(RegistryApi::availableFraction))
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

    /** As in the console, instances that were taken out of service on purpose do not make a service unhealthy. */
    private static boolean isHealthy(JsonNode service) {
        int live = liveCount(service);
        return live > 0
                && live + service.path("outOfService").asInt()
                        >= service.path("instances").asInt()
                && service.path("warningChecks").asInt() == 0;
    }

    private static boolean isAvailable(JsonNode instance) {
        return instance.path("available").asBoolean();
    }

    private static int liveCount(JsonNode service) {
        return service.path("available").asInt() - service.path("silent").asInt();
    }

    private static double availableFraction(JsonNode service) {
        return (double) liveCount(service)
                / Math.max(1, service.path("instances").asInt());
    }

    private static JsonNode serviceRow(JsonNode service) {
        int silent = service.path("silent").asInt();
        ObjectNode row = ConfigCommands.printableRow(service, "namespace", "group", "service")
                .put(
                        "available",
                        service.path("available").asInt() + " of "
                                + service.path("instances").asInt() + (silent == 0 ? "" : " (" + silent + " silent)"));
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
        printInstances(fetchService(service), "id", "address", "status", "weight", "zone", "version", "lastChange");
    }

    void printHost(String host, LocationOptions location) {
        printInstances(
                fetchHost(host, location.toQueryString()), "namespace", "group", "service", "id", "address", "status");
    }

    /** Adds the column {@code reason} if an instance has one. */
    private void printInstances(JsonNode found, String... columns) {
        List<JsonNode> rows = found.path("instances")
                .valueStream()
                .map(RegistryApi::instanceRow)
                .toList();
        boolean hasReason =
                rows.stream().anyMatch(row -> !row.path("reason").asText().isEmpty());
        api.printRows(
                found,
                rows,
                hasReason
                        ? Stream.concat(Stream.of(columns), Stream.of("reason")).toArray(String[]::new)
                        : columns);
    }

    private JsonNode fetchHost(String host, String query) {
        JsonNode found = api.get("/hosts/" + AccessApi.encodePathSegment("HOST", host) + query);
        if (found.path("instances").isEmpty()) {
            throw new CommandException(
                    CommandException.FAILED,
                    "no instance is registered on the host " + replaceControlCharacters(host)
                            + "\n  give the address that 'kvctl service get' shows, without the port");
        }
        return found;
    }

    void dismiss(ServiceRef service) {
        JsonNode result = api.sendWriteRequest("POST", service.requestPath("/dismiss"), null);
        api.printSingleResult(
                result,
                result.path("wasListed").asBoolean()
                        ? "Dismissed " + service + "."
                        : "The service " + service + " is not listed: it was dismissed before, or the name is wrong.");
    }

    private static String addressOf(JsonNode instance) {
        String host = instance.path("host").asText();
        int port = instance.path(instance.path("port").asInt() > 0 ? "port" : "securePort")
                .asInt();
        return port == 0 ? host : (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    private static JsonNode instanceRow(JsonNode instance) {
        String reason = Stream.of("/overrides/drainReason", "/overrides/reason")
                .map(field -> instance.at(field).asText())
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining("; "));
        return ConfigCommands.printableRow(instance, "namespace", "group", "service", "id", "weight", "zone")
                .put("reason", replaceControlCharacters(reason))
                .put("address", replaceControlCharacters(addressOf(instance)))
                .put(
                        "status",
                        instance.path("effectiveStatus").asText()
                                + (instance.path("silent").asBoolean() ? " (silent)" : ""))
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
    void changeInstances(ServiceRef service, List<String> ids, Change change, boolean isConfirmed) {
        if (ids.size() > 1) {
            checkIds(service, ids);
        }
        List<Target> targets =
                ids.stream().distinct().map(id -> new Target(service, id)).toList();
        Set<String> stillCalled = warnOfUnreachedCallers(targets, change, false);
        if (change.stopsRequests != null && leavesNoInstance(service, ids, change)) {
            confirmOutage(List.of(service), stillCalled, isConfirmed);
        }
        apply(targets, change);
    }

    private void checkIds(ServiceRef service, List<String> ids) {
        try {
            ids.forEach(id ->
                    callWithHintIfIdNotFound(service, id, () -> api.get(service.instancePath(id, "") + "&consistent")));
        } catch (CallException e) {
            if (!e.isRateLimited()) {
                throw e;
            }
            // The limit refuses lookups, but no deregistration.
            terminal.warn("Warning: cannot check the IDs first: " + e.reason());
        }
    }

    /** Names the callers that keep calling instances that a change stops. Returns the services of those instances. */
    private Set<String> warnOfUnreachedCallers(List<Target> targets, Change change, boolean isWholeHost) {
        Set<String> services = new HashSet<>();
        for (Target target : targets) {
            for (String message : unreachedCallers(target, change, isWholeHost)) {
                terminal.warn("Warning: " + replaceControlCharacters(target.id) + " of " + target.service + ": "
                        + replaceControlCharacters(message));
                services.add(nameOf(target.service));
            }
        }
        return services;
    }

    /** A list of instances and a list of services can spell a name in different cases. */
    private static String nameOf(ServiceRef service) {
        return service.toString().toLowerCase(Locale.ROOT);
    }

    private List<String> unreachedCallers(Target target, Change change, boolean isWholeHost) {
        if (change.stopsRequests == null) {
            return List.of();
        }
        JsonNode instance;
        try {
            instance = api.get(target.service.instancePath(target.id, ""));
        } catch (CallException e) {
            if (e.canFailOver(true)) {
                throw e;
            }
            return List.of(); // The change itself reports a wrong ID or a missing permission.
        }
        if (!change.stopsRequests.test(instance)) {
            return List.of();
        }
        if (change.method.equals("DELETE") && change.suffix.isEmpty()) {
            return instance.path("protocol").asText().equals("zookeeper")
                    ? List.of(
                            "it is registered again at once while its znode exists; drain it, or stop the application")
                    : List.of();
        }
        return instance.path("unreachedCallers")
                .valueStream()
                // All registrations of a Dubbo provider are on its host.
                .filter(callers ->
                        !isWholeHost || !callers.path("kind").asText().equals("dubbo"))
                .map(callers -> callers.path("message").asText())
                .toList();
    }

    private boolean leavesNoInstance(ServiceRef service, List<String> ids, Change change) {
        try {
            JsonNode available =
                    api.get(service.requestPath("") + "&available&consistent").path("instances");
            return change.stopsAll(
                    available
                            .valueStream()
                            .filter(one -> ids.contains(one.path("id").asText())),
                    available.size());
        } catch (CallException e) {
            if (e.canFailOver(true)) {
                throw e;
            }
            // A user may have permission on single instances only.
            terminal.warn("Warning: cannot check whether another instance stays available: " + e.reason());
            return false;
        }
    }

    /** Applies a change to each instance on a host. */
    void changeHost(String host, LocationOptions location, Change change, boolean isConfirmed) {
        JsonNode found = fetchHost(host, location.toQueryString() + "&consistent");
        Map<List<String>, List<JsonNode>> byService =
                found.path("instances").valueStream().collect(Collectors.groupingBy(RegistryApi::serviceKey));
        List<Target> targets = found.path("instances")
                .valueStream()
                .map(one -> new Target(serviceOf(one), one.path("id").asText()))
                .toList();
        Set<String> stillCalled = warnOfUnreachedCallers(targets, change, true);
        confirmOutage(
                found.path("services")
                        .valueStream()
                        .filter(one -> change.stopsAll(
                                byService.getOrDefault(serviceKey(one), List.of()).stream(),
                                one.path("available").asInt()))
                        .map(RegistryApi::serviceOf)
                        .toList(),
                stillCalled,
                isConfirmed);
        apply(targets, change);
    }

    private static List<String> serviceKey(JsonNode item) {
        return List.of(
                item.path("namespace").asText(),
                item.path("group").asText(),
                item.path("service").asText().toLowerCase(Locale.ROOT));
    }

    private static ServiceRef serviceOf(JsonNode item) {
        String group = item.path("group").asText();
        return ServiceRef.of(
                item.path("service").asText(),
                item.path("namespace").asText(),
                group.equals("DEFAULT_GROUP") ? null : group);
    }

    private void confirmOutage(List<ServiceRef> services, Set<String> stillCalled, boolean isConfirmed) {
        services.forEach(service -> terminal.warn(
                stillCalled.contains(nameOf(service))
                        ? "Warning: the callers that this change reaches will find no instance of " + service
                        : "Warning: no instance of " + service + " will be available"));
        if (!services.isEmpty() && terminal.isInteractive()) {
            ConfirmationPrompt.confirm(terminal, isConfirmed, "Continue?");
        }
    }

    /** An instance that is refused does not stop the others, or a team could never drain its part of a host. */
    private void apply(List<Target> targets, Change change) {
        ObjectNode json = Json.MAPPER.createObjectNode();
        ArrayNode results = json.putArray("instances");
        IdentityHashMap<JsonNode, ServiceRef> services = new IdentityHashMap<>();
        try {
            for (Target target : targets) {
                JsonNode result = targets.size() == 1
                        ? callWithHintIfIdNotFound(target.service, target.id, () -> send(target, change))
                        : sendOrWarn(target, change);
                if (result != null) {
                    results.add(result);
                    services.put(result, target.service);
                }
            }
        } finally {
            if (!results.isEmpty()) {
                api.printLines(
                        json,
                        results.valueStream().toList(),
                        item -> change.pastTenseVerb + " "
                                + replaceControlCharacters(item.path("id").asText()) + " of " + services.get(item) + "."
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
        if (results.size() < targets.size()) {
            throw new CommandException(
                    CommandException.FAILED,
                    "the request failed for " + (targets.size() - results.size()) + " of " + targets.size()
                            + " instances");
        }
    }

    private JsonNode send(Target target, Change change) {
        JsonNode result = api.sendWriteRequest(
                change.method, target.service.instancePath(target.id, change.suffix) + change.parameters, change.body);
        if (change.parameters.contains("&keep") && !result.path("overrides").has("keptOn")) {
            terminal.warn("Warning: the mark ends when the instance deregisters; upgrade all members to keep it");
        }
        return result.isObject() ? result : Json.MAPPER.createObjectNode().put("id", target.id);
    }

    private @Nullable JsonNode sendOrWarn(Target target, Change change) {
        try {
            return send(target, change);
        } catch (CallException e) {
            if (e.canFailOver(true)) {
                throw e;
            }
            terminal.warn(
                    "Error: " + replaceControlCharacters(target.id) + " of " + target.service + ": " + e.reason());
            return null;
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
