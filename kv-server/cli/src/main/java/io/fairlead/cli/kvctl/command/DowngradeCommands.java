package io.fairlead.cli.kvctl.command;

import io.fairlead.cli.kvctl.output.CommandResult;
import io.fairlead.kv.proto.DowngradeRequest;
import io.fairlead.kv.proto.DowngradeRequest.DowngradeAction;
import io.fairlead.kv.proto.DowngradeResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl downgrade} command. */
@Command(
        name = "downgrade",
        description =
                "Downgrades an etcd cluster (not supported by Fairlead). Fairlead rejects 'validate' and 'enable'.")
public final class DowngradeCommands {
    private static final String VERSION = "The target version, for example 3.5.";

    private final CommandContext session;

    public DowngradeCommands(CommandContext session) {
        this.session = session;
    }

    private void sendDowngradeRequest(DowngradeAction action, String version, String name) {
        DowngradeResponse response = session.client()
                .callAtMostOnce(
                        "etcdserverpb.Maintenance/Downgrade",
                        DowngradeRequest.newBuilder()
                                .setAction(action)
                                .setVersion(version)
                                .build(),
                        DowngradeResponse.parser());
        session.print(CommandResult.ofLine(
                response, "Downgrade " + name + " success, cluster version " + response.getVersion()));
    }

    @Command(
            description = "Checks whether the cluster can be downgraded to a version.",
            footer = "  kvctl downgrade validate 3.5")
    void validate(@Parameters(paramLabel = "VERSION", description = VERSION) String version) {
        sendDowngradeRequest(DowngradeAction.VALIDATE, version, "validate");
    }

    @Command(description = "Starts a downgrade to a version.", footer = "  kvctl downgrade enable 3.5")
    void enable(@Parameters(paramLabel = "VERSION", description = VERSION) String version) {
        sendDowngradeRequest(DowngradeAction.ENABLE, version, "enable");
    }

    @Command(description = "Cancels the downgrade that is in progress.", footer = "  kvctl downgrade cancel")
    void cancel() {
        sendDowngradeRequest(DowngradeAction.CANCEL, "", "cancel");
    }
}
