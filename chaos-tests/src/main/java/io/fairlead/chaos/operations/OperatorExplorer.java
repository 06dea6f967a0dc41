package io.fairlead.chaos.operations;

import io.fairlead.chaos.FailureReport;
import io.fairlead.chaos.operations.OperatorPlan.Beginning;
import io.fairlead.chaos.operations.OperatorPlan.Step;
import io.fairlead.chaos.operations.OperatorPlan.Storage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Runs every sequence of operators' moves up to a length, on three real nodes, for each way to begin. A move happens
 * to one member, and is followed by time for an election. The sequences are exhaustive, but each runs with only one
 * order of messages, which the seed chooses.
 *
 * <p>A group begins as three voters, as one that grows, or from a {@code ClusterSeed}. A move is an operator's fault, a
 * power loss, a start or an isolation. There are about 5,900 sequences of up to 2 moves, and 150,000 of up to 3.
 *
 * <p><b>Threads:</b> one.
 */
public final class OperatorExplorer {
    private static final long MOVE_MILLIS = 700;

    private static final List<List<Action>> MOVES = List.of(
            List.of(Action.POWER_LOSS),
            List.of(Action.START),
            List.of(Action.HEAL, Action.ISOLATE),
            List.of(Action.EMPTY, Action.START),
            List.of(Action.ROLL_BACK, Action.START),
            List.of(Action.LOSE_SEGMENT, Action.START),
            List.of(Action.LOSE_RAFT_FILES, Action.START),
            List.of(Action.REPLANT, Action.START),
            List.of(Action.RECOVER_WITH_DATABASE),
            List.of(Action.EXCHANGE_ADDRESSES));

    /**
     * The result of an exploration.
     *
     * @param sequences the number of sequences that were run
     * @param counts how often each fault and each reaction has occurred
     * @param failure the first failure, which ends the exploration
     */
    public record Result(long sequences, SortedMap<String, Long> counts, Optional<FailureReport> failure) {}

    private final long seed;
    private final SortedMap<String, Long> counts = new TreeMap<>();
    private long sequences;
    private Optional<FailureReport> failure = Optional.empty();

    private OperatorExplorer(long seed) {
        this.seed = seed;
    }

    /** Runs all sequences of at most {@code moves} moves, shortest first, with each of these state machines. */
    public static Result explore(int moves, List<Storage> storages, long seed) {
        OperatorExplorer explorer = new OperatorExplorer(seed);
        List<Step> start = new ArrayList<>();
        start.add(new Step(0, Action.SETTLE, 1, 200));
        for (int member = 1; member <= 3; member++) {
            start.add(new Step(member, Action.TAKE_IMAGE, member, 100));
        }
        for (int length = 0; length <= moves; length++) {
            for (Beginning beginning : Beginning.values()) {
                for (Storage storage : storages) {
                    explorer.extend(beginning, storage, start, length);
                }
            }
        }
        return new Result(explorer.sequences, explorer.counts, explorer.failure);
    }

    private void extend(Beginning beginning, Storage storage, List<Step> steps, int moves) {
        if (failure.isPresent()) {
            return;
        }
        if (moves == 0) {
            OperatorPlan plan = new OperatorPlan(seed + sequences++, 3, beginning, storage, false, steps);
            failure = OperatorSimulation.run(plan, false, (what, count) -> counts.merge(what, count, Long::sum))
                    .failure();
            return;
        }
        for (List<Action> move : MOVES) {
            for (long member = 1; member <= 3; member++) {
                if (hasEffect(move.get(0), member, beginning, steps)) {
                    List<Step> longer = new ArrayList<>(steps);
                    for (int i = 0; i < move.size(); i++) {
                        longer.add(
                                new Step(longer.size(), move.get(i), member, i == move.size() - 1 ? MOVE_MILLIS : 0));
                    }
                    extend(beginning, storage, longer, moves - 1);
                }
            }
        }
    }

    private static boolean hasEffect(Action action, long member, Beginning beginning, List<Step> before) {
        return switch (action) {
            case REPLANT -> beginning == Beginning.SEED;
            case START ->
                before.stream().anyMatch(step -> step.member() == member && step.action() == Action.POWER_LOSS);
            default -> true;
        };
    }
}
