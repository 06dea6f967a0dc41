package io.fairlead.bench.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.fairlead.bench.embedded.EmbeddedGroup.Variant;
import io.fairlead.bench.embedded.fairlead.FairleadGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EmbeddedTest {
    /** A group that keeps proposals pending until the test completes them. */
    private static final class ManualGroup implements EmbeddedGroup {
        final ArrayDeque<ProposalListener> waiting = new ArrayDeque<>();
        int proposed;

        @Override
        public boolean supportsVariant(Variant variant) {
            return true;
        }

        @Override
        public String describe(Variant variant) {
            return "held";
        }

        @Override
        public void start(Variant variant, Path directory) {}

        @Override
        public void propose(byte[] command, ProposalListener done) {
            proposed++;
            waiting.add(done);
        }

        @Override
        public long[] appliedCounts() {
            return new long[] {proposed};
        }

        @Override
        public void stop() {}
    }

    @Test
    void driver_limits_proposals_in_flight_and_stops_after_total() throws InterruptedException {
        ManualGroup group = new ManualGroup();
        ProposalDriver driver = new ProposalDriver(group, new LoadLevel(4, 10, 20), 16, Runnable::run);

        driver.start();
        assertThat(group.waiting).hasSize(4);
        while (!group.waiting.isEmpty()) {
            assertThat(group.waiting.size()).isLessThanOrEqualTo(4);
            group.waiting.remove().onApplied();
        }
        driver.awaitAllProposals();

        assertThat(group.proposed).isEqualTo(30);
        assertThat(driver.completedCount()).isEqualTo(30);
        assertThat(driver.sortedLatencies()).hasSize(20).isSorted();
    }

    @Test
    void driver_counts_failures_and_excludes_them_from_latencies() throws InterruptedException {
        ManualGroup group = new ManualGroup();
        ProposalDriver driver = new ProposalDriver(group, new LoadLevel(1, 0, 2), 16, Runnable::run);

        driver.start();
        group.waiting.remove().onFailed(new IOException("no"));
        group.waiting.remove().onApplied();
        driver.awaitAllProposals();

        assertThat(driver.failureCount()).isEqualTo(1);
        assertThat(driver.sortedLatencies()).hasSize(1);
        assertThat(driver.lastFailure()).hasMessage("no");
    }

    @Test
    void percentiles_use_nearest_rank() {
        long[] sorted = {10, 20, 30, 40};

        assertThat(ProposalDriver.percentile(sorted, 50)).isEqualTo(20);
        assertThat(ProposalDriver.percentile(sorted, 99)).isEqualTo(40);
        assertThat(ProposalDriver.percentile(sorted, 100)).isEqualTo(40);
        assertThat(ProposalDriver.percentile(new long[0], 50)).isZero();
    }

    @Test
    void result_line_is_parsed_into_metrics() {
        Map<String, Double> values =
                EmbeddedResult.parseMetricsLine("depth=64.000 command_bytes=16.000 cpu_us/raft-io-N=1.250");

        EmbeddedResult result = new EmbeddedResult("a", Variant.LOG, 1, false, values);

        assertThat(result.groupingKey()).isEqualTo("LOG 16 B depth 64");
        assertThat(result.metricValue("cpu_us/raft-io-N")).isEqualTo(1.25);
        assertThat(result.metricValue("other")).isNaN();
    }

    @Test
    void table_excludes_runs_on_throttled_disk() {
        EmbeddedTable table = new EmbeddedTable(List.of(
                resultWithMedianLatency(10, true),
                resultWithMedianLatency(30, false),
                resultWithMedianLatency(50, false)));

        assertThat(table.median("LOG 16 B depth 1", "a", "p50_us")).isEqualTo(40);
    }

    private static EmbeddedResult resultWithMedianLatency(double p50, boolean throttled) {
        Map<String, Double> values = Map.of("depth", 1.0, "command_bytes", 16.0, "p50_us", p50);
        return new EmbeddedResult("a", Variant.LOG, 1, throttled, values);
    }

    @Test
    void numbers_in_thread_names_are_normalized() {
        assertThat(ResourceUsage.normalizeThreadName("raft-io-3-12")).isEqualTo("raft-io-N-N");
    }

    @Test
    void invalid_depth_and_unknown_or_unbuilt_library_are_rejected(@TempDir Path home) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> LoadLevel.parse("64"))
                .withMessageContaining("'64'");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new LibraryCatalog(home).findLibrary("paxos"))
                .withMessageContaining("fairlead");
        assertThatExceptionOfType(IOException.class)
                .isThrownBy(() -> new LibraryCatalog(home).findLibrary("jraft"))
                .withMessageContaining("-Ppeers");
    }

    @Test
    @Tag("extended") // The group uses real election and request timeouts, so a long pause can fail proposals.
    void three_member_group_commits_all_proposals(@TempDir Path directory) throws Exception {
        FairleadGroup group = new FairleadGroup();
        group.start(Variant.MEMORY, directory);
        try {
            ProposalDriver driver = new ProposalDriver(group, new LoadLevel(16, 100, 400), 16, Runnable::run);

            driver.start();
            driver.awaitAllProposals();

            assertThat(driver.failureCount()).isZero();
            assertThat(driver.sortedLatencies()).hasSize(400);
            assertThat(group.appliedCounts()).contains(500);
        } finally {
            group.stop();
        }
    }
}
