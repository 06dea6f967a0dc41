package io.fairlead.chaos.real;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fairlead.chaos.real.nemesis.Nemeses;
import io.fairlead.chaos.real.workload.Workloads;
import io.fairlead.chaos.report.ExperimentSummary;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs short versions of {@code bin/chaos run --secure} for the targets {@code store} and {@code connected-store}. */
@Tag("exhaustive")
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

    /** Cuts off a server and an application. Then it kills one of each, and closes another application. */
    private static final class ServersAndClientsComeAndGo implements Nemesis {
        private final List<Nemesis> partitions =
                List.of(Nemeses.PARTITION_ONE.create(), Nemeses.CLIENT_PARTITION_LONG.create());
        private final List<Nemesis> exits =
                List.of(Nemeses.CLIENT_KILL.create(), Nemeses.KILL_LEADER.create(), Nemeses.CLIENT_CLOSE.create());

        @Override
        public String inject(Cluster cluster, RandomGenerator random) throws Exception {
            List<Long> locks = awaitOwnLocks(cluster, "lock", List.of());
            List<Long> singletons = awaitOwnLocks(cluster, "singleton", List.of());
            String first = injectAndHeal(partitions, cluster, random);
            // The checks need a takeover, so the waiters must not exit before they have had the lost locks.
            awaitOwnLocks(cluster, "lock", locks);
            awaitOwnLocks(cluster, "singleton", singletons);
            return first + ", then " + injectAndHeal(exits, cluster, random);
        }

        private static String injectAndHeal(List<Nemesis> faults, Cluster cluster, RandomGenerator random)
                throws Exception {
            List<String> descriptions = new ArrayList<>();
            for (Nemesis fault : faults) {
                descriptions.add(fault.inject(cluster, random));
            }
            for (Nemesis fault : faults) {
                fault.heal(cluster);
            }
            return String.join(" and ", descriptions);
        }

        /** Waits until each application holds the lock with its name, and a token is new. Returns the tokens. */
        private static List<Long> awaitOwnLocks(Cluster cluster, String kind, List<Long> previous) {
            return await().atMost(Duration.ofMinutes(2))
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> ownTokens(cluster, kind), tokens -> !tokens.contains(0L) && !tokens.equals(previous));
        }

        private static List<Long> ownTokens(Cluster cluster, String kind) throws IOException, InterruptedException {
            List<Long> tokens = new ArrayList<>();
            for (Member application : cluster.applications()) {
                String write = "{\"key\":\"" + application + "\",\"value\":\"probe\"}";
                tokens.add(application
                        .gateway()
                        .post("/" + kind + "/write", write)
                        .path("fence")
                        .asLong());
            }
            return tokens;
        }

        @Override
        public void heal(Cluster cluster) {}
    }

    @Test
    void all_store_workloads_pass_under_a_long_partition_a_kill_and_a_pause() throws Exception {
        assertAllWorkloadsPass(Program.storeApplication(), 0, new PartitionKillAndPause());
    }

    @Test
    void all_store_workloads_pass_while_servers_and_connected_clients_come_and_go() throws Exception {
        assertAllWorkloadsPass(Program.ofThisBuild(), 3, new ServersAndClientsComeAndGo());
    }

    private static void assertAllWorkloadsPass(Program program, int applications, Nemesis faults) throws Exception {
        assumeTrue(SocketOwner.isSupported(), "this machine cannot inject partitions");
        Map<String, Workload> workloads = new LinkedHashMap<>();
        Workloads.storeWorkloads().forEach(workload -> workloads.put(workload.toString(), workload.create()));
        ExperimentPlan plan = new ExperimentPlan(
                3, program, program, 3, 50, Duration.ofSeconds(5), Long.getLong("seed", 1), true, applications);

        Report report = new Experiment(plan, workloads, Map.of("faults", faults)).run();

        String summary = ExperimentSummary.of(report);
        System.out.println(summary);
        assertThat(report.allChecksPassed())
                .as("%skept %s", summary, report.directory())
                .isTrue();
    }
}
