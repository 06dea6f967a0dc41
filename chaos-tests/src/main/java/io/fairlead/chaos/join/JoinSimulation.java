package io.fairlead.chaos.join;

import io.fairlead.chaos.Scenario;
import io.fairlead.chaos.Simulation;
import io.fairlead.chaos.SimulationResult;
import io.fairlead.chaos.faults.FaultKind;
import io.fairlead.chaos.faults.FaultPlan;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.workload.MapClients;
import io.fairlead.chaos.workload.MapMachine;
import io.fairlead.chaos.workload.Subject;
import io.fairlead.raft.RaftConfig;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/** Runs scenarios in which members with file snapshots join and leave under load. <b>Threads:</b> any. */
public final class JoinSimulation {
    /** The option of {@code chaos simulate} that selects this simulation. */
    public static final String OPTION = " --store joins";

    private static final long MILLIS = 1_000_000;

    private JoinSimulation() {}

    /** Runs a scenario from {@link #generateScenario}, and adds its steps to {@code coverage}. */
    public static SimulationResult run(Scenario scenario, boolean echo, StepCoverage coverage) {
        AtomicReference<JoinWorkload> workload = new AtomicReference<>();
        Subject<MapMachine.Result> subject =
                new Subject<>(member -> Objects.requireNonNull(workload.get()).openMachine(member), cluster -> {
                    JoinWorkload created = new JoinWorkload(scenario, cluster, coverage);
                    workload.set(created);
                    return created;
                });
        return Simulation.run(scenario, subject, echo);
    }

    /**
     * Returns the scenario of a seed.
     *
     * @throws IllegalArgumentException if the limits name a fault that this simulation does not support
     */
    public static Scenario generateScenario(long seed, Scenario.Limits limits) {
        Randomness random = Randomness.of(seed, "join scenario");
        int voters = Math.max(limits.minVoters(), Math.min(limits.maxVoters(), random.between(1, 3)));
        long duration = random.between(4_000, 8_000) * MILLIS;
        Set<FaultKind> kinds = chooseFaultKinds(limits, random);
        // Large commands fill segments, so that the log is compacted and joiners need snapshots.
        MapClients.Load load = new MapClients.Load(
                random.between(3, 8), random.logUniform(20 * MILLIS, 150 * MILLIS), 3, 0.2, 0.1, 3_000, 300 * MILLIS);
        return new Scenario(
                seed,
                Scenario.Profile.MEMBERSHIP,
                voters,
                random.between(2, 4),
                kinds.contains(FaultKind.CLOCK_DRIFT) ? 0.05 : 0.0001,
                randomConfig(random),
                load,
                duration,
                FaultPlan.draw(seed, kinds, duration),
                limits,
                0);
    }

    private static Set<FaultKind> chooseFaultKinds(Scenario.Limits limits, Randomness random) {
        boolean requested = !limits.kinds().equals(Scenario.Limits.NONE.kinds());
        Set<FaultKind> kinds = EnumSet.noneOf(FaultKind.class);
        for (FaultKind kind : limits.kinds()) {
            // The checkers must know of all membership changes, and a loss of data during one can cost the quorum.
            boolean supported = kind != FaultKind.CONFIG_CHANGE
                    && kind.sort() != FaultKind.Sort.DAMAGE
                    && !kind.id().startsWith("loss.");
            if (requested && !supported) {
                throw new IllegalArgumentException("joins are not simulated with the fault " + kind);
            }
            if (supported && (requested || random.chance(kind.id().startsWith("net.") ? 0.3 : 0.08))) {
                kinds.add(kind);
            }
        }
        return kinds;
    }

    private static RaftConfig randomConfig(Randomness random) {
        long election = random.between(100, 250);
        return RaftConfig.builder()
                .electionTimeout(Duration.ofMillis(election))
                .heartbeatInterval(Duration.ofMillis(election / 3))
                .requestTimeout(Duration.ofMillis(random.between(400, 1_000)))
                .membershipTimeout(Duration.ofMillis(random.between(1_000, 3_000)))
                .catchUpTimeout(Duration.ofMillis(random.between(3_000, 8_000)))
                .allowsJoining(random.chance(0.95))
                .stopsWhenRemoved(random.chance(0.7))
                .maxAppendBytes((int) random.logUniform(1_000, 1 << 20))
                .logCacheBytes(random.logUniform(256, 1 << 20))
                .segmentBytes(4096)
                .snapshotEveryEntries(random.logUniform(5, 60))
                .retainedEntries(random.logUniform(1, 20))
                .retainedBytes(random.logUniform(10, 10_000))
                .snapshotBytesPerSecond(random.logUniform(1 << 16, 128 << 20))
                .quiesceIdleGroups(random.chance(0.3))
                .inlineLogSync(random.chance(0.3))
                .build();
    }
}
