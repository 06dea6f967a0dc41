package io.fairlead.bench.measure;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MetricsScraperTest {
    @Test
    void jvm_heap_size_counts_only_old_generation() {
        String page = """
            jvm_memory_pool_collection_used_bytes{pool="Tenured Gen"} 4.2E7
            jvm_memory_pool_used_bytes{pool="Eden Space"} 1.1E7
            jvm_memory_pool_used_bytes{pool="Tenured Gen"} 9.9E7
            """;

        assertThat(MetricsScraper.readHeapUsageBytes(page)).isEqualTo(99_000_000);
    }

    @Test
    void go_heap_size_uses_allocated_bytes() {
        assertThat(MetricsScraper.readHeapUsageBytes(
                        "go_memstats_heap_alloc_bytes 1.5e+07\ngo_memstats_heap_sys_bytes 3e+07\n"))
                .isEqualTo(15_000_000);
    }
}
