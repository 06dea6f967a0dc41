package io.fairlead.chaos.disaster;

import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.sim.SimDisk;
import io.fairlead.chaos.sim.SimulatedCrash;
import io.fairlead.raft.DisasterRecovery;
import io.fairlead.raft.RecoveryPlan;
import io.fairlead.raft.Survivor;
import io.fairlead.raft.spi.Disk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Simulates an operator who follows the disaster recovery procedure: collects the survivors' reports, declares the
 * other members lost, and picks the first survivor that the tool accepts. Runs the tool on that disk, again after each
 * crash, until it completes.
 */
final class RecoveryOperator {
    private static final int MAX_OPERATIONS = 45;

    private final SimCluster<Long> cluster;
    private final Randomness random;
    private final List<String> objections = new ArrayList<>();

    RecoveryOperator(SimCluster<Long> cluster) {
        this.cluster = cluster;
        this.random = Randomness.of(cluster.seed(), "operator");
    }

    /**
     * The result of a recovery.
     *
     * @param base the survivor from which the new cluster starts
     * @param plan the tool's inputs and warnings
     * @param before the survivor's state before the recovery
     * @param clusterId the new cluster ID
     */
    record RecoveryResult(SimMember<Long> base, RecoveryPlan plan, Survivor before, long clusterId) {}

    /** Returns the reasons for which the recovery tool has rejected survivors. */
    List<String> objections() {
        return objections;
    }

    /** Recovers the cluster; empty if the tool objects to every survivor. */
    Optional<RecoveryResult> recover(List<SimMember<Long>> survivors) throws IOException {
        List<SimMember<Long>> order = new ArrayList<>(survivors);
        random.shuffle(order);
        for (SimMember<Long> base : order) {
            RecoveryPlan plan = createPlan(base, survivors);
            cluster.trace()
                    .recordEvent(
                            base.id(), "recovery tool output:", plan.problems().isEmpty() ? plan : plan.problems());
            objections.addAll(plan.problems());
            if (plan.problems().isEmpty()) {
                return Optional.of(new RecoveryResult(base, plan, plan.base(), runRecoveryTool(base, plan)));
            }
        }
        return Optional.empty();
    }

    private RecoveryPlan createPlan(SimMember<Long> base, List<SimMember<Long>> survivors) throws IOException {
        List<Survivor> others = new ArrayList<>();
        Set<Long> lost = new HashSet<>();
        Survivor report = readSurvivorReport(base);
        for (SimMember<Long> survivor : survivors) {
            if (survivor != base) {
                others.add(Survivor.parse(readSurvivorReport(survivor).format()));
            }
        }
        report.groups().forEach(group -> {
            lost.addAll(group.configuration().voters());
            lost.addAll(group.configuration().outgoingVoters());
        });
        survivors.forEach(survivor -> lost.remove(survivor.id()));
        return new RecoveryPlan(report, others, lost, Set.of());
    }

    private static Survivor readSurvivorReport(SimMember<Long> member) throws IOException {
        return Survivor.read(member.disk().mount((operation, path, bytes) -> {}));
    }

    /** Runs the recovery tool, again after each injected crash, until it completes. Returns the new cluster ID. */
    private long runRecoveryTool(SimMember<Long> base, RecoveryPlan plan) throws IOException {
        while (true) {
            try {
                return attemptForceNewCluster(
                        base, plan, random.chance(0.7) ? random.between(1, MAX_OPERATIONS) : Integer.MAX_VALUE);
            } catch (SimulatedCrash crash) {
                cluster.trace().recordEvent(base.id(), "recovery tool crashes:", crash.getMessage());
                base.disk().crash();
            }
        }
    }

    private long attemptForceNewCluster(SimMember<Long> base, RecoveryPlan plan, int crashAt) throws IOException {
        int[] operations = {0};
        Disk disk = base.disk().mount((operation, path, bytes) -> {
            if (operation != SimDisk.Operation.READ && ++operations[0] == crashAt) {
                throw new SimulatedCrash(operation + " " + path);
            }
        });
        try (DisasterRecovery recovery = DisasterRecovery.open(disk)) {
            long found = recovery.survivor().clusterId();
            long clusterId = found == plan.base().clusterId() ? recovery.forceNewCluster(plan, random::next) : found;
            cluster.trace().recordEvent(base.id(), "is recovered as cluster", Long.toHexString(clusterId));
            return clusterId;
        } finally {
            if (random.chance(0.5)) {
                base.disk().crash(); // Simulate a power loss right after the tool ends.
            }
        }
    }
}
