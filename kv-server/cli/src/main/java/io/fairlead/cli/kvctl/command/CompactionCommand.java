package io.fairlead.cli.kvctl.command;

import io.fairlead.kv.proto.CompactionRequest;
import io.fairlead.kv.proto.CompactionResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl compaction} command. */
@Command(
        name = "compaction",
        description = "Discards the key history before a revision. Current values are not affected.",
        footer = "  kvctl compaction 1000")
public final class CompactionCommand implements Runnable {
    private final CommandContext session;

    @Parameters(paramLabel = "REV", description = "The oldest revision that remains readable.")
    private long revision;

    @Option(names = "--physical", description = "Wait until the old versions have been physically deleted.")
    private boolean physical;

    public CompactionCommand(CommandContext session) {
        this.session = session;
    }

    @Override
    public void run() {
        CompactionRequest request = CompactionRequest.newBuilder()
                .setRevision(revision)
                .setPhysical(physical)
                .build();
        CompactionResponse unused =
                session.client().callAtMostOnce("etcdserverpb.KV/Compact", request, CompactionResponse.parser());
        session.terminal().println("compacted revision " + revision);
    }
}
