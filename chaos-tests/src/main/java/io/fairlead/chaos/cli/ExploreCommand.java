package io.fairlead.chaos.cli;

import io.fairlead.chaos.firststart.FirstStartCheck;
import io.fairlead.chaos.modelcheck.Bounds;
import io.fairlead.chaos.modelcheck.Bounds.Event;
import io.fairlead.chaos.modelcheck.Explorer;
import io.fairlead.chaos.operations.OperatorExplorer;
import io.fairlead.chaos.operations.OperatorPlan.Storage;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code chaos explore}: visits every state of a small cluster. */
@Command(
        name = "explore",
        mixinStandardHelpOptions = true,
        description = "Checks every state that a small cluster can reach within the given bounds.")
final class ExploreCommand implements Callable<Integer> {
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Option(names = "--voters", defaultValue = "3", description = "Number of voters (default: ${DEFAULT-VALUE}).")
    private int voters;

    @Option(
            names = "--spares",
            defaultValue = "0",
            description = "Number of members that may join (default: ${DEFAULT-VALUE}).")
    private int spares;

    @Option(
            names = "--messages",
            defaultValue = "4",
            description =
                    "Maximum number of messages in flight; further messages are lost (default:" + " ${DEFAULT-VALUE}).")
    private int messages;

    @Option(
            names = "--allow",
            split = ",",
            description = "How often each event may occur, for example TIMEOUT=2,CRASH=1. Events: TIMEOUT,"
                    + " HEARTBEAT, PROPOSE, DROP, DUPLICATE, CRASH, CHANGE.")
    private Map<Event, Integer> allowed = new TreeMap<>();

    @Option(
            names = "--states",
            defaultValue = "1000000",
            description = "Maximum number of states to visit (default: ${DEFAULT-VALUE}).")
    private long states;

    @Option(
            names = "--operations",
            paramLabel = "N",
            description = "Instead, run every sequence of up to N operators' faults on three real nodes.")
    private int operations;

    @Option(
            names = "--storage",
            split = ",",
            description = "The state machines for --operations: ${COMPLETION-CANDIDATES} (default: all).")
    private List<Storage> storages = List.of(Storage.values());

    @Option(
            names = "--seed",
            description = "Determines the order of messages for --operations (default: ${DEFAULT-VALUE}).")
    private long seed;

    @Option(
            names = "--first-start",
            paramLabel = "N",
            description = "Instead, check how three empty servers or stores enter a cluster, with up to N operators'"
                    + " faults. --states applies to each set of options.")
    private int firstStartFaults = -1;

    private int exploreOperations(PrintWriter out) {
        long startedAt = System.nanoTime();
        OperatorExplorer.Result result = OperatorExplorer.explore(operations, storages, seed);
        result.counts().forEach((what, times) -> out.printf("%,9d %s%n", times, what));
        out.printf("%,d sequences, %.1f s%n", result.sequences(), (System.nanoTime() - startedAt) / 1e9);
        result.failure().ifPresent(failure -> out.println(failure.text()));
        out.flush();
        return result.failure().isPresent() ? 1 : 0;
    }

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        if (firstStartFaults >= 0) {
            return FirstStartCheck.exploreAll(firstStartFaults, states, out) ? 0 : 1;
        }
        if (operations > 0) {
            return exploreOperations(out);
        }
        Bounds bounds = Bounds.of(voters, spares, messages);
        for (Map.Entry<Event, Integer> each : allowed.entrySet()) {
            bounds = bounds.withEventBudget(each.getKey(), each.getValue());
        }
        long startedAt = System.nanoTime();
        Explorer.Result result = new Explorer(bounds).explore(states);
        double seconds = (System.nanoTime() - startedAt) / 1e9;
        out.println(bounds);
        out.printf(
                "%,d states, %,d steps, %.1f s, %,.0f states/s, %s%n",
                result.states(),
                result.steps(),
                seconds,
                result.states() / seconds,
                result.complete() ? "complete" : "not complete");
        result.violation().ifPresent(out::println);
        out.flush();
        return result.violation().isPresent() ? 1 : 0;
    }
}
