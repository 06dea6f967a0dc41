package io.fairlead.cli.kvctl.command;

import static io.fairlead.cli.kvctl.command.ConfigApi.queryParameter;
import static io.fairlead.cli.kvctl.command.ConfigApi.replaceControlCharacters;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.cli.kvctl.client.HttpApiClient;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Declares the arguments of {@code kvctl service events} and {@code kvctl service watch}, and runs them. */
final class ServiceEvents {
    private static final String[] COLUMNS = {"time", "event", "namespace", "service", "instance", "reason", "by"};

    @Parameters(paramLabel = "SERVICE", arity = "0..1", description = "The name of the service. Default: all.")
    @Nullable String service;

    @Mixin
    LocationOptions location = new LocationOptions();

    @Option(
            names = {"-A", "--all-namespaces"},
            description = "The services of every namespace.")
    boolean allNamespaces;

    private String eventsRequestPath() {
        return "/events" + location.toQueryString() + queryParameter("service", service)
                + (allNamespaces ? "&allNamespaces" : "");
    }

    void printPastEvents(CommandContext context, String since, int limit) {
        AccessApi api = new AccessApi(context, RegistryApi.ROOT);
        JsonNode found = api.get(eventsRequestPath() + queryParameter("from", since) + "&limit=" + limit);
        api.printRows(
                found,
                found.path("events")
                        .valueStream()
                        .filter(ServiceEvents::isUserVisibleEvent)
                        .map(ServiceEvents::eventRow)
                        .toList(),
                COLUMNS);
        if (found.path("events").size() == limit) {
            context.terminal().warn("Note: only the newest " + limit + " events are shown; see --limit");
        } else if (found.has("compactedRevision")
                && found.path("compactedRevision").asLong() > 1) {
            context.terminal().warn("Note: earlier events have been compacted");
        }
    }

    void printLiveEvents(CommandContext context) {
        AccessApi api = new AccessApi(context, RegistryApi.ROOT);
        HttpApiClient http = new HttpApiClient(context.options().clientConfig(context.terminal()));
        long now = http.send("GET", "/cluster/v1/times", null).path("revision").asLong();
        http.streamEvents(RegistryApi.ROOT + eventsRequestPath(), now, event -> {
            if (isUserVisibleEvent(event)) {
                api.printRows(event, List.of(eventRow(event)), COLUMNS);
            }
        });
    }

    /** Returns false for the internal change event that precedes a deregistration and only records its reason. */
    private static boolean isUserVisibleEvent(JsonNode event) {
        return !event.path("kind").asText().equals("changed")
                || !event.path("why").asText().startsWith("left: ");
    }

    private static JsonNode eventRow(JsonNode event) {
        JsonNode instance = event.path("instance");
        return ConfigCommands.printableRow(instance, "namespace", "service")
                .put(
                        "time",
                        Instant.ofEpochSecond(event.path("atMillis").asLong() / 1000)
                                .toString())
                .put("event", event.path("kind").asText())
                .put("instance", replaceControlCharacters(instance.path("id").asText()))
                .put("reason", replaceControlCharacters(event.path("why").asText()))
                .put("by", replaceControlCharacters(instance.at("/change/by").asText()));
    }
}
