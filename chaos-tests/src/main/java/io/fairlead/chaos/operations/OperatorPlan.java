package io.fairlead.chaos.operations;

import java.util.List;
import java.util.stream.Collectors;

/**
 * What happens in one simulation of operators' faults.
 *
 * @param seed determines the settings, the timing and the results of power losses
 * @param voters the number of members, 3 or 5
 * @param beginning how the group is created
 * @param storage where the state machines keep their state
 * @param sparesQuorum whether the fault of a disk is skipped unless a majority of intact voters remains
 * @param steps the steps, which begin when all members have been started
 */
public record OperatorPlan(
        long seed, int voters, Beginning beginning, Storage storage, boolean sparesQuorum, List<Step> steps) {
    /** The ways to create a group. */
    public enum Beginning {
        /** All members start with the same voters. */
        ALL_VOTERS,
        /** Member 1 starts alone, and the others are added. */
        FOUNDER,
        /** The directories are planted from a {@code ClusterSeed}. */
        SEED
    }

    /** The kinds of state machine. */
    public enum Storage {
        /** The state is lost when the process ends. */
        MEMORY,
        /** The state is in a database that does not store the history ID. */
        DATABASE,
        /** The state is in a database that stores the history ID. */
        DATABASE_WITH_ID
    }

    /**
     * One step of a plan.
     *
     * @param number identifies the step after others have been removed
     * @param action what happens
     * @param member the member to which it happens, counted from 1
     * @param pauseMillis the virtual time until the next step
     */
    public record Step(int number, Action action, long member, long pauseMillis) {
        @Override
        public String toString() {
            return "#" + number + " " + action + " n" + member + ", then " + pauseMillis + " ms";
        }
    }

    /** Makes an immutable copy of the steps. */
    public OperatorPlan {
        steps = List.copyOf(steps);
    }

    /** Returns the plan of a seed. */
    public static OperatorPlan of(long seed) {
        return new PlanGenerator(seed).generate();
    }

    /** Returns this plan with only the steps that have these numbers. */
    public OperatorPlan keeping(List<Integer> numbers) {
        return new OperatorPlan(
                seed,
                voters,
                beginning,
                storage,
                sparesQuorum,
                steps.stream().filter(step -> numbers.contains(step.number())).toList());
    }

    /** Returns the numbers of the steps. */
    public List<Integer> numbers() {
        return steps.stream().map(Step::number).toList();
    }

    @Override
    public String toString() {
        return "seed " + seed + ", " + voters + " voters, " + beginning + ", " + storage
                + steps.stream().map(step -> "\n  " + step).collect(Collectors.joining());
    }
}
