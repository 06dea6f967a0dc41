package io.fairlead.chaos.real.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.chaos.check.Verdict;
import org.junit.jupiter.api.Test;

/** Tests that resource usage passes the check only if it has stopped growing by the end of a run. */
class ResourceMonitorTest {
    @Test
    void resource_usage_that_plateaus_or_cycles_passes() {
        ResourceMonitor resources = new ResourceMonitor();
        for (int i = 0; i < 400; i++) {
            resources.addSample("heap", Math.min(i, 150));
            resources.addSample("disk", 100 + i % 30);
        }

        assertThat(resources.checkUsageStoppedGrowing().isLinearizable()).isTrue();
        assertThat(resources.measurements()).contains("heap, by quarter of the run: 50, 137, 150, 150");
    }

    @Test
    void steadily_growing_resource_is_reported_by_name() {
        ResourceMonitor resources = new ResourceMonitor();
        for (int i = 0; i < 400; i++) {
            resources.addSample("heap", 100);
            resources.addSample("threads", 200 + i);
        }

        assertThat(resources.checkUsageStoppedGrowing())
                .isEqualTo(new Verdict.NotLinearizable("still growing at the end: threads"));
    }

    @Test
    void resource_check_is_undecided_for_a_short_run() {
        ResourceMonitor resources = new ResourceMonitor();
        resources.addSample("heap", 100);

        assertThat(resources.checkUsageStoppedGrowing()).isInstanceOf(Verdict.Unknown.class);
    }
}
