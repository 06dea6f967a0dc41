package io.fairlead.cli.kvctl.command;

import io.fairlead.cli.kvctl.client.ClientStream;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.common.LosslessUtf8;
import io.fairlead.kv.proto.CampaignRequest;
import io.fairlead.kv.proto.CampaignResponse;
import io.fairlead.kv.proto.LeaderRequest;
import io.fairlead.kv.proto.LeaderResponse;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl elect} command. */
@Command(
        name = "elect",
        description = "Takes part in a leader election among clients, or observes one. Waits until this process is"
                + " elected, and keeps the leadership until it is interrupted.",
        footer = {"  kvctl elect scheduler \"$(hostname)\"", "  kvctl elect --listen scheduler"})
public final class ElectCommand implements Runnable {
    private static final long TTL_SECONDS = 60;

    private final CommandContext session;

    @Parameters(
            index = "0",
            paramLabel = "NAME",
            description = "The name of the election, which is used as a key prefix.")
    private String name = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "VALUE",
            description = "The value that observers see while this process is the leader.")
    private @Nullable String value;

    @Option(
            names = {"-l", "--listen"},
            description = "Do not campaign. Print the current leader and each later one.")
    private boolean listen;

    public ElectCommand(CommandContext session) {
        this.session = session;
    }

    @Override
    public void run() {
        if (value == null) {
            if (!listen) {
                throw CommandException.badArguments(
                        "no proposal argument but -l not set\n  give a VALUE to campaign, or use --listen to"
                                + " observe the election");
            }
            observe();
        } else if (listen) {
            throw CommandException.badArguments(
                    "proposal given but -l is set\n  give either a VALUE to campaign, or --listen to observe"
                            + " the election");
        } else {
            campaign(value);
        }
    }

    private void campaign(String value) {
        try (SessionLease lease = SessionLease.grant(session, TTL_SECONDS)) {
            CampaignResponse elected = session.client()
                    .callWithoutTimeout(
                            "v3electionpb.Election/Campaign",
                            CampaignRequest.newBuilder()
                                    .setName(LosslessUtf8.encode(name))
                                    .setLease(lease.id())
                                    .setValue(LosslessUtf8.encode(value))
                                    .build(),
                            CampaignResponse.parser());
            printLeader(session.client()
                    .callIdempotent(
                            "etcdserverpb.KV/Range",
                            RangeRequest.newBuilder()
                                    .setKey(elected.getLeader().getKey())
                                    .build(),
                            RangeResponse.parser()));
            lease.awaitLeaseLoss();
            throw new CommandException(
                    CommandException.FAILED,
                    "elect: session expired\n  the lease has ended, so this process is no longer the leader");
        }
    }

    private void observe() {
        try (ClientStream<LeaderResponse> leaders =
                session.client().openStream("v3electionpb.Election/Observe", LeaderResponse.parser())) {
            leaders.send(LeaderRequest.newBuilder()
                    .setName(LosslessUtf8.encode(name))
                    .build());
            leaders.halfClose();
            for (LeaderResponse leader = leaders.awaitNextResponse();
                    leader != null;
                    leader = leaders.awaitNextResponse()) {
                printLeader(RangeResponse.newBuilder()
                        .setHeader(leader.getHeader())
                        .addKvs(leader.getKv())
                        .build());
            }
        }
        throw new CommandException(
                CommandException.FAILED, "elect: observer lost\n  the server ended the stream: run the command again");
    }

    private void printLeader(RangeResponse found) {
        session.print(new GetCommand(session).new RangeResult(found));
    }
}
