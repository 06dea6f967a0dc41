package io.fairlead.cli.kvctl.command;

import static io.fairlead.cli.kvctl.command.ConfigApi.queryParameter;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option {@code --namespace}. Subclasses add {@code --group}, whose absence means the default group or all groups. */
abstract class NamespaceOptions {
    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "NAME",
            description = "The namespace. Default: public.")
    @Nullable String namespace;

    abstract @Nullable String group();

    final String toQueryString() {
        return "?" + queryParameter("namespace", namespace) + queryParameter("group", group());
    }
}
