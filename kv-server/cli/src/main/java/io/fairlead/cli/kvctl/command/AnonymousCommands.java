package io.fairlead.cli.kvctl.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.server.common.Json;
import io.fairlead.server.replica.Protocol;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl anonymous} command. */
@Command(name = "anonymous", description = "Manages the roles of callers that send no credentials, by protocol.")
public final class AnonymousCommands {
    private static final String PROTOCOLS =
            "http, etcd, etcd-v2, eureka, consul, nacos, zookeeper, spring-config, dns or xds";

    private final CommandContext context;

    public AnonymousCommands(CommandContext context) {
        this.context = context;
    }

    @Command(
            description = "Gives a role to the callers of protocols that send no credentials.",
            footer = "  kvctl anonymous set eureka dns --role discovery")
    void set(
            @Parameters(paramLabel = "PROTOCOL", arity = "1..*", split = ",", description = PROTOCOLS + ".")
                    List<String> protocols,
            @Option(names = "--role", paramLabel = "ROLE", required = true, description = "The role. Not root.")
                    String role) {
        // Validate all protocol names first, so that a misspelled name changes nothing.
        List<String> labels =
                protocols.stream().map(AnonymousCommands::parseProtocolLabel).toList();
        AccessApi api = new AccessApi(context);
        ObjectNode request = Json.MAPPER.createObjectNode().put("role", role);
        for (String protocol : labels) {
            api.sendWriteRequest("PUT", "/anonymous/" + protocol, request);
        }
        String all = String.join(", ", labels);
        ObjectNode result = request.deepCopy();
        labels.forEach(result.putArray("protocols")::add);
        api.printSingleResult(result, "Anonymous callers of " + all + " have role " + role);
    }

    @Command(description = "Lists the protocols that have an anonymous role.", footer = "  kvctl anonymous list")
    void list() {
        AccessApi api = new AccessApi(context);
        JsonNode all = api.get("/anonymous");
        List<JsonNode> rows = all.path("roles")
                .propertyStream()
                .<JsonNode>map(entry -> Json.MAPPER
                        .createObjectNode()
                        .put("protocol", entry.getKey())
                        .set("role", entry.getValue()))
                .toList();
        api.printRows(all, rows, "protocol", "role");
    }

    @Command(description = "Makes a protocol require credentials again.", footer = "  kvctl anonymous remove eureka")
    void remove(@Parameters(paramLabel = "PROTOCOL", description = PROTOCOLS + ".") String protocol) {
        String label = parseProtocolLabel(protocol);
        AccessApi api = new AccessApi(context);
        api.sendWriteRequest("DELETE", "/anonymous/" + label, null);
        api.printSingleResult(
                Json.MAPPER.createObjectNode().put("protocol", label), "Anonymous role of " + label + " removed");
    }

    private static String parseProtocolLabel(String protocol) {
        return Protocol.labeled(protocol.toLowerCase(Locale.ROOT))
                .orElseThrow(
                        () -> CommandException.badArguments("invalid protocol '" + protocol + "': use " + PROTOCOLS))
                .label();
    }
}
