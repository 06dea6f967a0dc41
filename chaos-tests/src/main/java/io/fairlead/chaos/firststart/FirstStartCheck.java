package io.fairlead.chaos.firststart;

import io.fairlead.chaos.firststart.Model.Kind;
import io.fairlead.chaos.firststart.Model.Step;
import java.io.PrintWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Explores the models exhaustively, or walks through them at random.
 *
 * <p>There are 13 sets of options, and a random walk has up to 8 faults. No ID may be used twice or discarded after
 * use, and no second cluster may appear outside the unavoidable cases. The model copies the order of the file
 * operations, and does not run them.
 */
public final class FirstStartCheck {
    private static final List<Model<?>> MODELS = Stream.<Model<?>>concat(
                    ServerModel.all().stream(), StoreModel.all().stream())
            .toList();
    private static final int SIMULATED_STEPS = 80;
    private static final int SIMULATED_FAULTS = 8;
    private static final int MAX_FAIR_STEPS = 100;

    /**
     * The result of an exploration.
     *
     * @param isComplete whether all states were visited
     * @param violation the broken rule, followed by a shortest sequence of steps that breaks it
     */
    public record Result(long states, boolean isComplete, Optional<String> violation) {}

    private static final class Visit<S> {
        final S state;
        final @Nullable Visit<S> previous;
        final String step;
        S afterFairStep;

        Visit(S state, @Nullable Visit<S> previous, String step) {
            this.state = state;
            this.previous = previous;
            this.step = step;
            afterFairStep = state;
        }

        List<String> path() {
            List<String> steps = new ArrayList<>();
            for (Visit<S> visit = this; visit.previous != null; visit = visit.previous) {
                steps.add(0, visit.step);
            }
            return steps;
        }
    }

    private FirstStartCheck() {}

    /** The names of the setups: each is a set of options for the three members. */
    public static List<String> setups() {
        return MODELS.stream().map(Model::name).toList();
    }

    /** Explores each setup, and prints the results. Returns false as soon as one breaks a rule. */
    public static boolean exploreAll(int faults, long maxStates, PrintWriter out) {
        for (String setup : setups()) {
            Result result = explore(setup, faults, maxStates);
            out.printf(
                    "%s: %,d states, %s%n", setup, result.states(), result.isComplete() ? "complete" : "not complete");
            result.violation().ifPresent(out::println);
            out.flush();
            if (result.violation().isPresent()) {
                return false;
            }
        }
        return true;
    }

    /** Visits all states that a setup can reach with this number of operator's faults, but at most {@code maxStates}. */
    public static Result explore(String setup, int faults, long maxStates) {
        return explore(MODELS.get(setups().indexOf(setup)), faults, maxStates);
    }

    private static <S> Result explore(Model<S> model, int faults, long maxStates) {
        Visit<S> first = new Visit<>(model.initial(faults), null, "");
        Map<S, Visit<S>> visited = new HashMap<>(Map.of(first.state, first));
        List<Visit<S>> inOrder = new ArrayList<>();
        Deque<Visit<S>> queue = new ArrayDeque<>(List.of(first));
        Visit<S> current = first;
        try {
            while (!queue.isEmpty()) {
                if (visited.size() > maxStates) {
                    return new Result(visited.size(), false, Optional.empty());
                }
                current = queue.remove();
                inOrder.add(current);
                List<Step<S>> steps = model.steps(current.state);
                for (Step<S> step : steps) {
                    if (!visited.containsKey(step.next())) {
                        Visit<S> next = new Visit<>(
                                step.next(), current, step.toString().intern());
                        visited.put(next.state, next);
                        queue.add(next);
                    }
                }
                current.afterFairStep = visited.getOrDefault(afterFairStep(current.state, steps), current).state;
            }
            for (Visit<S> visit : inOrder) {
                current = visit;
                checkProgress(model, visit.state, state -> visited.getOrDefault(state, visit).afterFairStep);
            }
        } catch (Violation e) {
            return new Result(visited.size(), false, Optional.of(report(model, e, current.path())));
        }
        return new Result(visited.size(), true, Optional.empty());
    }

    /** Runs the seeds up to {@code endSeed}, exclusive, until one breaks a rule. */
    public static Optional<String> simulate(long firstSeed, long endSeed) {
        for (long seed = firstSeed; seed < endSeed; seed++) {
            Optional<String> violation = simulate(seed);
            if (violation.isPresent()) {
                return Optional.of(violation.get()
                        + "\nreplay: chaos-tests/bin/chaos simulate --first-start --seeds 1 --start " + seed);
            }
        }
        return Optional.empty();
    }

    /** The name of the setup that a seed simulates. */
    public static String setupOf(long seed) {
        return modelOf(seed).name();
    }

    private static Model<?> modelOf(long seed) {
        return MODELS.get(Math.floorMod(seed, MODELS.size()));
    }

    /** Runs one seed. Returns the broken rule and the steps; empty if there is none. */
    public static Optional<String> simulate(long seed) {
        return simulate(modelOf(seed), new SplittableRandom(seed));
    }

    private static <S> Optional<String> simulate(Model<S> model, SplittableRandom random) {
        S state = model.initial(1 + random.nextInt(SIMULATED_FAULTS));
        int faultPercent = 2 + random.nextInt(20);
        int unluckyPercent = faultPercent + random.nextInt(30);
        int calmSteps = random.nextInt(SIMULATED_STEPS / 2);
        List<String> path = new ArrayList<>();
        try {
            Kind kind = Kind.FAIR;
            for (int i = 0; i < SIMULATED_STEPS; i++) {
                List<Step<S>> all = model.steps(state);
                int roll = i < calmSteps ? 100 : random.nextInt(100);
                // Faults often come together, as when one mistake affects several disks.
                boolean isFault = roll < (kind == Kind.FAULT ? 50 : faultPercent);
                List<Step<S>> steps =
                        changes(state, all, isFault ? Kind.FAULT : roll < unluckyPercent ? Kind.UNLUCKY : Kind.FAIR);
                steps = steps.isEmpty() ? changes(state, all, Kind.FAIR) : steps;
                steps = steps.isEmpty() ? changes(state, all, Kind.FAULT) : steps;
                if (steps.isEmpty()) {
                    break;
                }
                Step<S> step = steps.get(random.nextInt(steps.size()));
                path.add(step.toString());
                kind = step.kind();
                state = step.next();
                if (kind == Kind.FAULT) {
                    checkProgress(model, state, each -> afterFairStep(each, model.steps(each)));
                }
            }
            checkProgress(model, state, each -> afterFairStep(each, model.steps(each)));
        } catch (Violation e) {
            return Optional.of(report(model, e, path));
        }
        return Optional.empty();
    }

    private static <S> List<Step<S>> changes(S state, List<Step<S>> steps, Kind kind) {
        return steps.stream()
                .filter(step -> step.kind() == kind && !step.next().equals(state))
                .toList();
    }

    private static <S> S afterFairStep(S state, List<Step<S>> steps) {
        for (Step<S> step : steps) {
            if (step.kind() == Kind.FAIR && !step.next().equals(state)) {
                return step.next();
            }
        }
        return state;
    }

    private static <S> void checkProgress(Model<S> model, S from, UnaryOperator<S> fairStep) {
        if (!model.mustComplete(from)) {
            return;
        }
        S state = from;
        for (int i = 0; !model.isComplete(state); i++) {
            if (i == MAX_FAIR_STEPS) {
                throw new Violation(Violation.Rule.NO_PROGRESS, "without further faults, the members stay in " + state);
            }
            state = fairStep.apply(state);
        }
    }

    private static String report(Model<?> model, Violation violation, List<String> path) {
        return violation.getMessage() + "\nin the setup " + model.name() + ", after:"
                + path.stream().map(step -> "\n  " + step).collect(Collectors.joining());
    }
}
