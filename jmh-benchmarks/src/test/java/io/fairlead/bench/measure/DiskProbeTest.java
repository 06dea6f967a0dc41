package io.fairlead.bench.measure;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskProbeTest {
    @Test
    void sync_rate_far_below_best_counts_as_throttled(@TempDir Path directory) {
        DiskProbe probe = new DiskProbe(directory);

        probe.updateBestSyncRate(5500);
        probe.updateBestSyncRate(500);

        assertThat(probe.isThrottled(500)).isTrue();
        assertThat(probe.isThrottled(3000)).isFalse();
    }

    @Test
    void probe_deletes_its_temporary_file(@TempDir Path directory) throws Exception {
        assertThat(new DiskProbe(directory).measureSyncsPerSecond()).isPositive();

        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void median_of_even_count_averages_middle_values() {
        assertThat(Median.of(DoubleStream.of(9, 1, 4, 2))).isEqualTo(3);
        assertThat(Median.of(DoubleStream.of(9, 1, 4))).isEqualTo(4);
    }
}
