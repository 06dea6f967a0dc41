package io.fairlead.cli.kvctl.command;

import static io.fairlead.cli.kvctl.command.ConfigApi.replaceControlCharacters;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select the namespace and group of one service or document. */
final class LocationOptions extends NamespaceOptions {
    @Option(names = "--group", paramLabel = "NAME", description = "The group. Default: DEFAULT_GROUP.")
    @Nullable String group;

    @Override
    @Nullable String group() {
        return group;
    }

    /** Returns these options as command-line text, for use in a suggested command. */
    String toCommandLineText() {
        return replaceControlCharacters(
                (namespace == null ? "" : " -n " + namespace) + (group == null ? "" : " --group " + group));
    }

    /** Returns a name with its namespace and group, so that messages identify the environment. */
    String describeWithNamespace(String name) {
        return replaceControlCharacters(name) + " in namespace " + Objects.requireNonNullElse(namespace, "public")
                + (group == null ? "" : " and group " + group);
    }
}
