package io.fairlead.chaos.cli;

import io.fairlead.chaos.FreshSeeds;
import io.fairlead.chaos.Scenario;
import io.fairlead.chaos.faults.FaultKind;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Command-line options, shared by several commands, that select the seeds to run and restrict the scenarios generated
 * from them.
 */
final class SeedOptions {
    @Option(
            names = "--seeds",
            paramLabel = "N",
            defaultValue = "200",
            description = "Number of seeds to run (default: ${DEFAULT-VALUE}).")
    private long count;

    @Option(
            names = "--start",
            paramLabel = "SEED",
            description = "The first seed (default: a random seed, which is printed).")
    private @Nullable Long start;

    @Option(
            names = "--nodes",
            paramLabel = "MIN[..MAX]",
            description = "Number of initial voters, or a range within 1..7.")
    private @Nullable String nodes;

    @Option(
            names = "--faults",
            split = ",",
            paramLabel = "ID",
            description = "Kinds of fault to inject in every seed, for example proc.crash,part.split, or 'none'. By"
                    + " default, each seed chooses its own mix.")
    private @Nullable List<String> faults;

    @Option(
            names = "--store",
            paramLabel = "NAME",
            defaultValue = "MAP",
            description = "The replicated state machine: map (a small map), kv (the key-value store on RocksDB),"
                    + " registry (the service registry on that store), sessions (a counter with client"
                    + " sessions), joins (a map with file snapshots, on members that join and leave) or operations (a"
                    + " list, on three members whose disks are emptied, rolled back or planted again).")
    private StoreKind store = StoreKind.MAP;

    @Option(names = "--profile", description = "Run only the seeds of this profile: ${COMPLETION-CANDIDATES}.")
    private Scenario.@Nullable Profile profile;

    private Scenario.Limits limits = Scenario.Limits.NONE;
    private long first;

    /**
     * Validates the options, and picks a random first seed if none was given.
     *
     * @throws IllegalArgumentException with a one-line message if an option is invalid
     */
    void resolveOptions() {
        if (store == StoreKind.OPERATIONS && (nodes != null || faults != null || profile != null)) {
            throw new IllegalArgumentException("--store operations does not take --nodes, --faults or --profile");
        }
        limits = parseLimits();
        first = start != null ? start : FreshSeeds.start();
        store.scenarioForSeed(first, limits); // Rejects faults that this store is not simulated with.
    }

    private Scenario.Limits parseLimits() {
        int min = 1;
        int max = 7;
        if (nodes != null && !nodes.matches("\\d(\\.\\.\\d)?")) {
            throw new IllegalArgumentException("--nodes must be a number or a range, such as 3 or 3..5, not " + nodes);
        }
        if (nodes != null) {
            String[] ends = nodes.split("\\.\\.", 2);
            min = Integer.parseInt(ends[0]);
            max = ends.length == 1 ? min : Integer.parseInt(ends[1]);
        }
        Set<FaultKind> allowed = EnumSet.allOf(FaultKind.class);
        if (faults != null) {
            allowed = faults.stream()
                    .filter(id -> !id.equals("none"))
                    .map(FaultKind::of)
                    .collect(Collectors.toCollection(() -> EnumSet.noneOf(FaultKind.class)));
        }
        return new Scenario.Limits(min, max, allowed);
    }

    long seedCount() {
        return count;
    }

    long firstSeed() {
        return first;
    }

    /** Returns the exclusive end of the seed range. */
    long endSeed() {
        return first + count;
    }

    StoreKind store() {
        return store;
    }

    /** Returns the scenario generated from a seed, or empty if {@code --profile} excludes it. */
    Optional<Scenario> scenarioForSeed(long seed) {
        return Optional.of(store.scenarioForSeed(seed, limits))
                .filter(generated -> profile == null || generated.profile() == profile);
    }
}
