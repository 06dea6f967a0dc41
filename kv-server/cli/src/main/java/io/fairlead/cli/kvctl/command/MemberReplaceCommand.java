package io.fairlead.cli.kvctl.command;

import io.fairlead.cli.kvctl.client.CallException;
import io.fairlead.cli.kvctl.client.ClusterClient;
import io.fairlead.cli.kvctl.client.Endpoint;
import io.fairlead.cli.kvctl.client.MembershipClient;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.output.ConfirmationPrompt;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.kv.proto.Member;
import io.fairlead.kv.proto.MemberAddRequest;
import io.fairlead.kv.proto.MemberAddResponse;
import io.fairlead.kv.proto.MemberRemoveRequest;
import io.fairlead.kv.proto.MemberRemoveResponse;
import io.fairlead.server.members.NewMemberCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl member replace} command. */
@Command(
        name = "replace",
        description = "Removes a member, adds a new one, and prints the command to start the new member.",
        footer = {
            "  kvctl member replace n3 n4 --peer-urls http://10.0.0.4:2380",
            "  kvctl member replace 8211f1d0f64f3269 n3 --peer-urls http://10.0.0.3:2380 --learner"
        })
public final class MemberReplaceCommand implements Runnable {
    private final CommandContext session;

    @Parameters(index = "0", paramLabel = "OLD", description = "The ID or name of the member to remove.")
    String old = "";

    @Parameters(index = "1", paramLabel = "NEW", description = "The name of the new member.")
    String name = "";

    @Option(
            names = "--peer-urls",
            required = true,
            split = ",",
            paramLabel = "URL,...",
            hideParamSyntax = true,
            description = "The URLs at which the other members reach the new member.")
    List<String> peerUrls = new ArrayList<>();

    @Option(
            names = "--learner",
            description = "Add the new member as a learner, which does not vote until 'kvctl member promote'.")
    boolean isLearner;

    @Option(
            names = "--yes",
            description = "Skip the confirmation prompt. Required when standard error is not a terminal.")
    boolean isConfirmed;

    public MemberReplaceCommand(CommandContext session) {
        this.session = session;
    }

    @Override
    public void run() {
        ClusterClient client = session.client();
        MembershipClient members = new MembershipClient(client);
        long id = members.resolveId(old);
        List<Member> all = members.listMembers(true).getMembersList();
        Member leaving = all.stream()
                .filter(member -> member.getID() == id)
                .findFirst()
                .orElseThrow(() ->
                        CommandException.badArguments("unknown member " + old + ": it may have been replaced already"));
        List<Member> staying =
                all.stream().filter(member -> !member.equals(leaving)).toList();
        NewMemberCheck.urlProblem(peerUrls, staying).ifPresent(problem -> {
            throw CommandException.badArguments("nothing was changed: " + problem);
        });
        requireReachableMajority(client, staying);
        Terminal terminal = session.terminal();
        ConfirmationPrompt.confirm(
                terminal, isConfirmed, "Permanently remove " + displayName(leaving) + " and add " + name + "?");
        MemberRemoveResponse unused = client.callAtMostOnce(
                "etcdserverpb.Cluster/MemberRemove",
                MemberRemoveRequest.newBuilder().setID(id).build(),
                MemberRemoveResponse.parser());
        terminal.println("Removed " + displayName(leaving) + ".");
        terminal.println(formatStartInstructions(addMember(client)));
    }

    private static String displayName(Member member) {
        return member.getName().isEmpty() ? Long.toHexString(member.getID()) : member.getName();
    }

    private static void requireReachableMajority(ClusterClient client, List<Member> staying) {
        List<Member> rest =
                staying.stream().filter(member -> !member.getIsLearner()).toList();
        List<Boolean> up = MembershipClient.queryInParallel(
                rest.stream()
                        .filter(member -> member.getClientURLsCount() > 0)
                        .map(member -> Endpoint.parse(member.getClientURLs(0)))
                        .toList(),
                endpoint -> endpointHasLeader(client, endpoint));
        long reachable = up.stream().filter(isUp -> isUp).count();
        NewMemberCheck.quorumProblem(reachable, rest.size()).ifPresent(problem -> {
            throw new CommandException(
                    CommandException.FAILED,
                    "nothing was changed: " + problem + "\n  run 'kvctl explain' to diagnose the other members");
        });
    }

    private static boolean endpointHasLeader(ClusterClient client, Endpoint endpoint) {
        try {
            return client.status(endpoint).getLeader() != 0;
        } catch (CommandException e) {
            return false;
        }
    }

    private MemberAddResponse addMember(ClusterClient client) {
        MemberAddRequest request = MemberAddRequest.newBuilder()
                .addAllPeerURLs(peerUrls)
                .setIsLearner(isLearner)
                .build();
        try {
            return client.callAtMostOnce("etcdserverpb.Cluster/MemberAdd", request, MemberAddResponse.parser());
        } catch (CallException e) {
            throw new CommandException(
                    CommandException.FAILED,
                    e.getMessage()
                            + "\n  the old member was removed, but the new one was not added: run 'kvctl member add "
                            + name + " --peer-urls " + String.join(",", peerUrls) + "'");
        }
    }

    private String formatStartInstructions(MemberAddResponse added) {
        String cluster = added.getMembersList().stream()
                .flatMap(member -> member.getPeerURLsList().stream()
                        .map(url ->
                                (member.getID() == added.getMember().getID() ? name : member.getName()) + "=" + url))
                .collect(Collectors.joining(","));
        return "Added " + name + (isLearner ? " as a learner" : "") + ". Start it with an empty --data-dir:\n\n"
                + "  kv-server --name " + name + " --data-dir " + name + " --initial-cluster-state existing \\\n"
                + "    --initial-cluster " + cluster + " \\\n"
                + "    --initial-advertise-peer-urls " + String.join(",", peerUrls) + " --listen-peer-urls ... \\\n"
                + "    --advertise-client-urls ... --listen-client-urls ...";
    }
}
