package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.RepairState;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Simulates groups whose disks lose entries, votes or all data. {@code -Dseed=N} repeats one run. */
class RepairSimulationTest {
    private static final int SEEDS = Integer.getInteger("seeds", 150);

    static LongStream seeds() {
        Long only = Long.getLong("seed");
        return only == null ? LongStream.range(0, SEEDS) : LongStream.of(only);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    @Tag("extended")
    void data_lost_by_a_minority_is_restored(long seed) {
        SplitMix choice = new SplitMix(seed ^ 0x2545F4914F6CDD1DL);
        int size = 3 + (int) choice.nextBelow(4);
        CoreCluster cluster = new CoreCluster(seed, size);
        List<CoreCluster.Node> nodes = new ArrayList<>(cluster.nodes.values());
        boolean keepsState = choice.nextBelow(2) == 0;
        nodes.forEach(node -> node.hasDurableStateMachine = keepsState);
        cluster.awaitLeader().propose(-1);
        cluster.runFor(2_000 * CoreCluster.MILLIS); // Let all members finish bootstrapping.
        assertThat(nodes).allSatisfy(node -> assertThat(node.repairState).isEqualTo(RepairState.INTACT));

        cluster.lossPercent = (int) choice.nextBelow(15);
        cluster.duplicatePercent = (int) choice.nextBelow(20);
        cluster.maxDelayNanos = (1 + choice.nextBelow(100)) * CoreCluster.MILLIS;
        long value = 0;
        int losses = 0;
        for (int round = 0; round < 60; round++) {
            CoreCluster.Node node = nodes.get((int) choice.nextBelow(size));
            switch ((int) choice.nextBelow(8)) {
                case 0, 1, 2 -> losses += injectDataLoss(nodes, node, choice);
                case 3 -> cluster.isolate(node.id);
                case 4 -> cluster.healNetwork();
                case 5 -> {
                    if (node.up) {
                        node.takeSnapshot();
                    }
                }
                case 6 -> {
                    if (node.up) {
                        node.runStep(() -> node.server.transferLeadership(1, 0, cluster.now));
                    }
                }
                default -> {
                    if (node.up) {
                        node.crash();
                    }
                }
            }
            for (CoreCluster.Node any : nodes) {
                if (!any.up && choice.nextBelow(3) == 0) {
                    any.start();
                }
                for (int i = 0; i < 5 && any.up; i++) {
                    any.propose(++value);
                }
            }
            cluster.runFor(choice.nextBelow(300) * CoreCluster.MILLIS);
        }

        CoreCluster.Node leader = cluster.endFaultsAndAwaitLeader();
        long last = ++value;
        leader.propose(last);
        cluster.runFor(4_000 * CoreCluster.MILLIS);

        for (CoreCluster.Node node : nodes) {
            assertThat(node.state).as(() -> "seed " + seed + "\n" + cluster).contains(last);
            assertThat(node.state).isEqualTo(leader.state);
            assertThat(node.server.repairState())
                    .as("seed " + seed + " member " + node.id)
                    .isEqualTo(RepairState.INTACT);
        }
        assertThat(new TreeSet<>(leader.state)).hasSameSizeAs(leader.state);
        assertThat(losses).isPositive();
    }

    @Test
    void first_seeds_restore_lost_data() {
        seeds().limit(10).forEach(this::data_lost_by_a_minority_is_restored);
    }

    /**
     * Disks are wiped even during bootstrap. This test checks only safety, because the cluster may be unable to
     * progress.
     */
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    @Tag("extended")
    void cluster_is_bootstrapped_at_most_once_despite_wiped_disks(long seed) {
        SplitMix choice = new SplitMix(seed ^ 0x6A09E667F3BCC909L);
        int size = 2 + (int) choice.nextBelow(4);
        CoreCluster cluster = new CoreCluster(seed, size);
        List<CoreCluster.Node> nodes = new ArrayList<>(cluster.nodes.values());
        cluster.lossPercent = (int) choice.nextBelow(30);
        cluster.duplicatePercent = (int) choice.nextBelow(60);
        cluster.maxDelayNanos = (1 + choice.nextBelow(200)) * CoreCluster.MILLIS;
        TreeSet<Long> inRepair = new TreeSet<>();
        long value = 0;
        for (int round = 0; round < 60; round++) {
            CoreCluster.Node node = nodes.get((int) choice.nextBelow(size));
            nodes.stream()
                    .filter(each -> each.repairState == RepairState.INTACT)
                    .forEach(each -> inRepair.remove(each.id));
            switch ((int) choice.nextBelow(5)) {
                case 0, 1 -> {
                    if (inRepair.contains(node.id) || inRepair.size() < (size - 1) / 2) {
                        inRepair.add(node.id);
                        if (node.up) {
                            node.crash();
                        }
                        node.wipeDisk();
                    }
                }
                case 2 -> cluster.isolate(node.id);
                case 3 -> cluster.healNetwork();
                default -> {
                    if (node.up) {
                        node.crash();
                    }
                }
            }
            for (CoreCluster.Node any : nodes) {
                if (!any.up && choice.nextBelow(2) == 0) {
                    any.start();
                }
                if (any.up) {
                    any.propose(++value);
                }
            }
            cluster.runFor(choice.nextBelow(200) * CoreCluster.MILLIS);
        }
    }

    /**
     * Makes a member lose data, unless half or more of the members would then be in repair. Returns 1 if data was lost,
     * otherwise 0.
     */
    private static int injectDataLoss(List<CoreCluster.Node> nodes, CoreCluster.Node node, SplitMix choice) {
        long inRepair = nodes.stream()
                .filter(each -> each != node && each.repairState != RepairState.INTACT)
                .count();
        if (inRepair >= (nodes.size() - 1) / 2) {
            return 0;
        }
        if (node.up) {
            node.crash();
        }
        int kind = (int) choice.nextBelow(5);
        if (kind == 0) {
            node.wipeDisk();
        } else {
            int written = node.batchesWritten();
            int lost = (int) choice.nextBelow(Math.min(written, kind == 1 ? 1000 : 10) + 1L);
            node.loseWrites(written - lost, choice.nextBelow(2) == 0);
        }
        return 1;
    }
}
