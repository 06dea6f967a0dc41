package io.fairlead.cli.kvctl.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.fairlead.cli.kvctl.client.StatusQueries;
import io.fairlead.cli.kvctl.output.Keyboard;
import io.fairlead.cli.kvctl.output.Table;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.server.common.ByteSizes;
import io.fairlead.server.observability.diagnostics.MemberStatus;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.stream.StreamSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements the {@code kvctl top} command. */
@Command(
        name = "top",
        description = "Shows live statistics of all members and the most recent slow requests. In a terminal, it"
                + " refreshes until you press q. Otherwise it prints once.",
        footer = {"  kvctl top", "  kvctl top --interval 10s", "  kvctl top | cat"})
public final class TopCommand implements Runnable {
    private static final String CURSOR_HOME = "\u001b[H";
    private static final String CLEAR_LINE = "\u001b[K";
    private static final String CLEAR_REST = "\u001b[J";
    private static final int MAX_SLOW_CALLS = 10;
    private static final DateTimeFormatter CLOCK =
            DateTimeFormatter.ofPattern("HH:mm:ss").withZone(ZoneId.systemDefault());

    private final CommandContext session;

    @Option(
            names = "--interval",
            paramLabel = "TIME",
            defaultValue = "2s",
            converter = GoDurationConverter.class,
            description = "Refresh interval. Default: 2s.")
    Duration interval = Duration.ofSeconds(2);

    public TopCommand(CommandContext session) {
        this.session = session;
    }

    @Override
    public void run() {
        Terminal terminal = session.terminal();
        if (!terminal.isStdoutTty()) {
            printStatusTables(terminal);
            return;
        }
        terminal.out().print(CURSOR_HOME + CLEAR_REST);
        try (Keyboard keyboard = new Keyboard(terminal)) {
            do {
                terminal.out()
                        .print(CURSOR_HOME + renderScreen(terminal).replace("\n", CLEAR_LINE + "\n") + CLEAR_REST);
                terminal.out().flush();
            } while (!keyboard.awaitKey('q', interval));
        }
    }

    /** Renders the whole screen into a string, because drawing it incrementally would flicker. */
    private String renderScreen(Terminal terminal) {
        ByteArrayOutputStream page = new ByteArrayOutputStream();
        try (PrintStream out = new PrintStream(page, false, StandardCharsets.UTF_8)) {
            printStatusTables(new Terminal(terminal.in(), out, terminal.err(), true, false, terminal.hasColors()));
        }
        return page.toString(StandardCharsets.UTF_8);
    }

    private void printStatusTables(Terminal terminal) {
        List<MemberStatus> members = StatusQueries.queryAll(session.client());
        StatusQueries.Details details =
                StatusQueries.queryDetails(session.client(), Instant.now().getEpochSecond() - 60);
        JsonNode states = details.state().path("members");
        JsonNode hours = details.hour().path("members");
        Table table = new Table(
                "member",
                "role",
                "latency",
                "writes/s",
                "disk sync",
                "max sync",
                "lag",
                "store",
                "disk free",
                "version");
        for (MemberStatus member : members) {
            JsonNode state = findMember(states, member.name());
            JsonNode hour = findMember(hours, member.name());
            String longest = formatLatestSample(hour.path("longestSyncMillis"), " ms");
            table.addRow(
                    member.name(),
                    roleLabel(member),
                    member.millis() > 0 ? String.format(Locale.ROOT, "%.1f ms", member.millis()) : "",
                    formatLatestSample(hour.path("writes"), ""),
                    formatLatestSample(hour.path("syncMillis"), " ms"),
                    longest,
                    state.path("behind").asText(),
                    member.isReachable() ? ByteSizes.format(member.status().getDbSize()) : "",
                    state.has("freeBytes")
                            ? ByteSizes.format(state.path("freeBytes").asLong())
                            : "",
                    // The status has the version of the etcd API, which is the product's only for etcd itself.
                    state.path("version")
                            .asText(
                                    states.isEmpty() && hasLeader(member)
                                            ? member.status().getVersion()
                                            : ""));
        }
        table.printAligned(terminal);
        for (MemberStatus member : members) {
            if (member.isReachable() && !hasLeader(member)) {
                terminal.warn("Warning: " + member.name() + " has no leader; run 'kvctl explain'");
            }
        }
        printSlowCalls(terminal, details.slowCalls().path("calls"));
    }

    private static boolean hasLeader(MemberStatus member) {
        return member.status().getLeader() != 0;
    }

    private static String roleLabel(MemberStatus member) {
        if (!member.isReachable()) {
            return "DOWN";
        }
        return member.isLeader() ? "leader" : member.isLearner() ? "learner" : "follower";
    }

    private static JsonNode findMember(JsonNode members, String name) {
        return StreamSupport.stream(members.spliterator(), false)
                .filter(member -> member.path("name").asText().equals(name))
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    private static String formatLatestSample(JsonNode column, String unit) {
        return column.isEmpty() ? "" : column.get(column.size() - 1).asText() + unit;
    }

    private static void printSlowCalls(Terminal terminal, JsonNode calls) {
        List<JsonNode> last = StreamSupport.stream(calls.spliterator(), false)
                .sorted((first, other) -> Long.compare(
                        other.path("atMillis").asLong(), first.path("atMillis").asLong()))
                .limit(MAX_SLOW_CALLS)
                .toList();
        if (last.isEmpty()) {
            return;
        }
        terminal.out().println();
        Table table = new Table("slow request at", "member", "duration", "request", "user", "cause");
        last.forEach(call -> table.addRow(
                CLOCK.format(Instant.ofEpochMilli(call.path("atMillis").asLong())),
                call.path("member").asText(),
                call.path("tookMillis").asText() + " ms",
                call.path("call").asText(),
                call.path("user").asText(),
                call.path("because").asText()));
        table.printAligned(terminal);
    }
}
