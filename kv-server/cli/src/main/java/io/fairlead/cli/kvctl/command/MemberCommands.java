package io.fairlead.cli.kvctl.command;

import com.google.protobuf.Message;
import io.fairlead.cli.kvctl.client.MembershipClient;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.output.CommandResult;
import io.fairlead.cli.kvctl.output.FieldPrinter;
import io.fairlead.cli.kvctl.output.GoJson;
import io.fairlead.cli.kvctl.output.Table;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.kv.proto.Member;
import io.fairlead.kv.proto.MemberAddRequest;
import io.fairlead.kv.proto.MemberAddResponse;
import io.fairlead.kv.proto.MemberListResponse;
import io.fairlead.kv.proto.MemberPromoteRequest;
import io.fairlead.kv.proto.MemberPromoteResponse;
import io.fairlead.kv.proto.MemberRemoveRequest;
import io.fairlead.kv.proto.MemberRemoveResponse;
import io.fairlead.kv.proto.MemberUpdateRequest;
import io.fairlead.kv.proto.MemberUpdateResponse;
import io.fairlead.kv.proto.ResponseHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl member} command. */
@Command(name = "member", description = "Lists, adds, removes, replaces, updates and promotes cluster members.")
public final class MemberCommands {
    private static final String MEMBER = "The ID or name of the member.";

    private final CommandContext session;

    public MemberCommands(CommandContext session) {
        this.session = session;
    }

    private MembershipClient membershipClient() {
        return new MembershipClient(session.client());
    }

    @Command(
            description = "Lists the members of the cluster.",
            footer = {"  kvctl member list", "  kvctl member list -w json --hex"})
    void list(
            @Option(
                            names = "--consistency",
                            paramLabel = "l|s",
                            defaultValue = "l",
                            description = "l: linearizable read (default). s: serializable read of one member's local"
                                    + " list, which may be stale.")
                    String consistency) {
        if (!consistency.equals("l") && !consistency.equals("s")) {
            throw new CommandException(
                    CommandException.BAD_OPTION,
                    "unknown consistency flag \"" + consistency + "\"\n  use l (linearizable) or s (serializable)");
        }
        session.print(
                new MemberListResult(membershipClient().listMembers(consistency.equals("l")), session.options().hex));
    }

    /** The output of {@code kvctl member list}. */
    private record MemberListResult(MemberListResponse response, boolean hex) implements CommandResult {
        @Override
        public void printSimple(Terminal terminal) {
            toTable().printSimple(terminal);
        }

        @Override
        public Table toTable() {
            Table table = new Table("ID", "Status", "Name", "Peer Addrs", "Client Addrs", "Is Learner");
            for (Member member : response.getMembersList()) {
                table.addRow(
                        Long.toHexString(member.getID()),
                        member.getName().isEmpty() ? "unstarted" : "started",
                        member.getName(),
                        String.join(",", member.getPeerURLsList()),
                        String.join(",", member.getClientURLsList()),
                        String.valueOf(member.getIsLearner()));
            }
            return table;
        }

        @Override
        public void printFields(FieldPrinter fields) {
            fields.printHeader(response);
            for (Member member : response.getMembersList()) {
                fields.printId("ID", member.getID(), "%x");
                fields.printQuoted("Name", member.getName());
                member.getPeerURLsList().forEach(url -> fields.printQuoted("PeerURL", url));
                member.getClientURLsList().forEach(url -> fields.printQuoted("ClientURL", url));
                fields.printValue("IsLearner", member.getIsLearner());
                fields.printBlankLine();
            }
        }

        /** Returns the member list as JSON. With {@code --hex}, some fields are omitted, which scripts may rely on. */
        @Override
        public Object toJson() {
            if (!hex) {
                return response;
            }
            ResponseHeader header = response.getHeader();
            return GoJson.newObject(
                    "header",
                    GoJson.newObject(
                            "cluster_id", Long.toHexString(header.getClusterId()),
                            "member_id", Long.toHexString(header.getMemberId()),
                            "raft_term", header.getRaftTerm()),
                    "members",
                    response.getMembersList().stream()
                            .map(member -> GoJson.newObject(
                                    "ID", Long.toHexString(member.getID()),
                                    "name", member.getName(),
                                    "peerURLs", member.getPeerURLsList(),
                                    "clientURLs", member.getClientURLsList()))
                            .toList());
        }

        @Override
        public MemberListResponse toProtobuf() {
            return response;
        }
    }

    @Command(
            description = "Adds a member to the cluster and prints the settings to start it with.",
            footer = "  kvctl member add n4 --learner --peer-urls http://10.0.0.4:2380")
    void add(
            @Parameters(paramLabel = "NAME", description = "The name of the new member.") String name,
            @Option(
                            names = "--peer-urls",
                            required = true,
                            paramLabel = "URL,...",
                            hideParamSyntax = true,
                            description = "The URLs at which the other members reach this member.")
                    String peerUrls,
            @Option(
                            names = "--learner",
                            description = "Add the member as a learner, which does not vote until it is promoted.")
                    boolean learner) {
        MemberAddResponse added = session.client()
                .callAtMostOnce(
                        "etcdserverpb.Cluster/MemberAdd",
                        MemberAddRequest.newBuilder()
                                .addAllPeerURLs(List.of(peerUrls.split(",", -1)))
                                .setIsLearner(learner)
                                .build(),
                        MemberAddResponse.parser());
        session.print(CommandResult.of(added, terminal -> {
            terminal.println(String.format(
                    Locale.ROOT,
                    "Member %16x added%sto cluster %16x%n",
                    added.getMember().getID(),
                    added.getMember().getIsLearner() ? " as learner " : " ",
                    added.getHeader().getClusterId()));
            terminal.println("ETCD_NAME=\"" + name + '"');
            terminal.println("ETCD_INITIAL_CLUSTER=\"" + String.join(",", initialCluster(added, name)) + '"');
            terminal.println("ETCD_INITIAL_ADVERTISE_PEER_URLS=\"" + peerUrls + '"');
            terminal.println("ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
        }));
    }

    private static List<String> initialCluster(MemberAddResponse added, String newName) {
        List<String> cluster = new ArrayList<>();
        for (Member member : added.getMembersList()) {
            String name = member.getID() == added.getMember().getID() ? newName : member.getName();
            member.getPeerURLsList().forEach(url -> cluster.add(name + "=" + url));
        }
        return cluster;
    }

    @Command(
            description = "Removes a member from the cluster.",
            footer = {"  kvctl member remove 8211f1d0f64f3269", "  kvctl member remove n3"})
    void remove(@Parameters(paramLabel = "MEMBER", description = MEMBER) String member) {
        long id = membershipClient().resolveId(member);
        MemberRemoveResponse removed = session.client()
                .callAtMostOnce(
                        "etcdserverpb.Cluster/MemberRemove",
                        MemberRemoveRequest.newBuilder().setID(id).build(),
                        MemberRemoveResponse.parser());
        printChange(removed, removed.getHeader(), id, "removed from");
    }

    @Command(
            description = "Changes the peer URLs of a member.",
            footer = "  kvctl member update n3 --peer-urls http://10.0.0.13:2380")
    void update(
            @Parameters(paramLabel = "MEMBER", description = MEMBER) String member,
            @Option(
                            names = "--peer-urls",
                            required = true,
                            paramLabel = "URL,...",
                            hideParamSyntax = true,
                            description = "The URLs at which the other members reach this member.")
                    String peerUrls) {
        long id = membershipClient().resolveId(member);
        MemberUpdateResponse updated = session.client()
                .callAtMostOnce(
                        "etcdserverpb.Cluster/MemberUpdate",
                        MemberUpdateRequest.newBuilder()
                                .setID(id)
                                .addAllPeerURLs(List.of(peerUrls.split(",", -1)))
                                .build(),
                        MemberUpdateResponse.parser());
        printChange(updated, updated.getHeader(), id, "updated in");
    }

    @Command(description = "Promotes a learner to a voting member.", footer = "  kvctl member promote n4")
    void promote(@Parameters(paramLabel = "MEMBER", description = MEMBER) String member) {
        long id = membershipClient().resolveId(member);
        MemberPromoteResponse promoted = session.client()
                .callAtMostOnce(
                        "etcdserverpb.Cluster/MemberPromote",
                        MemberPromoteRequest.newBuilder().setID(id).build(),
                        MemberPromoteResponse.parser());
        printChange(promoted, promoted.getHeader(), id, "promoted in");
    }

    private void printChange(Message response, ResponseHeader header, long id, String description) {
        session.print(CommandResult.ofLine(
                response,
                String.format(Locale.ROOT, "Member %16x %s cluster %16x", id, description, header.getClusterId())));
    }
}
