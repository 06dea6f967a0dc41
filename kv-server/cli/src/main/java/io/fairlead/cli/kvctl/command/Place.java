package io.fairlead.cli.kvctl.command;

import static io.fairlead.cli.kvctl.command.ConfigApi.printable;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say where one service or document is. */
final class Place extends NamespaceOptions {
    @Option(names = "--group", paramLabel = "NAME", description = "The group. Default: DEFAULT_GROUP.")
    @Nullable String group;

    @Override
    @Nullable String group() {
        return group;
    }

    /** The options as they were given, for a command that a message suggests. */
    String arguments() {
        return printable((namespace == null ? "" : " -n " + namespace) + (group == null ? "" : " --group " + group));
    }

    /** For messages, which must say which environment was meant. */
    String describe(String name) {
        return printable(name) + " in namespace " + Objects.requireNonNullElse(namespace, "public")
                + (group == null ? "" : " and group " + group);
    }
}
