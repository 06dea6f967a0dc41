package io.fairlead.chaos.real.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.chaos.check.Verdict;
import org.junit.jupiter.api.Test;

/** A resource counts as flat if it has stopped growing by the end of a run. */
class ResourcesTest {
    @Test
    void growth_that_ends_and_a_cycle_are_flat() {
        Resources resources = new Resources();
        for (int i = 0; i < 400; i++) {
            resources.add("heap", Math.min(i, 150));
            resources.add("disk", 100 + i % 30);
        }

        assertThat(resources.judge().isLinearizable()).isTrue();
        assertThat(resources.figures()).contains("heap, by quarter of the run: 50, 137, 150, 150");
    }

    @Test
    void steady_growth_is_reported_by_name() {
        Resources resources = new Resources();
        for (int i = 0; i < 400; i++) {
            resources.add("heap", 100);
            resources.add("threads", 200 + i);
        }

        assertThat(resources.judge()).isEqualTo(new Verdict.NotLinearizable("still growing at the end: threads"));
    }

    @Test
    void a_short_run_is_undecided() {
        Resources resources = new Resources();
        resources.add("heap", 100);

        assertThat(resources.judge()).isInstanceOf(Verdict.Unknown.class);
    }
}
