package io.fairlead.chaos.mutants;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongFunction;

/**
 * Runs the simulator on the PIT mutants that survived the unit tests, and reports which ones it detects. The arguments
 * are the number of seeds and an optional regular expression for class names.
 *
 * <p>Most mutants fail no seed, so they are tested in batches with one mutant per class. When a seed fails, the mutants
 * that fail it on their own are removed, and the rest continue. The drawback is that one mutant can keep a run from
 * reaching another mutant's line.
 */
final class Survivors {
    private static final Path REPORTS = Path.of("../raft-core/target/pit-reports");
    private static final int TIMEOUT_SECONDS = 30;

    private final long seeds;

    private Survivors(long seeds) {
        this.seeds = seeds;
    }

    public static void main(String[] arguments) throws IOException {
        Survivors survivors = new Survivors(Long.parseLong(arguments[0]));
        String classPattern = ".*(" + (arguments.length > 1 ? arguments[1] : "") + ").*";
        List<Mutant> mutants = Mutant.readSurvivors(REPORTS).stream()
                .filter(mutant -> mutant.type().matches(classPattern))
                .toList();
        splitIntoBatches(mutants).parallelStream().forEach(batch -> survivors.simulateMutantBatch(batch, 0));
    }

    private static List<List<Mutant>> splitIntoBatches(List<Mutant> mutants) {
        List<List<Mutant>> batches = new ArrayList<>();
        Map<String, Integer> placed = new HashMap<>();
        for (Mutant mutant : mutants) {
            int place = placed.merge(mutant.type(), 1, Integer::sum);
            if (place > batches.size()) {
                batches.add(new ArrayList<>());
            }
            batches.get(place - 1).add(mutant);
        }
        return batches;
    }

    private void simulateMutantBatch(List<Mutant> batch, long firstSeed) {
        if (batch.isEmpty()) {
            return;
        }
        LongFunction<String> simulator = simulatorWithMutants(batch);
        for (long seed = firstSeed; seed < seeds; seed++) {
            String report = simulator.apply(seed);
            if (!report.isEmpty()) {
                List<Mutant> others = new ArrayList<>(batch);
                if (others.removeAll(findFailingMutants(batch, seed, report))) {
                    simulateMutantBatch(others, seed);
                } else { // These mutants fail only in combination.
                    for (List<Mutant> half : splitInHalf(batch)) {
                        simulateMutantBatch(half, seed);
                    }
                }
                return;
            }
        }
        batch.forEach(mutant -> System.out.println(mutant + ": NOT FOUND"));
    }

    /** Bisects a failed batch to find the mutants that fail the seed on their own. */
    private static List<Mutant> findFailingMutants(List<Mutant> batch, long seed, String report) {
        if (batch.size() == 1) {
            System.out.println(batch.get(0) + ": seed " + seed + ", " + report);
            return batch;
        }
        List<Mutant> found = new ArrayList<>();
        for (List<Mutant> half : splitInHalf(batch)) {
            String ofHalf = simulatorWithMutants(half).apply(seed);
            if (!ofHalf.isEmpty()) {
                found.addAll(findFailingMutants(half, seed, ofHalf));
            }
        }
        return found;
    }

    private static List<List<Mutant>> splitInHalf(List<Mutant> batch) {
        int middle = batch.size() / 2;
        return List.of(batch.subList(0, middle), batch.subList(middle, batch.size()));
    }

    private static LongFunction<String> simulatorWithMutants(List<Mutant> batch) {
        Map<String, byte[]> classes = new HashMap<>();
        try {
            for (Mutant mutant : batch) {
                classes.put(mutant.type(), Files.readAllBytes(mutant.code()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        LongFunction<String> simulator =
                SeedRunner.loadRunner(MutantClassLoader.fromBytecode(classes), SeedRunner.class);
        return seed -> runWithTimeout(() -> simulator.apply(seed));
    }

    @SuppressWarnings({"deprecation", "removal"}) // Only Thread.stop ends a loop that ignores interrupts.
    private static String runWithTimeout(Callable<String> run) {
        FutureTask<String> report = new FutureTask<>(run);
        Thread thread = new Thread(report, "seed");
        thread.start();
        try {
            return report.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            thread.stop();
            return "timed out";
        } catch (ExecutionException e) {
            return String.valueOf(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
