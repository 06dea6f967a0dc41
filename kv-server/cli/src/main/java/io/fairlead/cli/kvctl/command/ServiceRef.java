package io.fairlead.cli.kvctl.command;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The arguments that name one service. */
class ServiceRef {
    @Parameters(index = "0", paramLabel = "SERVICE", description = "The name of the service.")
    String name = "";

    @Mixin
    LocationOptions location = new LocationOptions();

    static ServiceRef of(String name, @Nullable String namespace, @Nullable String group) {
        ServiceRef service = new ServiceRef();
        service.name = name;
        service.location.namespace = namespace;
        service.location.group = group;
        return service;
    }

    final String requestPath(String suffix) {
        return "/services/" + AccessApi.encodePathSegment("SERVICE", name) + suffix + location.toQueryString();
    }

    final String instancePath(String id, String suffix) {
        return requestPath("/instances/" + AccessApi.encodePathSegment("ID", id) + suffix);
    }

    @Override
    public final String toString() {
        return location.describeWithNamespace(name);
    }
}
