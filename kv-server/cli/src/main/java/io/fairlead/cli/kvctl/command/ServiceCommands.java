package io.fairlead.cli.kvctl.command;

import static io.fairlead.cli.kvctl.command.ConfigApi.queryParameter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.cli.kvctl.command.RegistryApi.Change;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.server.common.Json;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl service} command. */
@Command(name = "service", description = "Lists, registers, drains and watches services and their instances.")
public final class ServiceCommands {
    private final CommandContext context;

    public ServiceCommands(CommandContext context) {
        this.context = context;
    }

    static final class Reason {
        @Option(names = "--reason", paramLabel = "TEXT", description = "The reason, which other operators see.")
        @Nullable String text;

        String toParameter() {
            return queryParameter("why", text);
        }
    }

    private RegistryApi newRegistryApi() {
        return new RegistryApi(context);
    }

    @Command(
            description = "Lists services with their available instances, zones and versions, the least healthy first.",
            footer = {
                "  kvctl service list -n prod",
                "  kvctl service list --all-namespaces --unhealthy",
                "  kvctl service list -A 10.20.3.11"
            })
    void list(
            @Parameters(
                            paramLabel = "TEXT",
                            arity = "0..1",
                            description = "A part of the service's name, or of an instance's ID or address.")
                    @Nullable String text,
            @Mixin LocationOptions location,
            @Option(
                            names = {"-A", "--all-namespaces"},
                            description = "List the services of every namespace.")
                    boolean allNamespaces,
            @Option(
                            names = "--unhealthy",
                            description =
                                    "Only services with no available instance, a failing instance or a check warning.")
                    boolean onlyUnhealthy) {
        newRegistryApi().printServices(text, location, allNamespaces, onlyUnhealthy);
    }

    @Command(description = "Lists the instances of a service.", footer = "  kvctl service get orders -n prod")
    void get(@Mixin ServiceRef service) {
        newRegistryApi().printInstances(service);
    }

    @Command(
            description = "Lists the health checks of a service's instances, with their results.",
            footer = "  kvctl service checks orders")
    void checks(@Mixin ServiceRef service) {
        newRegistryApi().printHealthChecks(service);
    }

    @Command(
            description = "Registers an instance. Without --ttl, it stays until it is deregistered.",
            footer = "  kvctl service register redis 10.0.0.5:6379 --zone east --metadata version=7.2")
    void register(@Mixin RegisterArguments instance) {
        instance.register(newRegistryApi());
    }

    @Command(
            description = "Removes instances. One that is still running may register again.",
            footer = "  kvctl service deregister orders orders-1 --reason 'scaled in'")
    void deregister(@Mixin InstanceSelection instances, @Mixin Reason reason) {
        instances.apply(context, new Change("Deregistered", "DELETE", "", reason.toParameter(), null, any -> true));
    }

    @Command(
            description =
                    "Removes a retired service without instances from the lists and metrics, which ends its alert.",
            footer = "  kvctl service dismiss orders -n prod")
    void dismiss(@Mixin ServiceRef service) {
        newRegistryApi().dismiss(service);
    }

    @Command(
            description = "Lists the instances on a host, in every namespace and group unless you name one.",
            footer = "  kvctl service host 10.0.0.5")
    void host(
            @Parameters(paramLabel = "HOST", description = "An address or host name.") String host,
            @Mixin LocationOptions location) {
        newRegistryApi().printHost(host, location);
    }

    @Command(
            description = "Stops new requests to instances until they are undrained or deregister.",
            footer = {
                "  kvctl service drain orders orders-1 orders-2 -n prod",
                "  kvctl service drain --host 10.0.0.5 --reason 'kernel update'"
            })
    void drain(@Mixin InstanceSelection instances, @Mixin Reason reason) {
        instances.apply(context, new Change("Drained", "POST", "/drain", reason.toParameter(), null, any -> true));
    }

    @Command(
            description = "Lets drained instances receive requests again.",
            footer = "  kvctl service undrain orders orders-1 -n prod")
    void undrain(@Mixin InstanceSelection instances) {
        instances.apply(context, new Change("Undrained", "DELETE", "/drain", "", null, null));
    }

    @Command(
            name = "out-of-service",
            description = "Stops requests to instances, also after they restart.",
            footer = "  kvctl service out-of-service orders orders-1 --reason 'bad disk'")
    void outOfService(@Mixin InstanceSelection instances, @Mixin Reason reason) {
        String parameters = "&value=OUT_OF_SERVICE&keep" + reason.toParameter();
        instances.apply(context, new Change("Marked", "PUT", "/status", parameters, null, any -> true));
    }

    @Command(
            name = "in-service",
            description = "Removes the out-of-service mark of instances.",
            footer = "  kvctl service in-service orders orders-1")
    void inService(@Mixin InstanceSelection instances) {
        instances.apply(
                context,
                new Change(
                        "Removed the mark of",
                        "DELETE",
                        "/status",
                        "",
                        null,
                        one -> !one.path("healthy").asBoolean()
                                || !one.path("status").asText().equals("UP")));
    }

    @Command(
            description = "Overrides metadata entries of instances.",
            footer = "  kvctl service metadata orders orders-1 --set canary=true --remove debug")
    void metadata(
            @Mixin InstanceSelection instances,
            @Option(names = "--set", paramLabel = "KEY=VALUE", description = "An entry to set. May be repeated.")
                    @Nullable Map<String, String> set,
            @Option(names = "--remove", paramLabel = "KEY", description = "An entry to hide. May be repeated.")
                    @Nullable List<String> removed,
            @Option(names = "--reset", description = "Use the metadata that the instance reports again.")
                    boolean resets) {
        ObjectNode body = Json.MAPPER.createObjectNode();
        ObjectNode entries = body.putObject("metadata");
        if (removed != null) {
            removed.forEach(entries::putNull);
        }
        if (set != null) {
            set.forEach(entries::put);
        }
        if (resets != entries.isEmpty()) {
            throw CommandException.badArguments("give either --set or --remove, or --reset");
        }
        instances.apply(
                context,
                resets
                        ? new Change(
                                "Reset the metadata of",
                                "DELETE",
                                "/overrides",
                                "&field=metadata",
                                null,
                                one -> hasZeroWeight(one, one.at("/overrides/weight"), MissingNode.getInstance()))
                        : new Change(
                                "Changed the metadata of",
                                "PATCH",
                                "",
                                "",
                                body,
                                entries.has("weight")
                                        ? one -> hasZeroWeight(one, one.at("/overrides/weight"), entries.path("weight"))
                                        : null));
    }

    /** An operator's weight precedes an operator's metadata entry {@code weight}, which precedes the reported weight. */
    private static boolean hasZeroWeight(JsonNode instance, JsonNode override, JsonNode entry) {
        double reported = instance.at("/reported/weight").asDouble(1);
        return override.asDouble(entry.asDouble(reported)) == 0;
    }

    @Command(
            description = "Overrides the weight of instances, which is their relative share of requests.",
            footer = {
                "  kvctl service weight orders orders-1 --to 0.1",
                "  kvctl service weight orders orders-1 --reset"
            })
    void weight(
            @Mixin InstanceSelection instances,
            @Option(names = "--to", paramLabel = "WEIGHT", description = "The new weight, from 0 to 1000000.") @Nullable Double weight,
            @Option(names = "--reset", description = "Use the weight that the instance reports again.")
                    boolean resets) {
        if (resets == (weight != null)) {
            throw CommandException.badArguments("give either --to WEIGHT or --reset");
        }
        instances.apply(
                context,
                weight == null
                        ? new Change(
                                "Reset the weight of",
                                "DELETE",
                                "/overrides",
                                "&field=weight",
                                null,
                                one -> hasZeroWeight(
                                        one, MissingNode.getInstance(), one.at("/overrides/metadata/weight")))
                        : new Change(
                                "Set the weight of",
                                "PATCH",
                                "",
                                "",
                                Json.MAPPER.createObjectNode().put("weight", weight),
                                weight == 0 ? any -> true : null));
    }

    @Command(
            description = "Lists past registrations, changes and removals of instances, with their reasons.",
            footer = {"  kvctl service events orders -n prod", "  kvctl service events --all-namespaces --since 10m"})
    void events(
            @Mixin ServiceEvents events,
            @Option(
                            names = "--since",
                            paramLabel = "WHEN",
                            defaultValue = "1h",
                            description = "A duration before now, a timestamp or a revision. Default: 1h.")
                    String since,
            @Option(
                            names = "--limit",
                            paramLabel = "N",
                            defaultValue = "100",
                            description = "The number of newest events to show, up to 1000. Default: 100.")
                    int limit) {
        events.printPastEvents(context, since, limit);
    }

    @Command(
            description =
                    "Prints events as they happen. After a failure it continues at another member, and misses none.",
            footer = "  kvctl service watch orders -n prod")
    void watch(@Mixin ServiceEvents events) {
        events.printLiveEvents(context);
    }
}
