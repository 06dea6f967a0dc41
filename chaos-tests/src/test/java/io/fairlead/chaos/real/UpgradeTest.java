package io.fairlead.chaos.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.chaos.real.nemesis.Nemeses;
import io.fairlead.chaos.real.workload.Workloads;
import io.fairlead.chaos.report.ExperimentSummary;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests clusters that mix members of the released build and the current build. */
@Tag("exhaustive")
class UpgradeTest {

    private static final Duration DURATION = Duration.ofSeconds(20);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static Program firstRelease() {
        return Program.ofBuild(Release.ofLevel(0).jarDirectoryOrSkipTest());
    }

    @Test
    void rolling_upgrade_preserves_linearizability() throws Exception {
        long seed = Long.getLong("seed", 1);
        Report report = new Experiment(
                        newUpgradePlan(seed), Workloads.REGISTER.create(), Map.of("upgrade", Nemeses.UPGRADE.create()))
                .run();

        assertThat(report.allChecksPassed())
                .as("-Dseed=%d%n%skept %s", seed, ExperimentSummary.of(report), report.directory())
                .isTrue();
    }

    @ParameterizedTest
    @MethodSource("releasesSinceLevel3")
    void backup_of_the_released_build_is_restored_by_this_build(Release release) throws Exception {
        Program old = Program.ofBuild(release.jarDirectoryOrSkipTest());
        ExperimentPlan plan = new ExperimentPlan(3, old, Program.ofThisBuild(), 10, 200, Duration.ofSeconds(1), 1);

        Report report =
                new Experiment(plan, Workloads.REGISTER.create(), Map.of("restore", Nemeses.RESTORE.create())).run();

        assertThat(report.allChecksPassed()).as(ExperimentSummary.of(report)).isTrue();
    }

    static Stream<Release> releasesSinceLevel3() {
        return Release.all().stream().filter(release -> release.level() >= 3);
    }

    private static ExperimentPlan newUpgradePlan(long seed) {
        return new ExperimentPlan(3, firstRelease(), Program.ofThisBuild(), 10, 200, DURATION, seed);
    }

    /** An upgraded store contains data that the released build cannot read. */
    @Test
    void downgraded_member_refuses_to_start_and_works_again_with_the_new_build(@TempDir Path directory)
            throws Exception {
        try (Cluster cluster = new Cluster(directory, newUpgradePlan(1))) {
            cluster.startAll();
            cluster.awaitServing();
            Member member = cluster.members().get(0);
            for (Program build : List.of(Program.ofThisBuild(), firstRelease(), Program.ofThisBuild())) {
                member.stop();
                member.setProgram(build);
                member.start();
                Condition isServingOrExited = () -> member.isServing() || !member.isRunning();
                assertThat(isServingOrExited.awaitTrue(TIMEOUT)).isTrue();
                assertThat(member.isRunning()).isEqualTo(!build.equals(firstRelease()));
            }
            assertThat(Files.readString(member.logFile())).contains("the store cannot be opened");
        }
    }
}
