package io.fairlead.cli.kvctl.command;

import io.fairlead.cli.kvctl.common.CommandException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that select some instances of one service, or all instances on a host. */
final class InstanceSelection {
    @Parameters(index = "0", arity = "0..1", paramLabel = "SERVICE", description = "The name of the service.")
    @Nullable String service;

    @Parameters(
            index = "1..*",
            paramLabel = "ID",
            description = "The IDs of instances, as 'kvctl service get' shows them.")
    List<String> ids = new ArrayList<>();

    @Option(
            names = "--host",
            paramLabel = "HOST",
            description = "Select the instances of all services on this address or host name, in every namespace"
                    + " and group unless you name one.")
    @Nullable String host;

    @Mixin
    LocationOptions location = new LocationOptions();

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask before a service loses its last available instance. Without a terminal,"
                    + " there is only a warning.")
    boolean isConfirmed;

    void apply(CommandContext context, RegistryApi.Change change) {
        if (host != null && service == null) {
            new RegistryApi(context).changeHost(host, location, change, isConfirmed);
        } else if (host == null && service != null && !ids.isEmpty()) {
            new RegistryApi(context)
                    .changeInstances(
                            ServiceRef.of(service, location.namespace, location.group), ids, change, isConfirmed);
        } else {
            throw CommandException.badArguments("give either SERVICE and at least one ID, or --host HOST");
        }
    }
}
