package io.fairlead.cli.kvctl.command;

import io.fairlead.cli.kvctl.client.CallException;
import io.fairlead.cli.kvctl.client.Endpoint;
import io.fairlead.cli.kvctl.client.MembershipClient;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.kv.proto.DefragmentRequest;
import io.fairlead.kv.proto.DefragmentResponse;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements the {@code kvctl defrag} command. */
@Command(
        name = "defrag",
        description = "Frees the disk space of deleted and compacted keys, one member at a time.",
        footer = {"  kvctl defrag", "  kvctl defrag --cluster"})
public final class DefragCommand implements Runnable {
    private final CommandContext session;

    @Option(names = "--cluster", description = "Defragment all members of the cluster instead of those in --endpoints.")
    private boolean cluster;

    public DefragCommand(CommandContext session) {
        this.session = session;
    }

    @Override
    public void run() {
        int failures = 0;
        for (Endpoint endpoint : new MembershipClient(session.client()).resolveEndpoints(cluster)) {
            long start = System.nanoTime();
            try {
                DefragmentResponse unused = session.client()
                        .callMember(
                                endpoint,
                                "etcdserverpb.Maintenance/Defragment",
                                DefragmentRequest.getDefaultInstance(),
                                DefragmentResponse.parser());
                session.terminal()
                        .println("Finished defragmenting etcd member[" + endpoint + "]. took " + formatElapsed(start));
                session.terminal().flush();
            } catch (CallException e) {
                session.terminal()
                        .warn("Failed to defragment etcd member[" + endpoint + "]. took " + formatElapsed(start) + ". ("
                                + e.reason() + ")");
                failures++;
            }
        }
        if (failures > 0) {
            throw new CommandException(CommandException.FAILED, "failed to defragment " + failures + " member(s)");
        }
    }

    private static String formatElapsed(long start) {
        return GoDurationConverter.format(Duration.ofNanos(System.nanoTime() - start));
    }
}
