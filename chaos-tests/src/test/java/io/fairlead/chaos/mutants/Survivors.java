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
    private static final int PATIENCE_SECONDS = 30;

    private final long seeds;

    private Survivors(long seeds) {
        this.seeds = seeds;
    }

    public static void main(String[] arguments) throws IOException {
        Survivors survivors = new Survivors(Long.parseLong(arguments[0]));
        String wanted = ".*(" + (arguments.length > 1 ? arguments[1] : "") + ").*";
        List<Mutant> mutants = Mutant.surviving(REPORTS).stream()
                .filter(mutant -> mutant.type().matches(wanted))
                .toList();
        companies(mutants).parallelStream().forEach(company -> survivors.hunt(company, 0));
    }

    private static List<List<Mutant>> companies(List<Mutant> mutants) {
        List<List<Mutant>> companies = new ArrayList<>();
        Map<String, Integer> placed = new HashMap<>();
        for (Mutant mutant : mutants) {
            int place = placed.merge(mutant.type(), 1, Integer::sum);
            if (place > companies.size()) {
                companies.add(new ArrayList<>());
            }
            companies.get(place - 1).add(mutant);
        }
        return companies;
    }

    private void hunt(List<Mutant> company, long firstSeed) {
        if (company.isEmpty()) {
            return;
        }
        LongFunction<String> simulator = simulatorWith(company);
        for (long seed = firstSeed; seed < seeds; seed++) {
            String report = simulator.apply(seed);
            if (!report.isEmpty()) {
                List<Mutant> others = new ArrayList<>(company);
                if (others.removeAll(culprits(company, seed, report))) {
                    hunt(others, seed);
                } else { // These mutants fail only in combination.
                    for (List<Mutant> half : halves(company)) {
                        hunt(half, seed);
                    }
                }
                return;
            }
        }
        company.forEach(mutant -> System.out.println(mutant + ": NOT FOUND"));
    }

    /** Bisects a failed batch to find the mutants that fail the seed on their own. */
    private static List<Mutant> culprits(List<Mutant> company, long seed, String report) {
        if (company.size() == 1) {
            System.out.println(company.get(0) + ": seed " + seed + ", " + report);
            return company;
        }
        List<Mutant> found = new ArrayList<>();
        for (List<Mutant> half : halves(company)) {
            String ofHalf = simulatorWith(half).apply(seed);
            if (!ofHalf.isEmpty()) {
                found.addAll(culprits(half, seed, ofHalf));
            }
        }
        return found;
    }

    private static List<List<Mutant>> halves(List<Mutant> company) {
        int middle = company.size() / 2;
        return List.of(company.subList(0, middle), company.subList(middle, company.size()));
    }

    private static LongFunction<String> simulatorWith(List<Mutant> company) {
        Map<String, byte[]> classes = new HashMap<>();
        try {
            for (Mutant mutant : company) {
                classes.put(mutant.type(), Files.readAllBytes(mutant.code()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        LongFunction<String> simulator = Hunt.in(BuggyLibrary.of(classes), Hunt.class);
        return seed -> inTime(() -> simulator.apply(seed));
    }

    @SuppressWarnings({"deprecation", "removal"}) // Only Thread.stop ends a loop that ignores interrupts.
    private static String inTime(Callable<String> run) {
        FutureTask<String> report = new FutureTask<>(run);
        Thread thread = new Thread(report, "seed");
        thread.start();
        try {
            return report.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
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
