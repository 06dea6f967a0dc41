package io.fairlead.cli.kvctl.command;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The arguments that name one service. */
class ServiceRef {
    @Parameters(index = "0", paramLabel = "SERVICE", description = "The name of the service.")
    String name = "";

    @Mixin
    LocationOptions location = new LocationOptions();

    /** The arguments that name some instances of one service. */
    static final class Instances extends ServiceRef {
        @Parameters(
                index = "1..*",
                arity = "1..*",
                paramLabel = "ID",
                description = "The IDs of instances, as 'kvctl service get' shows them.")
        List<String> ids = new ArrayList<>();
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
