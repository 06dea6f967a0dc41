package io.fairlead.chaos.real;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.real.nemesis.Nemeses;
import io.fairlead.chaos.real.workload.Workloads;
import io.fairlead.chaos.report.ExperimentSummary;
import io.fairlead.kv.rocks.Directories;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs a short version of {@code bin/chaos run} for each workload, with two faults chosen by the seed.
 * {@code -Dworkload=register} selects one workload, and {@code -Dseed=N} chooses other faults.
 */
@Tag("extended")
class ExperimentTest {
    private static final long SEED = Long.getLong("seed", 1);

    /** The time during which new rounds of faults are started. */
    private static final Duration DURATION = Duration.ofSeconds(5);

    /** Longer timeouts, because members respond slowly on a busy machine. */
    private static final String[] LONG_TIMEOUTS = {"--heartbeat-interval=100", "--election-timeout=1000"};

    /**
     * The faults that need an earlier build, more than three members or root privileges.
     */
    private static final Set<Nemeses> EXCLUDED_NEMESES =
            EnumSet.of(Nemeses.UPGRADE, Nemeses.PARTITION_RING, Nemeses.POWER_LOSS, Nemeses.FULL_DISK);

    /** The workloads that share one run, which saves time and covers TLS and authentication. */
    private static final Set<Workloads> COMBINED_WORKLOADS = EnumSet.of(
            Workloads.NATIVE_REGISTRATION,
            Workloads.NACOS_REGISTRATION,
            Workloads.NACOS_CLIENT_REGISTRATION,
            Workloads.ZOOKEEPER_REGISTRATION,
            Workloads.CONSUL_REGISTRATION,
            Workloads.CONSUL_LOCK,
            Workloads.AVAILABILITY);

    private static Set<Workloads> workloads() {
        String wanted = System.getProperty("workload", "");
        return Workloads.faultTolerantWorkloads().stream()
                .filter(workload ->
                        wanted.isEmpty() ? !COMBINED_WORKLOADS.contains(workload) : wanted.equals(workload.toString()))
                .collect(Collectors.toCollection(() -> EnumSet.noneOf(Workloads.class)));
    }

    /** Picks two nemeses for a workload from a shuffled list, so that none repeats before all have been used. */
    private static Map<String, Nemesis> pickTwoNemeses(Workloads workload) {
        List<Nemeses> all = new ArrayList<>(Nemeses.serverDefaults());
        all.removeAll(EXCLUDED_NEMESES);
        Collections.shuffle(all, new Random(SEED));
        int first = 2 * List.of(Workloads.values()).indexOf(workload);
        Map<String, Nemesis> selected = new LinkedHashMap<>();
        for (int i = first; i < first + 2; i++) {
            Nemeses nemesis = all.get(i % all.size());
            selected.put(nemesis.toString(), nemesis.create());
        }
        return selected;
    }

    /** Returns the results without those of checks for which the run was too short. */
    private static Map<String, Verdict> appliedChecks(Report report, Map<String, Workload> workloads) {
        Map<String, Verdict> verdicts = new LinkedHashMap<>(report.verdicts());
        workloads.forEach((name, workload) ->
                workload.timedChecks().forEach(check -> verdicts.remove(name + ": " + check.name())));
        return verdicts;
    }

    @Test
    void several_workloads_run_at_the_same_time_with_tls_and_authentication() throws Exception {
        Map<String, Workload> workloads = new LinkedHashMap<>();
        COMBINED_WORKLOADS.forEach(workload -> workloads.put(workload.toString(), workload.create()));
        Program program = Program.ofThisBuild().withOptions(LONG_TIMEOUTS);
        ExperimentPlan plan = new ExperimentPlan(3, program, program, 3, 100, DURATION, SEED, true);

        Report report = new Experiment(plan, workloads, Map.of("kill-leader", Nemeses.KILL_LEADER.create())).run();

        String summary = ExperimentSummary.of(report);
        System.out.println(summary);
        Map<String, Verdict> verdicts = appliedChecks(report, workloads);
        assertThat(verdicts).containsKeys(workloads.keySet().toArray(String[]::new));
        verdicts.remove(Workloads.AVAILABILITY.toString()); // The length of an outage depends on the machine's load.
        assertThat(verdicts.values())
                .as("%skept %s", summary, report.directory())
                .allMatch(Verdict::isLinearizable);
        assertThat(report.measurements()).anyMatch(line -> line.startsWith("longest time without a write"));
        Directories.delete(report.directory());
    }

    @ParameterizedTest
    @Tag("exhaustive")
    @MethodSource("workloads")
    void workload_passes_all_checks_under_two_faults(Workloads workload) throws Exception {
        long seed = SEED + workload.toString().hashCode();
        Map<String, Nemesis> nemeses = pickTwoNemeses(workload);
        Program program = Program.ofThisBuild().withOptions(LONG_TIMEOUTS);

        Map<String, Workload> workloads = Map.of(workload.toString(), workload.create());
        Report report = new Experiment(
                        new ExperimentPlan(3, program, program, 6, 120, DURATION, seed), workloads, nemeses)
                .run();

        String summary = String.format(
                "%s under %s, -Dseed=%d%n%s",
                workload, String.join(", ", nemeses.keySet()), SEED, ExperimentSummary.of(report));
        System.out.println(summary);
        assumeTrue(report.skipped().size() < nemeses.size(), "this machine cannot inject either fault");
        assertThat(appliedChecks(report, workloads).values())
                .as("%skept %s", summary, report.directory())
                .allMatch(Verdict::isLinearizable);
        Directories.delete(report.directory());
    }
}
