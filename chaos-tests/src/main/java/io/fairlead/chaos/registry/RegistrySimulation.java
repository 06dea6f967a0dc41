package io.fairlead.chaos.registry;

import static io.fairlead.chaos.registry.RunContext.MILLIS;
import static io.fairlead.chaos.registry.RunContext.SECONDS;

import io.fairlead.chaos.Scenario;
import io.fairlead.chaos.Simulation;
import io.fairlead.chaos.SimulationResult;
import io.fairlead.chaos.faults.Fault;
import io.fairlead.chaos.faults.FaultKind;
import io.fairlead.chaos.faults.FaultPlan;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.workload.Subject;
import io.fairlead.raft.RaftConfig;
import io.fairlead.server.RegistryRules;
import io.fairlead.server.limits.WorkerPools;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.ObjLongConsumer;

/** Runs scenarios with the service registry. {@link Rule} lists what is checked. <b>Threads:</b> any. */
public final class RegistrySimulation {
    /** The option of {@code chaos simulate} that selects this simulation. */
    public static final String OPTION = " --store registry";

    /**
     * The faults that the registry simulation injects. Disk errors and membership changes are covered by the
     * simulations of lower layers.
     */
    private static final Set<FaultKind> KINDS = EnumSet.of(
            FaultKind.NET_DELAY,
            FaultKind.NET_LOSS,
            FaultKind.NET_CLOG,
            FaultKind.NET_RESET,
            FaultKind.PART_SPLIT,
            FaultKind.PART_ISOLATE,
            FaultKind.PART_ASYMMETRIC,
            FaultKind.PROC_CRASH,
            FaultKind.PROC_CRASH_ALL,
            FaultKind.PROC_EXIT,
            FaultKind.PROC_STOP,
            FaultKind.PROC_PAUSE,
            FaultKind.DISK_STUCK,
            FaultKind.CLOCK_DRIFT,
            FaultKind.CLOCK_STEP,
            FaultKind.CONFIG_TRANSFER,
            FaultKind.SNAPSHOT);

    /** Faults are further apart than in the other simulations, so that there is time for instances to expire between them. */
    private static final int STRETCH = 6;

    private RegistrySimulation() {}

    /**
     * The scenario of a seed.
     *
     * @throws IllegalArgumentException if the limits name a fault that this simulation does not have
     */
    public static Scenario generateScenario(long seed, Scenario.Limits limits) {
        Scenario baseScenario = Scenario.of(seed, limits);
        Randomness random = Randomness.of(seed, "registry scenario");
        Set<FaultKind> kinds = chooseFaultKinds(baseScenario, random);
        int voters = random.pick(List.of(1, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 5));
        boolean isDeployment = Deployment.kindOf(seed).isPresent();
        long duration = (isDeployment ? random.between(22, 32) : random.between(25, 40)) * SECONDS;
        // The time limit for offering a dead instance applies only after a TTL without faults.
        int stretch = isDeployment ? STRETCH * random.pick(List.of(1, 2, 4)) : STRETCH;
        List<Fault> faults = FaultPlan.draw(seed, kinds, duration / stretch).faults().stream()
                .map(fault -> new Fault(
                        fault.number(),
                        fault.kind(),
                        fault.at() * stretch,
                        fault.kind().sort() == FaultKind.Sort.WHOLE_RUN
                                ? duration
                                : Randomness.of(fault.choice(), "duration").logUniform(200 * MILLIS, 6 * SECONDS),
                        fault.choice()))
                .toList();
        return new Scenario(
                seed,
                baseScenario.profile(),
                voters >= limits.minVoters() && voters <= limits.maxVoters() ? voters : baseScenario.voters(),
                0,
                kinds.contains(FaultKind.CLOCK_DRIFT) ? 0.02 : 0.0001,
                randomConfig(random),
                baseScenario.load(),
                duration,
                new FaultPlan(faults, faults.size()),
                limits,
                0);
    }

    private static Set<FaultKind> chooseFaultKinds(Scenario baseScenario, Randomness random) {
        Set<FaultKind> requested = baseScenario.limits().kinds();
        if (requested.size() < FaultKind.values().length) {
            if (!KINDS.containsAll(requested)) {
                throw new IllegalArgumentException("the registry is simulated with these faults only: " + KINDS);
            }
            return requested;
        }
        Set<FaultKind> kinds = EnumSet.noneOf(FaultKind.class);
        for (FaultKind kind : KINDS) {
            double chance = switch (kind) {
                case CONFIG_TRANSFER, PROC_PAUSE, CLOCK_STEP, CLOCK_DRIFT -> 0.4;
                case PROC_CRASH, PART_ISOLATE -> 0.3;
                default -> 0.12;
            };
            if (baseScenario.profile() != Scenario.Profile.CALM && random.chance(chance)) {
                kinds.add(kind);
            }
        }
        return kinds;
    }

    private static RaftConfig randomConfig(Randomness random) {
        long election = random.between(400, 1_000);
        RaftConfig.Builder config = RaftConfig.builder()
                .electionTimeout(Duration.ofMillis(election))
                .heartbeatInterval(Duration.ofMillis(election / 4))
                .requestTimeout(Duration.ofMillis(random.between(1_500, 4_000)))
                .segmentBytes(1 << 15);
        if (random.chance(0.1)) { // Members that lag get snapshots.
            config.segmentBytes(4096)
                    .snapshotEveryEntries(100)
                    .retainedEntries(5)
                    .retainedBytes(1_000);
        }
        return config.build();
    }

    /** Runs a {@linkplain #generateScenario scenario}; {@code echo} prints everything that happens. */
    public static SimulationResult run(Scenario scenario, boolean echo) {
        return run(scenario, echo, (what, times) -> {});
    }

    /** Runs a scenario, and reports its deployment and the cases that the rules about it have checked to {@code counts}. */
    public static SimulationResult run(Scenario scenario, boolean echo, ObjLongConsumer<String> counts) {
        try (Servers servers = new Servers(scenario.seed(), RegistryRules.DEFAULTS.overrideRetention())) {
            return WorkerPools.withInlineRendering(() -> Simulation.run(
                    scenario,
                    new Subject<>(
                            servers::openStoreAndScheduleServer,
                            cluster -> new RegistryWorkload(scenario, cluster, servers, counts)),
                    echo));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create or delete the directory for the stores", e);
        }
    }
}
