package io.fairlead.cli.kvctl;

import io.fairlead.cli.kvctl.client.NettyPreloader;
import io.fairlead.cli.kvctl.output.Terminal;
import java.util.List;
import java.util.Map;

/** Runs common commands against a new member, so that {@code bin/faster-start} can archive the classes they load. */
public final class CdsTraining {
    private static final List<String> COMMANDS = List.of(
            "put once once",
            "get once",
            "get --prefix once -w json",
            "get --from-key once -w table",
            "history once",
            "del once",
            "member list",
            "endpoint status",
            "endpoint health",
            "lease list",
            "version",
            "get",
            "--help");

    private CdsTraining() {}

    /** Runs the commands against the client endpoint given as the first argument. */
    public static void main(String[] arguments) {
        Kvctl.useJdkLogging();
        NettyPreloader.start();
        Terminal terminal = Terminal.ofProcess(System.getenv());
        for (String command : COMMANDS) {
            int unused = Kvctl.run(terminal, Map.of("KVCTL_ENDPOINTS", arguments[0]), command.split(" ", -1));
        }
    }
}
