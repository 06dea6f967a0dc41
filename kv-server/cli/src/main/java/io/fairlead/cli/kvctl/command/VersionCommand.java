package io.fairlead.cli.kvctl.command;

import io.fairlead.server.Version;
import picocli.CommandLine.Command;

/** Implements the {@code kvctl version} command. */
@Command(
        name = "version",
        description = "Prints the kvctl version, the etcd API version and the build.",
        footer = "  kvctl version")
public final class VersionCommand implements Runnable {
    private final CommandContext session;

    public VersionCommand(CommandContext session) {
        this.session = session;
    }

    @Override
    public void run() {
        session.terminal().println("kvctl version: " + Version.SERVER);
        session.terminal().println("API version: " + Version.CLUSTER.substring(0, Version.CLUSTER.lastIndexOf('.')));
        session.terminal().println("Build: " + Version.build());
    }
}
