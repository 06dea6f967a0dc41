package io.fairlead.cli.kvctl.bridge;

import io.fairlead.cli.kvctl.bridge.Finding.Kind;
import io.fairlead.cli.kvctl.common.LosslessUtf8;
import io.fairlead.cli.kvctl.output.CommandResult;
import io.fairlead.cli.kvctl.output.Escapes;
import io.fairlead.cli.kvctl.output.FieldPrinter;
import io.fairlead.cli.kvctl.output.GoJson;
import io.fairlead.cli.kvctl.output.Table;
import io.fairlead.cli.kvctl.output.Terminal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Whether the peer is still needed, and why.
 *
 * @param counts the number of findings of each kind, including those that are not listed
 */
public record BridgeStatus(
        String peer, String direction, boolean canSwitchOff, Map<String, Integer> counts, List<Finding> findings)
        implements CommandResult {
    /** Lists the findings of each kind until they have {@code maxCharacters}. */
    public static BridgeStatus of(String peer, Direction direction, List<Round> rounds, long maxCharacters) {
        List<Finding> all = rounds.stream()
                .flatMap(round -> round.findings().stream())
                .distinct()
                .sorted(Comparator.comparing(Finding::kind).thenComparing(Finding::subject))
                .toList();
        Map<String, Integer> counts = new LinkedHashMap<>();
        Stream.of(Kind.values()).forEach(kind -> counts.put(kind.label(), 0));
        Map<Kind, Integer> characters = new EnumMap<>(Kind.class);
        List<Finding> listed = new ArrayList<>();
        for (Finding one : all) {
            counts.merge(one.kind().label(), 1, Integer::sum);
            if (characters.merge(
                            one.kind(), one.subject().length() + one.detail().length(), Integer::sum)
                    <= maxCharacters) {
                listed.add(one);
            }
        }
        return new BridgeStatus(peer, direction.label(), all.stream().noneMatch(Finding::needsPeer), counts, listed);
    }

    /** Names and messages come from the registries' users, and must not forge lines. */
    static String printable(String text) {
        return Escapes.singleLine(LosslessUtf8.encode(text));
    }

    @Override
    public void printSimple(Terminal terminal) {
        if (!findings.isEmpty()) {
            toTable().printSimple(terminal);
        }
        int omitted = counts.values().stream().mapToInt(Integer::intValue).sum() - findings.size();
        if (omitted > 0) {
            terminal.println("... and " + omitted + " more; 'kvctl bridge --dry-run' lists all.");
        }
        terminal.println("Direction of documents and keys: " + direction);
        terminal.println(
                peer + (canSwitchOff ? " can be switched off, once no client reads from it." : " is still needed."));
    }

    @Override
    public Table toTable() {
        Table table = new Table("kind", "subject", "detail").alignLeft();
        findings.forEach(one -> table.addRow(one.kind().label(), printable(one.subject()), printable(one.detail())));
        return table;
    }

    @Override
    public void printFields(FieldPrinter fields) {
        fields.printQuoted("Peer", peer);
        fields.printQuoted("Direction", direction);
        fields.printValue("CanSwitchOff", canSwitchOff);
        counts.forEach(fields::printValue);
    }

    @Override
    public Object toJson() {
        return GoJson.newObject(
                "peer",
                peer,
                "direction",
                direction,
                "canSwitchOff",
                canSwitchOff,
                "counts",
                counts,
                "findings",
                findings.stream()
                        .map(one -> GoJson.newObject(
                                "kind", one.kind().label(), "subject", one.subject(), "detail", one.detail()))
                        .toList());
    }
}
