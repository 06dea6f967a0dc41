package io.fairlead.chaos.real;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fairlead.chaos.real.nemesis.Nemeses;
import io.fairlead.chaos.real.workload.Workloads;
import io.fairlead.chaos.report.ExperimentSummary;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs a short version of {@code bin/chaos run --target store --secure}. */
@Tag("extended")
class StoreExperimentTest {
    /** Injects all three faults in one round, so that none depends on the seed or on the machine's speed. */
    private static final class PartitionKillAndPause implements Nemesis {
        private final Nemesis partition = Nemeses.PARTITION_LONG.create();
        private final Nemesis kill = Nemeses.KILL_LEADER.create();
        private final Nemesis pause = Nemeses.PAUSE.create();

        @Override
        public String inject(Cluster cluster, RandomGenerator random) throws Exception {
            List<String> descriptions = new ArrayList<>();
            for (Nemesis fault : List.of(partition, kill)) {
                descriptions.add(fault.inject(cluster, random));
                fault.heal(cluster);
                cluster.awaitServing();
            }
            descriptions.add(pause.inject(cluster, random));
            return String.join(", then ", descriptions);
        }

        @Override
        public void heal(Cluster cluster) throws Exception {
            pause.heal(cluster);
        }
    }

    @Test
    void all_store_workloads_pass_under_a_long_partition_a_kill_and_a_pause() throws Exception {
        assumeTrue(SocketOwner.isSupported(), "this machine cannot inject partitions");
        Map<String, Workload> workloads = new LinkedHashMap<>();
        Workloads.storeWorkloads().forEach(workload -> workloads.put(workload.toString(), workload.create()));
        Program program = Program.storeApplication();
        ExperimentPlan plan =
                new ExperimentPlan(3, program, program, 3, 50, Duration.ofSeconds(5), Long.getLong("seed", 1), true);

        Report report = new Experiment(plan, workloads, Map.of("faults", new PartitionKillAndPause())).run();

        String summary = ExperimentSummary.of(report);
        System.out.println(summary);
        assertThat(report.allChecksPassed())
                .as("%skept %s", summary, report.directory())
                .isTrue();
    }
}
