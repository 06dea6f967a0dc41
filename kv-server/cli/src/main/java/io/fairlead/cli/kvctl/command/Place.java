package io.fairlead.cli.kvctl.command;

import static io.fairlead.cli.kvctl.command.ConfigApi.parameter;
import static io.fairlead.cli.kvctl.command.ConfigApi.printable;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say where one service or document is. */
final class Place {
    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "NAME",
            description = "The namespace. Default: public.")
    @Nullable String namespace;

    @Option(names = "--group", paramLabel = "NAME", description = "The group. Default: DEFAULT_GROUP.")
    @Nullable String group;

    String query() {
        return "?" + parameter("namespace", namespace) + parameter("group", group);
    }

    /** For messages, which must say which environment was meant. */
    String describe(String name) {
        return printable(name) + " in namespace " + Objects.requireNonNullElse(namespace, "public")
                + (group == null ? "" : " and group " + group);
    }
}
