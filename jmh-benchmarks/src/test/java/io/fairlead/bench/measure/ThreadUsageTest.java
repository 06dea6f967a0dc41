package io.fairlead.bench.measure;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ThreadUsageTest {
    @Test
    void numbers_in_thread_names_are_normalized() {
        assertThat(ThreadUsage.normalizedThreadName("12 (raft-io-3-0) S 1 2")).isEqualTo("raft-io-N-N");
        assertThat(ThreadUsage.normalizedThreadName("12 (C2 (odd)) S 1 2")).isEqualTo("CN (odd)");
    }

    @Test
    void threads_are_sorted_by_cpu_time_and_idle_threads_omitted() {
        Map<String, Long> before = Map.of("a", 10L, "b", 10L);
        Map<String, Long> after = Map.of("a", 15L, "b", 10L, "c", 90L);

        assertThat(ThreadUsage.usageBetween(before, after)).containsExactly(Map.entry("c", 90L), Map.entry("a", 5L));
    }
}
