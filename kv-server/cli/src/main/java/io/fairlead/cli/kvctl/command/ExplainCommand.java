package io.fairlead.cli.kvctl.command;

import io.fairlead.cli.kvctl.client.StatusQueries;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.output.CommandResult;
import io.fairlead.cli.kvctl.output.FieldPrinter;
import io.fairlead.cli.kvctl.output.GoJson;
import io.fairlead.cli.kvctl.output.Table;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.server.observability.diagnostics.ClusterDiagnostics;
import io.fairlead.server.observability.diagnostics.MemberStatus;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** Implements the {@code kvctl explain} command. */
@Command(
        name = "explain",
        description = "Diagnoses problems in the cluster and suggests remedies. Reports, for example, why there is no"
                + " leader, which members are unreachable, and what is slow. Exits with status 1 if it"
                + " finds a problem.",
        footer = {"  kvctl explain", "  kvctl --endpoints 10.0.0.1:2379,10.0.0.2:2379 explain"})
public final class ExplainCommand implements Callable<Integer> {
    private final CommandContext session;

    public ExplainCommand(CommandContext session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        List<MemberStatus> members = StatusQueries.queryAll(session.client());
        StatusQueries.Details details = StatusQueries.queryDetails(session.client(), 0);
        List<ClusterDiagnostics.Finding> findings =
                ClusterDiagnostics.diagnose(members, details.state(), details.hour(), details.slowCalls());
        session.print(new FindingsResult(members, findings));
        return findings.isEmpty() ? 0 : CommandException.FAILED;
    }

    /** The output of {@code kvctl explain}: the problems found, and their remedies. */
    private record FindingsResult(List<MemberStatus> members, List<ClusterDiagnostics.Finding> findings)
            implements CommandResult {
        @Override
        public void printSimple(Terminal terminal) {
            for (ClusterDiagnostics.Finding finding : findings) {
                terminal.println(finding.problem() + ".");
                terminal.println("  " + finding.remedy());
            }
            if (findings.isEmpty()) {
                String leader = members.stream()
                        .filter(MemberStatus::isLeader)
                        .map(MemberStatus::name)
                        .findFirst()
                        .orElse("an unknown member");
                terminal.out()
                        .println(terminal.colorize(Terminal.Color.GOOD, "No problems found") + ": " + members.size()
                                + " members are reachable, and the leader is " + leader + ".");
            }
        }

        @Override
        public void printFields(FieldPrinter fields) {
            findings.forEach(finding -> {
                fields.printQuoted("What", finding.problem());
                fields.printQuoted("Cure", finding.remedy());
            });
        }

        @Override
        public Object toJson() {
            return findings.stream()
                    .map(finding -> GoJson.newObject("what", finding.problem(), "cure", finding.remedy()))
                    .toList();
        }

        @Override
        public Table toTable() {
            Table table = new Table("problem", "remedy").alignLeft();
            findings.forEach(finding -> table.addRow(finding.problem(), finding.remedy()));
            return table;
        }
    }
}
