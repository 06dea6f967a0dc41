package io.fairlead.cli.kvctl.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.common.Json;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kvctl service}. */
@Command(name = "service", description = "Shows the state of the service registry.")
public final class ServiceCommands {
    private static final int MAX_OUTPUT_LENGTH = 120;

    private final CommandContext context;

    public ServiceCommands(CommandContext context) {
        this.context = context;
    }

    @Command(
            description = "Lists the health checks of a service's instances, with their results.",
            footer = "  kvctl service checks orders")
    void checks(
            @Parameters(paramLabel = "SERVICE", description = "The name of the service.") String service,
            @Option(
                            names = "--service-namespace",
                            paramLabel = "NAME",
                            defaultValue = "public",
                            description = "The namespace of the service.")
                    String namespace,
            @Option(
                            names = "--group",
                            paramLabel = "NAME",
                            defaultValue = "DEFAULT_GROUP",
                            description = "The group of the service.")
                    String group) {
        AccessApi api = new AccessApi(context, "/registry/v1");
        JsonNode found = api.get("/services/" + AccessApi.segment("SERVICE", service) + "?namespace="
                + AccessApi.segment("namespace", namespace) + "&group=" + AccessApi.segment("group", group));
        ObjectNode all = Json.MAPPER.createObjectNode();
        ArrayNode checks = all.putArray("checks");
        for (JsonNode instance : found.path("instances")) {
            for (JsonNode check : instance.path("checks")) {
                checks.addObject().put("instance", instance.path("id").asText()).setAll((ObjectNode) check);
            }
        }
        api.printRows(
                all,
                checks.valueStream().map(ServiceCommands::row).toList(),
                "instance",
                "id",
                "kind",
                "status",
                "output");
    }

    /** Clients and probed services choose these texts, which must not control the terminal. */
    private static JsonNode row(JsonNode check) {
        ObjectNode row = Json.MAPPER
                .createObjectNode()
                .put("kind", check.at("/definition/kind").asText());
        for (String field : List.of("instance", "id", "status", "output")) {
            row.put(field, check.path(field).asText().replaceAll("\\p{Cc}+", " "));
        }
        String output = row.path("output").asText();
        return output.length() > MAX_OUTPUT_LENGTH
                ? row.put("output", output.substring(0, MAX_OUTPUT_LENGTH) + "...")
                : row;
    }
}
