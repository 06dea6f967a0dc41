package io.fairlead.cli.kvctl.command;

import static io.fairlead.cli.kvctl.command.ConfigApi.queryParameter;

import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.server.common.Json;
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
            @Option(names = "--unhealthy", description = "Only services that have no instances, or unavailable ones.")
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
    void deregister(
            @Mixin ServiceRef.Instances instances,
            @Option(names = "--reason", paramLabel = "TEXT", description = "The reason, which the events show.")
                    @Nullable String reason) {
        newRegistryApi()
                .changeInstances(
                        instances,
                        instances.ids,
                        new RegistryApi.Change("Deregistered", "DELETE", "", queryParameter("why", reason), null));
    }

    @Command(
            description = "Stops new requests to instances. They stay registered.",
            footer = "  kvctl service drain orders orders-1 orders-2 -n prod")
    void drain(@Mixin ServiceRef.Instances instances) {
        newRegistryApi()
                .changeInstances(
                        instances, instances.ids, new RegistryApi.Change("Drained", "POST", "/drain", "", null));
    }

    @Command(
            description = "Lets drained instances receive requests again.",
            footer = "  kvctl service undrain orders orders-1 -n prod")
    void undrain(@Mixin ServiceRef.Instances instances) {
        newRegistryApi()
                .changeInstances(
                        instances, instances.ids, new RegistryApi.Change("Undrained", "DELETE", "/drain", "", null));
    }

    @Command(
            description = "Overrides the weight of instances, which is their relative share of requests.",
            footer = {
                "  kvctl service weight orders orders-1 --to 0.1",
                "  kvctl service weight orders orders-1 --reset"
            })
    void weight(
            @Mixin ServiceRef.Instances instances,
            @Option(names = "--to", paramLabel = "WEIGHT", description = "The new weight, from 0 to 1000000.") @Nullable Double weight,
            @Option(names = "--reset", description = "Use the weight that the instance reports again.")
                    boolean resets) {
        if (resets == (weight != null)) {
            throw new CommandException(CommandException.BAD_ARGUMENTS, "give either --to WEIGHT or --reset");
        }
        newRegistryApi()
                .changeInstances(
                        instances,
                        instances.ids,
                        resets
                                ? new RegistryApi.Change(
                                        "Reset the weight of", "DELETE", "/overrides", "&field=weight", null)
                                : new RegistryApi.Change(
                                        "Set the weight of",
                                        "PATCH",
                                        "",
                                        "",
                                        Json.MAPPER.createObjectNode().put("weight", weight)));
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
