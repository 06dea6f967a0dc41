package io.fairlead.cli.kvctl.command;

import io.fairlead.cli.kvctl.client.CallException;
import io.fairlead.cli.kvctl.client.Endpoint;
import io.fairlead.cli.kvctl.client.MembershipClient;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.output.CommandResult;
import io.fairlead.kv.proto.MoveLeaderRequest;
import io.fairlead.kv.proto.MoveLeaderResponse;
import io.fairlead.kv.proto.StatusResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl move-leader} command. */
@Command(
        name = "move-leader",
        description = "Transfers leadership to another member, for example before maintenance.",
        footer = {"  kvctl move-leader n2", "  kvctl move-leader 8211f1d0f64f3269"})
public final class MoveLeaderCommand implements Runnable {
    private final CommandContext session;

    @Parameters(paramLabel = "MEMBER", description = "The ID or name of the new leader.")
    private String member = "";

    public MoveLeaderCommand(CommandContext session) {
        this.session = session;
    }

    @Override
    public void run() {
        MembershipClient members = new MembershipClient(session.client());
        long target = members.resolveId(member);
        for (Endpoint endpoint : members.resolveEndpoints(true)) {
            long leader = idIfLeader(endpoint);
            if (leader != 0) {
                MoveLeaderResponse moved = session.client()
                        .callMember(
                                endpoint,
                                "etcdserverpb.Maintenance/MoveLeader",
                                MoveLeaderRequest.newBuilder()
                                        .setTargetID(target)
                                        .build(),
                                MoveLeaderResponse.parser());
                session.print(CommandResult.ofLine(
                        moved,
                        "Leadership transferred from " + Long.toHexString(leader) + " to " + Long.toHexString(target)));
                return;
            }
        }
        throw CommandException.badArguments(
                "no leader was found: run 'kvctl endpoint status --cluster' to see which members respond");
    }

    /** Returns the ID of the member at an endpoint if it is the leader, or else 0. */
    private long idIfLeader(Endpoint endpoint) {
        try {
            StatusResponse status = session.client().status(endpoint);
            return status.getLeader() == status.getHeader().getMemberId() ? status.getLeader() : 0;
        } catch (CallException e) {
            return 0; // Treat an unreachable member as not being the leader.
        }
    }
}
